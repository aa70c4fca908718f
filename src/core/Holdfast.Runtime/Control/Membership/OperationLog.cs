using System.Globalization;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Resizing;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>What operators asked for, which the map keeps for a day after it ended.</summary>
internal static class OperationLog
{
    private const long KeptMs = 86_400_000;

    /// <summary>Notes what was asked for. Its number is that of the map that has it.</summary>
    public static void Begin(ClusterMap map, PlacementChangeKind kind, uint? node, long clusterMs)
    {
        var operation = new AskedOperation { Id = map.Version, Kind = (uint)kind, State = (uint)OperationState.Running, StartedMs = clusterMs };
        if (node is { } id)
        {
            operation.Node = id;
        }

        operation.Total = (uint)ReplicasLeft(map, operation);

        map.Operations.Add(operation);
        GoOn(map, clusterMs);
    }

    /// <summary>Ends what is done, and forgets what ended long ago.</summary>
    public static void GoOn(ClusterMap map, long clusterMs)
    {
        foreach (AskedOperation operation in map.Operations.Where(operation => operation.FinishedMs == 0 && IsDone(map, operation)))
        {
            End(operation, OperationState.Done, clusterMs);
        }

        foreach (AskedOperation old in map.Operations.Where(operation => operation.FinishedMs > 0 && clusterMs - operation.FinishedMs > KeptMs).ToArray())
        {
            map.Operations.Remove(old);
        }
    }

    /// <summary>Cancels the unfinished operations on a node.</summary>
    public static void CallOff(ClusterMap map, uint node, long clusterMs) => CallOff(map, each => TargetOf(each) == node, clusterMs);

    /// <summary>Cancels the unfinished operations of a kind.</summary>
    public static void CallOff(ClusterMap map, PlacementChangeKind kind, long clusterMs) =>
        CallOff(map, each => each.Kind == (uint)kind, clusterMs);

    /// <summary>The last operation of a kind on a node; null when there is none.</summary>
    public static AskedOperation? Find(ClusterMap map, PlacementChangeKind kind, uint? node) =>
        map.Operations.LastOrDefault(operation => operation.Kind == (uint)kind && TargetOf(operation) == node);

    /// <summary>Describes an operation with the moves that are left.</summary>
    /// <param name="map">The newest map.</param>
    /// <param name="operation">The operation.</param>
    /// <param name="moves">All moves that are wanted.</param>
    /// <param name="bytesOf">How many bytes a partition has.</param>
    public static OperationView Describe(ClusterMap map, AskedOperation operation, IReadOnlyList<MoveView> moves, Func<PartitionId, long> bytesOf)
    {
        uint? node = TargetOf(operation);

        // An operation without a node gets the moves that add or drop a replica, which lack a source or a destination.
        bool movesReplicas = operation is { FinishedMs: 0, Kind: not (uint)PlacementChangeKind.Resize };
        MoveView[] plan = !movesReplicas ? [] : [.. moves.Where(move => move.From == node || move.To == node)];
        bool awaitsDeadNodes = operation is { Kind: (uint)PlacementChangeKind.ChangeReplicas, FinishedMs: 0 }
            && map.Wish?.Nodes.Any(planned => planned.IsDead) == true;
        return new OperationView
        {
            Id = operation.Id.ToString(CultureInfo.InvariantCulture),
            Kind = NameOf((PlacementChangeKind)operation.Kind),
            Node = node,
            State = (OperationState)operation.State,
            Total = (int)operation.Total,
            Done = operation.State == (uint)OperationState.Done
                ? (int)operation.Total
                : Math.Max(0, (int)operation.Total - ReplicasLeft(map, operation)),
            Bytes = plan.Sum(move => bytesOf(new PartitionId(move.Partition))),
            Plan = plan,

            // While some replica moves, the others only wait for their turn.
            Error = Array.Exists(plan, move => move.Stage == MoveState.RunningStage) ? null
                : plan.FirstOrDefault()?.State ?? (awaitsDeadNodes ? "waiting for dead nodes to return or to be removed" : null),
            Started = DateTimeOffset.FromUnixTimeMilliseconds(operation.StartedMs),
            Finished = operation.FinishedMs > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(operation.FinishedMs) : null,
        };
    }

    /// <summary>The moves of a decision, one for each replica.</summary>
    public static IReadOnlyList<MoveView> Describe(IEnumerable<MoveStatus> moves) =>
    [
        .. from move in moves
           from to in move.To.Select(node => (uint?)node.Value).DefaultIfEmpty()
           select new MoveView(
               move.Partition.Value, move.From?.Value, to, NameOf(move.Reason),
               move.State.Text, move.State.Stage, move.State.Percent, move.State.Obstacle, move.State.WaitsFor?.Value),
    ];

    /// <summary>What a kind is called in the HTTP API.</summary>
    public static string NameOf(PlacementChangeKind kind) => kind switch
    {
        PlacementChangeKind.AddNode => "add-node",
        PlacementChangeKind.RemoveNode => "remove-node",
        PlacementChangeKind.DrainNode => "drain-node",
        PlacementChangeKind.KeepNode => "keep-node",
        PlacementChangeKind.ReplaceNode => "replace-node",
        PlacementChangeKind.UpdateNode => "update-node",
        PlacementChangeKind.Pause => "pause",
        PlacementChangeKind.Resume => "resume",
        PlacementChangeKind.NameCluster => "name-cluster",
        PlacementChangeKind.ScheduleBackups => "schedule-backups",
        PlacementChangeKind.PlaceLeaders => "place-leaders",
        PlacementChangeKind.RaiseValueLimit => "raise-value-limit",
        PlacementChangeKind.BeginRestore => "begin-restore",
        PlacementChangeKind.EndRestore => "end-restore",
        PlacementChangeKind.Resize => "resize",
        PlacementChangeKind.ChangeReplicas => "change-replicas",
        _ => throw Invariant.Unreachable("each kind has a name"),
    };

    /// <summary>What a reason is called in the HTTP API.</summary>
    public static string NameOf(MoveReason reason) => reason switch
    {
        MoveReason.Repair => "repair",
        MoveReason.Drain => "drain",
        MoveReason.Spread => "spread",
        _ => "balance",
    };

    private static bool IsDone(ClusterMap map, AskedOperation operation) => (PlacementChangeKind)operation.Kind switch
    {
        PlacementChangeKind.AddNode => NodeOf(map, operation).Member.Incarnation != 0,
        PlacementChangeKind.RemoveNode => NodeOf(map, operation).Standing == NodeStanding.Left,
        PlacementChangeKind.DrainNode or PlacementChangeKind.ChangeReplicas => ReplicasLeft(map, operation) == 0,
        PlacementChangeKind.ReplaceNode => !NodeOf(map, operation).IsReplaced && ReplicasLeft(map, operation) == 0,
        PlacementChangeKind.Resize => ReplicasLeft(map, operation) == 0,
        _ => true,
    };

    private static void CallOff(ClusterMap map, Predicate<AskedOperation> isCancelled, long clusterMs)
    {
        foreach (AskedOperation operation in map.Operations.Where(operation => operation.FinishedMs == 0 && isCancelled(operation)))
        {
            End(operation, OperationState.Cancelled, clusterMs);
        }
    }

    private static uint? TargetOf(AskedOperation operation) => operation.HasNode ? operation.Node : null;

    private static NodeRecord NodeOf(ClusterMap map, AskedOperation operation) => map.Nodes.First(node => node.Member.Id == operation.Node);

    private static void End(AskedOperation operation, OperationState state, long clusterMs)
    {
        operation.State = (uint)state;
        operation.FinishedMs = Math.Max(1, clusterMs);
    }

    /// <summary>The replicas of a node that still have to move away, or to be copied back to it. One is there until the one that takes its place has its vote.</summary>
    private static int ReplicasLeft(ClusterMap map, AskedOperation operation)
    {
        if (operation.Kind == (uint)PlacementChangeKind.Resize)
        {
            return operation.FinishedMs == 0 ? new ResizePlan(map).SlotsLeft : (int)operation.Total;
        }

        if (!operation.HasNode)
        {
            return operation.Kind == (uint)PlacementChangeKind.ChangeReplicas ? ReplicaChanges.CountPending(map) : 0;
        }

        NodeRecord node = NodeOf(map, operation);
        bool comesBack = operation.Kind == (uint)PlacementChangeKind.ReplaceNode && !node.IsReplaced;
        IEnumerable<ulong> placed = map.Partitions.SelectMany(partition => partition.Replicas).Where(IsHere);
        return comesBack
            ? placed.Count(replica => new ReplicaId(replica).Generation < node.FirstGeneration) + map.Moves.Count(move => move.Copies.Any(IsHere))
            : placed.Count() + map.Moves.Count(move => move.HasReplaces && IsHere(move.Replaces) && !move.Copies.Any(IsHere));

        bool IsHere(ulong replica) => new ReplicaId(replica).Node.Value == node.Member.Id;
    }
}
