using System.Text;
using Holdfast.Rest.Diagnostics;

namespace Holdfast.Rest.Tests.Diagnostics;

public sealed class PrefixTreeTests
{
    private readonly PrefixTree _tree = new();

    [Fact]
    public void Ids_become_wildcards_and_small_prefixes_survive_among_many_keys()
    {
        Add("config:flags", 10);
        for (int i = 0; i < 30_000; i++)
        {
            Add($"user:{i}:cart", 100);
            Add($"user:{i}:name", 10);
            Assert.True(_tree.Nodes < PrefixTree.MaxNodes);
        }

        Add("user:vip:cart", 1_000_000);
        Assert.Equal(
            [
                " 4300010", "user: 4300000", "user:*: 3300000", "user:*:cart 3000000", "user:*:name 300000",
                "user:vip: 1000000", "user:vip:cart 1000000", "config: 10", "config:flags 10",
            ],
            Rows(isExact: true));
    }

    [Fact]
    public void A_sampled_key_is_not_listed_as_if_it_were_many()
    {
        Add("jobs:queue", 500);
        for (int i = 0; i < 5; i++)
        {
            Add($"jobs:done:{i}", 4);
        }

        Assert.Equal([" 520", "jobs: 520", "jobs:* 500", "jobs:done: 20"], Rows(isExact: false));
    }

    [Fact]
    public void Prefixes_with_few_sampled_keys_are_merged_unless_their_size_is_certain()
    {
        for (int i = 0; i < 5; i++)
        {
            Add($"common:{i}", 100, weight: 10);
        }

        Add("rare:a:1", 10, weight: 10);
        Add("rare:b:1", 10, weight: 10);
        Add("odd:1", 10, weight: 10);
        Add("queue:1", 2_000);
        Assert.Equal([" 7300", "common: 5000", "queue: 2000", "*: 300"], Rows(isExact: false));
    }

    [Fact]
    public void Wide_and_deep_names_need_bounded_memory_and_lose_no_bytes()
    {
        var random = new Random(1);
        for (int i = 0; i < 30_000; i++)
        {
            Add(string.Concat(Enumerable.Range(0, 8).Select(_ => $"{random.Next(12)}{":/"[random.Next(2)]}")) + new string('x', 500), 1);
            Assert.True(_tree.Nodes < PrefixTree.MaxNodes);
        }

        Assert.Equal(30_000, List(isExact: true).Where(static row => row.Depth == 6).Sum(static row => row.Usage.Bytes));
    }

    private void Add(string name, long bytes, double weight = 1)
    {
        var key = new SampledKey(Encoding.UTF8.GetBytes(name), default, 0, 0, weight);
        _tree.Add(key.Key, Usage.Of(key, bytes));
    }

    private List<PrefixUsageBody> List(bool isExact) => _tree.List(static usage => usage.Describe(1, hasMargin: true), isExact);

    private IEnumerable<string> Rows(bool isExact) => List(isExact).Select(static row => $"{row.Prefix.Name} {row.Usage.Bytes}");
}
