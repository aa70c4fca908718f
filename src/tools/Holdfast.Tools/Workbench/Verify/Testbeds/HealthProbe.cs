using Holdfast.Api;
using Holdfast.Client;

namespace Holdfast.Workbench.Verify.Testbeds;

/// <summary>Queries each node in turn for the problems that it reports.</summary>
internal sealed class HealthProbe(IReadOnlyList<IHoldfastClient> nodes) : IAsyncDisposable
{
    /// <summary>These are no trouble, or take long to go once all is well.</summary>
    private static readonly HashSet<string> IgnoredProblems =
        new(["fails-on-purpose", "disk-slow", "disk-full-soon", "memory-full-soon", "memory-nearly-full", "setting-ignored",
            "backup-failing", "backup-paused"], StringComparer.Ordinal);

    /// <summary>What keeps the cluster from being healthy; null when nothing does.</summary>
    /// <exception cref="ViolationException">Replicas differ, or have differed.</exception>
    public async Task<string?> FindProblemAsync(CancellationToken cancellationToken)
    {
        foreach (IHoldfastClient node in nodes)
        {
            try
            {
                ClusterInfo cluster = await node.GetClusterAsync(cancellationToken);
                IReadOnlyList<PartitionInfo> partitions = await node.GetPartitionsAsync(cancellationToken);
                if (cluster.Problems.FirstOrDefault(problem => !IgnoredProblems.Contains(problem.Code)) is { } problem)
                {
                    string text = $"{problem.Code}: {problem.What}";
                    return problem.Code is "replica-differs" or "replica-differs-again" or "replica-rebuilt" or "replicas-disagree"
                        ? throw new ViolationException(Violation.EqualReplicas, text)
                        : text;
                }

                if (cluster.Partitions == 0 || partitions.Count < cluster.Partitions || partitions.FirstOrDefault(partition => partition.State != "ok") is { })
                {
                    return $"partition {partitions.FirstOrDefault(partition => partition.State != "ok")?.Id ?? 0} is not healthy";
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
        foreach (IHoldfastClient node in nodes)
        {
            await node.DisposeAsync();
        }
    }
}
