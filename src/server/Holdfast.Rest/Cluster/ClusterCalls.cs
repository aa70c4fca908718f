using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Routing;

namespace Holdfast.Rest.Cluster;

/// <summary>
/// What the node knows of its cluster and of itself. Nothing is asked of the store, so these answer while it can't. Thread-safe.
/// </summary>
internal sealed class ClusterCalls(IClusterViewSource source, Func<JoiningNeeds>? joining, string? backups, CancellationToken stopping)
{
    /// <summary><c>GET /v1/cluster</c>.</summary>
    public ValueTask<Problem?> ClusterAsync(RestCall call) => DescribeAsync(call, operation: null);

    /// <summary>Replies with the cluster, and with the operation that the request started or previewed, if any.</summary>
    public async ValueTask<Problem?> DescribeAsync(RestCall call, OperationView? operation)
    {
        ClusterView view = source.Current;
        var body = new ClusterBody(
            view.Id,
            view.Name,
            view.Label,
            view.Epoch,
            view.Version,
            view.ActivePartitions,
            view.AutoPartitions,
            view.Replicas,
            view.WantedReplicas,
            view.ToleratedFailures,
            view.PartitionBy,
            view.MaxValueBytes,
            view.Health,
            view.Problems,
            view.Hints,
            view.System,
            view.Leaders,
            view.FeatureLevel,
            joining is null ? null : joining() with { Flags = JoiningFlags.Of(view, backups, Right.Backup.IsOf(call.Login.User)) },
            view.Backup,
            view.Standby,
            view.Resize,
            operation);
        await call.Response.WriteJsonAsync(200, body, RestJson.Default.ClusterBody);
        return null;
    }

    /// <summary><c>GET /v1/cluster/nodes</c>.</summary>
    public async ValueTask<Problem?> NodesAsync(RestCall call)
    {
        await call.Response.WriteJsonAsync(200, new NodesBody(source.Current.Nodes), RestJson.Default.NodesBody);
        return null;
    }

    /// <summary><c>GET /v1/cluster/partitions</c>.</summary>
    public async ValueTask<Problem?> PartitionsAsync(RestCall call)
    {
        var body = new PartitionsBody(source.Current.Partitions.Select(Describe));
        await call.Response.WriteJsonAsync(200, body, RestJson.Default.PartitionsBody);
        return null;
    }

    /// <summary><c>GET /health/live</c>: the process answers.</summary>
    public async ValueTask<Problem?> LiveAsync(RestCall call)
    {
        await call.Response.WriteJsonAsync(200, new StatusBody("live"), RestJson.Default.StatusBody);
        return null;
    }

    /// <summary>
    /// <c>GET /health/ready</c>: the node can serve, or what it waits for. Where it has no room left it is not ready, unless the probe asks with
    /// <c>writes=false</c>: reads, and the deletes that make room, have to reach it. With <c>partial=true</c>, lost partitions are ignored.
    /// </summary>
    public async ValueTask<Problem?> ReadyAsync(RestCall call)
    {
        if (stopping.IsCancellationRequested)
        {
            return Problem.Stopping;
        }

        ClusterView view = source.Current;
        if (view.WaitingFor is { } waitingFor && !(view.IsPartlyReady && call.Query.Text("partial") == "true"))
        {
            return Problem.Of(FaultCode.Starting, $"The node is waiting for {waitingFor}.") with { WaitingFor = waitingFor };
        }

        if (call.Query.Text("writes") != "false" && view.Problems.FirstOrDefault(problem => problem.RefusesWrites && problem.Node == view.Self) is { } full)
        {
            return new Problem(503, full.Code, $"Writes are refused: {full.What}; {full.Do}.") { RetryAfterMs = 0 };
        }

        await call.Response.WriteJsonAsync(200, new StatusBody("ready"), RestJson.Default.StatusBody);
        return null;
    }

    private static PartitionBody Describe(PartitionView view) => new(
        view.Id,
        [.. view.Ranges.SelectMany(static range => new int[] { range.First.Value, range.Last.Value })],
        view.Leader,
        view.Term,
        view.Commit,
        view.Keys,
        view.Bytes,
        view.State,
        view.Replicas,
        view.Transactions,
        view.Waiting);
}
