using Holdfast.Api;

namespace Holdfast.Keyspace.Tests.Collections;

public sealed class CountRangeTests
{
    [Fact]
    public void The_size_of_a_range_includes_the_elements_of_large_collections()
    {
        using var keyspace = new HashKeyspace();
        string value = new('v', 1000);
        keyspace.Call(Function.HSet, "h " + string.Join(' ', Enumerable.Range(0, 100).Select(field => $"f{field} {value}")));
        Assert.True(CountedKeys.TryRead(CountedKeys.Write([]), out CountedKeys all));

        KeyTally tally = keyspace.State.CountRange([], afterStart: false, all, limit: 10);

        Assert.Equal(1, tally.Keys);
        Assert.InRange(tally.Bytes, 100_000, 105_000);
    }
}
