using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Search;
using static Holdfast.Keyspace.Tests.Indexes.IndexedPartitions;

namespace Holdfast.Keyspace.Tests.Indexes;

/// <summary>Compares random queries with a scan of a model.</summary>
public sealed class IndexModelTests
{
    [Theory]
    [InlineData(1, KeyType.Hash, 200, 3, false, KeyspaceOptions.DefaultSliceSteps)]
    [InlineData(2, KeyType.Json, 200, 3, true, KeyspaceOptions.DefaultSliceSteps)]
    [InlineData(3, KeyType.Hash, 30, 2, true, 3000)]
    public void Queries_equal_a_scan_after_any_changes(ulong seed, KeyType type, int keys, int partitions, bool isSkewed, int sliceSteps)
    {
        using var world = new IndexWorld(seed, type, keys, partitions, sliceSteps) { IsSkewed = isSkewed };
        world.Fill();
        for (int step = 1; step <= LongRun.Count(300, 3000); step++)
        {
            for (int i = 0; i < step % 7; i++)
            {
                world.Change();
            }

            if (step % 170 == 0)
            {
                world.Flush();
                world.Fill();
            }
            else if (step % 70 == 0)
            {
                world.Partitions.Reload(step % partitions);
            }

            ModelQuery query = world.Queries.Next();
            AssertOneOf([query.Scan(world.Indexed)], query, world.Partitions.Search(query.Arguments));
        }
    }

    [Theory]
    [InlineData(4, KeyType.Hash)]
    [InlineData(5, KeyType.Json)]
    [Trait("Tier", "Extended")]
    public void A_query_in_slices_sees_one_state_while_keys_change(ulong seed, KeyType type)
    {
        using var world = new IndexWorld(seed, type, keys: 12, partitions: 1, sliceSteps: 200);
        var random = new SeededRandom(seed);
        world.Fill();
        for (int step = 0; step < LongRun.Count(40, 400); step++)
        {
            ModelQuery query = world.Queries.Next();
            List<string> states = [query.Scan(world.Indexed)];
            AssertOneOf(states, query, world.Partitions.Search(query.Arguments, () =>
            {
                while (states.Count < 12 && random.Chance(0.15))
                {
                    world.Change();
                    states.Add(query.Scan(world.Indexed));
                }
            }));
        }
    }

    [Theory]
    [InlineData(KeyType.Hash)]
    [InlineData(KeyType.Json)]
    public void A_running_query_keeps_its_state_when_keys_are_rewritten_or_flushed_or_the_index_is_dropped(KeyType type)
    {
        using var world = new IndexWorld(seed: 6, type, keys: 8, partitions: 1, sliceSteps: 200);
        world.Fill();
        foreach (Action disturb in (Action[])[world.Fill, world.DropAndCreate, world.Flush])
        {
            (string expected, int slices) = (Show(world.Partitions.Search(["*"])), 0);
            Assert.Equal(expected, Show(world.Partitions.Search(["*"], () =>
            {
                // The first step only finds that the query is long. The second one fixes its state.
                if (++slices is 2 or 3)
                {
                    disturb();
                }

                world.Partitions.States[0].Indexes.RunSlice();
                world.Partitions.States[0].Reclaim(long.MaxValue);
            })));
            Assert.True(slices > 3);
        }
    }

    [Theory]
    [InlineData("drop")]
    [InlineData("flush")]
    [InlineData("dispose")]
    [Trait("Tier", "Extended")]
    public void A_build_or_query_can_be_abandoned_after_any_slice(string cause)
    {
        bool isDone = false;
        for (int slices = 1; !isDone; slices++)
        {
            using var world = new IndexWorld(seed: 7, KeyType.Hash, keys: 2, partitions: 1, sliceSteps: 150);
            world.Fill();
            using var read = new IndexRead(world.Partitions.States[0], world.Partitions.Request("*") with { Take = 9 }, long.MaxValue);
            isDone = Enumerable.Range(0, slices).Any(_ => read.Step());
            Action disturb = cause switch
            {
                "drop" => world.DropAndCreate,
                "flush" => world.Flush,
                _ => () => world.Partitions.Reload(0),
            };
            disturb();
            world.Partitions.States[0].Reclaim(long.MaxValue);
            Assert.Equal(world.Indexed.Count(), world.Partitions.Search(["*"]).Total);
        }
    }

    [Theory]
    [InlineData("walking | fox")]
    [InlineData("wal* ~\"king\"")]
    public void Scores_do_not_depend_on_the_partitions(string query)
    {
        (string Key, double Score)[] Scores(int partitions)
        {
            using var world = new IndexWorld(8, KeyType.Hash, keys: 60, partitions, KeyspaceOptions.DefaultSliceSteps) { IsSkewed = true };
            world.Fill();
            return [.. world.Partitions.Search([query, "WITHSCORES"]).Hits!.Select(static hit => (Text(hit.Key), hit.Score))];
        }

        (string Key, double Score)[] alone = Scores(1);
        Assert.True(alone[0].Score > alone[^1].Score);
        Assert.Equal(alone, Scores(4));
    }

    private static void AssertOneOf(List<string> expected, ModelQuery query, HitMerge reply) => Assert.True(
        expected.Contains(Show(reply)),
        $"{string.Join(' ', query.Arguments.TakeWhile(static word => word != "PARAMS"))}\nexpected {expected[0]}\nactual {Show(reply)}");
}
