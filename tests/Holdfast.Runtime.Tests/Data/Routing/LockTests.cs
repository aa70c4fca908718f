using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

/// <summary>Clients of different nodes that want the same lock, each as <see cref="LockAttempt"/> has it.</summary>
public sealed class LockTests : IDisposable
{
    private const long Long = 60_000;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 4, partitions: 2);
    private readonly List<Contender> _contenders = [];

    public LockTests() => _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest));

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_lock_goes_from_one_to_the_next_in_the_order_of_arrival()
    {
        Contender[] contenders = [.. Enumerable.Range(0, 6).Select(i => Begin(node: (uint)i % 4))];
        foreach (Contender contender in contenders)
        {
            Until(() => contender.HasLock);
            Assert.Single(_contenders, one => one.HasLock && !one.IsReleased);
            Release(contender);
        }

        Assert.Equal(contenders.Select(contender => contender.Token).Order(), contenders.Select(contender => contender.Token));
    }

    [Fact]
    public void Clients_of_a_proxy_stand_in_the_same_line()
    {
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => proxy.WaitingFor is null && proxy.Engine.BuildView().Partitions.All(partition => partition.Leader is not null));
        Contender[] contenders = [.. Enumerable.Range(0, 4).Select(i => i % 2 == 0 ? Begin(node: 1) : Begin(proxy.Engine.Open))];
        foreach (Contender contender in contenders)
        {
            Until(() => contender.HasLock);
            Release(contender);
        }

        Assert.Equal(contenders.Select(contender => contender.Token).Order(), contenders.Select(contender => contender.Token));
    }

    [Fact]
    public void Who_releases_it_and_wants_it_again_stands_behind_those_who_wait()
    {
        Contender first = Begin(node: 0);
        Until(() => first.HasLock);
        Contender second = Begin(node: 1);
        Steps(20);
        Release(first);
        Contender again = Begin(node: 0);
        Until(() => second.HasLock);
        Assert.False(again.HasLock);
    }

    [Fact]
    public void A_lock_of_who_is_gone_ends_with_its_time_and_goes_to_the_next()
    {
        Contender gone = Begin(node: 0, milliseconds: 500);
        Until(() => gone.HasLock);
        Contender next = Begin(node: 1);
        Steps(300);
        Assert.False(next.HasLock);
        Until(() => next.HasLock);
        Assert.True(next.Token > gone.Token);
    }

    [Fact]
    public void A_lock_that_is_free_again_waits_for_nobody_who_had_his_turn_before()
    {
        Contender first = Begin(node: 0);
        Until(() => first.HasLock);
        Release(first);
        Contender second = Begin(node: 1);
        Steps(50);
        Assert.True(second.HasLock);
    }

    [Fact]
    public void Who_does_not_come_for_the_lock_leaves_it_to_the_next()
    {
        Contender holder = Begin(node: 0);
        Until(() => holder.HasLock);
        Contender asleep = Begin(node: 1);
        Steps(20);
        Contender next = Begin(node: 2);
        asleep.IsAsleep = true;
        Steps(20);
        Release(holder);
        Until(() => next.HasLock);
    }

    [Fact]
    public void Who_asks_again_for_what_it_has_does_not_wait_for_itself()
    {
        Contender first = Begin(node: 0);
        Until(() => first.HasLock);
        var again = new Contender(sink => _cluster[1].Engine.Open(sink), new LockAttempt("lock"u8.ToArray(), "client 1", Long, id: 1, isRepeated: true), Long);
        _contenders.Add(again);
        Steps(50);
        Assert.Equal(first.Token, again.Token);
    }

    [Fact]
    public void Who_can_wait_no_longer_is_told_who_has_it()
    {
        Contender holder = Begin(node: 0);
        Until(() => holder.HasLock);
        Contender late = Begin(node: 1, waitMs: 50);
        Until(() => late.Attempt.IsOver);
        Assert.Equal(("client 1", holder.Token), (late.Attempt.HeldBy, late.Attempt.HeldToken));
        Contender hasty = Begin(node: 2, waitMs: 0);
        Until(() => hasty.Attempt.IsOver);
    }

    [Fact]
    public void Those_who_wait_keep_their_places_when_the_leader_is_lost()
    {
        Contender holder = Begin(node: 0);
        Until(() => holder.HasLock);
        uint down = _cluster.LeaderOf(PartitionOf("lock"))!.Value;
        uint[] up = [.. Enumerable.Range(0, 4).Select(node => (uint)node).Where(node => node != down)];
        Contender[] waiting = [.. Enumerable.Range(0, 5).Select(i => Begin(up[i % 3]))];

        // Until each has asked again, and so has said when it came.
        Steps(1_100);
        _cluster.Crash(down);
        Contender last = Begin(up[0]);
        Until(() => _cluster.LeaderOf(PartitionOf("lock")) is not null);
        Steps(1_100);
        Release(holder, up[1]);
        foreach (Contender contender in (Contender[])[.. waiting, last])
        {
            Until(() => contender.HasLock);
            Release(contender, up[1]);
        }

        Assert.Equal(waiting.Select(contender => contender.Token).Order(), waiting.Select(contender => contender.Token));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_write_with_the_token_of_a_former_holder_is_refused_whatever_partition_it_is_in(int partition)
    {
        string key = Enumerable.Range(0, 100).Select(i => $"k{i}").First(key => PartitionOf(key) == partition);
        Contender former = Begin(node: 0);
        Until(() => former.HasLock);
        Assert.Equal(FaultCode.None, Write(key, "former", former.Token));
        Release(former);
        Assert.Equal(FaultCode.ConditionFailed, Write(key, "free", former.Token));
        Contender next = Begin(node: 1);
        Until(() => next.HasLock);
        Assert.Equal(FaultCode.ConditionFailed, Write(key, "late", former.Token));
        Assert.Equal(FaultCode.None, Write(key, "next", next.Token));
        Assert.Equal("next", new BatchClient(_cluster).Get(2, key));
    }

    [Fact]
    public void No_batch_takes_a_lock_since_its_token_is_its_revision()
    {
        byte[] body = LockCall.Lock("lock"u8, "ada"u8, 1_000);
        byte[] operation = Fakes.Requests.Encode(new Request { Operation = Operation.Call, Key = "lock"u8, Value = body });
        Assert.Equal(FaultCode.BadRequest, new BatchClient(_cluster).SendRaw(operation).Fault);
    }

    private static int PartitionOf(string key) =>
        (int)new SlotLayout(2).PartitionOf(Placement.SlotHash.Of(Encoding.UTF8.GetBytes(key))).Value;

    private FaultCode Write(string key, string value, Revision token)
    {
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Query, Key = "lock"u8, Value = LockCall.Fence("lock"u8, token) });
        batch.Add(new Request { Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(key), Value = Encoding.UTF8.GetBytes(value) });
        return new BatchClient(_cluster).Exchange(1, Fakes.Requests.Encode(batch.ToRequest(Encoding.UTF8.GetBytes(key)))).Fault;
    }

    private Contender Begin(uint node, long waitMs = Long, long milliseconds = Long) => Begin(sink => _cluster[node].Engine.Open(sink), waitMs, milliseconds);

    private Contender Begin(Func<IReplySink, IRequestSession> open, long waitMs = Long, long milliseconds = Long)
    {
        int number = _contenders.Count + 1;
        var contender = new Contender(open, new LockAttempt("lock"u8.ToArray(), $"client {number}", milliseconds, (ulong)number), waitMs);
        _contenders.Add(contender);
        Steps(5);
        return contender;
    }

    private void Release(Contender contender, uint node = 3)
    {
        Request request = new() { Operation = Operation.Call, Key = "lock"u8, Value = LockCall.Unlock("lock"u8, contender.Token) };
        Assert.Equal(FaultCode.None, new BatchClient(_cluster).Exchange(node, Fakes.Requests.Encode(request)).Fault);
        contender.IsReleased = true;
    }

    private void Steps(int count)
    {
        for (int i = 0; i < count; i++)
        {
            _contenders.ForEach(contender => contender.Step());
            _cluster.Step();
        }
    }

    private void Until(Func<bool> condition) => _cluster.Until(() =>
    {
        _contenders.ForEach(contender => contender.Step());
        return condition();
    });

    /// <summary>A client that asks step after step; a step that failed, again.</summary>
    private sealed class Contender(Func<IReplySink, IRequestSession> open, LockAttempt attempt, long waitMs)
    {
        private readonly RecordingSink _sink = new();
        private IRequestSession? _session;
        private Operation _asked;
        private ulong _id;
        private long _waited;

        public LockAttempt Attempt => attempt;

        public Revision Token => attempt.Token;

        public bool HasLock => attempt.Token != Revision.None;

        public bool IsReleased { get; set; }

        public bool IsAsleep { get; set; }

        public void Step()
        {
            _waited++;
            if (HasLock || attempt.IsOver || IsAsleep || (_id > 0 && _sink.Find(_id) is null))
            {
                return;
            }

            if (_id > 0 && _sink.Find(_id) is { IsDone: true } reply)
            {
                attempt.Take(_asked, reply.Flags, reply.Number, Encoding.Latin1.GetBytes(reply.Payload));
            }

            if (!HasLock && !attempt.IsOver)
            {
                LockStep next = attempt.Next(waitMs - _waited);
                _asked = next.Operation;
                _session ??= open(_sink);
                _session.Submit(Fakes.Requests.Encode(new Request { Id = ++_id, Operation = next.Operation, Key = "lock"u8, Value = next.Value, Argument = next.Argument }));
            }
        }
    }
}
