using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Durability.Wal;

/// <summary>A follower of a partition of 400 KB lags by more than the 8 KiB of log that its leader has in memory.</summary>
public sealed class CatchUpTests : IDisposable
{
    private const int Keys = 200;
    private const int ValueBytes = 2_000;
    private const int DataBytes = Keys * ValueBytes;
    private const int SegmentBytes = 16 * 1024;
    private const int RecommendedDiskBytes = (3 * DataBytes) + (32 * SegmentBytes);

    private readonly List<string> _unreadable = [];
    private readonly HashSet<LogIndex> _sentSnapshots = [];
    private readonly RecordingSink _sink = new();
    private readonly TestCluster _cluster;
    private readonly uint _lagging;
    private uint _leader;
    private IRequestSession _session;
    private int _sent;
    private long _longestWriteMs;
    private long _mostDiskBytes;

    public CatchUpTests()
    {
        _cluster = TestCluster.Formed(nodes: 3, partitions: 1, Configure, SegmentBytes);
        _leader = _cluster.LeaderOf(0)!.Value;
        _lagging = (_leader + 1) % 3;
        _session = _cluster[_leader].Engine.Open(_sink);
        Write(Keys);
        TakeSnapshot();
    }

    private PartitionReplica Leader => ReplicaOn(_leader);

    private bool HasCaughtUp => ReplicaOn(_lagging).IsSound && ReplicaOn(_lagging).StateIndex + 2 >= Leader.StateIndex;

    private IEnumerable<string> Segments => FilesOfLeader(".segment");

    public void Dispose()
    {
        _session.Dispose();
        _cluster.Dispose();
    }

    [Fact]
    public void It_gets_the_entries_from_the_disk()
    {
        _cluster.Crash(_lagging);
        Write(50);
        Assert.InRange(Leader.Raft.LogBytes, 0, 8 * 1024);

        _cluster.Restart(_lagging);
        AssertCatchesUp(snapshots: 0);
        Assert.InRange(_cluster[_leader].Engine.EntriesReadFromDisk, 45, 100);
    }

    [Fact]
    public void The_leader_keeps_them_beyond_its_own_snapshot_until_they_are_sent()
    {
        _cluster.Crash(_lagging);
        Write(Keys - 50);
        _cluster[_leader].Engine.TakeSnapshot(Leader);
        _cluster.Until(() => Leader.SnapshotIndex == Leader.StateIndex);
        string oldest = Segments.First();

        _cluster.Restart(_lagging);
        AssertCatchesUp(snapshots: 0);
        Write(until: () => !Segments.Contains(oldest));
    }

    [Fact]
    public void A_leader_that_has_restarted_serves_the_entries_that_it_found_at_the_start()
    {
        _cluster.Crash(_lagging);
        Write(50);
        RestartOthers();
        _cluster.Restart(_lagging);
        AssertCatchesUp(snapshots: 0);
    }

    [Fact]
    public void After_a_long_outage_it_gets_a_snapshot_whose_file_the_leader_frees_later()
    {
        _cluster.Crash(_lagging);
        Write(10 * Keys);
        Assert.InRange(_mostDiskBytes, 0, RecommendedDiskBytes);

        _cluster.Restart(_lagging);
        AssertCatchesUp(snapshots: 1);
        Write(1);
        TakeSnapshot();
        _cluster.Until(() => FilesOfLeader(".snapshot").Count(name => _cluster[_leader].Disk.Bytes(name).Length > DataBytes) == 1);
    }

    [Fact]
    public void One_snapshot_is_enough_although_many_times_the_data_is_written_during_its_transfer()
    {
        StartSlowTransfer();
        int before = _sent;
        Write(until: () => HasCaughtUp);

        Assert.True(_sent - before > 3 * Keys, $"only {_sent - before} writes");
        Assert.InRange(_longestWriteMs, 1, 20);
        AssertCatchesUp(snapshots: 1);
    }

    [Fact]
    public void One_snapshot_is_enough_although_many_times_the_data_is_written_while_it_is_taken()
    {
        _cluster.Crash(_lagging);
        Write(5);
        TakeSnapshot();
        RestartOthers(snapshotStepBytes: ValueBytes);
        Write(10);

        _cluster.Restart(_lagging);
        _cluster.Until(() => Leader.Raft.Progress.Any(static follower => follower.State == ProgressState.Snapshot));
        int before = _sent;
        _sink.Replies.Clear();
        _cluster.Until(() =>
        {
            for (int i = 0; i < 10; i++)
            {
                SubmitWrite();
            }

            Observe();
            return _sentSnapshots.Count > 0;
        });
        Assert.True(_sink.Replies.Count(static reply => reply.IsDone) > 3 * Keys, $"only {_sink.Replies.Count} writes");
        _cluster.Until(() => _sink.Replies.Count == _sent - before);
        Write(until: () => HasCaughtUp);

        AssertCatchesUp(snapshots: 1);
    }

    [Fact]
    public void A_stalled_transfer_keeps_no_log_for_long()
    {
        StartSlowTransfer();
        _cluster[_lagging].DiskHangs = true;
        Write(15 * Keys);
        Assert.InRange(_mostDiskBytes, 0, RecommendedDiskBytes);

        _cluster[_lagging].DiskHangs = false;
        _cluster.Until(() => HasCaughtUp);
    }

    [Fact]
    public void If_its_log_would_fill_the_disk_the_transfer_restarts_and_no_write_is_refused()
    {
        _cluster[_leader].Disk.Capacity = RecommendedDiskBytes;
        _cluster[_leader].StepsALook = 100;
        StartSlowTransfer();
        Write(until: () => _sentSnapshots.Count > 2);
        Assert.InRange(_longestWriteMs, 1, 20);

        _cluster.Until(() => HasCaughtUp);
    }

    [Fact]
    public void A_damaged_record_is_not_sent_and_the_leader_replaces_it_with_a_snapshot()
    {
        _cluster.Crash(_lagging);
        Write(50);
        string segment = Segments.SkipLast(4).Last();
        _cluster[_leader].Disk.Corrupt(segment, _cluster[_leader].Disk.Bytes(segment).AsSpan().IndexOf("vvvvvvvv"u8), mask: 1);

        _cluster.Restart(_lagging);
        AssertCatchesUp(snapshots: 1);
        Assert.Contains($"{segment} is corrupt", Assert.Single(_unreadable), StringComparison.Ordinal);
        Write(until: () => !Segments.Contains(segment));
    }

    private EngineOptions Configure(EngineOptions options) => options with
    {
        MaxLogBytes = 4 * SegmentBytes,
        SnapshotLogBytes = SegmentBytes,
        MaxHistoryBytes = 1024,
        OnUnreadableLog = (_, reason) => _unreadable.Add(reason),
        Raft = options.Raft with { MaxLogBytes = 8 * 1024, MinLogBytes = 0, SnapshotChunkBytes = 512 },
    };

    private PartitionReplica ReplicaOn(uint node) => (PartitionReplica)_cluster[node].Engine.FindReplica(new PartitionId(0).Group)!;

    private IEnumerable<string> FilesOfLeader(string extension) =>
        _cluster[_leader].Disk.Names.Where(name => name.EndsWith(extension, StringComparison.Ordinal));

    private void TakeSnapshot()
    {
        _cluster.Steps(100);
        foreach (TestNode node in _cluster.Nodes)
        {
            Array.ForEach([.. node.Engine.Replicas], node.Engine.ForceSnapshot);
        }

        _cluster.Steps(200);
    }

    private void RestartOthers(int snapshotStepBytes = int.MaxValue)
    {
        foreach (uint node in new[] { (_lagging + 2) % 3, (_lagging + 1) % 3 })
        {
            _cluster.Crash(node);
            _cluster.Start(node, _cluster.OptionsOf(node) with { SnapshotStepBytes = snapshotStepBytes });
        }

        _cluster.Until(() => _cluster.LeaderOf(0) is not null);
        _leader = _cluster.LeaderOf(0)!.Value;
        _session = _cluster[_leader].Engine.Open(_sink);
    }

    private void StartSlowTransfer()
    {
        _cluster.Crash(_lagging);
        Write(5);
        TakeSnapshot();
        _cluster.Restart(_lagging).StepsPerDiskWork = 10;
        _cluster.Until(() => Leader.Raft.Progress.Any(static follower => follower.SnapshotOffset > 0));
    }

    private void AssertCatchesUp(int snapshots)
    {
        _cluster.Until(() =>
        {
            Observe();
            return HasCaughtUp && ReplicaOn(_lagging).StateIndex == Leader.StateIndex;
        });
        Assert.Equal(Leader.Machine.State.Checksum, ReplicaOn(_lagging).Machine.State.Checksum);
        Assert.Equal(snapshots, _sentSnapshots.Count);
    }

    private void Observe()
    {
        foreach (ReplicaProgress follower in Leader.Raft.Progress.Where(static follower => follower.SnapshotIndex is not null))
        {
            _sentSnapshots.Add(follower.SnapshotIndex!.Value);
        }
    }

    private void SubmitWrite() => _session.Submit(Requests.Put((ulong)++_sent, $"key{_sent % Keys}", new string('v', ValueBytes)));

    private void Write(int count)
    {
        int end = _sent + count;
        Write(until: () => _sent == end);
    }

    /// <summary>Writes one value every 10 ms.</summary>
    private void Write(Func<bool> until)
    {
        for (int left = 10_000; !until(); left--)
        {
            Assert.True(left > 0, "what was waited for did not happen");
            long startMs = _cluster.NowMs;
            _sink.Replies.Clear();
            SubmitWrite();
            _cluster.Until(() => _sink.Replies.Count > 0);
            Assert.True(_sink.Replies[0].IsDone, $"{_sink.Replies[0]}");
            _longestWriteMs = Math.Max(_longestWriteMs, _cluster.NowMs - startMs);
            _cluster.Until(() => _cluster.NowMs >= startMs + 10);
            _mostDiskBytes = Math.Max(_mostDiskBytes, _cluster[_leader].Disk.Capacity - _cluster[_leader].Disk.FreeBytes);
            Observe();
        }
    }
}
