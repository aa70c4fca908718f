using Holdfast.Backup.Cluster;

namespace Holdfast.Backup.Restoring;

/// <summary>Counts the keys that the cluster evicts during a restore. Thread-safe.</summary>
internal sealed class EvictionCounter(IBackupCluster cluster, TimeProvider clock)
{
    /// <summary>Nodes report their counts once a second.</summary>
    private static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(1.5);

    private readonly Dictionary<uint, long> _before =
        cluster.View.Nodes.ToDictionary(static node => node.Id, static node => node.EvictedKeys);

    private long _noticed;

    /// <summary>Whether the cluster has an eviction policy.</summary>
    public bool MayEvict => cluster.View.Nodes.Any(static node => node.MaxmemoryPolicy is not null);

    /// <summary>The evictions that are known so far. A node that has restarted counts from zero.</summary>
    public long Count => Math.Max(
        Interlocked.Read(ref _noticed),
        cluster.View.Nodes.Sum(node =>
            node.EvictedKeys - (_before.GetValueOrDefault(node.Id) is var old && old <= node.EvictedKeys ? old : 0)));

    /// <summary>Counts a key that the restore found missing.</summary>
    public void Add() => Interlocked.Increment(ref _noticed);

    /// <summary>Waits until <see cref="Count"/> includes all evictions up to now.</summary>
    public Task SettleAsync(CancellationToken cancellation) => MayEvict ? Task.Delay(ReportDelay, clock, cancellation) : Task.CompletedTask;
}
