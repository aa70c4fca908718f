using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Wire.Control;

namespace Holdfast.Simulation;

/// <summary>Random changes of placement that an operator might request. Each returns false if there is nothing to change.</summary>
internal static class RandomPlacement
{
    /// <summary>Moves some replica to another node.</summary>
    public static bool TryMoveSome(this Engine engine, SeededRandom random)
    {
        if (engine.Node is not { Map: { } map, IsOpen: true, Manifest: var manifest })
        {
            return false;
        }

        var partition = new PartitionId((uint)random.Next(map.Partitions.Count));
        uint[] holders = [.. map.Wish?.Partitions[(int)partition.Value].Nodes ?? []];
        uint[] others = [.. ClusterNodes.MembersOf(manifest).Select(member => member.Id).Except(holders)];
        if (holders.Length == 0 || others.Length == 0)
        {
            return false;
        }

        var request = new Request
        {
            Operation = Operation.Move,
            Partition = partition,
            Revision = new Revision(holders[random.Next(holders.Length)]),
            Argument = others[random.Next(others.Length)],
        };
        if (PartitionChanges.Apply(request, map, manifest.Formation).Next is { } next)
        {
            engine.Propose(next);
        }

        return true;
    }

    /// <summary>Drains, keeps or removes some node.</summary>
    public static bool TryChangeSome(this Engine engine, PlacementChangeKind kind, SeededRandom random)
    {
        if (engine.Node is not { Map: { } map, IsOpen: true, Manifest.Formation: var formation })
        {
            return false;
        }

        bool needsLeaving = kind == PlacementChangeKind.KeepNode;
        NodeRecord[] nodes =
        [
            .. ClusterNodes.Of(map, formation)
                .Where(node => ClusterNodes.TakesPart(node) && (node.Standing != NodeStanding.Stays) == needsLeaving),
        ];
        if (nodes.Length == 0)
        {
            return false;
        }

        var change = new PlacementChange { Kind = kind, Node = nodes[random.Next(nodes.Length)].Member.Id };
        if (NodeChanges.Apply(change, map, formation, engine.Node.FeatureLevel, engine.ClusterMs).Next is not { } next)
        {
            return false;
        }

        engine.Propose(next);
        return true;
    }
}
