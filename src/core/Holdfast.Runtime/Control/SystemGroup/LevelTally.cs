using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.SystemGroup;

/// <summary>
/// What feature level each node supports, and its directory is prepared for, and so what the cluster may do next. First all nodes must
/// support a level; then each prepares its directory, which no older program opens from then on; once all have, group 0 notes the level,
/// and it may be used. What a node was prepared for stays so, and any node may tell it of another; what it supports it alone can tell, since
/// it may be started with another program or option.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="supported">The highest level that this node may take part in.</param>
/// <param name="members">All nodes on record, this one included.</param>
internal sealed class LevelTally(uint self, uint supported, IReadOnlyList<uint> members)
{
    private readonly Dictionary<uint, NodeLevel> _heard = [];
    private readonly Dictionary<uint, uint> _prepared = [];

    /// <summary>All nodes on record, this one included.</summary>
    public IReadOnlyList<uint> Members { get; set; } = members;

    /// <summary>What this node tells of itself.</summary>
    public NodeLevel Own => new() { Node = self, Supported = supported, Prepared = PreparedOf(self), IsHeld = supported < FeatureLevels.Newest };

    /// <summary>The level that all nodes support as they last said, also those that are down.</summary>
    public uint Supported => Members.Min(SupportedOf);

    /// <summary>The level that group 0 may note.</summary>
    public uint Ready => Math.Min(Supported, Members.Min(PreparedOf));

    /// <summary>The level that the cluster has or soon reaches. <see cref="Supported"/> can be too low after a restart.</summary>
    /// <param name="active">The level in group 0; null until this node has caught up with that group.</param>
    /// <param name="isUp">Whether a node is up. One that is down can't prepare for a higher level.</param>
    public uint Expect(uint? active, Predicate<uint> isUp) => Math.Max(
        active ?? PreparedOf(self),
        Members.Min(member => isUp(member) ? SupportedOf(member) : Math.Min(SupportedOf(member), PreparedOf(member))));

    /// <summary>This node's directory is prepared for a level.</summary>
    public void Prepared(uint level) => Note(self, level);

    /// <summary>A node told of itself, and of the others.</summary>
    public void Hear(uint node, NodeLevel? level, IEnumerable<NodeLevel> others)
    {
        // Nodes of 0.1.0 report no level.
        _heard[node] = level ?? new NodeLevel { Node = node };
        Note(node, _heard[node].Prepared);
        foreach (NodeLevel other in others)
        {
            Note(other.Node, other.Prepared);
        }
    }

    /// <summary>The other nodes that are prepared for more than a level: one that becomes leader while they are down may not have heard them.</summary>
    public IEnumerable<NodeLevel> OthersAbove(uint level) => _prepared
        .Where(known => known.Key != self && known.Value > level)
        .Select(known => new NodeLevel { Node = known.Key, Prepared = known.Value });

    /// <summary>What a node last said of itself to this process; null when it said nothing yet.</summary>
    public NodeLevel? Find(uint node) => node == self ? Own : _heard.GetValueOrDefault(node);

    /// <summary>What a node's directory is prepared for, as far as is known.</summary>
    public uint PreparedOf(uint node) => _prepared.GetValueOrDefault(node);

    /// <summary>The level that a node supports, by its last word; of one that said nothing yet, what it is prepared for.</summary>
    public uint SupportedOf(uint node) => Find(node)?.Supported ?? PreparedOf(node);

    private void Note(uint node, uint prepared) => _prepared[node] = Math.Max(PreparedOf(node), prepared);
}
