using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Cluster;

/// <summary>Changes the layout, name, label, leader mode and value limit of the cluster. Thread-safe.</summary>
internal sealed class ClusterUpdateCalls(IClusterViewSource source, PlacementChanges changes, ClusterCalls cluster)
{
    /// <summary><c>PATCH /v1/cluster</c>: replies with the cluster as <c>GET</c> now shows it, and a layout change's operation.</summary>
    public async ValueTask<Problem?> UpdateAsync(RestCall call)
    {
        (Problem? malformed, ClusterUpdateBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.ClusterUpdateBody);
        bool isDryRun = false;
        uint timeoutMs = 0;
        if ((malformed ?? call.Query.Check("dry_run") ?? call.Query.ReadFlag("dry_run", out isDryRun)
            ?? CallOptions.ReadTimeout(call, out timeoutMs)) is { } refusal)
        {
            return refusal;
        }

        PlacementChange[] wanted = body is null ? [] : [.. ChangesOf(body)];
        if (wanted.Length == 0)
        {
            return Problem.Of(FaultCode.BadRequest,
                "The request changes nothing. Specify 'replicas', 'name', 'label', 'leaders' or 'max_value_bytes'. "
                + "To remove the name or label, set it to \"\".");
        }

        OperationView? layout = null;
        foreach (PlacementChange change in wanted)
        {
            (Problem? refused, OperationView? operation) = await changes.SendAsync(call, change with { IsDryRun = isDryRun }, timeoutMs);
            if (refused is not null)
            {
                return refused;
            }

            layout = change.Kind == PlacementChangeKind.ChangeReplicas ? operation : layout;
        }

        await SoonShown.FindAsync(() => isDryRun || IsShown(source.Current, body!) ? body : null, call.Aborted);
        return await cluster.DescribeAsync(call, layout);
    }

    private static IEnumerable<PlacementChange> ChangesOf(ClusterUpdateBody body)
    {
        if (body.Replicas is not null)
        {
            yield return new PlacementChange { Kind = PlacementChangeKind.ChangeReplicas, Replicas = body.Replicas };
        }

        if ((body.Name ?? body.Label) is not null)
        {
            yield return new PlacementChange { Kind = PlacementChangeKind.NameCluster, Name = body.Name, Label = body.Label };
        }

        if (body.Leaders is not null)
        {
            yield return new PlacementChange { Kind = PlacementChangeKind.PlaceLeaders, Leaders = body.Leaders };
        }

        if (body.MaxValueBytes is not null)
        {
            yield return new PlacementChange { Kind = PlacementChangeKind.RaiseValueLimit, MaxValueBytes = body.MaxValueBytes };
        }
    }

    private static bool IsShown(ClusterView view, ClusterUpdateBody body) =>
        (body.Name is null || body.Name == (view.Name ?? "")) && (body.Label is null || body.Label == (view.Label ?? ""))
        && (body.Leaders is null || body.Leaders == view.Leaders.Mode) && view.MaxValueBytes >= (body.MaxValueBytes ?? 0)
        && (body.Replicas is null || body.Replicas == view.WantedReplicas);
}
