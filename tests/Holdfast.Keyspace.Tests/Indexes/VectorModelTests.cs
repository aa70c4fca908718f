using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Keyspace.Tests.Indexes;

/// <summary>Compares graph searches with a scan of a model, while keys, the graph and its memory change between their slices.</summary>
public sealed class VectorModelTests
{
    private const int Dimensions = 19;
    private const int KeyCount = 400;
    private const int Parts = 20;
    private const int Neighbors = 5;
    private const int Queries = 30;

    private static readonly TransactionId Cut = new(1, 1);

    [Theory]
    [InlineData(1, "L2", "FLOAT32", false)]
    [InlineData(2, "COSINE", "FLOAT16", true)]
    [InlineData(3, "IP", "INT8", false)]
    [InlineData(4, "COSINE", "BFLOAT16", false)]
    [InlineData(5, "L2", "UINT8", true)]
    [InlineData(6, "IP", "FLOAT64", true)]
    public void Only_recall_is_approximate(ulong seed, string metric, string type, bool isJson)
    {
        var random = new SeededRandom(seed);
        using var world = new VectorWorld(Dimensions, metric, type, isJson, sliceSteps: 3_000);
        double[][] centers = [.. Enumerable.Range(0, 8).Select(_ => Around(new double[Dimensions], type == "UINT8" ? 0 : -60, 60))];
        int[] partLimits = [1, Parts / 2, Parts, Parts];
        (int found, int wanted) = (0, 0);
        Change(2 * KeyCount);
        world.Settle();
        for (int i = 0; i < Queries; i++)
        {
            Change(random.Chance(0.1) ? KeyCount / 2 : 5);
            _ = random.Chance(0.5) ? world.Settle() : 0;
            Query();
        }

        Assert.InRange(found, 0.97 * wanted, wanted);
        Assert.InRange(world.Status.GraphVectors, KeyCount / 4, 3 * KeyCount);
        Array.ForEach([.. world.Keys.Keys], world.Delete);
        world.Settle();
        Assert.InRange(world.Status.Bytes, 0, 64 * KeyCount);

        // Small integers are exact in all types.
        double[] Around(double[] center, int min, int max) => Array.ConvertAll(center, number => number + random.Next(min, max));

        double[] NextVector() => Around(centers[random.Next(centers.Length)], 0, 40);

        void Change(int count)
        {
            for (int i = 0; i < count; i++)
            {
                string key = $"k{random.Next(KeyCount)}";
                if (random.Chance(0.25))
                {
                    world.Delete(key);
                    continue;
                }

                double[][] vectors = world.Keys.TryGetValue(key, out VectorKey? old) && random.Chance(0.2) ? old.Vectors
                    : [.. Enumerable.Range(0, isJson ? random.Next(1, 4) : 1).Select(_ => NextVector())];
                world.Set(key, new VectorKey(random.Next(Parts), vectors));
            }
        }

        void Query()
        {
            (double[] point, int parts, int kind) = (NextVector(), partLimits[random.Next(partLimits.Length)], random.Next(5));
            Dictionary<string, double> distances = world.Keys.Where(key => key.Value.Part < parts)
                .ToDictionary(static key => key.Key, key => world.Distance(key.Value, point));
            double[] nearest = [.. distances.Values.Order().Take(Neighbors)];
            double limit = nearest.LastOrDefault() + Tolerance(nearest.LastOrDefault());
            string filter = parts == Parts ? "*" : $"@part:[0 ({parts}]";
            bool isRange = kind == 0 && limit >= 0;
            string query = isRange
                ? FormattableString.Invariant($"@part:[0 ({parts}] @v:[VECTOR_RANGE {limit} $p]=>{{$YIELD_DISTANCE_AS: d}}")
                : $"{filter}=>[KNN {Neighbors} @v $p EF_RUNTIME 20 HYBRID_POLICY {(kind == 1 ? "ADHOC_BF" : "BATCHES")} AS d]";

            (string Key, double Distance)[] hits = ReadWhileKeysChange(world.Arguments(query, point), isRange ? KeyCount : Neighbors);

            Assert.Equal(isRange ? distances.Count(key => key.Value <= limit) : nearest.Length, hits.Length);
            Assert.Distinct(hits.Select(static hit => hit.Key));
            Assert.All(hits, hit => Assert.Equal(distances[hit.Key], hit.Distance, Tolerance(hit.Distance)));
            int right = hits.Count(hit => distances[hit.Key] <= limit);
            Assert.True(right == hits.Length || kind != 1, "a scan is exact");
            (found, wanted) = kind > 1 ? (found + right, wanted + hits.Length) : (found, wanted);
        }

        (string Key, double Distance)[] ReadWhileKeysChange(string[] arguments, int take)
        {
            world.State.Cuts.Begin(Cut);
            Change(random.Next(3));
            using var read = new IndexRead(world.State, world.Keyspace.Request(arguments) with { Take = take }, maxBytes: 1 << 20, Cut);
            for (int slices = 0; !read.Step(); slices++)
            {
                Change(slices < 40 && random.Chance(0.3) ? 4 : 0);
                _ = random.Chance(0.1) ? world.Settle() : 0;
                world.State.Indexes.RunSlice();
                world.State.CompactFor(10_000);
            }

            world.State.Cuts.End(Cut);
            return VectorWorld.HitsOf(new HitPage([.. read.Result!.Value]).ReadHits());
        }

        static double Tolerance(double distance) => 1e-5 * Math.Max(1, Math.Abs(distance));
    }
}
