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
        if (FindMistake(body, wanted) is { } mistake)
        {
            return Problem.Of(FaultCode.BadRequest, mistake);
        }

        OperationView? layout = null;
        foreach (PlacementChange change in wanted)
        {
            (Problem? refused, OperationView? operation) = await changes.SendAsync(call, change with { IsDryRun = isDryRun }, timeoutMs);
            if (refused is not null)
            {
                return refused;
            }

            layout = MovesData(change) ? operation : layout;
        }

        await SoonShown.FindAsync(() => isDryRun || IsShown(source.Current, body!, layout) ? body : null, call.Aborted);
        return await cluster.DescribeAsync(call, layout);
    }

    private static bool MovesData(PlacementChange change) =>
        change.Kind is PlacementChangeKind.ChangeReplicas or PlacementChangeKind.Resize;

    private static string? FindMistake(ClusterUpdateBody? body, PlacementChange[] wanted) =>
        body is { MaxSlotBytes: not null, Partitions: null } ? "'max_slot_bytes' needs 'partitions'."
        : wanted.Count(MovesData) > 1 ? "Change 'partitions' and 'replicas' in separate requests."
        : wanted.Length > 0 ? null
        : "The request changes nothing. Specify 'partitions', 'replicas', 'name', 'label', 'leaders' or 'max_value_bytes'. "
            + "To remove the name or label, set it to \"\".";

    private static IEnumerable<PlacementChange> ChangesOf(ClusterUpdateBody body)
    {
        if (body.Partitions is { } partitions)
        {
            yield return new PlacementChange
            {
                Kind = PlacementChangeKind.Resize,
                Partitions = partitions.Count,
                IsAuto = partitions.Count is null,
                MaxSlotBytes = body.MaxSlotBytes,
            };
        }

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

    private static bool IsShown(ClusterView view, ClusterUpdateBody body, OperationView? layout) =>
        (body.Name is null || body.Name == (view.Name ?? "")) && (body.Label is null || body.Label == (view.Label ?? ""))
        && (body.Leaders is null || body.Leaders == view.Leaders.Mode) && view.MaxValueBytes >= (body.MaxValueBytes ?? 0)
        && (body.Replicas is null || body.Replicas == view.WantedReplicas)
        && (body.Partitions is not { } partitions || view.AutoPartitions == !partitions.Count.HasValue)
        && (layout?.Resize is not { } resize || resize.To == (view.Resize?.To ?? view.ActivePartitions));
}
