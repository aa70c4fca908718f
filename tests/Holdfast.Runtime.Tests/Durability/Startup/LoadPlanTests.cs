using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Startup;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Tests.Durability.Startup;

public sealed class LoadPlanTests
{
    [Fact]
    public void However_many_partitions_there_are_each_thread_passes_over_the_log_four_times() =>
        Assert.Equal(Enumerable.Repeat(32, 8), Deal(threads: 2, [.. Enumerable.Repeat((0, 0, 1_000), 256)]).Select(share => share.Length));

    [Fact]
    public void A_large_partition_begins_first_and_holds_up_no_other() =>
        Assert.Equal([[1], [0, 2, 3]], Deal(threads: 2, (0, 0, 10), (0, 0, 1_000), (0, 0, 10), (0, 0, 10)));

    [Fact]
    public void Those_that_the_node_is_to_lead_come_first_and_a_share_is_of_one_engine() =>
        Assert.Equal([[1, 4], [3], [2], [0]], Deal(threads: 1, (0, 2, 1_000), (0, 0, 10), (0, 1, 10), (1, 0, 10), (0, 0, 10)));

    [Fact]
    public void A_node_with_little_memory_loads_one_partition_at_a_time() =>
        Assert.All(Deal(threads: 1, maxBytes: 1_200, [.. Enumerable.Repeat((0, 0, 1_000), 16)]), share => Assert.Single(share));

    private static uint[][] Deal(int threads, params (int Engine, int Rank, int Bytes)[] partitions) =>
        Deal(threads, long.MaxValue, partitions);

    /// <summary>The shares of node 0, which has the given rank among the replicas of each partition.</summary>
    private static uint[][] Deal(int threads, long maxBytes, (int Engine, int Rank, int Bytes)[] partitions)
    {
        var manifest = new Manifest { Self = new Member(), Map = new ClusterMap() };
        List<(int Engine, GroupLoad Group)> loads = [];
        foreach ((int engine, int rank, int bytes) in partitions)
        {
            var recovered = new RecoveredGroup { Base = new SnapshotMeta(default, Configuration.None), Blocks = new EntryBlocks(pool: null), LoggedBytes = bytes };
            loads.Add((engine, new GroupLoad(new PartitionId((uint)loads.Count).Group, recovered, snapshot: null)));
            manifest.Map.Partitions.Add(new PartitionPlacement { Replicas = { Enumerable.Range(0, 3).Select(place => (ulong)((place + 3 - rank) % 3)) } });
        }

        return [.. LoadPlan.Deal(manifest, loads, threads, maxBytes)
            .Select(share => share.Groups.Select(load => load.Group.Partition.Value).ToArray())];
    }
}
