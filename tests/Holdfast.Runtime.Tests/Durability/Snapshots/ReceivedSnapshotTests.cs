using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Durability.Checksums;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Durability.Snapshots;

/// <summary>A follower stores its leader's snapshot, frees its own state, and then loads the file.</summary>
public sealed class ReceivedSnapshotTests : IDisposable
{
    private readonly ComparingScene _scene = new();
    private readonly uint _leader;
    private readonly uint _follower;
    private readonly uint _third;

    public ReceivedSnapshotTests()
    {
        _leader = _scene.Leader.Raft.Id.Node.Value;
        (_follower, _third) = ((_leader + 1) % 3, (_leader + 2) % 3);
    }

    private TestCluster Cluster => _scene.Cluster;

    private TestNode Node => Cluster[_follower];

    private PartitionReplica Follower => _scene.Of(_follower);

    public void Dispose() => _scene.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_old_state_is_freed_in_steps_before_the_load_starts_and_keeps_its_room(bool hasDiverged)
    {
        const int Bytes = 20 << 20;
        var client = new BatchClient(Cluster);
        Assert.All("ab", key => client.Exchange(_leader, Fakes.Requests.SetBit(1, $"{key}", Bytes * 8L, timeoutMs: 10_000)));
        _scene.AssertEqualStates();
        (Node.HoldsReceivedLoads, Node.TakesOneTurn) = (true, true);
        long usedBytes = Node.Engine.UsedMemoryBytes;

        if (hasDiverged)
        {
            _scene.Spoil(_follower, "before", "wrong");
            _scene.Put("after", "1", _leader);
        }
        else
        {
            FallBehind("1");
        }

        Cluster.Until(() => Follower.IsLoading);
        Assert.True(!Node.HasReceivedLoad && Node.ArenaBytes > Bytes);
        Cluster.Until(() => Node.HasReceivedLoad);
        Assert.InRange(Node.ArenaBytes, 0, 4 << 20);
        Assert.InRange(Node.Engine.UsedMemoryBytes, usedBytes, usedBytes + 1_000);

        FinishLoad();
        Assert.InRange(Node.Engine.UsedMemoryBytes, 2 * Bytes, usedBytes + 1_000);
        Assert.Equal("0", _scene.GetStale("before", _follower));
    }

    [Fact]
    public void It_counts_for_the_majority_while_it_loads_and_its_node_keeps_serving()
    {
        BeginLoad();
        Cluster.Crash(_third);

        Assert.True(_scene.Put("meanwhile", "written", _follower).IsDone);
        Assert.Equal(("0", "written"), (_scene.GetStale("before", _follower), _scene.Get("meanwhile", _follower)));
        Assert.Equal((true, false, null), (Follower.IsLoading, Node.Engine.BuildView().IsLoading, Node.Engine.BuildView().WaitingFor));
        FinishLoad();
    }

    [Fact]
    public void A_restarted_node_is_not_ready_until_it_has_loaded_the_snapshot()
    {
        FallBehind("1");
        Cluster.Crash(_follower);
        Cluster.Restart(_follower).HoldsReceivedLoads = true;
        Cluster.Until(() => Node.HasReceivedLoad);
        Cluster.Steps(3_000);
        Assert.NotNull(Node.Engine.BuildView().WaitingFor);

        FinishLoad();
        Cluster.Until(() => Node.Engine.BuildView().WaitingFor is null);
    }

    [Fact]
    public void A_new_replica_gets_its_vote_only_when_it_has_loaded_the_snapshot()
    {
        FallBehind("1");
        Cluster.Crash(_follower);
        Cluster.Wipe(_follower);
        Cluster.Restart(_follower).HoldsReceivedLoads = true;
        Cluster.Until(() => Node.HasReceivedLoad);
        Cluster.Steps(3_000);
        Assert.True(_scene.Leader.Raft.Configuration.IsLearner(Follower.Raft.Id));

        FinishLoad();
        Cluster.Until(() => _scene.Leader.Raft.Configuration.IsVoter(Follower.Raft.Id));
    }

    [Fact]
    public void A_newer_snapshot_replaces_one_that_is_being_loaded()
    {
        BeginLoad();
        LogIndex first = Follower.StateIndex;
        FallBehind("2");
        Cluster.Until(() => Follower.StateIndex > first);

        FinishLoad();
        Assert.Equal("2", _scene.GetStale("missed", _follower));
    }

    [Fact]
    public void A_crash_at_any_step_loses_nothing()
    {
        HashSet<bool> wasLoading = [];
        for (int steps = 0; steps < 12; steps++)
        {
            FallBehind($"{steps}");
            Cluster.Until(() => Node.Engine.ReceivingGroups.Any());
            Cluster.Steps(steps);
            wasLoading.Add(Follower.IsLoading);
            Cluster.Crash(_follower);
            Cluster.Restart(_follower);
            Cluster.Until(() => Node.Engine.PartitionCount > 0);
            FinishLoad();
            Assert.Equal(("0", $"{steps}"), (_scene.GetStale("before", _follower), _scene.GetStale("missed", _follower)));
        }

        Assert.Equal(2, wasLoading.Count);
    }

    [Fact]
    public void Bytes_that_are_no_snapshot_replace_nothing()
    {
        RaftNode raft = Follower.Raft;
        LogIndex last = raft.LastIndex;
        var meta = new SnapshotMeta(new EntryId(raft.Term, last + 100), raft.Configuration);
        raft.Step(Message.SnapshotChunk(raft.Leader!.Value, raft.Id, raft.Term, meta, offset: 0, new byte[100], last: true));
        Cluster.Steps(500);

        Assert.Equal((true, last, LogIndex.Zero), (Follower.IsSound, raft.LastIndex, Follower.SnapshotIndex));
    }

    [Fact]
    public void A_snapshot_of_a_leader_with_damaged_memory_is_never_served_and_stops_no_node()
    {
        Node.HoldsReceivedLoads = true;
        FallBehind("1", beforeSnapshot: () => _scene.FlipBit(_leader, "before"));
        Cluster.Until(() => Node.HasReceivedLoad);
        Node.HoldsReceivedLoads = false;
        Cluster.Until(() => !Follower.IsLoading);
        Assert.NotNull(Follower.Comparison.Quarantine);

        Cluster.Until(() => _scene.Of(_leader).Comparison.Rebuilds > 0);
        FinishLoad();
        Assert.All(_scene.Nodes, node => Assert.Equal("0", _scene.GetStale("before", node)));
    }

    /// <summary>The follower misses a write, which the leader then has only in its snapshot.</summary>
    private void FallBehind(string value, Action? beforeSnapshot = null)
    {
        Cluster.Network.CutOff(Node.Address);
        Assert.True(_scene.Put("missed", value, _leader).IsDone);
        beforeSnapshot?.Invoke();
        PartitionReplica leader = _scene.Leader;
        LogIndex applied = leader.Raft.Applied;
        Cluster[leader.Raft.Id.Node.Value].Engine.ForceSnapshot(leader);
        Cluster.Until(() => leader.SnapshotIndex >= applied);
        Cluster.Network.Reconnect(Node.Address);
    }

    private void BeginLoad()
    {
        Node.HoldsReceivedLoads = true;
        FallBehind("1");
        Cluster.Until(() => Node.HasReceivedLoad);
    }

    private void FinishLoad()
    {
        Node.HoldsReceivedLoads = false;
        Cluster.Until(() => _scene.Nodes.All(node => _scene.Of(node).IsSound));
        _scene.AssertEqualStates();
    }
}
