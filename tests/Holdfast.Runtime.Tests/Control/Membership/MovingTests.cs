using System.Text;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Tests.Control.Membership;

public sealed class MovingTests : IDisposable
{
    private const int Partitions = 3;
    private const int Nodes = 5;

    private readonly TestCluster _cluster = TestCluster.Formed(Nodes, Partitions);
    private readonly RecordingSink _sink = new();
    private readonly Dictionary<string, string> _written = [];
    private ulong _id;
    private int _moves;

    [Fact]
    public void A_replica_goes_to_another_node_with_all_keys_and_leaves_nothing_behind()
    {
        Write(60);
        (uint from, uint to) = Move();
        _cluster.Until(() => IsAsWanted());
        Write(20);
        Assert.Null(ReplicaOn(from));
        Assert.NotNull(ReplicaOn(to));
        Assert.True(_cluster[from].Engine.Routes.HasLedLately(new PartitionId(0)), "a client that scans one node after the other misses nothing");
        foreach (TestNode node in _cluster.Nodes.ToArray())
        {
            uint id = node.Engine.BuildView().Self!.Value;
            _cluster.Crash(id);
            _cluster.Restart(id);
            _cluster.Until(() => IsAsWanted());
        }

        CheckAll();
    }

    [Fact]
    public void What_is_written_while_a_replica_is_copied_is_in_the_copy()
    {
        Write(60);
        (_, uint to) = Move();
        while (!IsAsWanted())
        {
            Write(1);
        }

        PartitionReplica copy = ReplicaOn(to)!;
        PartitionReplica other = Enumerable.Range(0, Nodes).Select(id => ReplicaOn((uint)id)).First(replica => replica is not null && replica != copy)!;
        _cluster.Until(() => copy.StateIndex == other.StateIndex);
        Assert.Equal(other.Machine.State.Checksum, copy.Machine.State.Checksum);
    }

    [Fact]
    public void While_a_replica_is_copied_no_stale_read_finds_a_key_missing()
    {
        Write(60);
        string key = _written.Keys.First(key => new SlotLayout(Partitions).PartitionOf(SlotHash.Of(Encoding.UTF8.GetBytes(key))).Value == 0);
        (_, uint to) = Move();
        var stale = new RecordingSink();
        _cluster.Until(() =>
        {
            _cluster[to].Engine.Open(stale).Submit(Fakes.Requests.Get((ulong)stale.Replies.Count, key, flags: RequestFlags.Stale));
            return IsAsWanted();
        });
        Assert.Contains(stale.Replies, reply => reply.ServedBy == to);
        Assert.All(stale.Replies, reply => Assert.Equal(_written[key], reply.Payload));
    }

    [Fact]
    public void A_replica_begins_on_a_node_that_was_down_for_long_when_it_was_placed_there()
    {
        uint down = Enumerable.Range(0, Nodes).Select(id => (uint)id).First(id => ReplicaOn(id) is null);
        _cluster.Crash(down);
        (_, uint to) = Move();
        Assert.Equal(down, to);
        _cluster.Steps(5000);
        _cluster.Restart(down);
        _cluster.Until(() => IsAsWanted());
        Assert.NotNull(ReplicaOn(to));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Tier", "Extended")]
    public void Ten_moves_under_writes_and_crashes_lose_nothing(int seed)
    {
        var random = new SeededRandom((ulong)seed);
        for (int i = 0; i < 10; i++)
        {
            Write(10);
            Move();
            _cluster.Steps(random.Next(600));
            uint crashed = (uint)random.Next(Nodes);
            _cluster.Crash(crashed);
            Write(5);
            _cluster.Steps(random.Next(600));
            _cluster.Restart(crashed);
            _cluster.Until(() => IsAsWanted());
        }

        CheckAll();
    }

    [Fact]
    public void A_controller_whose_own_replica_was_left_out_while_it_gave_the_move_up_still_sees_the_group()
    {
        Write(10);
        uint leader = _cluster.LeaderOf(0)!.Value;
        ReplicaId first = ReplicaOn(leader)!.Raft.Configuration.Voters.First(voter => voter.Node.Value != leader);
        _cluster.Until(() => HasSystemLeaderOn(first.Node.Value));
        uint outside = OutsideOf(0);
        Ask(MoveOf(first.Node.Value, outside));
        _cluster.Until(() => ReplicaOn(first.Node.Value)!.Raft.Configuration.IsJoint);

        // It hears neither that its vote is gone nor, as no member any more, anything else of the group.
        _cluster.Network.LosesBetween = (from, to) => from == TestCluster.AddressOf(leader) && to == TestCluster.AddressOf(first.Node.Value);
        _cluster.Until(() => ReplicaOn(leader)!.Raft is { Configuration: { IsJoint: false } members } raft && !members.Voters.Contains(first) && raft.ConfigurationIndex <= raft.Commit);
        _cluster.Until(() => ReplicaOn(first.Node.Value)!.Raft.Leader is null);
        Ask(MoveOf(outside, first.Node.Value));
        _cluster.Until(() => NewestMap().Moves.Count == 0);
        _cluster.Network.LosesBetween = (_, _) => false;
        _cluster.Until(() => IsAsWanted());
        Write(10);
        CheckAll();
    }

    public void Dispose() => _cluster.Dispose();

    private uint OutsideOf(int partition) =>
        Enumerable.Range(0, Nodes).Select(id => (uint)id).First(id => _cluster[id].Engine.FindReplica(new PartitionId((uint)partition).Group) is null);

    private bool HasSystemLeaderOn(uint node)
    {
        Replica? leader = _cluster.Nodes.Select(other => other.Engine.FindReplica(GroupId.System)).FirstOrDefault(replica => replica is { IsLeader: true });
        if (leader is not null && leader.Raft.Id.Node.Value != node)
        {
            _cluster[leader.Raft.Id.Node.Value].Engine.TryTransfer(leader, leader.Raft.Configuration.Voters.First(voter => voter.Node.Value == node));
        }

        return leader?.Raft.Id.Node.Value == node;
    }

    /// <summary>Partition 0 goes from the first of its nodes to the first node that does not have it.</summary>
    private (uint From, uint To) Move()
    {
        ClusterMap map = NewestMap();
        NodeId[] now = [.. map.Partitions[0].Replicas.Select(replica => new ReplicaId(replica).Node)];
        var to = new NodeId(Enumerable.Range(0, Nodes).Select(id => (uint)id).First(id => !now.Contains(new NodeId(id))));
        NodeId from = now[_moves++ % now.Length];
        KeptReply reply = Ask(MoveOf(from.Value, to.Value));
        Assert.Equal("", reply.Payload);
        return (from.Value, to.Value);
    }

    private ClusterMap NewestMap() =>
        _cluster.Nodes.Select(node => ClusterMaps.NewestOf(((SystemReplica)node.Engine.FindReplica(GroupId.System)!).State)!).MaxBy(map => map.Version)!;

    private byte[] MoveOf(uint from, uint to) => Fakes.Requests.Encode(new Request
    {
        Id = ++_id,
        Operation = Operation.Move,
        Revision = new Revision(from),
        Argument = to,
        TimeoutMs = 30_000,
    });

    /// <summary>Whether all nodes follow the newest map, and each partition has the replicas that it names, and no others.</summary>
    private bool IsAsWanted()
    {
        ClusterMap?[] maps = [.. _cluster.Nodes.Select(node => ClusterMaps.NewestOf(((SystemReplica)node.Engine.FindReplica(GroupId.System)!).State))];
        return maps.Distinct().Count() == 1 && maps[0] is { Moves.Count: 0 } map && IsAsWished(map) && Enumerable.Range(0, Partitions).All(partition =>
        {
            ReplicaId[] wanted = [.. map.Partitions[partition].Replicas.Select(id => new ReplicaId(id)).Order()];
            PartitionReplica[] there = [.. _cluster.Nodes.Select(node => node.Engine.FindReplica(new PartitionId((uint)partition).Group)).OfType<PartitionReplica>()];
            return there.Select(replica => replica.Raft.Id).Order().SequenceEqual(wanted)
                && there.Any(replica => replica.IsLeader)
                && there.All(replica => replica.Raft.Configuration.Voters.SequenceEqual(wanted));
        });
    }

    private static bool IsAsWished(ClusterMap map) => map.Wish is { } wish && map.Partitions.Zip(wish.Partitions).All(both =>
        both.First.Replicas.Select(replica => new ReplicaId(replica).Node.Value).ToHashSet().SetEquals(both.Second.Nodes));

    private void Write(int count)
    {
        for (int i = 0; i < count; i++)
        {
            string key = $"key{_id % 40}";
            string value = $"value {_id}";
            Assert.True(Ask(Fakes.Requests.Put(++_id, key, value, timeoutMs: 30_000)).IsDone);
            _written[key] = value;
        }
    }

    private void CheckAll() => Assert.All(_written, pair => Assert.Equal(pair.Value, Ask(Fakes.Requests.Get(++_id, pair.Key, timeoutMs: 30_000)).Payload));

    private KeptReply Ask(byte[] request)
    {
        _cluster.Nodes.ElementAt((int)(_id % (ulong)_cluster.Nodes.Count())).Engine.Open(_sink).Submit(request);
        _cluster.Until(() => _sink.Find(_id) is not null);
        return _sink.Find(_id)!;
    }

    private PartitionReplica? ReplicaOn(uint node) => (PartitionReplica?)_cluster[node].Engine.FindReplica(new PartitionId(0).Group);
}
