using static Holdfast.Keyspace.Tests.Indexes.IndexedPartitions;

namespace Holdfast.Keyspace.Tests.Indexes;

public sealed class PrefixFilterTests
{
    [Theory]
    [InlineData("")]
    [InlineData("shop:production:")]
    public void Keys_under_a_prefix_pass_and_few_others_do(string application)
    {
        string[] prefixes = [.. Enumerable.Range(0, 50).Select(i => $"{application}{i:D3}{new string('s', i % 10)}:")];
        var filter = new PrefixFilter(Bytes(prefixes));

        Assert.All(prefixes, prefix => Assert.True(filter.MayMatch(Bytes(prefix)) && filter.MayMatch(Bytes(prefix + "key"))));
        Assert.InRange(Enumerable.Range(100, 900).Count(i => filter.MayMatch(Bytes($"{application}{i}:key"))), 0, 45);
        Assert.False(filter.MayMatch(Bytes(application)));
    }

    [Fact]
    public void The_empty_prefix_passes_every_key() => Assert.True(new PrefixFilter(Bytes(["item:", ""])).MayMatch("x"u8));
}
