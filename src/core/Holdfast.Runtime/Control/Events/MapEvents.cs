using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Events;

/// <summary>
/// Derives events about nodes and replicas from changes of the cluster map. Every node does so, so any leader of group 0 can record them.
/// </summary>
internal sealed class MapEvents
{
    /// <summary>Moves come in rounds: those of all rounds in a row are one event.</summary>
    private const long QuietMicros = 10_000_000;

    private HashSet<(int Partition, ulong Replica)>? _placedBefore;
    private ulong _lastMoved;
    private long _lastMovedMicros;

    /// <summary>What happened between two maps.</summary>
    public IReadOnlyList<Occurrence> Follow(ClusterMap before, ClusterMap after, Formation formation, long nowMicros)
    {
        if (after.Moves.Count > 0 || before.Moves.Count > 0)
        {
            _placedBefore ??= ReplicasOf(before);
            (_lastMoved, _lastMovedMicros) = (after.Version, nowMicros);
        }

        Dictionary<uint, NodeRecord> known = ClusterNodes.Of(before, formation).ToDictionary(node => node.Member.Id);
        List<Occurrence> news = [.. ClusterNodes.Of(after, formation).SelectMany(node => Compare(known.GetValueOrDefault(node.Member.Id), node))];
        news.AddRange(after.Operations
            .Where(operation => operation.FinishedMs > 0 && before.Operations.All(earlier => earlier.Id != operation.Id || earlier.FinishedMs == 0))
            .Select(Describe)
            .OfType<Occurrence>());
        foreach (PlannedNode dead in (after.Wish?.Nodes ?? []).Where(node => node.IsDead && before.Wish?.Nodes.Any(earlier => earlier.Id == node.Id && earlier.IsDead) != true))
        {
            news.Add(new Occurrence(
                Text($"dead/{dead.Id}/{after.Version}"),
                    $"Node {dead.Id} has been down for too long, so its replicas are being rebuilt on other nodes", EventLevel.Bad));
        }

        news.AddRange(CompareResizes(before, after));
        if (!after.GatherOrder.Take(1).SequenceEqual(before.GatherOrder.Take(1)))
        {
            news.Add(new Occurrence(
                Text($"leaders/{after.Version}"),
                after.GatherOrder.Count > 0 ? $"All partition leaders are being moved to node {after.GatherOrder[0]}"
                    : "Partition leaders are spread over all nodes again")
            {
                Code = after.GatherOrder.Count > 0 ? "leaders-gathered" : "leaders-spread",
            });
        }

        if (ClusterMaps.EpochOf(after) > ClusterMaps.EpochOf(before))
        {
            news.Add(new Occurrence(Text($"epoch/{ClusterMaps.EpochOf(after)}"),
                "The cluster was recovered after it lost its quorum: the most recent writes may be missing", EventLevel.Bad));
        }

        return news;
    }

    /// <summary>How many replicas have moved, once no more do; null otherwise.</summary>
    public Occurrence? SumUp(ClusterMap map, long nowMicros)
    {
        if (_placedBefore is not { } before || map.Moves.Count > 0 || nowMicros - _lastMovedMicros < QuietMicros)
        {
            return null;
        }

        _placedBefore = null;
        int moved = ReplicasOf(map).Count(replica => !before.Contains(replica));
        return moved == 0 ? null : new Occurrence(
            Text($"moves/{_lastMoved}"),
            moved == 1 ? "1 replica moved to another node" : $"{moved} replicas moved to other nodes",
            AgoMicros: nowMicros - _lastMovedMicros);
    }

    private static IEnumerable<Occurrence> Compare(NodeRecord? before, NodeRecord after)
    {
        uint id = after.Member.Id;
        ulong incarnation = before?.Member.Incarnation ?? 0;
        if (after.Member.Incarnation != incarnation && after.Member.Incarnation != 0)
        {
            yield return new Occurrence(
                Text($"joined/{id}/{after.Member.Incarnation:x}"),
                incarnation == 0 ? $"Node {id} joined the cluster at {after.Member.Address}"
                    : $"Node {id} rejoined with an empty data directory, and its replicas are being rebuilt");
        }

        if (after.Standing == NodeStanding.Left && before?.Standing != NodeStanding.Left)
        {
            yield return new Occurrence(Text($"left/{id}"), $"Node {id} was permanently removed from the cluster");
        }
    }

    private static IEnumerable<Occurrence> CompareResizes(ClusterMap before, ClusterMap after)
    {
        if (after.Resize is not { } resize)
        {
            yield break;
        }

        string wanted = Plural.Of((int)resize.To, "partition");
        if (resize.Id != before.Resize?.Id)
        {
            yield return new Occurrence(Text($"resize-started/{resize.Id}"), Text($"A resize from {resize.From} to {wanted} has started"));
        }

        bool IsDone(AskedOperation operation) => operation.Id == resize.Id && operation.State == (uint)OperationState.Done;
        if (after.Operations.Any(IsDone) && !before.Operations.Any(IsDone))
        {
            string heavy = resize.Heavy.Count == 0 ? ""
                : $", but {Plural.Of(resize.Heavy.Count, "slot was", "slots were")} too large to move";
            yield return new Occurrence(
                Text($"resize-finished/{resize.Id}"),
                $"The resize to {wanted} has finished{heavy}",
                resize.Heavy.Count == 0 ? EventLevel.Info : EventLevel.Warn);
        }
    }

    /// <summary>The end of an operation, unless it shows in what became of the node, or is one with its beginning.</summary>
    private static Occurrence? Describe(AskedOperation operation)
    {
        string matter = Text($"operation/{operation.Id}");
        return ((PlacementChangeKind)operation.Kind, (OperationState)operation.State) switch
        {
            (PlacementChangeKind.DrainNode, OperationState.Done) => new Occurrence(matter,
                $"Node {operation.Node} is drained: it holds no replicas"),
            (PlacementChangeKind.ReplaceNode, OperationState.Done) => new Occurrence(matter, $"Node {operation.Node} has all its replicas again"),
            (_, OperationState.Failed) => new Occurrence(matter, $"An operation on node {operation.Node} failed", EventLevel.Bad),
            _ => null,
        };
    }

    private static HashSet<(int Partition, ulong Replica)> ReplicasOf(ClusterMap map) =>
        [.. map.Partitions.SelectMany(static (partition, i) => partition.Replicas.Select(replica => (i, replica)))];

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
