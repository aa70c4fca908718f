using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Membership;

/// <summary>A node returns while clients write far more during one snapshot than the log that is usually kept for a voter.</summary>
public sealed class OutrunVoterTests : IDisposable
{
    private const int Partitions = 4;
    private const int Keys = 400;
    private const uint Voter = 2;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, Partitions, static options => options with
    {
        MaxLogBytes = 256 * 1024,
        SnapshotLogBytes = 256 * 1024,
        MaxHistoryBytes = 16 * 1024,
        Raft = options.Raft with { MaxLogBytes = 8 * 1024, MinLogBytes = 0, SnapshotChunkBytes = 512 },
    });

    private readonly RecordingSink _sink = new();
    private readonly IRequestSession _session;
    private ulong _sent;
    private ulong _writers = 8;
    private int _valueBytes = 400;

    public OutrunVoterTests()
    {
        _cluster.Crash(Voter);
        _cluster.Until(() => Leaders.Count() == Partitions);
        _session = _cluster[0].Engine.Open(_sink);
        WriteUntil(() => _sink.Replies.Count >= 2 * Keys);
        _cluster.Restart(Voter).Load();
    }

    private IEnumerable<PartitionReplica> Leaders =>
        _cluster.Nodes.SelectMany(static node => node.Engine.Replicas.OfType<PartitionReplica>()).Where(static replica => replica.IsLeader);

    private bool HasCaughtUp => Leaders.Count(static leader => leader.Raft.Progress.All(
        static follower => follower is { State: ProgressState.Replicate, IsOutrun: false, RecentlyActive: true })) == Partitions;

    public void Dispose()
    {
        _session.Dispose();
        _cluster.Dispose();
    }

    [Fact]
    public void It_catches_up_in_one_partition_of_each_leader_at_a_time()
    {
        int mostOutrun = 0;
        WriteUntil(() =>
        {
            mostOutrun = Math.Max(mostOutrun, Leaders.Count(static leader => leader.Raft.HasOutrunVoter));
            Assert.Distinct(Leaders.Where(static leader => leader.Raft.ServesOutrunVoters).Select(static leader => leader.Raft.Id.Node));
            return HasCaughtUp;
        });

        Assert.True(mostOutrun > 2, $"it was outrun in only {mostOutrun} partitions");
        Assert.All(_sink.Replies, static reply => Assert.True(reply.IsDone, $"{reply}"));
    }

    [Fact]
    public void Writers_do_not_wait_while_its_disk_hangs_and_it_catches_up_afterwards()
    {
        WriteUntil(() => Leaders.Any(static leader => leader.Raft is { HasOutrunVoter: true, ServesOutrunVoters: true }));
        _cluster[Voter].DiskHangs = true;
        long endMs = _cluster.NowMs + 6_000;
        WriteUntil(() => _cluster.NowMs >= endMs);
        Assert.DoesNotContain(Leaders, static leader => leader.Pace.SlowsWriters);

        _cluster[Voter].DiskHangs = false;
        WriteUntil(() => HasCaughtUp);
        Assert.All(_sink.Replies, static reply => Assert.True(reply.IsDone, $"{reply}"));
    }

    [Fact]
    public void It_is_outrun_if_the_log_moves_on_while_the_leader_writes_the_snapshot()
    {
        // Now each write displaces the whole log, and a snapshot takes as long as several writes.
        (_valueBytes, _writers) = (10_000, 32);
        _cluster.Network.Loses = (from, _, _) => from == _cluster[Voter];
        WriteUntil(() => _sink.Replies.Count >= 3 * Keys);
        _cluster[0].StepsPerDiskWork = _cluster[1].StepsPerDiskWork = 20;
        _cluster.Network.Loses = static (_, _, _) => false;

        WriteUntil(() => Leaders.All(static leader => leader.Raft.HasOutrunVoter));
    }

    [Fact]
    public void An_idle_partition_does_not_wait_for_its_turn()
    {
        WriteUntil(() => Leaders.Any(static leader => leader.Raft is { HasOutrunVoter: true, ServesOutrunVoters: false }));

        _cluster.Until(() =>
        {
            Array.ForEach([.. Leaders], static leader => leader.Raft.ServesOutrunVoters = false);
            return HasCaughtUp;
        });
    }

    private void WriteUntil(Func<bool> condition) => _cluster.Until(() =>
    {
        while (_sent - (ulong)_sink.Replies.Count < _writers)
        {
            _session.Submit(Requests.Put(++_sent, $"key{_sent % Keys}", new string('v', _valueBytes)));
        }

        return condition();
    });
}
