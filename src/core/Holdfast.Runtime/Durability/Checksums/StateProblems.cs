using System.Globalization;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Checksums;

/// <summary>What an operator has to know of replicas whose states differ: one problem of a kind, whatever the number of partitions.</summary>
internal static class StateProblems
{
    private const int MostNamed = 8;

    /// <summary>Finds them in the replicas of one node.</summary>
    /// <param name="self">The node.</param>
    /// <param name="replicas">Its replicas.</param>
    /// <param name="isSettled">Whether the others had time to tell of the last entry that was compared.</param>
    /// <param name="wasRebuilt">Whether a replica was rebuilt lately.</param>
    public static IEnumerable<NodeProblem> Find(
        NodeId self, IReadOnlyList<PartitionReplica> replicas, Predicate<PartitionReplica> isSettled, Predicate<PartitionReplica> wasRebuilt)
    {
        string node = string.Create(CultureInfo.InvariantCulture, $"node {self}");
        if (Name(replicas.Where(replica => replica.Comparison.Quarantine is { IsFinal: true })) is { } again)
        {
            yield return new NodeProblem
            {
                Code = "replica-differs-again",
                What = $"{node} stopped serving {again}: its replica was already rebuilt, "
                    + "but differs from the other replicas again",
                Remedy = "test the memory and disk of that machine, then restart the node to rebuild the replica again",
            };
        }

        if (Name(replicas.Where(replica => replica.Comparison.Quarantine is { IsFinal: false })) is { } quarantined)
        {
            yield return new NodeProblem
            {
                Code = "replica-differs",
                What = $"{node} is not serving {quarantined} because its data differed from the other replicas; "
                    + "the node is copying the data from those replicas",
                Remedy = "wait; if the problem persists, check that a majority of the partition's nodes are up and have free disk space",
            };
        }

        if (Name(replicas.Where(replica => replica.IsSound && wasRebuilt(replica))) is { } rebuilt)
        {
            yield return new NodeProblem
            {
                Code = "replica-rebuilt",
                What = $"in the last ten minutes, {node} rebuilt its copy of {rebuilt}, which differed from the other replicas",
                Remedy = "no action is needed; if it happens again, test the memory and disk of that machine",
            };
        }

        if (Name(replicas.Where(replica => replica.Serves && isSettled(replica) && IsSplit(replica))) is { } split)
        {
            yield return new NodeProblem
            {
                Code = "replicas-disagree",
                What = $"the replicas of {split} hold different data, and no majority agrees, "
                    + "so no replica can be rebuilt automatically",
                Remedy = "start all nodes of the partition; if the problem persists, export the data, check it, "
                    + "and import it into a new cluster",
            };
        }
    }

    private static bool IsSplit(PartitionReplica replica) =>
        replica.Comparison.Sums.Judge(replica.Raft.Configuration) is { ChecksumVerdict.IsSplit: true };

    private static string? Name(IEnumerable<PartitionReplica> replicas)
    {
        string[] partitions = [.. replicas.Select(replica => replica.Group.Partition.Value.ToString(CultureInfo.InvariantCulture))];
        return partitions.Length switch
        {
            0 => null,
            1 => $"partition {partitions[0]}",
            <= MostNamed => $"partitions {string.Join(", ", partitions)}",
            _ => string.Create(CultureInfo.InvariantCulture, $"{partitions.Length} partitions"),
        };
    }
}
