using System.Globalization;
using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Routing;

namespace Holdfast.Rest.Cluster;

/// <summary>Adds, changes, drains, replaces and removes nodes. Thread-safe.</summary>
internal sealed class NodeCalls(PlacementChanges changes)
{
    /// <summary><c>POST /v1/cluster/nodes</c>: the node at an address gets an id, and may join.</summary>
    public async ValueTask<Problem?> AddAsync(RestCall call)
    {
        (Problem? malformed, NewNodeBody? node) = await JsonBody.ReadAsync(call, RestJson.Default.NewNodeBody);
        return malformed ?? await changes.AskAsync(call, new PlacementChange
        {
            Kind = PlacementChangeKind.AddNode,
            Node = node!.Id,
            Address = node.Address,
            Zone = node.Zone,
            Weight = node.Weight,
        });
    }

    /// <summary><c>PATCH /v1/cluster/nodes/ID</c>: another zone or weight.</summary>
    public async ValueTask<Problem?> UpdateAsync(RestCall call)
    {
        (Problem? malformed, NodeChangeBody? node) = await JsonBody.ReadAsync(call, RestJson.Default.NodeChangeBody);
        return malformed
            ?? (node is { Zone: null, Weight: null }
                ? Problem.Of(FaultCode.BadRequest,
                    "The request changes nothing. Specify 'zone', 'weight' or both. To remove the zone, set 'zone' to \"\".")
                : await AskAsync(call, new PlacementChange { Kind = PlacementChangeKind.UpdateNode, Zone = node!.Zone, Weight = node.Weight }));
    }

    /// <summary><c>DELETE /v1/cluster/nodes/ID?replicas=N</c>: the node gives up its replicas and leaves; partitions have N replicas from then on.</summary>
    public ValueTask<Problem?> RemoveAsync(RestCall call)
    {
        int replicas = 0;
        bool isReadable = call.Query.Text("replicas") is not { } text || int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out replicas);
        return isReadable
            ? AskAsync(call, new PlacementChange { Kind = PlacementChangeKind.RemoveNode, Replicas = call.Query.Has("replicas") ? replicas : null })
            : new(Problem.Of(FaultCode.BadRequest, "'replicas' must be an odd number, such as 3."));
    }

    /// <summary>What needs no more than the node, such as <c>POST /v1/cluster/nodes/ID/drain</c>.</summary>
    public Handler Ask(PlacementChangeKind kind) => call => AskAsync(call, new PlacementChange { Kind = kind });

    private ValueTask<Problem?> AskAsync(RestCall call, PlacementChange change) =>
        uint.TryParse(PlacementChanges.IdIn(call), NumberStyles.None, CultureInfo.InvariantCulture, out uint node)
            ? changes.AskAsync(call, change with { Node = node })
            : new(Problem.NotFound("There is no such node."));
}
