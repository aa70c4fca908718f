using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Primitives;

namespace Holdfast.Backup.Taking;

/// <summary>The partitions whose history has overflowed since the last step. The step copies them whole, and no others.</summary>
internal sealed class Overflows(ClusterCalls calls, TimeProvider clock)
{
    private const int MaxAttempts = 3;

    private readonly SortedSet<int> _partitions = [];
    private int _attempts;

    /// <summary>The partitions.</summary>
    public IReadOnlyCollection<int> Partitions => _partitions;

    /// <summary>The cluster's time; known once there are partitions.</summary>
    public ClusterClock Clock { get; private set; }

    /// <summary>Finds the partitions after a step has failed. Returns false if it takes a full backup instead.</summary>
    public async Task<bool> TryFindAsync(ulong[] from, Moment to, CancellationToken cancellation)
    {
        if (!(calls.Cluster.View.FeatureLevel?.Active >= FeatureLevels.PartitionBackups) || ++_attempts > MaxAttempts)
        {
            return false;
        }

        // The first attempt of a step has the cluster's time, unless collections had to be read whole.
        Clock = ClusterClock.At(to.ClusterMs > 0 ? to : await calls.TakeMomentAsync(countKeys: false, cancellation), clock);
        foreach (int partition in Enumerable.Range(0, from.Length).Where(partition => from[partition] < to.Positions[partition]))
        {
            try
            {
                await calls.ReadChangesAsync(partition, from[partition], StringFilter.NoValues, cancellation);
            }
            catch (ChangesLostException)
            {
                _partitions.Add(partition);
            }
        }

        // For most of the data a full backup is better: it pauses regularly, and needs no consistent view.
        return _partitions.Count <= Math.Max(1, from.Length / 2);
    }
}
