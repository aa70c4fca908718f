using Holdfast.Primitives;

namespace Holdfast.Runtime.Tests.Durability.Startup;

/// <summary>A voter of a partition of 2 MB lags, and the partition's usual share of the log is 16 KiB.</summary>
public sealed class LargePartitionTests : IDisposable
{
    private const int Keys = 200;
    private const int ValueBytes = 10_000;

    private readonly LoadingScene _scene = new(nodes: 3, partitions: 1, static options => options with
    {
        LargeStateBytes = 1 << 20,
        Raft = options.Raft with { MaxLogBytes = 16 * 1024, MinLogBytes = 0, SnapshotChunkBytes = 16 * 1024 },
    });

    private readonly uint _leader;
    private readonly uint _lagging;
    private int _writes;

    public LargePartitionTests()
    {
        _leader = _scene.Cluster.LeaderOf(0)!.Value;
        _lagging = (_leader + 1) % 3;
        Write(Keys);
        _scene.Cluster.Steps(200);
    }

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void A_voter_that_missed_little_of_a_large_partition_needs_no_snapshot()
    {
        _scene.Cluster.Crash(_lagging);
        Write(10);
        _scene.Cluster.Network.Loses = static (_, lane, _) => lane == TransportLane.Bulk;
        StartLagging();
        _scene.Cluster.Until(() => _scene.Of(_lagging).StateIndex == _scene.Of(_leader).StateIndex);
        Assert.Equal(_scene.Of(_leader).Machine.State.Checksum, _scene.Of(_lagging).Machine.State.Checksum);
    }

    [Fact]
    public void The_log_for_a_voter_that_is_down_stays_below_a_sixteenth_of_the_partition_and_is_dropped_afterwards()
    {
        _scene.Cluster.Crash(_lagging);
        Write(50);
        long limit = _scene.Of(_leader).StateBytes / 16;
        Assert.InRange(_scene.Of(_leader).Raft.LogBytes, limit - (2 * ValueBytes), limit);

        StartLagging();
        _scene.Cluster.Until(() => _scene.Of(_lagging).StateIndex == _scene.Of(_leader).StateIndex);
        _scene.Cluster.Steps(200);
        Write(1);
        Assert.InRange(_scene.Of(_leader).Raft.LogBytes, 0, 2 * ValueBytes);
    }

    private void StartLagging()
    {
        _scene.Cluster.Restart(_lagging);
        _scene.Cluster.Until(() => _scene.Of(_lagging).Raft.Leader is not null);
        _scene.Cluster[_lagging].Load();
    }

    private void Write(int count)
    {
        for (int i = 0; i < count; i++)
        {
            Assert.True(_scene.Put(_leader, $"key{_writes++ % Keys}", new string('x', ValueBytes)).IsDone);
        }
    }
}
