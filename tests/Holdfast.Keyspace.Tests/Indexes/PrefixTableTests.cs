using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Indexes;

public sealed class PrefixTableTests
{
    [Fact]
    public void It_finds_exactly_the_prefixes_of_a_key()
    {
        var random = new SeededRandom(1);
        byte[] Next() => [.. Enumerable.Range(0, random.Next(6)).Select(_ => (byte)random.Next(3))];
        for (int round = 0; round < 200; round++)
        {
            byte[][] prefixes = [.. Enumerable.Range(0, random.Next(40)).Select(_ => Next())];
            var table = new PrefixTable<int>(prefixes.Select(static (prefix, at) => (prefix, at)));
            (byte[] key, List<int> found) = (Next(), []);
            for (int match = table.First(key); match >= 0; match = table.Next(match))
            {
                found.Add(table[match]);
            }

            Assert.Equal(Enumerable.Range(0, prefixes.Length).Where(at => key.StartsWith(prefixes[at])), found.Order());
        }
    }
}
