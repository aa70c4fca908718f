using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.QuorumRecovery;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Tests.Control.QuorumRecovery;

public sealed class RescueTests : IDisposable
{
    private const int Partitions = 10;

    private readonly RecordingSink _sink = new();
    private readonly Dictionary<string, string> _written = [];
    private TestCluster _cluster = TestCluster.Formed(5, Partitions);
    private ulong _id;

    private static IEnumerable<uint> All => [0, 1, 2, 3, 4];

    private static IEnumerable<GroupId> Groups => Enumerable.Range(0, Partitions).Select(partition => new PartitionId((uint)partition).Group);

    [Fact]
    public void A_cluster_goes_on_with_what_two_of_five_nodes_hold_and_takes_the_others_back_with_empty_directories()
    {
        // Nothing is left of partition 0.
        uint[] lost = [.. All.Where(node => _cluster[node].Engine.FindReplica(Groups.First()) is not null)];
        uint[] left = [.. All.Except(lost)];
        Write(100);
        CrashAll();
        QuorumRecoveryPlan plan = Recover(left, lost);
        Assert.Contains(plan.Groups, group => group.Best is null);
        Restart(left);
        _cluster.Until(() => _cluster.HasLeaders(Partitions));
        CheckAllBut(plan.Groups.Where(group => group.Best is null));
        Write(100);

        _cluster.Crash(left[0]);
        _cluster.Restart(left[0]);
        Array.ForEach(lost, _cluster.Wipe);
        Restart(lost);
        _cluster.Until(() => HasAllReplicas(3));
        _cluster.Until(() => SystemOf(left[0]).Raft.Configuration.Voters.Count == 5);
        CheckAllBut([]);
    }

    [Fact]
    public void One_of_three_nodes_goes_on_alone_with_all_that_was_acknowledged()
    {
        Form(nodes: 3, replicas: 3);
        Write(50);
        CrashAll();
        Recover([1], [0, 2]);
        Restart(1);
        _cluster.Until(() => _cluster.HasLeaders(Partitions));
        CheckAllBut([]);
        Write(10);

        // Who watches reads anew, since it may have seen what is lost.
        Assert.Equal(2UL, _cluster[1].Engine.BuildView().Epoch);
    }

    [Fact]
    public void The_revisions_of_lost_writes_are_not_used_again_by_keys_or_spaces()
    {
        Form(nodes: 3, replicas: 3);
        Assert.True(SpaceName.TryParse("named", out SpaceName? named));
        Put(named);
        _cluster.Steps(200);
        _cluster.Crash(0);
        (long Named, long Default, ulong Key) lost = (Put(named), Put(SpaceName.Default), PutKey());
        CrashAll();

        Recover([0], [1, 2]);
        Restart(0);

        Assert.True(Put(named) > lost.Named);
        Assert.True(Put(SpaceName.Default) > lost.Default);
        Assert.True(PutKey() > lost.Key);
    }

    [Fact]
    public void A_served_space_of_which_nothing_is_left_continues_above_its_lost_revisions()
    {
        _cluster.Dispose();
        _cluster = TestCluster.Formed(3, Partitions, static options => options with { Replicas = 3, EtcdPorts = [("named", 2381)] });
        Assert.True(SpaceName.TryParse("named", out SpaceName? named));
        _cluster.Steps(200);
        _cluster.Crash(0);
        for (int i = 0; i < 3; i++)
        {
            Assert.True(Ask(Fakes.Requests.Encode(SpaceAdminCalls.Bump(named).ToRequest() with { Id = ++_id, TimeoutMs = 30_000 })).IsDone);
        }

        long lost = Put(named);
        CrashAll();

        Recover([0], [1, 2]);
        Restart(0);

        Assert.True(Put(named) > lost);
    }

    [Fact]
    public void An_unfinished_restore_is_read_back_from_disk_after_a_recovery()
    {
        Form(nodes: 3, replicas: 3);
        var restore = new UnfinishedRestore("id", "keys", DateTimeOffset.UnixEpoch.AddDays(1), "source", "details");
        var change = new PlacementChange { Kind = PlacementChangeKind.BeginRestore, Restore = restore };
        byte[] value = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange);
        var request = new Request { Id = ++_id, Operation = Operation.Place, Value = value, TimeoutMs = 30_000 };
        Assert.True(Ask(Fakes.Requests.Encode(request)).IsDone);
        CrashAll();

        Recover([0], [1, 2]);
        Restart(0);
        _cluster.Until(() => _cluster.HasLeaders(Partitions));

        Assert.Equal(restore, Assert.Single(_cluster[0].Engine.BuildView().Restores));
    }

    [Fact]
    public void Of_two_replicas_the_one_with_the_longer_log_goes_on_and_the_other_follows_it()
    {
        Form(nodes: 5, replicas: 5);
        Write(20);

        // Whoever leads, node 0 hears nothing of the last writes.
        _cluster.Crash(0);
        Write(40);
        CrashAll();
        QuorumRecoveryPlan plan = Recover([0, 4], [1, 2, 3]);
        Assert.All(plan.Groups.Skip(1), partition => Assert.Equal(new NodeId(4), plan.NodeOf(partition.Group)));
        Restart(0);
        _cluster.Steps(2_000);
        Assert.False(_cluster.HasLeaders(Partitions));
        Restart(4);
        _cluster.Until(() => _cluster.HasLeaders(Partitions));
        CheckAllBut([]);
        _cluster.Until(() => SystemOf(0).State.Equals(SystemOf(4).State));
    }

    [Fact]
    public void A_partition_goes_on_though_its_lost_disks_were_replaced_already()
    {
        uint[] lost = [.. All.Where(node => _cluster[node].Engine.FindReplica(Groups.First()) is not null).Skip(1)];
        Write(50);
        _cluster.Steps(200);
        foreach (uint node in lost)
        {
            _cluster.Crash(node);
            _cluster.Wipe(node);
        }

        foreach (uint node in lost)
        {
            Assert.True(Ask(Fakes.Requests.Encode(new Request
            {
                Id = ++_id,
                Operation = Operation.Place,
                Value = JsonSerializer.SerializeToUtf8Bytes(new PlacementChange { Kind = PlacementChangeKind.ReplaceNode, Node = node }, PlacementJson.Default.PlacementChange),
                TimeoutMs = 30_000,
            })).IsDone);
            _cluster.Restart(node);
            _cluster.Until(() => _cluster[node].Engine.FindReplica(GroupId.System) is { IsCurrent: true });
        }

        Assert.False(_cluster.HasLeaders(Partitions));
        CrashAll();
        Recover([.. All], []);
        Restart([.. All]);
        _cluster.Until(() => HasAllReplicas(3));
        CheckAllBut([]);
    }

    [Fact]
    public void Nodes_that_were_given_up_stop_when_their_directories_are_found_again()
    {
        CrashAll();
        Recover([0, 1], [2, 3, 4]);
        Restart(0, 1);
        _cluster.Until(() => _cluster.HasLeaders(Partitions));

        // They would be a majority of the cluster that was.
        Restart(2, 3, 4);

        var running = new List<uint> { 2, 3, 4 };
        while (running.Count > 0)
        {
            NodeStoppedException given = Assert.Throws<NodeStoppedException>(() => _cluster.Steps(10_000));
            uint node = Assert.Single(running, node => given.Message.Contains($"node {node} was declared lost", StringComparison.Ordinal));
            Assert.DoesNotContain(Groups, group => _cluster[node].Engine.FindReplica(group) is { IsLeader: true });
            _cluster.Crash(node);
            running.Remove(node);
        }

        Write(10);
        CheckAllBut([]);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_start_that_is_interrupted_anywhere_is_made_up_for_by_the_next()
    {
        Form(nodes: 3, replicas: 3);
        Write(20);
        CrashAll();
        Recover([0], [1, 2]);
        CrashableDisk recovered = _cluster.CopyDisk(0);
        bool isWhole = false;
        for (int steps = 0; !isWhole; steps++)
        {
            CrashableDisk disk = recovered.Copy();
            disk.LosePowerAfter(steps);
            isWhole = CanStart(disk);
            disk.Crash(new SeededRandom((ulong)steps));
            _cluster.ReplaceDisk(0, disk);
            Restart(0);
            _cluster.Until(() => _cluster.HasLeaders(Partitions));
            CheckAllBut([]);
            _cluster.Crash(0);
        }
    }

    [Fact]
    public void A_recovery_that_is_done_again_comes_to_the_same()
    {
        Write(50);
        CrashAll();
        QuorumRecoveryPlan first = Recover([0, 1], [2, 3, 4]);
        QuorumRecoveryPlan second = Recover([0, 1], [2, 3, 4]);
        Assert.Equal(first.Groups.Select(group => first.NodeOf(group.Group)), second.Groups.Select(group => second.NodeOf(group.Group)));
        Restart(0, 1);
        _cluster.Until(() => _cluster.HasLeaders(Partitions));
        CheckAllBut(first.Groups.Where(group => group.Best is null));

        _cluster.Crash(0);
        _cluster.Crash(1);
        Assert.Contains("these nodes form a majority of every Raft group", Plan([0, 1], [2, 3, 4]).Refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("missing nodes 2, 3", new uint[] { 0, 1 }, new uint[] { 4 })]
    [InlineData("there is no node 7", new uint[] { 0, 1 }, new uint[] { 2, 3, 4, 7 })]
    [InlineData("node 1 is listed in --lost, but its directory was also specified", new uint[] { 0, 1 }, new uint[] { 1, 2, 3, 4 })]
    [InlineData("two of these directories belong to the same node", new uint[] { 0, 0, 1 }, new uint[] { 2, 3, 4 })]
    [InlineData("these nodes form a majority of every Raft group", new uint[] { 0, 1, 2, 3 }, new uint[] { 4 })]
    public void What_would_lose_more_than_it_has_to_is_refused(string why, uint[] left, uint[] lost)
    {
        CrashAll();
        Assert.Contains(why, Plan(left, lost).Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Looking_at_a_directory_changes_nothing_in_it()
    {
        Write(20);
        _cluster.Crash(1);
        CrashableDisk disk = _cluster.CopyDisk(1);
        int steps = disk.Steps;
        Survivor survivor = SurvivingNodes.Read(disk);
        Assert.Equal(steps, disk.Steps);
        Assert.Contains(survivor.Replicas, replica => replica.Keys > 0);

        byte[] file = SurvivingNodes.Encode(survivor);
        Assert.Equal(survivor, SurvivingNodes.Decode(file));
        Assert.Null(SurvivingNodes.Decode(file.AsSpan(0, file.Length - 1)));
    }

    public void Dispose() => _cluster.Dispose();

    private void Form(int nodes, int replicas)
    {
        _cluster.Dispose();
        _cluster = TestCluster.Formed(nodes, Partitions, options => options with { Replicas = replicas });
    }

    /// <summary>All nodes stop, once each has what was written.</summary>
    private void CrashAll()
    {
        _cluster.Steps(200);
        foreach (uint node in _cluster.Nodes.Select(node => node.Engine.BuildView().Self!.Value).ToArray())
        {
            _cluster.Crash(node);
        }
    }

    private QuorumRecoveryPlan Plan(uint[] left, uint[] lost) => QuorumRecoveryPlan.Of([.. left.Select(node => SurvivingNodes.Read(_cluster.CopyDisk(node)))], lost.ToHashSet());

    private QuorumRecoveryPlan Recover(uint[] left, uint[] lost)
    {
        QuorumRecoveryPlan plan = Plan(left, lost);
        Assert.Null(plan.Refusal);
        foreach (uint node in left)
        {
            CrashableDisk disk = _cluster.CopyDisk(node);
            plan.Apply(disk);
            _cluster.ReplaceDisk(node, disk);
        }

        return plan;
    }

    private void Restart(params uint[] nodes) => Array.ForEach(nodes, node => _cluster.Restart(node));

    private static bool CanStart(CrashableDisk disk)
    {
        try
        {
            new TestNode(new TestNetwork(), disk, new EngineOptions { Self = default, Address = TestCluster.AddressOf(0) }, seed: 1, nowMicros: 0, segmentBytes: 1 << 20).Dispose();
            return true;
        }
        catch (PowerLossException)
        {
            return false;
        }
    }

    private SystemReplica SystemOf(uint node) => (SystemReplica)_cluster[node].Engine.FindReplica(GroupId.System)!;

    private bool HasAllReplicas(int replicas) => Groups.All(group =>
        _cluster.Nodes.Any(node => node.Engine.FindReplica(group) is { IsLeader: true } led
            && led.Raft.Configuration is { IsJoint: false } members && members.Voters.Count == replicas && members.Learners.Count == 0));

    private void Write(int count)
    {
        for (int i = 0; i < count; i++)
        {
            string key = $"key{_id}";
            string value = $"value {_id}";
            Assert.True(Ask(Fakes.Requests.Put(++_id, key, value, timeoutMs: 30_000)).IsDone);
            _written[key] = value;
        }
    }

    private ulong PutKey() => Ask(Fakes.Requests.Put(++_id, "key", "value", timeoutMs: 30_000)).Revision.Value;

    /// <summary>Writes to a space, and returns its revision.</summary>
    private long Put(SpaceName space)
    {
        Request put = SpaceCalls.Txn(space, SpaceTxn.Of(new SpacePut("key"u8.ToArray(), "value"u8.ToArray()))).ToRequest();
        Assert.True(Ask(Fakes.Requests.Encode(put with { Id = ++_id, TimeoutMs = 30_000 })).IsDone);
        Slot slot = SlotHash.Of(space.Key.Span);
        GroupId group = new SlotLayout(Partitions).PartitionOf(slot).Group;
        return _cluster.Nodes.Max(node =>
            ((PartitionReplica)node.Engine.FindReplica(group)!).Machine.State.SpaceHeaderOf(slot, space.Key.Span).Revision);
    }

    /// <summary>All keys can be read but those of groups of which nothing was left.</summary>
    private void CheckAllBut(IEnumerable<GroupOutlook> gone)
    {
        var ranges = new SlotLayout(Partitions);
        HashSet<GroupId> groups = [.. gone.Select(group => group.Group)];
        foreach ((string key, string value) in _written.ToArray())
        {
            bool isGone = groups.Contains(ranges.PartitionOf(SlotHash.Of(Encoding.UTF8.GetBytes(key))).Group);
            KeptReply reply = Ask(Fakes.Requests.Get(++_id, key, timeoutMs: 30_000));
            Assert.Equal((FaultCode.None, isGone ? "" : value), (reply.Fault, reply.Payload));
            if (isGone)
            {
                _written.Remove(key);
            }
        }
    }

    private KeptReply Ask(byte[] request)
    {
        _cluster.Nodes.ElementAt((int)(_id % (ulong)_cluster.Nodes.Count())).Engine.Open(_sink).Submit(request);
        _cluster.Until(() => _sink.Find(_id) is not null);
        return _sink.Find(_id)!;
    }
}
