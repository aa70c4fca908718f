using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Workbench.Verify.Testbeds;

namespace Holdfast.Workbench.Verify.Grow;

/// <summary><c>verify grow</c>: under load, the spare nodes join, and then the founding nodes are removed one by one.</summary>
/// <param name="runner">The runner.</param>
/// <param name="cluster">Its cluster.</param>
/// <param name="rate">Requests a second, of all clients together.</param>
internal sealed class GrowScenario(VerifyRunner runner, LocalCluster cluster, int rate) : IScenario
{
    /// <summary>Moving replicas takes longer than recovering from a fault.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly AppendWorkload _workload = new(runner.Host, runner.ReportBroken);

    public string Guarantees =>
        "every acknowledged write took effect exactly once, no read returned stale data, and no client saw an error";

    private IReadOnlyList<Endpoint> Nodes => cluster.Clients.Endpoints;

    public void PrintHeader() => runner.Timeline.Note(
        $"starting {cluster.Founders} nodes and a proxy, with their data in {cluster.Folder}");

    public async Task SetUpAsync(CancellationToken cancellationToken)
    {
        for (int id = 0; id < cluster.Founders; id++)
        {
            await WaitForNodeAsync(id, node => node.Leaders > 0, cancellationToken);
        }

        await _workload.StartAsync(Nodes, cluster.StartProxy(), rate, cancellationToken);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        runner.Timeline.Note("clients are writing and reading");
        try
        {
            IReadOnlyList<NodeInfo> nodes = await AddSpareNodesAsync(cancellationToken);
            for (int id = 0; id < cluster.Founders; id++)
            {
                await RemoveAsync(id, nodes.First(node => node.Address == Nodes[id].ToString()).Id, cancellationToken);
            }

            await _workload.FinishAsync(cluster.Operator, cancellationToken);
        }
        catch (HoldfastException failure)
        {
            throw new WorkbenchException($"the cluster refused an administrative request: {failure.Message}");
        }
    }

    public string TakeStatistics(TimeSpan elapsed) => _workload.TakeStatistics(elapsed);

    public void PrintSummary()
    {
        foreach (ClientGroup group in _workload.Groups)
        {
            runner.Host.Out.WriteLine(
                $"clients {group.Name,-18}{group.Writes,8:N0} writes {group.Reads,8:N0} reads {_workload.RetriesOf(group),5:N0} retries"
                + $"   longest stall {group.LongestStall.TotalMilliseconds:N0} ms");
        }
    }

    public ValueTask DisposeAsync() => _workload.DisposeAsync();

    private async Task<IReadOnlyList<NodeInfo>> AddSpareNodesAsync(CancellationToken cancellationToken)
    {
        for (int id = cluster.Founders; id < Nodes.Count; id++)
        {
            cluster.Join(id);
            NodeInfo node = await WaitForNodeAsync(id, _ => true, cancellationToken);
            runner.Timeline.Note($"node {node.Id} has joined");
        }

        IReadOnlyList<NodeInfo> nodes = await runner.WaitForAsync(
            "the new nodes to receive their share of the replicas",
            () => GetNodesIfBalancedAsync(cancellationToken), Timeout, cancellationToken);
        runner.Timeline.Note($"the new nodes hold {nodes.Skip(cluster.Founders).Sum(node => node.Replicas)} replicas");
        return nodes;
    }

    private async Task RemoveAsync(int member, uint nodeId, CancellationToken cancellationToken)
    {
        var change = new PlacementChange { Kind = PlacementChangeKind.RemoveNode, Node = nodeId };
        await cluster.Operator.ChangePlacementAsync(change, cancellationToken);
        runner.Timeline.Note($"removing node {nodeId}");
        try
        {
            int status = await cluster.WaitForExitAsync(member, cancellationToken).WaitAsync(Timeout, runner.Host.Clock, cancellationToken);
            if (status != 0)
            {
                runner.ReportBroken($"the process of {Nodes[member]} exited with status {status}");
            }
        }
        catch (TimeoutException)
        {
            string details = $"the process of {Nodes[member]} did not exit within {Timeout.TotalMinutes} minutes";
            throw new ViolationException(Violation.Liveness, details);
        }

        runner.Timeline.Note($"node {nodeId} has left, and its process has exited");
    }

    private Task<NodeInfo> WaitForNodeAsync(int member, Func<NodeInfo, bool> condition, CancellationToken cancellationToken) =>
        runner.WaitForAsync(
            $"the node at {Nodes[member]}",
            async () => (await cluster.Operator.GetNodesAsync(cancellationToken))
                .FirstOrDefault(node => node.Address == Nodes[member].ToString() && node.State == "up" && condition(node)),
            Timeout,
            cancellationToken);

    /// <summary>Returns null until every node has replicas and none is being moved.</summary>
    private async Task<IReadOnlyList<NodeInfo>?> GetNodesIfBalancedAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<NodeInfo> nodes = await cluster.Operator.GetNodesAsync(cancellationToken);
        bool allHaveReplicas = nodes.All(node => node.Replicas > 0);
        return allHaveReplicas && (await cluster.Operator.GetMovesAsync(cancellationToken)).Moves.Count == 0 ? nodes : null;
    }
}
