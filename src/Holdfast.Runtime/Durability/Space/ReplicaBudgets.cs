using System.Globalization;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>
/// The nodes' budgets for data in flight (docs/adr/0072). Every replica must apply what its leader commits, so the smallest budget among
/// a partition's replicas limits its writes and their results. A node that is down keeps its last reported budget.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="ownBytes">Its <see cref="EngineOptions.ReportedBudgetBytes"/>.</param>
internal sealed class ReplicaBudgets(NodeId self, long ownBytes)
{
    // Null stands for a budget so large that the fixed limits come first.
    private readonly Dictionary<NodeId, BufferBudget?> _nodes = new() { [self] = Of(ownBytes) };

    // While all budgets are equal, the front ends and the leader's own result limit are enough.
    private bool _areUnequal;

    /// <summary>Records the budget from a node's report; zero is ample.</summary>
    public void Heard(NodeId node, long bytes)
    {
        if (!_nodes.TryGetValue(node, out BufferBudget? known) || (known?.Bytes ?? 0) != bytes)
        {
            _nodes[node] = Of(bytes);
            Compare();
        }
    }

    /// <summary>Forgets a node that has left the cluster.</summary>
    public void Forget(NodeId node)
    {
        if (node != self && _nodes.Remove(node))
        {
            Compare();
        }
    }

    /// <summary>The refusal of a write that is too large for a replica; null if it fits.</summary>
    public Fault? Refuse(PartitionReplica replica, in Request write)
    {
        if (!_areUnequal || FindSmallest(replica) is not { } smallest)
        {
            return null;
        }

        // Headers and the effects of scripts make a write larger than the request that a front end has measured.
        long maxBytes = 2 * smallest.Budget.MaxRequestBytes;
        return write.Key.Length + write.Value.Length <= maxBytes ? null : TooLarge(smallest.Node, maxBytes);
    }

    /// <summary>The longest result that all replicas can buffer; zero if they need no lower limit than this node's own.</summary>
    public int ResultLimitOf(PartitionReplica replica) =>
        _areUnequal && FindSmallest(replica) is { } smallest ? (int)Math.Min(smallest.Budget.MaxReplyBytes, Limits.MaxReplyBytes) : 0;

    private static BufferBudget? Of(long bytes) => bytes > 0 ? new BufferBudget(bytes) : null;

    private static Fault TooLarge(NodeId node, long maxBytes) => new(FaultCode.ValueTooLarge, Outcome.NotApplied, string.Create(
        CultureInfo.InvariantCulture,
        $"the write exceeds the {maxBytes} bytes that node {node.Value}, which holds a replica, can buffer; "
        + $"give that node more memory, or raise its --max-buffer-memory"));

    private void Compare() => _areUnequal = _nodes.Values.DistinctBy(static budget => budget?.Bytes).Skip(1).Any();

    private (NodeId Node, BufferBudget Budget)? FindSmallest(PartitionReplica replica)
    {
        (NodeId Node, BufferBudget Budget)? smallest = null;
        FindSmallest(replica.Raft.Configuration.Voters, ref smallest);
        FindSmallest(replica.Raft.Configuration.OutgoingVoters, ref smallest);
        FindSmallest(replica.Raft.Configuration.Learners, ref smallest);
        return smallest;
    }

    private void FindSmallest(IReadOnlyList<ReplicaId> members, ref (NodeId Node, BufferBudget Budget)? smallest)
    {
        for (int i = 0; i < members.Count; i++)
        {
            if (_nodes.GetValueOrDefault(members[i].Node) is { } budget && budget.Bytes < (smallest?.Budget.Bytes ?? long.MaxValue))
            {
                smallest = (members[i].Node, budget);
            }
        }
    }
}
