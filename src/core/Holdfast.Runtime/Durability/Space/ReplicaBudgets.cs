using System.Globalization;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>
/// The nodes' budgets for data in flight (docs/adr/0072). Every replica must apply what its leader commits, so the smallest budget among
/// a partition's replicas limits its writes and their results. The cluster map remembers the budget of a node that is down.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="ownBytes">Its <see cref="EngineOptions.ReportedBudgetBytes"/>.</param>
internal sealed class ReplicaBudgets(NodeId self, long ownBytes)
{
    // Null stands for a budget so large that the fixed limits come first.
    private readonly Dictionary<NodeId, BufferBudget?> _nodes = new() { [self] = Of(ownBytes) };
    private readonly HashSet<NodeId> _reported = [self];
    private BufferBudget? _smallest = Of(ownBytes);
    private ClusterMap? _map;

    /// <inheritdoc cref="ClusterView.ReplyLimit"/>
    public int ReplyLimit => (int)Math.Min(_smallest?.MaxReplyBytes ?? 0, Limits.MaxReplyBytes);

    /// <summary>The most bytes of slots that every node can buffer in a hand-over.</summary>
    public long MaxParcelBytes => _smallest?.MaxParcelBytes ?? long.MaxValue;

    private bool IsAnySmaller => _smallest is { } smallest && smallest.Bytes != ownBytes;

    /// <summary>Records the budget from a node's report; zero is ample.</summary>
    public void Heard(NodeId node, long bytes)
    {
        _reported.Add(node);
        Set(node, bytes);
    }

    /// <summary>Takes the placement from a map, and the budgets of the nodes that have not reported to this process.</summary>
    public void Follow(ClusterMap map)
    {
        _map = map;
        foreach (NodeRecord record in map.Nodes.Where(static record => record.Standing != NodeStanding.Left))
        {
            var node = new NodeId(record.Member.Id);
            if (!_reported.Contains(node))
            {
                Set(node, record.BufferBudgetBytes);
            }
        }
    }

    /// <summary>Forgets a node that has left the cluster.</summary>
    public void Forget(NodeId node)
    {
        if (node != self)
        {
            _reported.Remove(node);
            Set(node, bytes: 0);
        }
    }

    /// <summary>Whether a request that the front ends here have accepted may be too large for another node.</summary>
    public bool MayExceedOthers(in Request request) => IsAnySmaller && BytesOf(request) > _smallest!.MaxRequestBytes;

    /// <summary>Applies the limit of a partition's smallest node to a write that enters the cluster here; null if it fits.</summary>
    public Fault? RefuseAtEntry(PartitionId partition, in Request write)
    {
        (NodeId Node, BufferBudget Budget)? smallest = null;
        if (_map?.Partitions.ElementAtOrDefault((int)partition.Value) is { } placement)
        {
            FindSmallest([.. placement.Replicas.Select(static replica => new ReplicaId(replica))], ref smallest);
        }

        return smallest is ({ } node, { } budget) && (ownBytes == 0 || budget.Bytes < ownBytes) && BytesOf(write) > budget.MaxRequestBytes
            ? TooLarge("the write", node, budget.MaxRequestBytes)
            : null;
    }

    /// <summary>Refuses a read, or a request of the engine itself, that is too large for another node; null if it fits.</summary>
    public Fault? RefuseToSend(NodeId node, in Request request) =>
        node != self && _nodes.GetValueOrDefault(node) is { } budget && BytesOf(request) > MaxWriteBytesOf(budget)
            ? TooLarge(request.Operation.IsWrite() ? "the write" : "the request", node, MaxWriteBytesOf(budget))
            : null;

    /// <summary>The leader's refusal of a write that is too large for a replica; null if it fits.</summary>
    public Fault? Refuse(PartitionReplica replica, in Request write)
    {
        if (_smallest is null)
        {
            return null;
        }

        // Every replica copies the old value, to keep it for a retry. Calls and batches carry a result limit instead.
        long oldBytes = (write.Flags & RequestFlags.ReturnOld) == RequestFlags.None ? 0 : replica.ReplyEstimates.Estimate(write).KnownBytes;
        if ((BytesOf(write) <= MaxWriteBytesOf(_smallest) && oldBytes <= _smallest.Replies.MaxClientBytes)
            || FindSmallest(replica) is not ({ } node, { } budget))
        {
            return null;
        }

        return BytesOf(write) > MaxWriteBytesOf(budget) ? TooLarge("the write", node, MaxWriteBytesOf(budget))
            : oldBytes > budget.Replies.MaxClientBytes ? TooLarge("the old value", node, budget.Replies.MaxClientBytes)
            : null;
    }

    /// <summary>The longest result that all replicas can buffer; zero if they need no lower limit than this node's own.</summary>
    public int ResultLimitOf(PartitionReplica replica) =>
        IsAnySmaller && FindSmallest(replica) is { } smallest ? (int)Math.Min(smallest.Budget.MaxReplyBytes, Limits.MaxReplyBytes) : 0;

    /// <summary>The smallest budget among a partition's replicas; null if all are ample.</summary>
    public long? SmallestBytesOf(PartitionReplica replica) => FindSmallest(replica)?.Budget.Bytes;

    private static int BytesOf(in Request request) => request.Key.Length + request.Value.Length;

    /// <summary>Headers and the effects of scripts make a write larger than the request that was measured at its entry.</summary>
    private static long MaxWriteBytesOf(BufferBudget budget) => 2 * budget.MaxRequestBytes;

    private static BufferBudget? Of(long bytes) => bytes > 0 ? new BufferBudget(bytes) : null;

    private static Fault TooLarge(string subject, NodeId node, long maxBytes) =>
        new(FaultCode.ValueTooLarge, Outcome.NotApplied, string.Create(
            CultureInfo.InvariantCulture,
            $"{subject} exceeds the {maxBytes} bytes that node {node.Value}, which holds a replica, can buffer; "
            + $"give that node more memory, or raise its --max-buffer-memory"));

    private void Set(NodeId node, long bytes)
    {
        if ((_nodes.GetValueOrDefault(node)?.Bytes ?? 0) != bytes)
        {
            _nodes[node] = Of(bytes);
            _smallest = _nodes.Values.MinBy(static budget => budget?.Bytes ?? long.MaxValue);
        }
    }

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
