using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Search;
using static Holdfast.Keyspace.Tests.Indexes.IndexedPartitions;

namespace Holdfast.Keyspace.Tests.Indexes;

public sealed class VectorGraphTests
{
    private const int Dimensions = 6;
    private const string Nearest = "*=>[KNN 1 @v $p EF_RUNTIME 10 AS d]";

    private readonly SeededRandom _random = new(1);

    [Fact]
    public void A_graph_search_takes_far_fewer_steps_than_a_scan_and_more_with_a_higher_EF_RUNTIME()
    {
        using VectorWorld world = Filled(3_000);
        long StepsOf(string options)
        {
            long before = world.State.Indexes.Steps;
            world.Search($"*=>[KNN 1 @v $p {options} AS d]", world.Keys["k7"].Vectors[0]);
            return world.State.Indexes.Steps - before;
        }

        Assert.InRange(StepsOf("EF_RUNTIME 10"), 1, StepsOf("HYBRID_POLICY ADHOC_BF") / 5);
        Assert.InRange(StepsOf("EF_RUNTIME 10"), 1, StepsOf("") / 2);
    }

    [Fact]
    public void Writes_and_queries_do_not_wait_for_the_graph_and_find_new_vectors_at_once()
    {
        using VectorWorld world = Filled(500);
        for (int i = 0; i < 100; i++)
        {
            world.Set($"new{i}", new VectorKey(0, NextVector()));
            Assert.Equal([($"new{i}", 0)], world.Search(Nearest, world.Keys[$"new{i}"].Vectors[0]));
        }

        Assert.Equal((600, 100), (world.Status.GraphVectors, world.Status.WaitingVectors));
        world.Keyspace.Reload(0);
        Assert.Equal([("k7", 0)], world.Search(Nearest, world.Keys["k7"].Vectors[0]));
        Assert.Equal(600, world.Status.WaitingVectors);
    }

    [Fact]
    public void A_key_that_is_written_again_keeps_its_place_in_the_graph()
    {
        using VectorWorld world = Filled(100);
        world.Set("k7", world.Keys["k7"] with { Part = 5 });

        Assert.Equal(0, world.Status.WaitingVectors);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(1)]
    public void The_graph_is_repaired_and_freed_after_most_keys_are_deleted(int percentKept)
    {
        using VectorWorld world = Filled(1_500);
        long bytes = world.Status.VectorBytes;
        Array.ForEach([.. world.Keys.Keys.Where(static (_, at) => at % 100 >= 10)], world.Delete);
        Array.ForEach([.. world.Keys.Keys.Where((_, at) => at % 10 >= percentKept)], world.Delete);
        Fill(world, "new", 100);

        Assert.InRange(world.Status.VectorBytes, 1, bytes / 4);
        Assert.All(world.Keys, key =>
            Assert.Equal([(key.Key, 0)], world.Search("*=>[KNN 1 @v $p EF_RUNTIME 10 HYBRID_POLICY BATCHES AS d]", key.Value.Vectors[0])));
    }

    [Theory]
    [InlineData(5)]
    [InlineData(15)]
    [InlineData(200)]
    public void Equal_vectors_are_all_found_and_hide_no_others(int copies)
    {
        using VectorWorld world = Filled(300);
        double[] common = NextVector();
        Array.ForEach([.. Enumerable.Range(0, copies)], i => world.Set($"copy{i}", new VectorKey(0, common)));
        Fill(world, "later", 300);

        string query = $"*=>[KNN {copies} @v $p HYBRID_POLICY BATCHES AS d]";
        Assert.Equal(new double[copies], world.Search(query, common).Select(static hit => hit.Distance));
        Assert.All(world.Keys, key => Assert.Equal(0, world.Search(Nearest, key.Value.Vectors[0])[0].Distance));
    }

    [Fact]
    public void Vectors_that_differ_too_little_for_their_codes_are_still_told_apart()
    {
        using var world = new VectorWorld(Dimensions);
        for (int i = 0; i < 500; i++)
        {
            world.Set($"k{i}", new VectorKey(0, [1e6, -1e6, .. NextVector()[2..]]));
        }

        world.Settle();

        Assert.All(world.Keys.Take(50), key => Assert.Equal([(key.Key, 0)], world.Search(Nearest, key.Value.Vectors[0])));
    }

    [Theory]
    [InlineData("L2")]
    [InlineData("COSINE")]
    public void Zero_and_invalid_numbers_hide_no_other_vectors(string metric)
    {
        using var world = new VectorWorld(Dimensions, metric);
        double[] odd = [0, double.NaN, double.PositiveInfinity, 1e30, 1e-30];
        for (int i = 0; i < 100; i++)
        {
            world.Set($"odd{i}", new VectorKey(0, [odd[i % odd.Length], .. new double[Dimensions - 1]]));
        }

        Fill(world, "k", 400);

        Assert.All(world.Keys.Skip(100), key => Assert.Equal(key.Key, world.Search(Nearest, key.Value.Vectors[0])[0].Key));
        Assert.Equal(500, world.Search("*=>[KNN 999 @v $p AS d]", NextVector()).Length);
    }

    [Theory]
    [InlineData("INT8", "[[-128,127]]", 0)]
    [InlineData("INT8", "[[0,128]]", 1)]
    [InlineData("UINT8", "[[-1,0]]", 1)]
    [InlineData("UINT8", "[[0.5,0]]", 1)]
    [InlineData("FLOAT16", "[[0.1,1e9]]", 0)]
    public void A_document_is_left_out_if_an_integer_type_lacks_one_of_its_numbers(string type, string vectors, int invalidKeys)
    {
        using var world = new VectorWorld(dimensions: 2, type: type, isJson: true);
        world.Keyspace.ApplyToAll(Call(Function.JsonSet, "k", "$", $$"""{"v":{{vectors}}}"""));

        Assert.Equal(invalidKeys, world.Status.InvalidKeys);
    }

    [Fact]
    public void A_dropped_index_keeps_its_vectors_until_its_last_query_ends()
    {
        using var world = new VectorWorld(Dimensions, sliceSteps: 400);
        Fill(world, "k", 100);
        IndexRequest request = world.Keyspace.Request(world.Arguments(Nearest, world.Keys["k7"].Vectors[0])) with { Take = 1 };
        using (var read = new IndexRead(world.State, request, maxBytes: 1 << 20))
        {
            Assert.False(read.Step() || read.Step() || read.Step());
            world.Keyspace.Store(IndexCatalog.Empty);
            world.Settle();
            Assert.Contains(Enumerable.Range(0, 1_000), _ => read.Step());
            Assert.Equal([("k7", 0)], VectorWorld.HitsOf(new HitPage([.. read.Result!.Value]).ReadHits()));
        }

        world.Settle();
        Assert.Equal(0, world.State.Indexes.UsedBytes);
    }

    private double[] NextVector() => [.. Enumerable.Range(0, Dimensions).Select(_ => (double)_random.Next(-1000, 1000))];

    private VectorWorld Filled(int count)
    {
        var world = new VectorWorld(Dimensions);
        Fill(world, "k", count);
        return world;
    }

    private void Fill(VectorWorld world, string prefix, int count)
    {
        for (int i = 0; i < count; i++)
        {
            world.Set($"{prefix}{i}", new VectorKey(0, NextVector()));
        }

        world.Settle();
    }
}
