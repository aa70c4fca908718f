using System.Text;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

/// <summary>One connection's requests take effect in the order sent, through lost replies, new leaders and the locks of transactions.</summary>
public sealed class PipelineOrderTests : IDisposable
{
    private const int Partitions = 2;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, Partitions);
    private readonly RecordingSink _sink = new();
    private ulong _id;

    public PipelineOrderTests() =>
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest));

    private static string Key => KeyIn(0);

    private static string OtherKey => KeyIn(0, skip: 1);

    private uint Leader => _cluster.LeaderOf(0) ?? throw new InvalidOperationException("no leader");

    // The node that leads neither partition.
    private uint Follower => 3 - Leader - _cluster.LeaderOf(1)!.Value;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reads_whose_replies_are_lost_do_not_see_the_writes_behind_them(bool leaderDies)
    {
        uint leader = Leader;
        IRequestSession session = Open(_cluster[Follower]);
        LoseReplies(leader);
        ulong[] reads = [Get(session, Key), Put(session, Key, "1"), Get(session, Key), Put(session, Key, "2"), Get(session, Key)];
        _cluster.Until(() => ValueAt(leader, Key) == "2");
        Interrupt(leader, leaderDies);

        UntilAnswered();
        Assert.Equal(["0", "", "1", "", "2"], reads.Select(id => _sink.Find(id)!.Payload));
    }

    [Fact]
    public void A_read_waits_for_a_replica_that_is_behind_the_write_that_overtook_it()
    {
        (uint leader, uint follower) = (Leader, Follower);
        IRequestSession session = Open(_cluster[follower]);
        _cluster.Network.LosesBetween = (_, to) => to == TestCluster.AddressOf(follower);
        ulong read = Get(session, Key);
        Put(session, Key, "1");
        _cluster.Until(() => ValueAt(leader, Key) == "1");

        // Replies get through again before entries do.
        _cluster.Network.LosesBetween = (_, _) => false;
        _cluster.Network.Loses = (from, lane, _) => from == _cluster[leader] && lane == TransportLane.Entries;
        _cluster[follower].Ended(TestCluster.AddressOf(leader));
        _cluster.Steps(100);
        Assert.Null(_sink.Find(read));
        Interrupt(leader, dies: false);

        UntilAnswered();
        Assert.Equal("0", _sink.Find(read)!.Payload);
    }

    [Fact]
    public void A_read_is_not_answered_by_the_replica_if_the_next_read_keeps_an_older_result()
    {
        (uint leaderId, uint followerId) = (Leader, Follower);
        (TestNode leader, TestNode follower) = (_cluster[leaderId], _cluster[followerId]);
        (IRequestSession session, IRequestSession other) = (Open(follower), leader.Engine.Open(_sink));
        List<byte[]> late = [];
        _cluster.Network.Loses = (from, lane, frame) =>
        {
            bool isReply = from == leader && lane == TransportLane.Requests && frame.AsSpan().IndexOf("old value"u8) >= 0;
            late.AddRange(isReply ? [frame] : []);
            return isReply;
        };
        Put(other, OtherKey, "old value");
        Put(other, Key, "old value");
        UntilAnswered();
        (ulong first, ulong second) = (Get(session, OtherKey), Get(session, Key));
        _cluster.Until(() => late.Count > 0);
        Put(other, Key, "new");
        ulong last = Put(other, OtherKey, "new");
        _cluster.Until(() => _sink.Find(last) is not null);
        LockKey();
        _cluster.Network.Loses = (from, lane, _) => from == leader && lane == TransportLane.Requests;
        string third = KeyIn(0, skip: 2);
        Put(session, third, "written");
        _cluster.Until(() => ValueAt(followerId, third) == "written");

        late.ForEach(frame => follower.Receive(frame, _cluster.NowMs * 1_000));
        Interrupt(leaderId, dies: false);
        _cluster.Until(() => _sink.Find(first) is not null && _sink.Find(second) is not null);

        Assert.NotEqual(("new", "old value"), (_sink.Find(first)!.Payload, _sink.Find(second)!.Payload));
    }

    [Fact]
    public void A_lost_read_that_a_write_with_a_token_has_overtaken_is_not_answered_before_the_next_write()
    {
        uint leader = Leader;
        IRequestSession session = Open(_cluster[Follower]);
        LoseReplies(leader);
        ulong read = Get(session, Key);
        _cluster.Steps(20);
        _cluster.Network.Loses = (_, _, _) => false;
        session.Submit(Fakes.Requests.Encode(
            new Request { Id = ++_id, Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(Key), Value = "1"u8, Token = "token"u8 }));
        _cluster.Until(() => _sink.Find(_id) is not null);
        Put(session, Key, "2");

        _cluster.Until(() => _sink.Find(read) is not null);
        Assert.Equal(Outcome.NotApplied, _sink.Find(read)!.Outcome);
    }

    [Fact]
    public void At_a_proxy_a_lost_read_fails_only_if_its_key_has_changed_since_the_next_write()
    {
        uint leader = Leader;
        IRequestSession session = Open(StartProxy());
        Put(session, OtherKey, "same");
        UntilAnswered();
        LoseReplies(leader);
        (ulong changed, ulong unchanged, ulong write) = (Get(session, Key), Get(session, OtherKey), Put(session, Key, "1"));
        _cluster.Until(() => ValueAt(leader, Key) == "1");
        Interrupt(leader, dies: true);

        _cluster.Until(() => (ulong)_sink.Replies.Count == _id);
        Assert.Equal((FaultCode.Overloaded, Outcome.NotApplied), (_sink.Find(changed)!.Fault, _sink.Find(changed)!.Outcome));
        Assert.Equal("same", _sink.Find(unchanged)!.Payload);
        Assert.True(_sink.Find(write)!.IsDone);
    }

    [Fact]
    public void At_a_proxy_a_lost_read_does_not_see_the_first_change_of_the_batch_behind_it()
    {
        uint leader = Leader;
        IRequestSession session = Open(StartProxy());
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(Key), Value = "1"u8 });
        batch.Add(new Request { Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(OtherKey), Value = "1"u8 });
        Request request = batch.ToRequest(Encoding.UTF8.GetBytes(Key));
        LoseReplies(leader);
        ulong read = Get(session, Key);
        request.Id = ++_id;
        session.Submit(Fakes.Requests.Encode(request));
        _cluster.Until(() => ValueAt(leader, Key) == "1");
        Interrupt(leader, dies: false);

        _cluster.Until(() => _sink.Find(read) is not null);
        Assert.Equal(Outcome.NotApplied, _sink.Find(read)!.Outcome);
    }

    [Fact]
    public void At_a_proxy_a_pipeline_that_never_reached_the_dead_leader_succeeds()
    {
        uint leader = Leader;
        IRequestSession session = Open(StartProxy());
        _cluster[leader].IsPaused = true;
        ulong[] reads = [Get(session, Key), Put(session, Key, "1"), Get(session, Key), Put(session, Key, "2")];
        _cluster.Steps(5);
        Interrupt(leader, dies: true);

        UntilAnswered();
        Assert.Equal(["0", "", "1", ""], reads.Select(id => _sink.Find(id)!.Payload));
    }

    [Fact]
    public void A_read_at_a_leader_that_steps_down_does_not_see_the_write_behind_it()
    {
        uint leader = Leader;
        string address = TestCluster.AddressOf(leader);
        IRequestSession session = Open(_cluster[leader]);

        // The followers get the write, and the leader hears nothing until they have elected another.
        _cluster.Network.LosesBetween = (_, to) => to == address;
        ulong read = Get(session, Key);
        Put(session, Key, "1");
        _cluster.Until(() => _cluster.Nodes.Any(node => node.Address != address && ReplicaOf(node).IsLeader));
        ulong later = Get(session, Key);
        Interrupt(leader, dies: false);

        UntilAnswered();
        Assert.Equal(("0", "1"), (_sink.Find(read)!.Payload, _sink.Find(later)!.Payload));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_deposed_leader_retries_the_dropped_writes_of_its_own_clients_in_order(bool readsBetween)
    {
        uint leader = Leader;
        IRequestSession session = Open(_cluster[leader]);
        List<(ulong Id, string Value)> reads = [];
        Isolate(leader);
        foreach (int value in (int[])[0, 1, 2])
        {
            reads.AddRange(readsBetween ? [(Get(session, Key), $"{value}")] : []);
            Put(session, Key, $"{value + 1}");
        }

        reads.Add((Get(session, Key), "3"));
        UntilDeposed(leader);
        Put(session, Key, "4");
        reads.Add((Get(session, Key), "4"));
        Interrupt(leader, dies: false);

        UntilAnswered();
        Assert.Equal(reads, reads.Select(read => (read.Id, _sink.Find(read.Id)!.Payload)));
    }

    [Fact]
    public void A_write_whose_outcome_a_deposed_leader_does_not_know_yet_delays_only_its_own_client()
    {
        (uint leader, TestNode former) = (Leader, _cluster[Leader]);
        (IRequestSession session, IRequestSession other) = (Open(former), former.Engine.Open(_sink));
        Isolate(leader);
        Put(session, Key, "1");
        UntilDeposed(leader);

        // The former leader can forward requests, but receives no entries.
        _cluster.Network.LosesBetween = (_, _) => false;
        _cluster.Network.Loses = (from, lane, _) => from == former && lane == TransportLane.Entries;
        (ulong behind, ulong unrelated) = (Get(session, Key), Get(other, Key));
        _cluster.Until(() => _sink.Find(unrelated) is not null);
        Assert.Null(_sink.Find(behind));
        Interrupt(leader, dies: false);

        UntilAnswered();
        Assert.Equal(("1", "0"), (_sink.Find(behind)!.Payload, _sink.Find(unrelated)!.Payload));
    }

    [Fact]
    public void A_locked_write_keeps_its_place_after_a_deposed_leader_has_answered_the_reads_before_it()
    {
        (TestNode former, TestNode next, TestNode home) = (_cluster[Leader], _cluster[Follower], _cluster[_cluster.LeaderOf(1)!.Value]);
        IRequestSession session = Open(former);
        LockKey();
        _cluster.Network.LosesBetween = (_, to) => to == former.Address;
        Get(session, OtherKey);
        Put(session, OtherKey, "replicated");
        ulong locked = Put(session, Key, "1");
        _cluster.Until(() => !ReplicaOf(former).IsLeader);
        ulong later = Put(session, OtherKey, "later");

        // The former leader can vote, but can't start an election.
        _cluster.Network.LosesBetween = (from, _) => from == former.Address && ReplicaOf(next).Raft.Role == Consensus.RoleKind.Follower;
        _cluster.Until(() => ReplicaOf(next).IsLeader && _sink.Find(later) is not null);
        home.IsPaused = false;

        UntilAnswered();
        Assert.True(_sink.Find(locked)!.Revision < _sink.Find(later)!.Revision);
    }

    [Fact]
    public void A_forwarded_write_does_not_pass_a_read_that_waits_from_before_the_leader_was_elected_again()
    {
        (TestNode leader, TestNode follower) = (_cluster[Leader], _cluster[Follower]);
        PartitionReplica replica = ReplicaOf(leader);
        (IRequestSession session, IRequestSession other) = (Open(StartProxy()), leader.Engine.Open(_sink));

        // The other client's write keeps all reads at the leader when it steps down, and gives it the longest log.
        _cluster[_cluster.LeaderOf(1)!.Value].IsPaused = true;
        _cluster.Network.Loses = (from, lane, _) => from == leader && lane != TransportLane.Requests;
        Get(other, OtherKey);
        Put(other, OtherKey, "theirs");
        ulong read = Get(session, Key);
        _cluster.Until(() => !replica.IsLeader);
        _cluster.Network.Loses = (_, _, _) => false;
        _cluster.Until(() => replica.IsLeader);

        // Nothing of the new term is committed before the write arrives.
        _cluster.Network.Loses = (from, lane, _) => from == follower && lane == TransportLane.Entries;
        Put(session, Key, "1");
        _cluster.Steps(10);
        Assert.True(replica.Reads.HasStranded);
        _cluster.Network.Loses = (_, _, _) => false;

        UntilAnswered();
        Assert.Equal("0", _sink.Find(read)!.Payload);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Requests_wait_behind_their_own_clients_locked_one_and_other_clients_do_not(bool isForwarded)
    {
        TestNode node = _cluster[isForwarded ? Follower : Leader];
        (IRequestSession session, IRequestSession other) = (Open(node), node.Engine.Open(_sink));
        LockKey();
        (ulong locked, ulong read, ulong behind) = (Put(session, Key, "1"), Get(session, OtherKey), Put(session, OtherKey, "mine"));
        ulong unrelated = Put(other, OtherKey, "theirs");
        ulong unrelatedRead = Get(other, OtherKey);
        _cluster.Until(() => _sink.Find(unrelated) is not null && _sink.Find(unrelatedRead) is not null);
        Assert.All((ulong[])[locked, read, behind], id => Assert.Null(_sink.Find(id)));

        _cluster[_cluster.LeaderOf(1)!.Value].IsPaused = false;
        UntilAnswered();
        Assert.Equal("theirs", _sink.Find(read)!.Payload);
        Assert.True(_sink.Find(locked)!.Revision < _sink.Find(behind)!.Revision);
    }

    [Fact]
    public void A_locked_write_does_not_delay_other_clients_at_the_next_leader()
    {
        (TestNode former, TestNode next, TestProxy proxy) = (_cluster[Leader], _cluster[Follower], StartProxy());
        (IRequestSession session, IRequestSession other) = (Open(proxy), proxy.Engine.Open(_sink));
        LockKey();
        ulong locked = Put(session, Key, "1");
        ulong before = Put(other, OtherKey, "before");
        _cluster.Until(() => _sink.Find(before) is not null);
        Assert.True(former.Engine.TryTransfer(ReplicaOf(former), ReplicaOf(next).Raft.Id));
        _cluster.Until(() => ReplicaOf(next).Locks.Waiting > 0);

        ulong after = Put(other, OtherKey, "after");
        _cluster.Until(() => _sink.Find(after) is not null);

        Assert.True(_sink.Find(after)!.IsDone);
        Assert.Null(_sink.Find(locked));
    }

    [Fact]
    public void A_write_with_a_token_that_waits_at_a_former_leader_is_not_abandoned_for_the_next_request()
    {
        (TestNode former, TestNode next, TestProxy proxy) = (_cluster[Leader], _cluster[Follower], StartProxy());
        (IRequestSession session, IRequestSession other) = (Open(proxy), proxy.Engine.Open(_sink));
        session.Submit(Fakes.Requests.Encode(
            new Request { Id = ++_id, Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(Key), Value = "1"u8, Token = "token"u8 }));
        Assert.True(former.Engine.TryTransfer(ReplicaOf(former), ReplicaOf(next).Raft.Id));

        // The refusal of another client's write names the successor.
        Put(other, OtherKey, "theirs");
        _cluster.Step();
        ulong read = Get(session, Key);

        UntilAnswered();
        Assert.Equal("1", _sink.Find(read)!.Payload);
    }

    [Fact]
    public void A_refused_read_is_retried_when_the_refusal_of_the_write_behind_it_arrives_later()
    {
        (TestNode former, TestNode next) = (_cluster[Leader], _cluster[Follower]);
        IRequestSession session = Open(StartProxy());
        _cluster.Network.LosesBetween = (_, to) => to == "proxy:1";
        Assert.True(former.Engine.TryTransfer(ReplicaOf(former), ReplicaOf(next).Raft.Id));
        _cluster.Until(() => ReplicaOf(next).IsLeader);
        _cluster.Network.LosesBetween = (_, _) => false;

        ulong read = Get(session, Key);
        _cluster.Step();
        session.Submit(Fakes.Requests.Encode(
            new Request { Id = ++_id, Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(Key), Value = "1"u8, Token = "token"u8 }));

        UntilAnswered();
        Assert.Equal("0", _sink.Find(read)!.Payload);
    }

    [Fact]
    public void A_native_connection_orders_a_batch_over_partitions_with_requests_on_its_keys()
    {
        _sink.IsPipelined = true;
        IRequestSession session = Open(_cluster[Follower]);
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(KeyIn(1)), Value = "both"u8 });
        batch.Add(new Request { Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(Key), Value = "both"u8 });
        Request request = batch.ToRequest(Encoding.UTF8.GetBytes(KeyIn(1)));

        ulong before = Get(session, Key);
        request.Id = ++_id;
        session.Submit(Fakes.Requests.Encode(request));
        ulong after = Get(session, Key);

        UntilAnswered();
        Assert.Equal(("0", "both"), (_sink.Find(before)!.Payload, _sink.Find(after)!.Payload));
    }

    private static string KeyIn(uint partition, int skip = 0) => Enumerable.Range(0, 1000).Select(i => $"k{i}")
        .Where(key => new SlotLayout(Partitions).PartitionOf(SlotHash.Of(Encoding.UTF8.GetBytes(key))).Value == partition).ElementAt(skip);

    private static PartitionReplica ReplicaOf(TestNode node) => (PartitionReplica)node.Engine.FindReplica(new PartitionId(0).Group)!;

    private string? ValueAt(uint node, string key)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(key);
        return ReplicaOf(_cluster[node]).Machine.State.TryGet(SlotHash.Of(bytes), bytes, out Keyspace.ValueView value)
            ? Encoding.UTF8.GetString(value.Value)
            : null;
    }

    private TestProxy StartProxy()
    {
        TestProxy proxy = _cluster.StartProxy("proxy:1", Follower);
        _cluster.Until(() => proxy.Engine.PartitionCount > 0);
        return proxy;
    }

    /// <summary>Opens a session and sets the key to 0, which also starts the node's forwarding session.</summary>
    private IRequestSession Open(TestMachine machine)
    {
        IRequestSession session = machine.Engine.Open(_sink);
        Put(session, Key, "0");
        UntilAnswered();
        return session;
    }

    /// <summary>Leaves a transaction prepared on the key, by pausing the leader of the other partition, which coordinates it.</summary>
    private void LockKey()
    {
        uint home = _cluster.LeaderOf(1)!.Value;
        new BatchClient(_cluster).Add(Operation.Put, KeyIn(1), "t").Add(Operation.Put, Key, "t").Begin(home, KeyIn(1));
        _cluster.Step();
        _cluster[home].IsPaused = true;
        _cluster.Until(() => _cluster[Leader].Engine.OpenTransactions > 0);
    }

    private ulong Put(IRequestSession session, string key, string value)
    {
        session.Submit(Fakes.Requests.Put(++_id, key, value));
        return _id;
    }

    private ulong Get(IRequestSession session, string key)
    {
        session.Submit(Fakes.Requests.Get(++_id, key));
        return _id;
    }

    private void LoseReplies(uint leader)
    {
        TestNode node = _cluster[leader];
        _cluster.Network.Loses = (from, lane, _) => from == node && lane == TransportLane.Requests;
    }

    private void Isolate(uint node) =>
        _cluster.Network.LosesBetween = (from, to) => from == TestCluster.AddressOf(node) || to == TestCluster.AddressOf(node);

    private void UntilDeposed(uint leader) =>
        _cluster.Until(() => !ReplicaOf(_cluster[leader]).IsLeader && _cluster.Nodes.Any(node => ReplicaOf(node).IsLeader));

    private void Interrupt(uint leader, bool dies)
    {
        (_cluster.Network.Loses, _cluster.Network.LosesBetween) = ((_, _, _) => false, (_, _) => false);
        if (dies)
        {
            _cluster.Crash(leader);
        }
        else
        {
            _cluster.Network.Break(TestCluster.AddressOf(leader));
        }
    }

    private void UntilAnswered()
    {
        _cluster.Until(() => (ulong)_sink.Replies.Count == _id);
        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, $"{reply}"));
    }
}
