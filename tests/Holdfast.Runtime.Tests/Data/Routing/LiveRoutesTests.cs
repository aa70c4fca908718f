using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

/// <summary>What a node remembers of having led.</summary>
public sealed class LiveRoutesTests : IDisposable
{
    private const long HourMicros = 3_600_000_000;
    private const long MinuteMicros = 60_000_000;

    private static readonly PartitionId Partition = new(0);

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 1);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_node_has_led_lately_what_it_led_in_the_last_hour_and_all_that_it_holds_in_its_first()
    {
        Assert.Equal([0u, 1u, 2u], WhoLedLately());
        Age(HourMicros - 60_000_000);
        Assert.Equal([0u, 1u, 2u], WhoLedLately());
        Age(60_000_000);
        uint old = _cluster.LeaderOf(0)!.Value;
        Assert.Equal([old], WhoLedLately());

        Replica replica = ReplicaOn(old);
        ReplicaId next = replica.Raft.Configuration.Voters.First(voter => voter != replica.Raft.Id);
        Assert.True(_cluster[old].Engine.TryTransfer(replica, next));
        _cluster.Until(() => ReplicaOn(next.Node.Value).IsLeader && !replica.IsLeader);
        Assert.Equal([.. new[] { old, next.Node.Value }.Order()], WhoLedLately());
        _cluster.Step();
        Age(HourMicros);
        Assert.Equal([next.Node.Value], WhoLedLately());
    }

    [Fact]
    public void A_node_counts_as_a_recent_leader_of_the_partition_that_took_its_slots()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 2);
        TestCluster cluster = scene.Cluster;
        cluster.Until(() => cluster.LeaderOf(0) is { } one && cluster.LeaderOf(1) is { } other && one != other);
        uint[] leaders = [cluster.LeaderOf(0)!.Value, cluster.LeaderOf(1)!.Value];
        foreach (PartitionReplica replica in scene.ReplicasOf(Partition).Concat(scene.ReplicasOf(new PartitionId(1))))
        {
            replica.LedUntilMicros -= HourMicros;
        }

        scene.Resize(1);
        Assert.Equal(leaders.Order(), new[] { 0u, 1u, 2u }.Where(id => cluster[id].Engine.Routes.HasLedLately(Partition)));
    }

    [Fact]
    public void Some_node_flushes_the_slots_that_move_to_a_node_which_a_client_has_passed()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 2);
        TestCluster cluster = scene.Cluster;
        cluster.Until(() => cluster.LeaderOf(0) is { } one && cluster.LeaderOf(1) is { } other && one != other);
        uint[] leaders = [cluster.LeaderOf(0)!.Value, cluster.LeaderOf(1)!.Value];
        foreach (PartitionReplica replica in scene.ReplicasOf(Partition).Concat(scene.ReplicasOf(new PartitionId(1))))
        {
            replica.LedUntilMicros -= MinuteMicros;
        }

        Assert.Equal([leaders[0]], WhoHasJustLed(cluster));
        scene.Resize(1);
        Assert.Equal(leaders.Order(), WhoHasJustLed(cluster));
    }

    [Fact]
    public void A_former_leader_flushes_a_partition_only_for_a_short_time()
    {
        uint old = _cluster.LeaderOf(0)!.Value;
        Replica replica = ReplicaOn(old);
        ReplicaId next = replica.Raft.Configuration.Voters.First(voter => voter != replica.Raft.Id);
        Assert.True(_cluster[old].Engine.TryTransfer(replica, next));
        _cluster.Until(() => ReplicaOn(next.Node.Value).IsLeader && !replica.IsLeader);
        _cluster.Step();

        Assert.Equal([.. new[] { old, next.Node.Value }.Order()], WhoHasJustLed(_cluster));
        Age(MinuteMicros);
        Assert.Equal([next.Node.Value], WhoHasJustLed(_cluster));
    }

    private static uint[] WhoHasJustLed(TestCluster cluster) =>
        [.. new[] { 0u, 1u, 2u }.Where(id => cluster[id].Engine.Routes.HasJustLed(Partition))];

    private uint[] WhoLedLately() => [.. new[] { 0u, 1u, 2u }.Where(id => _cluster[id].Engine.Routes.HasLedLately(Partition))];

    private Replica ReplicaOn(uint node) => _cluster[node].Engine.FindReplica(Partition.Group)!;

    /// <summary>Makes what was seem so much longer ago.</summary>
    private void Age(long micros)
    {
        foreach (uint id in new[] { 0u, 1u, 2u })
        {
            ReplicaOn(id).LedUntilMicros -= micros;
        }
    }
}
