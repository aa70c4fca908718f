using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Routing;

namespace Holdfast.Rest.Cluster;

/// <summary>Shows what operators asked for and which replicas move, and stops it. Thread-safe.</summary>
internal sealed class OperationCalls(IClusterViewSource source, PlacementChanges changes)
{
    private PlacementView? Placement => source.Current.Placement;

    /// <summary><c>GET /v1/cluster/operations</c>.</summary>
    public async ValueTask<Problem?> ListAsync(RestCall call)
    {
        await call.Response.WriteJsonAsync(200, new OperationsBody(Placement?.Operations ?? []), RestJson.Default.OperationsBody);
        return null;
    }

    /// <summary><c>GET /v1/cluster/operations/ID</c>.</summary>
    public async ValueTask<Problem?> ShowAsync(RestCall call)
    {
        if (await FindAsync(call) is not { } operation)
        {
            return NoOperation();
        }

        await call.Response.WriteJsonAsync(200, operation, RestJson.Default.OperationView);
        return null;
    }

    /// <summary><c>DELETE /v1/cluster/operations/ID</c>: the node that was to leave or to be drained stays.</summary>
    public async ValueTask<Problem?> CancelAsync(RestCall call) => await FindAsync(call) switch
    {
        null => NoOperation(),
        { Kind: "remove-node" or "drain-node", State: not (OperationState.Done or OperationState.Cancelled) } operation =>
            await changes.AskAsync(call, new PlacementChange { Kind = PlacementChangeKind.KeepNode, Node = operation.Node }),
        { Kind: "remove-node" or "drain-node" } => Problem.NotCancellable("The operation has already ended."),
        _ => Problem.NotCancellable("Only the removal or draining of a node can be cancelled."),
    };

    /// <summary><c>GET /v1/cluster/moves</c>.</summary>
    public async ValueTask<Problem?> MovesAsync(RestCall call)
    {
        var body = new MovesBody(Placement is { IsPaused: true }, Placement?.Stopped, Placement?.Moves ?? []);
        await call.Response.WriteJsonAsync(200, body, RestJson.Default.MovesBody);
        return null;
    }

    /// <summary><c>POST /v1/cluster/moves/pause</c> and <c>/resume</c>.</summary>
    public Handler Ask(PlacementChangeKind kind) => call => changes.AskAsync(call, new PlacementChange { Kind = kind });

    private static Problem NoOperation() => Problem.NotFound("There is no such operation. Operations are kept for one day.");

    private Task<OperationView?> FindAsync(RestCall call)
    {
        string id = PlacementChanges.IdIn(call);
        return SoonShown.FindAsync(() => Placement?.Operations.FirstOrDefault(operation => operation.Id == id), call.Aborted);
    }
}
