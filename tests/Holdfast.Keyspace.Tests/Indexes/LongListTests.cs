using Holdfast.Api;
using Holdfast.Search;
using static Holdfast.Keyspace.Tests.Indexes.IndexedPartitions;

namespace Holdfast.Keyspace.Tests.Indexes;

/// <summary>Queries that are an OR of many exact terms.</summary>
public sealed class LongListTests : IDisposable
{
    private const int Keys = 1000;

    private readonly IndexedPartitions _index = new("SCHEMA id TAG all TAG n NUMERIC t TEXT");

    public LongListTests()
    {
        for (int i = 0; i < Keys; i++)
        {
            _index.Apply(0, Call(Function.HSet, $"k{i}", "id", $"u{i}", "all", "x", "n", $"{i}", "t", $"w{i} running"));
        }
    }

    public void Dispose() => _index.Dispose();

    [Theory]
    [InlineData("@id:{#}", "u#")]
    [InlineData("#", "@id:{u#}")]
    [InlineData("#", "w#")]
    [InlineData("#", "@n==#")]
    [InlineData("#", "(@all:{x} @id:{u#})")]
    [InlineData("@n:[-9 -1] | #", "@id:{u#}")]
    public void The_work_is_in_proportion_to_the_list(string frame, string item)
    {
        long StepsFor(int count)
        {
            string list = string.Join('|', Enumerable.Range(0, count).Select(i => item.Replace("#", $"{i}", StringComparison.Ordinal)));
            long before = _index.States[0].Indexes.Steps;
            Assert.Equal(count, Search(frame.Replace("#", list, StringComparison.Ordinal)).Total);
            return _index.States[0].Indexes.Steps - before;
        }

        _ = StepsFor(1);
        Assert.InRange(StepsFor(200), 1, 15 * StepsFor(20));
    }

    [Theory]
    [InlineData("w1|run|w2|w1")]
    [InlineData("w1*|@id:{u7}|(w8 run)|\"w9 running\"")]
    [InlineData("-run|@n:[3 5]|w4")]
    public void Absent_terms_change_neither_matches_nor_scores(string query)
    {
        string padding = string.Join('|', Enumerable.Range(0, 20).Select(static i => $"none{i}"));
        Assert.Equal(Show(Search(query)), Show(Search($"{query}|{padding}")));
    }

    private HitMerge Search(string query) => _index.Search([query, "DIALECT", "2", "NOCONTENT", "WITHSCORES"]);
}
