namespace Holdfast.Simulation;

/// <summary>All disks that belong to a cluster belong to the same one, whatever others were lost while it formed.</summary>
public sealed class OneCluster : IWorldInvariant
{
    private readonly Dictionary<SimHost, (ulong Cluster, int Wipes)> _clusters = [];

    /// <inheritdoc/>
    public string? Check(World world, SimHost stepped, ReadOnlySpan<GroupFacts> groups)
    {
        (ulong Cluster, int Wipes) now = (stepped.Node!.Cluster, stepped.Disk.Wipes);
        if (now.Cluster == 0 || (_clusters.TryGetValue(stepped, out (ulong Cluster, int Wipes) before) && before == now))
        {
            return null;
        }

        _clusters[stepped] = now;
        return FindOtherCluster(stepped, now.Cluster);
    }

    private string? FindOtherCluster(SimHost host, ulong cluster) => _clusters
        .Where(other => other.Value.Wipes == other.Key.Disk.Wipes && other.Value.Cluster != cluster)
        .Select(other => $"n{host.Index} belongs to cluster {cluster:x16}, and n{other.Key.Index} to {other.Value.Cluster:x16}")
        .FirstOrDefault();
}
