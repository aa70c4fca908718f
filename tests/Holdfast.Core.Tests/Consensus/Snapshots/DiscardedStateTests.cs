using Holdfast.Consensus.Tests.Harness;
using Holdfast.Primitives;
using static Holdfast.Consensus.Tests.Harness.LoneNode;

namespace Holdfast.Consensus.Tests.Snapshots;

/// <summary>A replica whose state machine can't be trusted, and whose log can.</summary>
public sealed class DiscardedStateTests
{
    private static readonly RaftOptions SmallChunks = new() { SnapshotChunkBytes = 10, MaxLogBytes = 1_000 };

    [Fact]
    public void It_acknowledges_entries_and_applies_none_until_a_snapshot_takes_the_place_of_its_state()
    {
        SimulatedCluster cluster = Spoiled(out SimulatedReplica leader, out SimulatedReplica spoiled);
        LogIndex applied = spoiled.Node.Applied;
        cluster.Isolate(2);
        leader.Node.Propose("with its help alone"u8, out EntryId id);
        cluster.Settle();
        Assert.Equal((id.Index, applied), (leader.Node.Applied, spoiled.Node.Applied));

        leader.Node.OfferState(spoiled.Id, applied.Next);
        cluster.TickUntil(() => spoiled.Node.Applied == id.Index);
        Assert.Equal((false, 1, leader.State), (spoiled.Node.AwaitsState, spoiled.StatesReplaced, spoiled.State));
        Assert.True(spoiled.Node.FirstIndex <= applied, "the log stays");
    }

    [Fact]
    public void One_whose_state_is_restored_where_it_was_applies_what_came_meanwhile()
    {
        var cluster = new SimulatedCluster(3, SmallChunks);
        SimulatedReplica leader = cluster.Elect(1);
        cluster.Tick(20);
        cluster[3].Node.DiscardState();
        leader.Node.Propose("meanwhile"u8, out EntryId id);
        cluster.TickUntil(() => cluster[3].Node.Commit == id.Index);
        Assert.True(cluster[3].Node.Applied < id.Index);

        cluster[3].Node.RestoreState();
        cluster.TickUntil(() => cluster[3].Node.Applied == id.Index);
        Assert.Equal((0, leader.State), (cluster[3].StatesReplaced, cluster[3].State));
    }

    [Fact]
    public void What_it_acknowledged_after_the_snapshot_survives_that_and_a_crash()
    {
        SimulatedCluster cluster = Spoiled(out SimulatedReplica leader, out SimulatedReplica spoiled);
        leader.Node.Propose("before"u8, out _);
        cluster.Settle();
        leader.TakeSnapshot();
        leader.Node.Propose("after"u8, out EntryId after);
        cluster.Settle();
        leader.Node.OfferState(spoiled.Id, spoiled.Node.Applied.Next);
        cluster.TickUntil(() => spoiled.StatesReplaced == 1);
        Assert.True(spoiled.Disk.Snapshot.Meta.Id.Index < after.Index);

        spoiled.Crash();
        spoiled.Restart();
        Assert.Equal(after.Index, spoiled.Node.LastIndex);
        cluster.TickUntil(() => spoiled.Node.Applied == after.Index);
        Assert.Equal(leader.State, spoiled.State);
    }

    /// <summary>Also when the leader sends a snapshot for lack of entries after it was asked for one.</summary>
    [Fact]
    public void A_snapshot_that_is_sent_anew_goes_on_with_what_the_follower_has_of_it()
    {
        SimulatedCluster cluster = Spoiled(out SimulatedReplica leader, out SimulatedReplica spoiled);
        leader.Node.Propose("more"u8, out _);
        cluster.Settle();
        leader.TakeSnapshot();
        cluster.Loses = message => message is { Kind: MessageKind.SnapshotChunk, Offset: 20 };
        leader.Node.OfferState(spoiled.Id, spoiled.Node.Applied.Next);
        cluster.TickUntil(() => cluster.Sent.Exists(message => message is { Kind: MessageKind.SnapshotChunkResponse, Offset: 20 }));
        leader.Node.WithdrawState(spoiled.Id);
        leader.Node.OfferState(spoiled.Id, spoiled.Node.Applied.Next);
        cluster.Heal();
        cluster.TickUntil(() => spoiled.StatesReplaced == 1);
    }

    [Fact]
    public void An_offered_snapshot_that_would_no_longer_help_makes_way_for_the_latest()
    {
        SimulatedCluster cluster = Spoiled(out SimulatedReplica leader, out SimulatedReplica spoiled);
        leader.Node.Propose("more"u8, out _);
        cluster.Settle();
        leader.Node.OfferState(spoiled.Id, spoiled.Node.Applied.Next);
        cluster.TickUntil(() => spoiled.StatesReplaced == 1);

        leader.Node.Propose("still more"u8, out _);
        cluster.Tick(20);
        spoiled.SpoilState();
        leader.Node.Propose("beyond that"u8, out _);
        cluster.Settle();
        leader.Node.OfferState(spoiled.Id, spoiled.Node.Applied.Next);
        cluster.TickUntil(() => spoiled.StatesReplaced == 2);
    }

    [Fact]
    public void It_does_not_take_a_state_that_is_behind_its_own()
    {
        SimulatedCluster cluster = Spoiled(out SimulatedReplica leader, out SimulatedReplica spoiled);
        SnapshotMeta behind = leader.Node.DescribeSnapshot(spoiled.Node.Applied);
        spoiled.Node.Step(Message.SnapshotChunk(leader.Id, spoiled.Id, leader.Node.Term, behind, 0, new byte[24], last: true));
        cluster.Settle();
        Assert.Equal((true, 0), (spoiled.Node.AwaitsState, spoiled.SnapshotsInstalled));
    }

    [Fact]
    public void What_it_keeps_in_memory_meanwhile_is_bounded_and_it_catches_up_all_the_same()
    {
        SimulatedCluster cluster = Spoiled(out SimulatedReplica leader, out SimulatedReplica spoiled);
        for (int i = 0; i < 300; i++)
        {
            leader.Node.Propose("0123456789"u8, out _);
            cluster.Tick();
        }

        Assert.InRange(spoiled.Node.LogBytes, 1_000, 1_100);
        Assert.True(leader.Node.Applied.Value > 300);
        leader.Node.OfferState(spoiled.Id, spoiled.Node.Applied.Next);
        cluster.TickUntil(() => spoiled.Node.Applied == leader.Node.Applied);
        Assert.Equal(leader.State, spoiled.State);
    }

    [Fact]
    public void It_leads_when_nobody_else_holds_what_is_committed_and_hands_over_then()
    {
        SimulatedCluster cluster = Spoiled(out SimulatedReplica leader, out SimulatedReplica spoiled);
        cluster.Isolate(2);
        leader.Node.Propose("not at 2"u8, out EntryId id);
        cluster.Settle();
        cluster.Heal();
        leader.Crash();
        cluster.TickUntil(() => spoiled.Node.Role == RoleKind.Leader);

        Assert.True(spoiled.Node.TransferLeadership(Id(2)));
        cluster.TickUntil(() => cluster[2].Node.Role == RoleKind.Leader && cluster[2].Node.Applied >= id.Index);
    }

    /// <summary>Three replicas, of which the third has discarded its state.</summary>
    private static SimulatedCluster Spoiled(out SimulatedReplica leader, out SimulatedReplica spoiled)
    {
        var cluster = new SimulatedCluster(3, SmallChunks);
        leader = cluster.Elect(1);
        spoiled = cluster[3];
        leader.Node.Propose("x"u8, out _);
        cluster.Tick(20);
        spoiled.SpoilState();
        return cluster;
    }
}
