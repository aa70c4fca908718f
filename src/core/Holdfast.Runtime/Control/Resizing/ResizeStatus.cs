using System.Globalization;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Resizing;

/// <summary>Finds the reason why the next slots can't move. The driver acts on it, and every node and proxy shows it.</summary>
/// <param name="findReport">Finds the last report of a partition's leader.</param>
internal sealed class ResizeStatus(Func<PartitionId, GroupReport?> findReport)
{
    private ResizePlan? _plan;

    /// <summary>Adds the progress of the newest resize to its operation.</summary>
    public static PlacementView? WithProgress(PlacementView? placement, ResizeView? resize)
    {
        string kind = OperationLog.NameOf(PlacementChangeKind.Resize);
        if (resize is null || placement?.Operations.LastOrDefault(operation => operation.Kind == kind) is not { } newest)
        {
            return placement;
        }

        OperationView described = newest with { Resize = resize, Bytes = resize.BytesLeft, Error = resize.WaitingFor };
        return placement with { Operations = [.. placement.Operations.Select(each => ReferenceEquals(each, newest) ? described : each)] };
    }

    /// <summary>Describes the resize in a map; null if the cluster was never resized.</summary>
    public ResizeView? Describe(ClusterMap? map, IReadOnlyList<NodeView> nodes, IReadOnlyList<PartitionView> partitions) =>
        (_plan = ResizePlan.Of(map, _plan)) is { } plan ? plan.Describe(partitions) with { WaitingFor = WaitingFor(plan, nodes) } : null;

    /// <summary>Completes the sentence "waiting for …"; null if nothing is in the way.</summary>
    public string? WaitingFor(ResizePlan plan, IReadOnlyList<NodeView> nodes)
    {
        if (plan.Next is not { } transfer)
        {
            return null;
        }

        bool isMoving = plan.Layout.Move is not null;
        if (plan.Map.IsPaused && !isMoving)
        {
            return "an operator to resume moves";
        }

        (GroupReport? source, GroupReport? target) = (findReport(transfer.Source), findReport(transfer.Target));
        if (source is null || target is null)
        {
            return $"partition {(source is null ? transfer.Source : transfer.Target)} to have a leader";
        }

        return isMoving ? null
            : FindInGroup(source, nodes) ?? FindInGroup(target, nodes) ?? FindInTarget(source, target, (int)plan.Map.Replicas, nodes);
    }

    private static string? FindInGroup(GroupReport group, IReadOnlyList<NodeView> nodes) =>
        group.FeatureLevel < FeatureLevels.Resizing ? $"partition {new GroupId(group.Group).Partition} to reach the cluster's feature level"
        : group.HasCutReaders ? "a backup or an export to finish"
        : NodesOf(group, nodes).FirstOrDefault(static node => node.Disk.State == DiskState.Full) is { } full
            ? string.Create(CultureInfo.InvariantCulture, $"free space on the disk of node {full.Id}")
        : null;

    /// <summary>The keys must be as safe in the target, which can't refuse them. A node with both replicas needs no more memory.</summary>
    private static string? FindInTarget(GroupReport source, GroupReport target, int wantedReplicas, IReadOnlyList<NodeView> nodes) =>
        CountVoters(target) < ReplicaCount.Minimum(CountVoters(source), wantedReplicas)
            ? $"partition {new GroupId(target.Group).Partition} to get all its replicas"
            : NodesOf(target, nodes).Except(NodesOf(source, nodes)).FirstOrDefault(IsMemoryFull) is { } full
                ? string.Create(CultureInfo.InvariantCulture, $"free memory on node {full.Id}")
                : null;

    private static bool IsMemoryFull(NodeView node) =>
        node is { MaxMemoryBytes: > 0, MakesRoom: false } && node.MemoryBytes >= node.MaxMemoryBytes;

    private static int CountVoters(GroupReport group) => group.Replicas.Count(static replica => !replica.IsLearner);

    private static IEnumerable<NodeView> NodesOf(GroupReport group, IReadOnlyList<NodeView> nodes) => nodes.Where(
        node => node.State != NodeState.Down && group.Replicas.Any(replica => new ReplicaId(replica.Replica).Node.Value == node.Id));
}
