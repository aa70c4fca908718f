using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Replication;

public sealed class SpaceUpkeepTests : IDisposable
{
    private static readonly SpaceName Name = SpaceName.Default;

    private readonly RecordingSink _sink = new();
    private readonly List<IRequestSession> _sessions = [];
    private TestCluster _cluster = null!;
    private ulong _id;
    private uint? _through;
    private Func<IReplySink, IRequestSession>? _open;

    private uint Leader => _cluster.LeaderOf(0)!.Value;

    private uint Follower => (Leader + 1) % 3;

    public void Dispose()
    {
        _sessions.ForEach(static session => session.Dispose());
        _cluster.Dispose();
    }

    [Fact]
    public void A_lease_ends_on_all_replicas_one_ttl_after_its_last_renewal()
    {
        Begin(static options => options);
        Succeed(SpaceCalls.Grant(Name, 1, 2));
        Succeed(Put(lease: 1));
        _cluster.Steps(1_500);
        long renewedMs = _cluster.NowMs;
        Succeed(SpaceCalls.Renew(Name, [1]));

        _cluster.Until(() => SpaceAt(0).Size.Keys + SpaceAt(1).Size.Keys + SpaceAt(2).Size.Keys == 0);
        Assert.InRange(_cluster.NowMs - renewedMs, 2_000, 2_200);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(20)]
    public void An_election_extends_a_lease_by_the_time_without_a_leader(int seconds)
    {
        Begin(static options => options);
        Succeed(SpaceCalls.Grant(Name, 1, seconds));
        long grantedMs = _cluster.NowMs;
        Succeed(Put(lease: 1));
        _cluster.Steps(2_000);
        (uint leader, uint follower, long crashedMs) = (Leader, Follower, _cluster.NowMs);
        _cluster.Crash(leader);
        _cluster.Crash(follower);
        _cluster.Steps(3_000);
        _cluster.Restart(follower);
        _cluster.Until(() => _cluster.LeaderOf(0) is not null);
        long breakMs = _cluster.NowMs - crashedMs;

        _cluster.Steps((seconds * 1_000) - 2_500);
        _cluster.Until(() => SpaceAt(Leader).Size.Keys == 0);
        Assert.InRange(_cluster.NowMs - grantedMs - breakMs, (seconds * 1_000) - 300, (seconds * 1_000) + 500);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(1, true)]
    [InlineData(2, true)]
    public void A_stale_read_at_a_follower_sees_the_writes_that_went_through_it(uint distance, bool losesQuorum)
    {
        Begin(static options => options);
        uint leader = Leader;
        _through = (leader + distance) % 3;
        for (int i = 1; i <= 20; i++)
        {
            Succeed(Put(bytes: i == 20 ? 3_000_000 : 1));
            if (i == 20 && losesQuorum)
            {
                _cluster.Crash(leader);
                _cluster.Crash(3 - leader - _through.Value);
            }

            // A replica that lacks the revision refuses the read.
            KeptReply read = ReadStale(revision: i + 1);
            Assert.Equal((FaultCode.None, _through.Value), (read.Fault, read.ServedBy));
        }
    }

    [Fact]
    public void A_stale_read_through_a_proxy_sees_the_last_write()
    {
        Begin(static options => options);
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Steps(2_000);
        _open = sink => proxy.Engine.Open(sink);
        for (int i = 1; i <= 9; i++)
        {
            Succeed(Put());
            Assert.Equal(FaultCode.None, ReadStale(revision: i + 1).Fault);
        }
    }

    [Fact]
    public void The_first_reply_after_a_failover_has_the_new_term()
    {
        Begin(static options => options);
        (uint former, ulong before) = (Leader, Run(Put()).TimeToLiveMs);
        _through = Follower;
        _cluster.Crash(former);
        ulong after = Run(Put()).TimeToLiveMs;
        Assert.InRange(before, 1UL, after - 1);

        _through = 3 - former - _through;
        Assert.Equal((after, after), (ReadStale(revision: 0).TimeToLiveMs, Run(SpaceCalls.Size(Name)).TimeToLiveMs));
    }

    [Fact]
    public void Old_revisions_are_compacted_and_freed_without_a_request()
    {
        Begin(static options => options with { SpaceHistoryMs = 2_000 });
        for (int i = 0; i < 10; i++)
        {
            Succeed(Put());
        }

        _cluster.Steps(1_500);
        Assert.Equal(0, SpaceAt(Follower).Compacted);
        _cluster.Until(() => SpaceAt(Follower) is { Compacted: 11, Size.Versions: 2 });
    }

    [Fact]
    public void A_follower_holds_a_read_of_changes_until_the_next_write()
    {
        Begin(static options => options);
        Succeed(Put());
        Request read = SpaceCalls.Changes(Name, new(3), SpaceKeys.All, withPrevious: false).ToRequest();
        ulong poll = Submit(read with { Flags = RequestFlags.Stale, Argument = 2_000 });
        _cluster.Steps(500);
        Assert.Null(_sink.Find(poll));

        Succeed(SpaceCalls.Txn(Name, SpaceTxn.Of(new SpacePut("awaited"u8.ToArray(), default))));
        _cluster.Steps(200);
        Assert.Contains("awaited", _sink.Find(poll)!.Payload, StringComparison.Ordinal);
    }

    [Fact]
    public void At_the_memory_limit_puts_fail_until_a_deletion_is_compacted()
    {
        Begin(static options => options with { MaxMemoryBytes = 2 << 20, SpaceHistoryMs = 0 });
        FaultCode fault = FaultCode.None;
        for (int i = 0; i < 100 && fault == FaultCode.None; i++)
        {
            fault = Run(Put(bytes: 100_000)).Fault;
        }

        Assert.Equal(FaultCode.MemoryFull, fault);
        Succeed(SpaceCalls.Txn(Name, SpaceTxn.Of(new SpaceDelete(SpaceKeys.All))));
        Succeed(SpaceCalls.Compact(Name, SpaceAt(Leader).Revision));
        _cluster.Until(() => SpaceAt(Leader).Size.Versions <= 2);
        _cluster.Steps(1_500);
        Succeed(Put(bytes: 100_000));
    }

    [Fact]
    public void A_large_previous_value_is_returned_through_a_follower()
    {
        Begin(static options => options);
        Succeed(Put(bytes: 1_400_000));
        KeptReply reply = Run(SpaceCalls.Txn(Name, SpaceTxn.Of(new SpaceDelete(SpaceKeys.All) { ReturnsPrevious = true })));
        Assert.InRange(reply.Payload.Length, 1_400_000, 1_400_100);
    }

    private static SpaceCall<SpaceTxnResult> Put(long lease = 0, int bytes = 1) =>
        SpaceCalls.Txn(Name, SpaceTxn.Of(new SpacePut("key"u8.ToArray(), new byte[bytes]) { Lease = lease }));

    private void Begin(Func<EngineOptions, EngineOptions> change)
    {
        _cluster = TestCluster.Formed(nodes: 3, partitions: 1, change);
        _cluster.Until(() => StateAt(Follower).FeatureLevel == FeatureLevels.Newest);
    }

    private KeyspaceState StateAt(uint node) => _cluster[node].Engine.Replicas.OfType<PartitionReplica>().Single().Machine.State;

    private SpaceTally SpaceAt(uint node) => StateAt(node).TallySpaces().Single();

    private ulong Submit(Request request)
    {
        _sessions.Add(_open?.Invoke(_sink) ?? _cluster[_through ?? Follower].Engine.Open(_sink));
        _sessions[^1].Submit(Fakes.Requests.Encode(request with { Id = ++_id }));
        return _id;
    }

    private KeptReply ReadStale(long revision) =>
        Run(SpaceCalls.Txn(Name, SpaceTxn.Of(new SpaceRange(SpaceKeys.All) { Revision = revision, KeysOnly = true })), RequestFlags.Stale);

    private KeptReply Run<T>(SpaceCall<T> call, RequestFlags flags = RequestFlags.None)
    {
        ulong id = Submit(call.ToRequest() with { Flags = flags });
        _cluster.Until(() => _sink.Find(id) is not null);
        return _sink.Find(id)!;
    }

    private void Succeed<T>(SpaceCall<T> call) => Assert.Equal(FaultCode.None, Run(call).Fault);
}
