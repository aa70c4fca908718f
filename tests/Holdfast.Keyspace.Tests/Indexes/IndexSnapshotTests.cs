using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Search;
using static Holdfast.Keyspace.Tests.Indexes.IndexedPartitions;

namespace Holdfast.Keyspace.Tests.Indexes;

/// <summary>Queries whose keys change before or while they run.</summary>
public sealed class IndexSnapshotTests
{
    private static readonly TransactionId Cut = new(1, 1);

    [Fact]
    public void A_query_ends_with_one_state_although_keys_change_faster_than_they_are_indexed()
    {
        using var keyspace = new IndexedPartitions("SCHEMA f TEXT n NUMERIC", sliceSteps: 400);
        Assert.Equal(0, keyspace.Search(["*"]).Total);
        int version = 0;
        Write();

        HitMerge reply = keyspace.Search(["word", "RETURN", "1", "n", "SORTBY", "n"], Write);

        Assert.Matches(@"^2\na n=(\d+)\nb n=\1$", Show(reply));

        void Write()
        {
            Assert.InRange(++version, 1, 5_000);
            string text = string.Concat(Enumerable.Range(version, 300).Select(static i => $"word w{i} "));
            keyspace.ApplyToAll(Call(Function.HSet, "a", "f", text, "n", $"{version}"));
            keyspace.ApplyToAll(Call(Function.HSet, "b", "f", text, "n", $"{version}"));
            keyspace.States[0].Indexes.RunSlice();
        }
    }

    [Fact]
    public void A_query_on_a_cut_ignores_later_changes()
    {
        using var keyspace = new IndexedPartitions("SCHEMA f TAG");
        Array.ForEach(["kept", "changed", "deleted"], key => keyspace.ApplyToAll(Call(Function.HSet, key, "f", "x")));
        Assert.Equal(3, keyspace.Search(["*"]).Total);
        keyspace.States[0].Cuts.Begin(Cut);
        keyspace.ApplyToAll(Call(Function.HSet, "changed", "f", "y"));
        keyspace.ApplyToAll(Call(Function.HDel, "deleted", "f"));
        keyspace.ApplyToAll(Call(Function.HSet, "created", "f", "x"));

        HitPage page = ReadCut(keyspace, "@f:{x}")!;

        Assert.Equal(["changed", "deleted", "kept"], page.ReadHits().Select(static hit => Text(hit.Key)).Order(StringComparer.Ordinal));
        Assert.Equal("2\ncreated\nkept", Show(keyspace.Search(["@f:{x}", "NOCONTENT"])));
        keyspace.States[0].Cuts.End(Cut);
        Assert.Null(ReadCut(keyspace, "*"));
    }

    [Fact]
    public void A_query_on_a_cut_finds_what_has_expired_since_but_is_not_removed()
    {
        using IndexedPartitions keyspace = WithDeadlines();
        keyspace.States[0].Cuts.Begin(Cut);
        keyspace.ApplyToAll(Command.Advance(25, limit: 0));

        Assert.Equal("1\nlate", Show(keyspace.Search(["@f:{x}", "NOCONTENT"])));
        Assert.Equal(3, ReadCut(keyspace, "@f:{x}")!.Total);
        keyspace.States[0].Cuts.End(Cut);
    }

    [Theory]
    [InlineData(10, 3, 11)]
    [InlineData(11, 2, 21)]
    [InlineData(21, 1, 31)]
    [InlineData(31, 0, 0)]
    public void A_query_at_a_future_time_leaves_out_what_expires_until_then(ulong timeMs, int total, ulong firstDeadlineMs)
    {
        using IndexedPartitions keyspace = WithDeadlines();
        using (var read = new IndexRead(keyspace.States[0], keyspace.Request("@f:{x}") with { Take = 9 }, 1 << 20, cut: default, timeMs))
        {
            Assert.Contains(Enumerable.Range(0, 1_000), _ => read.Step());
            Assert.Equal((total, firstDeadlineMs), (new HitPage([.. read.Result!.Value]).Total, read.FirstDeadlineMs ?? 0));
        }

        using (var read = new IndexRead(keyspace.States[0], new(IndexResult.Status, keyspace.Catalog.Id, 0), 1 << 20, cut: default, timeMs))
        {
            Assert.Contains(Enumerable.Range(0, 1_000), _ => read.Step());
            Assert.Equal(firstDeadlineMs, read.FirstDeadlineMs ?? 0);
        }

        Assert.Equal(3, keyspace.Search(["@f:{x}"]).Total);
    }

    [Fact]
    public void A_cut_is_not_searched_with_an_index_that_has_missed_changes()
    {
        using var keyspace = new IndexedPartitions("SCHEMA f TAG");
        keyspace.States[0].Cuts.Begin(Cut);
        keyspace.ApplyToAll(Call(Function.HSet, "created", "f", "x"));

        Assert.Null(ReadCut(keyspace, "*"));
        keyspace.States[0].Cuts.End(Cut);
    }

    [Theory]
    [InlineData("SCHEMA text TEXT", Function.HSet, "text", "{0}", Function.HIncrBy, "views")]
    [InlineData("ON JSON SCHEMA $.text TEXT", Function.JsonSet, "$", """{"views":0,"text":"{0}"}""", Function.JsonNumIncrBy, "$.views")]
    public void A_change_of_a_field_that_is_not_indexed_does_not_index_the_key_again(
        string definition, Function set, string path, string value, Function increment, string counter)
    {
        using var keyspace = new IndexedPartitions(definition);
        IndexSet indexes = keyspace.States[0].Indexes;
        string text = string.Join(' ', Enumerable.Range(0, 2_000).Select(static i => $"w{i}"));
        keyspace.ApplyToAll(Call(set, "key", path, value.Replace("{0}", text, StringComparison.Ordinal)));
        long firstSteps = Drain();

        keyspace.ApplyToAll(Call(increment, "key", counter, "1"));

        Assert.InRange(Drain(), 1, firstSteps / 100);

        long Drain()
        {
            long before = indexes.Steps;
            while (indexes.HasWork)
            {
                indexes.RunSlice();
            }

            return indexes.Steps - before;
        }
    }

    // A key expires at time 11, a field at 21, and another key at 31.
    private static IndexedPartitions WithDeadlines()
    {
        var keyspace = new IndexedPartitions("SCHEMA f TAG");
        keyspace.ApplyToAll(Command.Advance(1, limit: 0));
        Array.ForEach(["early", "field", "late"], key => keyspace.ApplyToAll(Call(Function.HSet, key, "f", "x", "other", "y")));
        keyspace.ApplyToAll(Command.Expire(default, "early"u8, Lifetime.After(10)));
        keyspace.ApplyToAll(Call(Function.HPExpire, "field", "20", "FIELDS", "1", "f"));
        keyspace.ApplyToAll(Command.Expire(default, "late"u8, Lifetime.After(30)));
        Assert.Equal(3, keyspace.Search(["@f:{x}"]).Total);
        return keyspace;
    }

    private static HitPage? ReadCut(IndexedPartitions keyspace, string query)
    {
        using var read = new IndexRead(keyspace.States[0], keyspace.Request(query) with { Take = 10 }, maxBytes: 1 << 20, Cut);
        Assert.Contains(Enumerable.Range(0, 1_000), _ => read.Step());
        return read.LacksCut ? null : new HitPage([.. read.Result!.Value]);
    }
}
