using Holdfast.Primitives;

namespace Holdfast.Consensus;

/// <summary>
/// Makes the leaders that share it prefer the same followers, so that the others need a frame and a sync only once per tick. The node
/// that has fallen behind most recently, in any group, ranks last. Used by the thread that uses the replicas.
/// </summary>
public sealed class FollowerRanks
{
    private readonly Dictionary<NodeId, long> _ranks = [];
    private long _lowest;

    /// <summary>A higher rank is better.</summary>
    internal long Of(NodeId node) => _ranks.GetValueOrDefault(node);

    internal void Demote(NodeId node) => _ranks[node] = --_lowest;
}
