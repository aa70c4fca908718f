using Holdfast.Api;
using Holdfast.Search;
using static Holdfast.Keyspace.Tests.Indexes.IndexedPartitions;

namespace Holdfast.Keyspace.Tests.Indexes;

/// <summary>Indexes on a node with the smallest working memory, 8 MiB.</summary>
public sealed class IndexMemoryTests
{
    private const int ResultLimit = 1 << 20;

    [Theory]
    [InlineData("TEXT", "ab ", 400_000)]
    [InlineData("TAG", "x", 3_000_000)]
    public void A_hash_that_needs_too_much_memory_fails_queries_until_it_shrinks(string type, string part, int count)
    {
        using var keyspace = new IndexedPartitions($"SCHEMA f {type}", resultLimit: ResultLimit);
        keyspace.ApplyToAll(Call(Function.HSet, "small", "f", "hello"));
        keyspace.ApplyToAll(Call(Function.HSet, "large", "f", string.Concat(Enumerable.Repeat(part, count))));

        AssertLargeKeyFails(keyspace, "--max-buffer-memory");
        keyspace.ApplyToAll(Call(Function.HSet, "large", "f", "shorter"));
        Assert.Equal(2, keyspace.Search(["*"]).Total);
    }

    [Fact]
    public void A_document_with_too_many_values_fails_queries()
    {
        using var keyspace = new IndexedPartitions("ON JSON SCHEMA $[*][*] AS n NUMERIC", resultLimit: ResultLimit);
        string row = $"[{string.Join(',', Enumerable.Repeat(1, 30_000))}]";
        keyspace.ApplyToAll(Call(Function.JsonSet, "small", "$", "[[1]]"));
        keyspace.ApplyToAll(Call(Function.JsonSet, "large", "$", $"[{string.Join(',', Enumerable.Repeat(row, 10))}]"));

        AssertLargeKeyFails(keyspace, "memory");
    }

    [Fact]
    public void A_query_fails_only_if_it_may_match_a_key_that_is_not_indexed()
    {
        using var keyspace = new IndexedPartitions("SCHEMA title TEXT body TEXT INDEXMISSING org TAG n NUMERIC", resultLimit: ResultLimit);
        keyspace.ApplyToAll(Call(Function.HSet, "small", "title", "hello", "body", "the text", "org", "a", "n", "1"));
        keyspace.ApplyToAll(Call(Function.HSet, "large", "title", "other", "body", new string('x', 3_000_000), "org", "b", "n", "2"));

        string[] certain = ["@org:{a}", "@title:hello", "text @n:[1 1]", "-@org:{b}", "@org:{a} | @n:[7 8]", "\"the text\" @org:{a}"];
        Assert.All(certain, query => Assert.Equal("1\nsmall", Show(keyspace.Search([query, "NOCONTENT", "DIALECT", "2"]))));
        string[] uncertain = ["text", "-@body:text", "@org:{b}", "@org:{a} | @body:te*", "\"the text\"", "-ismissing(@body)", "~text"];
        Assert.All(uncertain, query => Assert.Throws<SearchException>(() => keyspace.Search([query, "LIMIT", "0", "0", "DIALECT", "2"])));

        // Redis leaves out a key with an invalid value, whatever its size.
        keyspace.ApplyToAll(Call(Function.HSet, "large", "n", "many"));
        Assert.Equal(1, keyspace.Search(["*"]).Total);
    }

    [Fact]
    public void A_key_with_two_fields_that_are_not_indexed_fails_all_queries()
    {
        using var keyspace = new IndexedPartitions("SCHEMA f TAG g TAG", resultLimit: ResultLimit);
        keyspace.ApplyToAll(Call(Function.HSet, "large", "f", new string('x', 3_000_000), "g", new string('y', 3_000_000)));

        Assert.Throws<SearchException>(() => keyspace.Search(["@g:{yy*}"]));
        keyspace.ApplyToAll(Call(Function.HDel, "large", "f", "g"));
        Assert.Equal(0, keyspace.Search(["@g:{yy*}"]).Total);
    }

    [Fact]
    public void An_index_with_too_many_waiting_keys_is_built_again()
    {
        using var keyspace = new IndexedPartitions("SCHEMA f TAG", sliceSteps: 4, resultLimit: ResultLimit);
        Assert.Equal(0, keyspace.Search(["*"]).Total);
        for (int i = 0; i < 400; i++)
        {
            keyspace.ApplyToAll(Call(Function.HSet, $"{i}{new string('k', 40_000)}", "f", "x"));
            Assert.InRange(keyspace.States[0].Indexes.Resources.BacklogBytes, 0, 8 << 20);
        }

        Assert.True(keyspace.States[0].Indexes.IsBuilding);
        Assert.Equal(400, keyspace.Search(["@f:{x}", "LIMIT", "0", "0"]).Total);
        Assert.Equal(0, keyspace.States[0].Indexes.Resources.BacklogBytes);
    }

    [Theory]
    [InlineData(1, 15, false)]
    [InlineData(2, 15, true)]
    [InlineData(16, 45, false)]
    public void A_result_may_take_up_to_four_limit_shares(int shares, int keys, bool fits)
    {
        using var keyspace = new IndexedPartitions("SCHEMA f TAG", limitShares: shares);
        for (int key = 0; key < keys; key++)
        {
            keyspace.ApplyToAll(Call(Function.HSet, $"k{key}", "f", "x", "large", new string('v', 100_000)));
        }

        Exception? failure = Xunit.Record.Exception(() => keyspace.Search(["*", "LIMIT", "0", "100"]));

        Assert.Equal(fits, failure is null);
        Assert.True(fits || failure!.Message.Contains("the result of one partition", StringComparison.Ordinal));
    }

    [Fact]
    public void A_long_query_waits_while_others_hold_the_memory()
    {
        using var keyspace = new IndexedPartitions("SCHEMA f TEXT", sliceSteps: 4_000);
        keyspace.ApplyToAll(Call(Function.HSet, "k", "f", "w7"));
        IndexRequest request = keyspace.Request(string.Join('|', Enumerable.Range(0, 6_000).Select(static i => $"w{i}")));
        using var second = new IndexRead(keyspace.States[0], request with { Take = 1 }, maxBytes: 1 << 20);
        using (var first = new IndexRead(keyspace.States[0], request, maxBytes: 1 << 20))
        {
            Assert.All(Enumerable.Range(0, 5), _ => Assert.False(first.Step() || second.Step()));
            Assert.Equal((false, true), (first.WaitsForMemory, second.WaitsForMemory));
        }

        Assert.Contains(Enumerable.Range(0, 10_000), _ => second.Step());
        Assert.Equal(1, new HitPage([.. second.Result!.Value]).Total);
    }

    private static void AssertLargeKeyFails(IndexedPartitions keyspace, string reason)
    {
        Assert.Contains("key 'large'", Assert.Throws<SearchException>(() => keyspace.Search(["*"])).Message, StringComparison.Ordinal);
        var status = IndexStatus.Read(keyspace.Read(0, keyspace.Request() with { Result = IndexResult.Status }));
        Assert.Equal((1, "large", ""), (status.InvalidKeys, Text(status.LastErrorKey), status.Failure));
        Assert.Contains(reason, status.LastError, StringComparison.Ordinal);
    }
}
