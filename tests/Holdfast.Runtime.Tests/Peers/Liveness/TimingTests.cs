using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Peers.Liveness;

/// <summary>Whole nodes on slow links, with slow disks and with pauses.</summary>
[Trait("Tier", "Extended")]
public sealed class TimingTests : IDisposable
{
    private const int StepMs = 5;

    private readonly RecordingSink _sink = new();
    private TestCluster _cluster = null!;

    private uint Leader => _cluster.LeaderOf(0)!.Value;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void The_timeout_follows_the_round_trip_up_and_down_without_an_election()
    {
        Form();
        Term term = RaftOf(0).Term;
        _cluster.Network.DelayMs = (_, _) => 100;
        Run(ms: 6_000);

        Assert.All(TimingOf(0).RoundTrips, roundTrip => Assert.InRange(roundTrip.Micros, 200_000, 215_000));
        Assert.Equal(2, TimingOf(0).RoundTrips.Count);
        Assert.Equal(1_100, TimingOf(0).ElectionTimeout.Milliseconds);

        _cluster.Network.DelayMs = (_, _) => 0;
        Run(ms: 26_000);
        Assert.Equal(300, TimingOf(0).ElectionTimeout.Milliseconds);
        Assert.Equal(term, RaftOf(0).Term);
    }

    [Fact]
    public void A_leader_is_elected_although_a_round_trip_is_longer_than_the_configured_timeout()
    {
        Form();
        uint old = Leader;
        _cluster.Network.DelayMs = (_, _) => 350;
        _cluster.Crash(old);
        uint other = (old + 1) % 3;
        _cluster.Until(() => RaftOf(other).Leader is { } leader && leader.Node.Value != old);
        Term term = RaftOf(other).Term;
        Run(ms: 5_000);

        Assert.Equal(term, RaftOf(other).Term);
    }

    [Fact]
    public void Elections_that_keep_failing_raise_the_timeout_until_one_succeeds()
    {
        Form();
        uint old = Leader;
        _cluster.Crash(old);
        foreach (TestNode node in _cluster.Nodes)
        {
            node.StepsPerDiskWork = 600 / StepMs;
        }

        _cluster.Until(() => _cluster.Nodes.Any(node => node.Engine.BuildView().Timing!.ElectionTimeout.Milliseconds > 300));
        _cluster.Until(() => RaftOf((old + 1) % 3).Leader is { } leader && leader.Node.Value != old);
    }

    [Fact]
    public void Slow_syncs_raise_the_timeout_but_not_for_ever_once_nothing_is_written()
    {
        Form();
        using IRequestSession session = _cluster[Leader].Engine.Open(_sink);
        foreach (TestNode node in _cluster.Nodes)
        {
            node.StepsPerDiskWork = 200 / StepMs;
        }

        for (ulong id = 1; id <= 30; id++)
        {
            session.Submit(Fakes.Requests.Put(id, "key", "value"));
            Run(ms: 250);
        }

        Assert.InRange(TimingOf(0).ElectionTimeout.Milliseconds, 400, 700);
        Run(ms: 45_000);
        Assert.Equal(300, TimingOf(0).ElectionTimeout.Milliseconds);
    }

    [Fact]
    public void A_node_that_keeps_pausing_stops_causing_elections()
    {
        Form();
        var terms = new List<Term>();
        for (int i = 0; i < 12; i++)
        {
            Pause(Leader, ms: 550);
            Run(ms: 1_650);
            terms.Add(RaftOf(0).Term);
        }

        Assert.True(terms[1] > terms[0]);
        Assert.Equal(terms[^4], terms[^1]);
    }

    [Fact]
    public void Crashes_long_pauses_and_isolation_do_not_slow_down_the_next_failover()
    {
        Form();
        for (int i = 0; i < 3; i++)
        {
            uint leader = Leader;
            _cluster.Crash(leader);
            Run(ms: 600);
            _cluster.Restart(leader);
            Run(ms: 1_500);
            Pause(Leader, ms: 4_000);
            Run(ms: 1_500);
        }

        _cluster.Network.CutOff(TestCluster.AddressOf(0));
        Run(ms: 5_000);

        Assert.All<uint>([0, 1, 2], node => Assert.Equal(300, TimingOf(node).ElectionTimeout.Milliseconds));
    }

    [Fact]
    public void A_configured_timeout_delays_the_failover_and_allows_rare_heartbeats()
    {
        Form(options => options with { ElectionTimeoutMs = 1_500, Raft = new RaftOptions { HeartbeatTicks = 50 } });
        Run(ms: 3_000);
        (uint old, Term term) = (Leader, RaftOf(0).Term);
        Run(ms: 3_000);
        _cluster.Crash(old);
        long crashedMs = _cluster.NowMs;
        Assert.Equal(term, RaftOf((old + 1) % 3).Term);

        _cluster.Until(() => RaftOf((old + 1) % 3).Term > term);

        Assert.InRange(_cluster.NowMs - crashedMs, 1_000, 2_550);
    }

    [Fact]
    public void On_slow_links_a_write_and_each_of_many_overlapping_reads_take_about_one_round_trip()
    {
        Form();
        _cluster.Network.DelayMs = (_, _) => 45;
        Run(ms: 5_000);
        using IRequestSession session = _cluster[Leader].Engine.Open(_sink);
        session.Submit(Fakes.Requests.Put(1, "key", "value"));
        Run(ms: 120);
        Assert.True(_sink.Find(1)?.IsDone);

        for (ulong id = 100; id < 160; id++)
        {
            session.Submit(Fakes.Requests.Get(id, "key"));
            _cluster.Step();
            Assert.True(id < 125 || _sink.Find(id - 25) is not null, $"read {id - 25} took more than 130 ms");
        }
    }

    [Theory]
    [InlineData(1u)]
    [InlineData(2u)]
    public void Occasional_writes_go_to_the_nearer_follower_first(uint distant)
    {
        Form(options => options with { Raft = new RaftOptions { MaxTrailingBytes = 64 * 1024 } });
        string far = TestCluster.AddressOf((Leader + distant) % 3);
        _cluster.Network.DelayMs = (from, to) => from == far || to == far ? 45 : 0;
        Run(ms: 5_000);
        using IRequestSession session = _cluster[Leader].Engine.Open(_sink);
        _cluster.StepMicros = 1_000;
        for (ulong id = 1; id <= 6; id++)
        {
            session.Submit(Fakes.Requests.Put(id, "key", "value"));
            _cluster.Steps(6);
            Assert.True(id == 1 || _sink.Find(id) is not null, $"write {id} waited for a tick");
            _cluster.Steps(297);
        }
    }

    private void Form(Func<EngineOptions, EngineOptions>? change = null)
    {
        _cluster = TestCluster.Formed(nodes: 3, partitions: 1, change);
        _cluster.StepMicros = StepMs * 1_000;
    }

    private void Run(int ms) => _cluster.Steps(ms / StepMs);

    private void Pause(uint node, int ms)
    {
        _cluster[node].IsPaused = true;
        Run(ms);
        _cluster[node].IsPaused = false;
    }

    private RaftNode RaftOf(uint node) => _cluster[node].Engine.FindReplica(new PartitionId(0).Group)!.Raft;

    private TimingView TimingOf(uint node) => _cluster[node].Engine.BuildView().Timing!;
}
