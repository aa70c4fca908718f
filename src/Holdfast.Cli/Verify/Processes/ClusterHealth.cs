using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Client;

namespace Holdfast.Cli.Verify.Processes;

/// <summary>What a cluster says of itself, asked of one node after the other.</summary>
internal sealed class ClusterHealth(IReadOnlyList<ClientLease> nodes) : IAsyncDisposable
{
    /// <summary>These are no trouble, or take long to go once all is well.</summary>
    private static readonly HashSet<string> Mild =
        new(["fails-on-purpose", "disk-slow", "disk-full-soon", "memory-full-soon", "memory-nearly-full", "setting-ignored",
            "backup-failing", "backup-paused"], StringComparer.Ordinal);

    /// <summary>What keeps the cluster from being healthy; null when nothing does.</summary>
    public async Task<string?> FindTroubleAsync(CancellationToken cancellationToken)
    {
        foreach (ClientLease node in nodes)
        {
            try
            {
                ClusterInfo cluster = await node.Client.GetClusterAsync(cancellationToken);
                IReadOnlyList<PartitionInfo> partitions = await node.Client.GetPartitionsAsync(cancellationToken);
                if (cluster.Problems.FirstOrDefault(problem => !Mild.Contains(problem.Code)) is { } problem)
                {
                    return $"{problem.Code}: {problem.What}";
                }

                if (cluster.Partitions == 0 || partitions.Count < cluster.Partitions || partitions.FirstOrDefault(partition => partition.State != "ok") is { })
                {
                    return $"partition {partitions.FirstOrDefault(partition => partition.State != "ok")?.Id ?? 0} is not in order";
                }
            }
            catch (HoldfastException failure)
            {
                return failure.Message;
            }
        }

        return null;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ClientLease node in nodes)
        {
            await node.DisposeAsync();
        }
    }
}
