using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Search;
using static Holdfast.Keyspace.Tests.Indexes.IndexedPartitions;

namespace Holdfast.Keyspace.Tests.Indexes;

public sealed class IndexTests : IDisposable
{
    private readonly IndexedPartitions _keyspace = new("SCHEMA text TEXT v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC COSINE");

    private IndexSet Indexes => _keyspace.States[0].Indexes;

    public void Dispose() => _keyspace.Dispose();

    [Fact]
    public void An_index_that_exceeds_the_memory_limit_fails_its_queries_until_there_is_room()
    {
        Indexes.LimitGrowth(10_000);
        Fill(500);

        Assert.Contains("memory limit", Assert.Throws<SearchException>(() => Count("*")).Message, StringComparison.Ordinal);
        Assert.NotEmpty(IndexStatus.Read(_keyspace.Read(0, _keyspace.Request() with { Result = IndexResult.Status })).Failure);
        _keyspace.States[0].Reclaim(long.MaxValue);
        Assert.Equal((0, false), (Indexes.UsedBytes, Indexes.HasWork));

        Fill(501);
        Assert.Throws<SearchException>(() => Count("*"));
        Indexes.LimitGrowth(10 << 20);
        Assert.Equal(501, Count("common"));
    }

    [Fact]
    public void A_failed_index_is_rebuilt_without_a_query_once_there_is_room()
    {
        void WorkWith(long roomBytes)
        {
            Indexes.LimitGrowth(roomBytes);
            for (int slices = 0; Indexes.HasWork; slices++)
            {
                Assert.InRange(slices, 0, 100);
                Indexes.RunSlice();
                _keyspace.States[0].Reclaim(long.MaxValue);
            }
        }

        Fill(2_000);
        WorkWith(10_000);
        Assert.Single(Indexes.Failures);
        WorkWith(100_000);
        Assert.Single(Indexes.Failures);
        WorkWith(10 << 20);
        Assert.Empty(Indexes.Failures);
        Assert.Equal(2_000, Count("common"));
    }

    [Fact]
    public void Keys_with_the_same_hash_are_indexed_separately()
    {
        Dictionary<uint, string> seen = [];
        uint HashOf(string key) => _keyspace.States[0].Store.Elements.OrderOf(Bytes(key));
        string second = Enumerable.Range(0, int.MaxValue).Select(static i => $"k{i}").First(key => !seen.TryAdd(HashOf(key), key));
        string[] keys = [seen[HashOf(second)], second];
        Array.ForEach(keys, key => _keyspace.ApplyToAll(Call(Function.HSet, key, "text", "old")));
        Assert.Equal(2, Count("old"));

        foreach (string key in keys)
        {
            _keyspace.ApplyToAll(Call(Function.HSet, key, "text", "new"));
            Assert.Equal($"1\n{key} text=new", Show(_keyspace.Search(["new"])));
            _keyspace.ApplyToAll(Command.Delete(default, Bytes(key)));
            Assert.Equal(0, Count("new"));
            Array.ForEach(keys, each => _keyspace.ApplyToAll(Call(Function.HSet, each, "text", "old")));
            Assert.Equal(2, Count("old"));
        }
    }

    [Fact]
    public void An_index_can_shrink_when_there_is_no_room()
    {
        Fill(100);
        Assert.Equal(100, Count("common"));
        Indexes.LimitGrowth(0);
        _keyspace.ApplyToAll(Command.Delete(default, "k1"u8));
        Assert.Equal(99, Count("common"));
    }

    [Fact]
    public void A_dropped_index_frees_its_memory_and_answers_no_request()
    {
        Fill(100);
        Assert.Equal(100, Count("common"));
        _keyspace.Store(IndexCatalog.Empty);
        Assert.Null(_keyspace.Read(0, _keyspace.Request("*")));
        Indexes.RunSlice();
        _keyspace.States[0].Reclaim(long.MaxValue);
        Assert.Equal(0, Indexes.UsedBytes);
    }

    [Fact]
    public void A_hash_whose_last_field_has_expired_is_not_found()
    {
        Fill(2);
        _keyspace.ApplyToAll(Command.Advance(1, 0));
        _keyspace.ApplyToAll(Call(Function.HPExpire, "k0", "5", "FIELDS", "1", "text"));
        Assert.Equal(2, Count("*"));
        _keyspace.ApplyToAll(Command.Advance(6, 0));
        Assert.Equal(1, Count("*"));
    }

    [Fact]
    public void A_failed_batch_or_condition_leaves_the_catalog_unchanged()
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Call(Function.SetIndexes, "lock", "", ""));
        batch.Add(Command.Check(default, "absent"u8, Condition.Present));

        Assert.Equal(ApplyStatus.ConditionFailed, _keyspace.Apply(0, batch.ToCommand()));
        Assert.Equal(ApplyStatus.ConditionFailed, _keyspace.Apply(0, Call(Function.SetIndexes, "lock", "other ID", "")));
        Assert.Equal(_keyspace.Catalog.Id, Indexes.Catalog.Id);
    }

    /// <summary>Logs, snapshots and backups hold these values. Never change the expectations.</summary>
    [Fact]
    public void The_encoding_and_the_ID_of_a_catalog_are_frozen()
    {
        string golden = "0169 03 06534348454D41 0174 03544147 02 0161 026262" + "016A 01 8201" + new string('7', 260) + "00";
        var catalog = IndexCatalog.Of(
            [new(Bytes("i"), Bytes(["SCHEMA", "t", "TAG"]), Bytes(["a", "bb"])), new(Bytes("j"), [Bytes(new string('w', 130))], [])]);

        Assert.Equal(golden.Replace(" ", "", StringComparison.Ordinal), Convert.ToHexString(catalog.Encoded));
        Assert.Equal((0x8F4C2BDCA0AC5BDAUL, 0xCBF29CE484222325UL), (catalog.Id, IndexCatalog.Empty.Id));
        Assert.Equal(catalog.Encoded, IndexCatalog.Of(IndexCatalog.Read(catalog.Encoded)!.Entries).Encoded);
    }

    [Theory]
    [InlineData("running", "runs", 1)]
    [InlineData("ponies", "pony", 1)]
    [InlineData("hope", "hoping", 1)]
    [InlineData("skies", "sky", 1)]
    [InlineData("connection", "connected", 1)]
    [InlineData("hopping", "hoping", 0)]
    [InlineData("news", "new", 0)]
    [InlineData("generous", "general", 0)]
    public void Words_match_if_they_have_the_same_stem(string stored, string query, long hits)
    {
        _keyspace.ApplyToAll(Call(Function.HSet, "k", "text", stored));
        Assert.Equal((hits, 0), (Count(query), Count(query, "VERBATIM")));
    }

    [Fact]
    public void The_cosine_distance_ignores_lengths()
    {
        static string Vector(params ReadOnlySpan<float> numbers) => Text(MemoryMarshal.AsBytes(numbers));
        _keyspace.ApplyToAll(Call(Function.HSet, "opposite", "v", Vector(-1, 0)));
        _keyspace.ApplyToAll(Call(Function.HSet, "parallel", "v", Vector(64, 0)));
        _keyspace.ApplyToAll(Call(Function.HSet, "across", "v", Vector(0, 4)));

        HitMerge reply = _keyspace.Search(["*=>[KNN 3 @v $p AS d]", "PARAMS", "2", "p", Vector(2, 0), "RETURN", "1", "d", "DIALECT", "2"]);
        Assert.Equal("3\nparallel d=0\nacross d=1\nopposite d=2", Show(reply));
    }

    private long Count(params string[] arguments) => _keyspace.Search(arguments).Total;

    private void Fill(int keys)
    {
        for (int i = 0; i < keys; i++)
        {
            _keyspace.ApplyToAll(Call(Function.HSet, $"k{i}", "text", $"common word{i}"));
        }
    }
}
