using Holdfast.Api;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Data.Drafts;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.EngineLife;

/// <summary>An idle engine skips most periodic tasks, which must not make anything late that a client can see.</summary>
public sealed class IdleTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 1);
    private readonly RecordingSink _sink = new();
    private readonly IRequestSession _session;
    private readonly uint _leader;

    public IdleTests()
    {
        _leader = _cluster.LeaderOf(0)!.Value;
        _session = Leader.Open(_sink);
        _cluster.SleepsWhenIdle = true;
        _cluster.Until(AreIdle);
    }

    private Engine Leader => _cluster[_leader].Engine;

    public void Dispose()
    {
        _session.Dispose();
        _cluster.Dispose();
    }

    [Fact]
    public void Heartbeats_and_routine_reports_leave_nodes_idle_and_without_polling()
    {
        for (int i = 0; i < 3_000; i++)
        {
            _cluster.Step();
            Assert.True(AreIdle());
            Assert.False(Leader.IsLightlyLoaded);
        }

        Assert.Equal(_leader, _cluster.LeaderOf(0));
    }

    [Fact]
    public void A_write_makes_all_its_replicas_active()
    {
        _session.Submit(Requests.Put(1, "key", "value"));
        _cluster.Steps(70);
        Assert.DoesNotContain(_cluster.Nodes, node => node.Engine.IsIdle);
    }

    [Fact]
    public void A_script_without_keys_makes_its_node_active()
    {
        Assert.True(_session.TryRun(1, CountingScript.Parse(new CountingLoader(), ["!key"]), [], timeoutMs: 0));
        _cluster.Steps(70);
        Assert.False(Leader.IsIdle);
    }

    [Fact]
    public void A_change_of_the_memory_limit_makes_the_node_active()
    {
        Leader.MemorySettings = Leader.MemorySettings with { MaxBytes = 1L << 30 };
        Assert.False(Leader.IsIdle);
    }

    [Fact]
    public void A_report_out_of_turn_makes_the_other_nodes_active()
    {
        Leader.ReportNow();
        _cluster.Steps(110);
        Assert.DoesNotContain(_cluster.Nodes, node => node.Engine != Leader && node.Engine.IsIdle);
    }

    // The two times of each test are half a second apart, so a check once a second would be late for one of them.
    [Theory]
    [InlineData(7_000)]
    [InlineData(7_500)]
    public void A_client_that_blocks_for_long_times_out_on_time(int milliseconds)
    {
        byte[] wait = new byte[ElementWait.Size];
        new ElementWait(KeyType.List, HasWaited: false, 1).Write(wait);
        long began = _cluster.NowMs;
        _session.Submit(Requests.Encode(
            new Request { Id = 1, Operation = Operation.Await, Key = "q"u8, Value = wait, Argument = milliseconds, TimeoutMs = 20_000 }));

        _cluster.Until(() => _sink.Find(1) is not null);
        Assert.InRange(_cluster.NowMs - began, milliseconds - 50, milliseconds + 110);
    }

    [Theory]
    [InlineData(14_000)]
    [InlineData(14_500)]
    public void A_key_expires_on_time_in_an_idle_cluster(int milliseconds)
    {
        _session.Submit(Requests.Encode(
            new Request { Id = 1, Operation = Operation.Put, Key = "key"u8, Value = "value"u8, Expiry = Expiry.After(milliseconds) }));
        _cluster.Until(() => _sink.Find(1) is not null);
        PartitionReplica replica = Leader.Replicas.OfType<PartitionReplica>().Single();
        long deadlineMs = (long)replica.Machine.State.NextDeadlineMs;
        _cluster.Until(() => Leader.ClusterMs > deadlineMs - 300);
        Assert.True(Leader.IsIdle);

        _cluster.Until(() => replica.Machine.State.NextDeadlineMs == 0);
        Assert.InRange(Leader.ClusterMs - deadlineMs, 0, 20);
    }

    [Fact]
    public void Idle_nodes_replace_a_silent_leader_within_the_election_timeout()
    {
        long began = _cluster.NowMs;
        _cluster[_leader].IsPaused = true;
        _cluster.Until(() => _cluster.Nodes.Any(node => node.Engine != Leader
            && node.Engine.Replicas.OfType<PartitionReplica>().Single().IsLeader));
        Assert.InRange(_cluster.NowMs - began, 240, 520);
    }

    [Fact]
    public void Idle_followers_confirm_a_read_without_waiting_for_a_tick()
    {
        // A request doesn't wake a sleeping test node. The reads fall on different phases of the heartbeat interval.
        _cluster.SleepsWhenIdle = false;
        for (ulong id = 1; id <= 10; id++)
        {
            _cluster.Steps(107);
            long began = _cluster.NowMs;
            _session.Submit(Requests.Encode(new Request { Id = id, Operation = Operation.Get, Key = "key"u8 }));
            _cluster.Until(() => _sink.Find(id) is not null);
            Assert.InRange(_cluster.NowMs - began, 2, 4);
        }

        Assert.All(_cluster.Nodes.Where(node => node.Engine != Leader), node => Assert.True(node.Engine.IsIdle));
    }

    [Fact]
    public void An_idle_leader_without_a_quorum_steps_down_on_time()
    {
        long began = _cluster.NowMs;
        _cluster.Network.LosesBetween = (_, to) => to == _cluster[_leader].Address;
        _cluster.Until(() => !Leader.Replicas.OfType<PartitionReplica>().Single().IsLeader);
        Assert.InRange(_cluster.NowMs - began, 400, 560);
    }

    private bool AreIdle() => _cluster.Nodes.All(node => node.Engine.IsIdle);
}
