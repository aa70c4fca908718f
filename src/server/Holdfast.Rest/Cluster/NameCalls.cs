using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Cluster;

/// <summary>Changes the name, label, leader mode and value limit of the cluster. Thread-safe.</summary>
internal sealed class NameCalls(IClusterViewSource source, PlacementChanges changes, ClusterCalls cluster)
{
    /// <summary><c>PATCH /v1/cluster</c>: replies with the cluster as <c>GET</c> now shows it.</summary>
    public async ValueTask<Problem?> NameAsync(RestCall call)
    {
        (Problem? malformed, ClusterNameBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.ClusterNameBody);
        uint timeoutMs = 0;
        if ((malformed ?? call.Query.Check() ?? CallOptions.ReadTimeout(call, out timeoutMs)) is { } refusal)
        {
            return refusal;
        }

        if (body is null or { Name: null, Label: null, Leaders: null, MaxValueBytes: null })
        {
            return Problem.Of(FaultCode.BadRequest,
                "The request changes nothing. Specify 'name', 'label', 'leaders' or 'max_value_bytes'. "
                + "To remove the name or label, set it to \"\".");
        }

        var name = new PlacementChange { Kind = PlacementChangeKind.NameCluster, Name = body.Name, Label = body.Label };
        if ((body.Name ?? body.Label) is not null && (await changes.SendAsync(call, name, timeoutMs)).Refusal is { } refusedName)
        {
            return refusedName;
        }

        var leaders = new PlacementChange { Kind = PlacementChangeKind.PlaceLeaders, Leaders = body.Leaders };
        if (body.Leaders is not null && (await changes.SendAsync(call, leaders, timeoutMs)).Refusal is { } refusedMode)
        {
            return refusedMode;
        }

        var limit = new PlacementChange { Kind = PlacementChangeKind.RaiseValueLimit, MaxValueBytes = body.MaxValueBytes };
        if (body.MaxValueBytes is not null && (await changes.SendAsync(call, limit, timeoutMs)).Refusal is { } refusedLimit)
        {
            return refusedLimit;
        }

        await SoonShown.FindAsync(() => IsSo(source.Current, body) ? body : null, call.Aborted);
        return await cluster.ClusterAsync(call);
    }

    private static bool IsSo(ClusterView view, ClusterNameBody body) =>
        (body.Name is null || body.Name == (view.Name ?? "")) && (body.Label is null || body.Label == (view.Label ?? ""))
        && (body.Leaders is null || body.Leaders == view.Leaders.Mode) && view.MaxValueBytes >= (body.MaxValueBytes ?? 0);
}
