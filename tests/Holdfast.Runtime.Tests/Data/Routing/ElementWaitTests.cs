using System.Text;
using Holdfast.Api;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

/// <summary>Clients of different nodes that wait until a list has elements, or a stream entries.</summary>
public sealed class ElementWaitTests : IDisposable
{
    private const int Long = 20_000;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 4, partitions: 1);
    private readonly RecordingSink _sink = new();
    private readonly IRequestSession[] _sessions;
    private ulong _id;
    private int _down = -1;

    public ElementWaitTests() => _sessions = [.. _cluster.Nodes.Select(node => node.Engine.Open(_sink))];

    public void Dispose()
    {
        Array.ForEach(_sessions, session => session.Dispose());
        _cluster.Dispose();
    }

    [Fact]
    public void Each_element_is_the_turn_of_one_in_the_order_of_arrival()
    {
        ulong third = Wait(ticket: 3, node: 0);
        ulong first = Wait(ticket: 1, node: 1);
        ulong second = Wait(ticket: 2, node: 2);
        _cluster.Steps(20);
        Push("a", "b");
        _cluster.Until(() => IsTurn(first) && IsTurn(second));
        _cluster.Steps(20);
        Assert.Null(_sink.Find(third));

        Take();
        GiveUp(ticket: 1);
        Push("c");
        _cluster.Until(() => IsTurn(third));
    }

    [Fact]
    public void A_turn_reports_a_backlog_only_if_there_are_more_elements_than_clients()
    {
        Push("a", "b");
        ulong first = Wait(ticket: 1, node: 0);
        _cluster.Until(() => IsTurn(first));
        ulong second = Wait(ticket: 2, node: 1);
        _cluster.Until(() => IsTurn(second));

        Assert.Equal(ReplyFlags.Found | ReplyFlags.More, _sink.Find(first)!.Flags);
        Assert.Equal(ReplyFlags.Found, _sink.Find(second)!.Flags);
    }

    [Fact]
    public void Who_finds_elements_has_its_turn_at_once_unless_others_wait_for_them()
    {
        Push("a");
        ulong first = Wait(ticket: 1, node: 3);
        _cluster.Until(() => IsTurn(first));
        ulong second = Wait(ticket: 2, node: 3);
        _cluster.Steps(20);
        Assert.Null(_sink.Find(second));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_guarded_pop_is_logged_only_if_there_is_an_element_that_no_other_client_waits_for(int node)
    {
        ulong Entries() => Replicas().Max(replica => replica.Raft.LastIndex.Value);
        FaultCode Pop() => Finish(BeginGuardedPop(node));
        _cluster.Until(() => Replicas().All(replica => replica.Machine.State.FeatureLevel == Primitives.FeatureLevels.Newest));
        ulong before = Entries();
        Assert.Equal((FaultCode.ConditionFailed, before), (Pop(), Entries()));

        ulong blocked = Wait(ticket: 1, node: 0);
        _cluster.Steps(20);
        Push("a");
        _cluster.Until(() => IsTurn(blocked));
        before = Entries();
        Assert.Equal((FaultCode.ConditionFailed, before), (Pop(), Entries()));

        GiveUp(ticket: 1);
        _cluster.Steps(20);
        Assert.Equal((FaultCode.None, before + 1), (Pop(), Entries()));
    }

    [Fact]
    public void A_guarded_pop_of_the_last_element_gets_it_whenever_the_leader_dies()
    {
        for (int steps = 0; steps < 8; steps++)
        {
            uint leader = Replicas().Single(replica => replica.IsLeader).Raft.Id.Node.Value;
            int node = (int)(leader + 1) % 4;
            _sessions[node] = _cluster[(uint)node].Engine.Open(_sink);
            _sessions[node].Submit(Fakes.Requests.Call(++_id, Function.RPush, ["q", $"job{steps}"], timeoutMs: Long));
            Assert.Equal(FaultCode.None, Finish(_id));

            ulong pop = BeginGuardedPop(node);
            _cluster.Steps(steps);
            _cluster.Crash(leader);

            Assert.Equal(FaultCode.None, Finish(pop));
            Assert.Contains($"job{steps}", _sink.Find(pop)!.Payload, StringComparison.Ordinal);
            _cluster.Restart(leader);
            _cluster.Until(() => _cluster.HasLeaders(1));
            _cluster.Steps(200);
        }
    }

    [Fact]
    public void Who_does_not_come_for_its_element_leaves_it_to_the_next()
    {
        ulong first = Wait(ticket: 1, node: 0);
        ulong second = Wait(ticket: 2, node: 1);
        _cluster.Steps(20);
        Push("a");
        _cluster.Until(() => IsTurn(first));
        _cluster.Until(() => IsTurn(second));
    }

    [Theory]
    [InlineData(KeyType.List)]
    [InlineData(KeyType.SortedSet)]
    [InlineData(KeyType.Stream)]
    [InlineData(null)]
    public void The_waiters_of_a_node_that_has_just_hung_cost_a_live_one_a_single_turn(KeyType? type)
    {
        (int live, int hung) = (Leader(), (Leader() + 1) % 4);
        StreamWait? stream = type == KeyType.Stream ? new StreamWait(default, "g"u8.ToArray(), Count: 1) : null;
        if (type is KeyType.Stream or null)
        {
            Call(Function.XGroupCreate, ["q", "g", "$", "MKSTREAM"]);
        }

        ulong[] waits = [.. Enumerable.Range(1, 31).Select(ticket => Wait((ulong)ticket, ticket <= 30 ? hung : live, Long, type, stream))];
        _cluster.Steps(20);
        _cluster[(uint)hung].IsPaused = true;
        _down = hung;
        long pausedMs = _cluster.NowMs;
        _sessions[live].Submit(type switch
        {
            KeyType.List => Fakes.Requests.Call(++_id, Function.RPush, ["q", "a"]),
            KeyType.SortedSet => Fakes.Requests.Call(++_id, Function.ZAdd, ["q", "1", "a"]),
            KeyType.Stream => Fakes.Requests.Call(++_id, Function.XAdd, ["q", "1", "a", "b"]),
            _ => Fakes.Requests.Encode(new Request { Id = ++_id, Operation = Operation.Delete, Key = "q"u8 }),
        });

        _cluster.Until(() => IsTurn(waits[^1]));
        Assert.InRange(_cluster.NowMs - pausedMs, 1_000, 1_300);

        // The first one's client may have disconnected meanwhile, so it must not use its old turn.
        _cluster[(uint)hung].IsPaused = false;
        _cluster.Until(() => waits.All(wait => _sink.Find(wait) is not null));
        Assert.DoesNotContain(waits[..^1], IsTurn);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_waiters_of_a_node_or_proxy_that_is_down_delay_nobody(bool isProxy)
    {
        (int live, int dead) = (Leader(), (Leader() + 1) % 4);
        TestProxy? proxy = isProxy ? _cluster.StartProxy("proxy:1", join: 0) : null;
        if (proxy is not null)
        {
            _cluster.Until(() => proxy.WaitingFor is null);
            _cluster.Steps(200);
            _sessions[dead] = proxy.Engine.Open(_sink);
        }

        ulong[] waits = [.. Enumerable.Range(1, 30).Select(ticket => Wait((ulong)ticket, dead))];
        _cluster.Steps(3_000);
        Assert.All(waits, wait => Assert.Null(_sink.Find(wait)));

        string address = proxy?.Address ?? TestCluster.AddressOf((uint)dead);
        _cluster.Network.LosesBetween = (from, to) => from == address || to == address;
        _down = dead;
        _cluster.Steps(1_700);
        Push("a");
        ulong late = Wait(ticket: 31, live);
        _cluster.Steps(20);
        Assert.True(IsTurn(late));
    }

    [Fact]
    public void Who_has_waited_long_enough_is_told_so()
    {
        ulong wait = Wait(ticket: 1, node: 0, milliseconds: 50);
        _cluster.Until(() => _sink.Find(wait) is not null);
        Assert.True(_sink.Find(wait)!.IsDone);
        Assert.False(IsTurn(wait));
    }

    [Fact]
    public void Who_waits_for_another_type_is_told_at_first_and_then_waits()
    {
        ulong wait = Wait(ticket: 1, node: 0, type: KeyType.SortedSet);
        _cluster.Steps(20);
        Push("a");
        _cluster.Steps(20);
        Assert.Null(_sink.Find(wait));
        ulong late = Wait(ticket: 2, node: 0, type: KeyType.SortedSet);
        _cluster.Until(() => IsTurn(late));
    }

    [Fact]
    public void Who_waits_when_another_node_takes_the_lead_can_wait_there()
    {
        ulong[] waits = [.. Enumerable.Range(0, 4).Select(node => Wait(ticket: (ulong)node + 1, node))];
        _cluster.Steps(20);
        _down = (int)Replicas().Single(replica => replica.IsLeader).Raft.Id.Node.Value;
        _cluster.Crash((uint)_down);
        _cluster.Until(() => Replicas().Any(replica => replica.IsLeader));

        // As a front end does: it asks again until it is told.
        Push("a");
        _cluster.Until(() =>
        {
            for (int node = 0; node < waits.Length; node++)
            {
                if (node != _down && _sink.Find(waits[node]) is { IsDone: false })
                {
                    waits[node] = Wait(ticket: (ulong)node + 1, node);
                }
            }

            return waits.Any(IsTurn);
        });
        Assert.Single(waits, IsTurn);
    }

    [Fact]
    public void An_entry_wakes_all_readers_that_lack_it_and_one_consumer_of_each_group()
    {
        Call(Function.XGroupCreate, ["q", "g", "$", "MKSTREAM"]);
        Call(Function.XGroupCreate, ["q", "h", "$"]);
        ulong[] woken = [Read(ticket: 1), Read(ticket: 2), Read(ticket: 3, group: "g"), Read(ticket: 4, group: "h")];
        ulong[] others = [Read(ticket: 5, after: 1), Read(ticket: 6, group: "g")];
        _cluster.Steps(20);
        Assert.DoesNotContain(woken, IsTurn);

        Call(Function.XAdd, ["q", "1", "a", "b"]);
        _cluster.Until(() => woken.All(IsTurn));
        _cluster.Steps(20);
        Assert.DoesNotContain(others, IsTurn);

        Call(Function.XAdd, ["q", "2", "a", "b"]);
        _cluster.Steps(20);
        Assert.True(others.All(IsTurn));
    }

    [Theory]
    [InlineData(Operation.Call)]
    [InlineData(Operation.Delete)]
    [InlineData(Operation.Put)]
    public void All_consumers_are_woken_when_their_group_goes(Operation operation)
    {
        Call(Function.XGroupCreate, ["q", "g", "$", "MKSTREAM"]);
        ulong[] consumers = [Read(ticket: 1, group: "g"), Read(ticket: 2, group: "g")];
        ulong reader = Read(ticket: 3);
        _cluster.Steps(20);
        _sessions[0].Submit(operation == Operation.Call
            ? Fakes.Requests.Call(++_id, Function.XGroupDestroy, ["q", "g"], timeoutMs: Long)
            : Fakes.Requests.Encode(new Request { Id = ++_id, Operation = operation, Key = "q"u8 }));
        _cluster.Until(() => consumers.All(IsTurn));
        Assert.Null(_sink.Find(reader));
    }

    [Fact]
    public void Who_says_neither_type_nor_place_is_refused()
    {
        _sessions[0].Submit(Fakes.Requests.Encode(new Request { Id = ++_id, Operation = Operation.Await, Key = "q"u8, Argument = Long }));
        _cluster.Until(() => _sink.Find(_id) is not null);
        Assert.Equal(FaultCode.BadRequest, _sink.Find(_id)!.Fault);
    }

    private ulong BeginGuardedPop(int node)
    {
        byte[] pop = Fakes.Requests.Call(++_id, Function.LMPop, ["q", "LEFT"], timeoutMs: Long);
        Request.SetArgument(pop, GuardedPop.Mark);
        _sessions[node].Submit(pop);
        return _id;
    }

    private FaultCode Finish(ulong id)
    {
        _cluster.Until(() => _sink.Find(id) is not null);
        return _sink.Find(id)!.Fault;
    }

    private bool IsTurn(ulong wait) => _sink.Find(wait) is { IsDone: true } reply && (reply.Flags & ReplyFlags.Found) != ReplyFlags.None;

    private ulong Read(ulong ticket, ulong after = 0, string? group = null) =>
        Wait(ticket, (int)ticket % 4, Long, KeyType.Stream, new StreamWait(new StreamId(after, 0), group is null ? null : Encoding.ASCII.GetBytes(group), Count: 1));

    private ulong Wait(ulong ticket, int node, long milliseconds = Long, KeyType? type = KeyType.List, StreamWait? stream = null)
    {
        byte[] wait = new byte[ElementWait.Size + (stream?.Size ?? 0)];
        new ElementWait(type, HasWaited: false, type is null ? new UInt128(ticket, ticket) : ticket) { Stream = stream }.Write(wait);
        _sessions[node].Submit(Fakes.Requests.Encode(new Request
        {
            Id = ++_id,
            Operation = type is null ? Operation.AwaitAbsence : Operation.Await,
            Key = "q"u8,
            Value = wait,
            Argument = milliseconds,
            TimeoutMs = 2 * Long,
        }));
        _cluster.Step();
        return _id;
    }

    private void GiveUp(ulong ticket) => Wait(ticket, node: 1, milliseconds: 0);

    private void Push(params string[] elements) => Call(Function.RPush, ["q", .. elements]);

    private void Take() => Call(Function.LPop, ["q"]);

    private void Call(Function function, string[] arguments)
    {
        _sessions[_down == 0 ? 1 : 0].Submit(Fakes.Requests.Call(++_id, function, arguments, timeoutMs: Long));
        ulong id = _id;
        _cluster.Until(() => _sink.Find(id) is not null);
        Assert.True(_sink.Find(id)!.IsDone, _sink.Find(id)!.Payload);
    }

    private int Leader() => (int)Replicas().Single(replica => replica.IsLeader).Raft.Id.Node.Value;

    private PartitionReplica[] Replicas() => [.. _cluster.Nodes.SelectMany(node => node.Engine.Replicas.OfType<PartitionReplica>())];
}
