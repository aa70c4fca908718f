using System.Text.Json;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Resizing;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Control.Time;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>
/// Operator requests about nodes and partitions. Each attempt derives a map from the newest one, until the newest one is as requested.
/// </summary>
internal sealed class PlacementRequests(LocalNode node, ISystemGroup group, RaftClock clock, ClusterClock wallClock)
    : SystemRequestQueue(node.Id, group, clock)
{
    /// <summary>Describes the cluster as it is now. The engine that handles these requests sets it.</summary>
    public Func<ClusterView>? BuildView { get; set; }

    /// <summary>Requests are routed here only once the node has a map.</summary>
    private ClusterMap Map => node.Map!;

    private Formation Formation => node.Manifest.Formation;

    /// <inheritdoc/>
    protected override Progress Check(Change change)
    {
        (WishResult result, PlacementChange? wanted) = Apply(change);
        if (result.Fault != FaultCode.None)
        {
            return Fail(change, new Fault(result.Fault, Outcome.NotApplied, result.Detail));
        }

        if (result.HasToWait || (result.Next is not null && wanted is not { IsDryRun: true }))
        {
            return Progress.Pending;
        }

        OperationView? operation = wanted is null ? null
            : wanted.Kind == PlacementChangeKind.Resize ? DescribeResize(wanted, result.Next)
            : wanted.IsDryRun ? PlacementForecast.Of(wanted, result.Next ?? Map, Map, Formation, wallClock.SettledMs)
            : DescribeOperation(wanted);
        if (wanted?.Kind is PlacementChangeKind.ChangeReplicas or PlacementChangeKind.RemoveNode or PlacementChangeKind.DrainNode)
        {
            operation = operation! with { Replicas = ClusterNodes.PossibleReplicas(result.Next ?? Map, Formation) };
        }

        byte[] payload = operation is null ? [] : JsonSerializer.SerializeToUtf8Bytes(operation, PlacementJson.Default.OperationView);
        return Succeed(change, Map.Version, change.Request.Decode().Partition, payload);
    }

    /// <inheritdoc/>
    protected override (SystemCommand? Command, Fault? Fault) Plan(Change change) =>
        (Apply(change).Result.Next is { } next ? new SystemCommand { Map = next } : null, null);

    /// <summary>During a resize the map changes several times a second, so a later retry could lose again and again.</summary>
    protected override bool IsSuperseded(Change change) => change.Proposed?.Map.Version <= Map.Version;

    /// <inheritdoc/>
    protected override bool MayTakeEffect(Change change) => true;

    private (WishResult Result, PlacementChange? Wanted) Apply(Change change)
    {
        if (change.Request.Operation == Operation.Move)
        {
            return (PartitionChanges.Apply(change.Request.Decode(), Map, Formation), null);
        }

        PlacementChange? wanted = ReadJson(change, PlacementJson.Default.PlacementChange);
        if (wanted?.Kind == PlacementChangeKind.BeginRestore && FeatureLevel < FeatureLevels.UnfinishedRestores)
        {
            return (WishResult.Refused(FaultCode.BadRequest, $"a restore can't be recorded until all nodes are upgraded"), null);
        }

        if (wanted?.Kind == PlacementChangeKind.Resize)
        {
            return (ResizeRequests.Apply(wanted, Map, change.Proposed?.Map, Formation, BuildView!(), wallClock.SettledMs), wanted);
        }

        if (wanted is null)
        {
            return (WishResult.Refused(FaultCode.BadRequest, $"the request to change nodes or replicas is malformed"), null);
        }

        // Once a map was proposed, it may still be recorded, so it is too late to refuse.
        WishResult result = NodeChanges.Apply(wanted, Map, Formation, FeatureLevel, wallClock.SettledMs);
        return wanted.Kind == PlacementChangeKind.ChangeReplicas && change.Proposed is null
            && result.Next is { } next && next.Replicas > ClusterNodes.WantedReplicas(Map, Formation)
            ? (ReplicaChanges.RefuseIfFull(next, Map, Formation, BuildView!()) ?? result, wanted)
            : (result, wanted);
    }

    private OperationView DescribeResize(PlacementChange wanted, ClusterMap? planned)
    {
        OperationView operation = planned is null ? DescribeOperation(wanted) : new OperationView
        {
            Id = "0",
            Kind = OperationLog.NameOf(wanted.Kind),
            State = OperationState.Pending,
            Started = DateTimeOffset.FromUnixTimeMilliseconds(wallClock.SettledMs),
        };
        return ResizeRequests.Describe(operation, Map, planned, BuildView!());
    }

    /// <summary>Describes the operation that the request started, or a finished one if there was nothing to do.</summary>
    private OperationView DescribeOperation(PlacementChange wanted)
    {
        uint? target = wanted.Node ?? (wanted.Address is { } address ? NodeChanges.FindByAddress(Map, Formation, address) : null);
        return OperationLog.Find(Map, wanted.Kind, target) is { State: not (uint)OperationState.Cancelled } known
            ? OperationLog.Describe(Map, known, [], static _ => 0)
            : new OperationView
            {
                Id = "0",
                Kind = OperationLog.NameOf(wanted.Kind),
                Node = target,
                State = OperationState.Done,
                Started = DateTimeOffset.FromUnixTimeMilliseconds(wallClock.SettledMs),
                Finished = DateTimeOffset.FromUnixTimeMilliseconds(wallClock.SettledMs),
            };
    }
}
