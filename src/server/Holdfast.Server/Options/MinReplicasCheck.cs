using Holdfast.Placement;
using Holdfast.Runtime;

namespace Holdfast.Server;

/// <summary>Checks that the majority which every write needs satisfies <see cref="ServerOptions.MinReplicasToWrite"/>.</summary>
public static class MinReplicasCheck
{
    /// <summary>Why a node must not create a cluster with its options; null if it may, or if its cluster exists.</summary>
    public static string? RefuseNewCluster(ServerOptions options)
    {
        if (!options.CreatesCluster)
        {
            return null;
        }

        // The peers may include this node. If that hides a shortage, the node reports it once the cluster has formed.
        int replicas = ReplicaCount.Possible(options.Peers.Count + 1, options.Replicas);
        return FindProblems(options, replicas).Select(problem => $"{Explain(replicas)}; {problem.Remedy}").FirstOrDefault();
    }

    /// <summary>The problems of a node whose cluster has so many replicas per partition, or 0 if that is unknown.</summary>
    internal static IEnumerable<HostProblem> FindProblems(FrontOptions options, int replicas)
    {
        if (options is ServerOptions { MinReplicasToWrite: int wanted } && replicas > 0 && replicas / 2 < wanted)
        {
            long needed = (2L * wanted) + 1;
            yield return new HostProblem(
                "setting-ignored",
                $"ignores min-replicas-to-write {wanted}, because {Explain(replicas)}",
                $"lower or remove the directive, or use a cluster of at least {needed} nodes with --replicas {needed}");
        }
    }

    private static string Explain(int replicas) => replicas == 1
        ? "the cluster keeps only one copy of its data"
        : $"a write waits for a majority of the cluster's {replicas} replicas, which is the leader and {replicas / 2} more";
}
