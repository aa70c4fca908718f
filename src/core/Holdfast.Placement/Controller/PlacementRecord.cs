using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>A node on record.</summary>
/// <param name="Node">What the planner needs to know of it. Whether it is dead isn't on record here.</param>
/// <param name="FirstGeneration">
/// Replicas of an earlier generation were lost with the node's disk. A node that returns with an empty one gets the generation after the last.
/// </param>
public sealed record RecordedNode(PlacementNode Node, uint FirstGeneration);

/// <summary>Where the partitions should be, and what that was planned for. It is made anew when that changes.</summary>
/// <param name="Version">Each wish has the next version.</param>
/// <param name="Nodes">The nodes, with those marked that were dead. None before the first plan.</param>
/// <param name="Replicas">The number of replicas wished for.</param>
/// <param name="Partitions">The plan: see <see cref="PlacementPlanner"/>.</param>
public sealed record PlacementWish(
    long Version, IReadOnlyList<PlacementNode> Nodes, int Replicas, IReadOnlyList<IReadOnlyList<NodeId>> Partitions);

/// <summary>
/// New replicas of a partition that were ordered, until they vote or are given up. A partition has one move at a time.
/// </summary>
/// <param name="Partition">The partition.</param>
/// <param name="Copies">The new replicas: one, or up to two where the number of voters grows.</param>
/// <param name="Replaces">The replica that goes in return; null where the number of voters grows.</param>
/// <param name="Reason">Why it moves.</param>
/// <param name="OrderedMillis">When it was ordered, in cluster time.</param>
public sealed record Move(
    PartitionId Partition, IReadOnlyList<ReplicaId> Copies, ReplicaId? Replaces, MoveReason Reason, long OrderedMillis);

/// <summary>A partition whose moves failed rests, so that it doesn't stop others.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Failures">How many moves failed in a row.</param>
/// <param name="RetryMillis">When it is its turn again, in cluster time.</param>
public sealed record Setback(PartitionId Partition, int Failures, long RetryMillis)
{
    private const long FirstRestMillis = 30_000;
    private const int MostDoublings = 6;

    /// <summary>How long a partition rests after so many failures in a row.</summary>
    public static long RestMillis(int failures) => FirstRestMillis << Math.Min(failures - 1, MostDoublings);

    /// <summary>Whether it still rests. One that would rest for longer than it has to failed before the cluster's time was set back.</summary>
    public bool Rests(long nowMillis) => RetryMillis > nowMillis && RetryMillis - nowMillis <= RestMillis(Failures);
}

/// <summary>Why a replica moves. A move waits while one with an earlier reason is under way or can begin.</summary>
public enum MoveReason
{
    /// <summary>A partition has too few replicas, or lost one.</summary>
    Repair,

    /// <summary>A node leaves.</summary>
    Drain,

    /// <summary>Two replicas share a zone.</summary>
    Spread,

    /// <summary>A node has more than its share.</summary>
    Balance,
}

/// <summary>
/// What group 0 records of the placement: all that a new controller needs to go on. Immutable. Group 0 takes a new one only if nobody has
/// changed the record that it was made from.
/// </summary>
/// <param name="Replicas">The number of replicas wished for. Only people change it.</param>
/// <param name="Nodes">The nodes. Only people, joining nodes and returning ones change them.</param>
/// <param name="Placement">
/// The map that the leaders of groups follow: for each partition its replicas, each on another node, the preferred leader first.
/// </param>
/// <param name="LastGeneration">The highest generation of any replica that was ever ordered. None is used twice.</param>
/// <param name="Wish">Where the partitions should be.</param>
/// <param name="Moves">The moves that are under way.</param>
/// <param name="Setbacks">The partitions whose last move failed.</param>
public sealed record PlacementRecord(
    int Replicas,
    IReadOnlyList<RecordedNode> Nodes,
    IReadOnlyList<IReadOnlyList<ReplicaId>> Placement,
    uint LastGeneration,
    PlacementWish Wish,
    IReadOnlyList<Move> Moves,
    IReadOnlyList<Setback> Setbacks)
{
    /// <summary>How many of the first partitions are meant to own slots; null is all.</summary>
    public int? ActivePartitions { get; init; }

    /// <summary>For each partition, the nodes of its replicas.</summary>
    public IReadOnlyList<IReadOnlyList<NodeId>> NodesOfPartitions() =>
        [.. Placement.Select(replicas => replicas.Select(replica => replica.Node).ToArray())];

    /// <summary>The record with a new plan for this many active partitions. Missing ones are added on their planned nodes.</summary>
    public PlacementRecord Resized(int partitions)
    {
        var dead = Wish.Nodes.Where(node => node.Dead).Select(node => node.Id).ToHashSet();
        PlacementNode[] nodes = [.. Nodes.Select(node => node.Node with { Dead = dead.Contains(node.Node.Id) })];
        IEnumerable<IReadOnlyList<NodeId>> added = Enumerable.Repeat<IReadOnlyList<NodeId>>([], Math.Max(0, partitions - Placement.Count));
        IReadOnlyList<IReadOnlyList<NodeId>> plan = PlacementPlanner.Of(nodes, Replicas, [.. NodesOfPartitions(), .. added], partitions);
        uint generation = LastGeneration + 1;
        return (this with
        {
            ActivePartitions = partitions,
            Placement =
            [
                .. Placement,
                .. plan.Skip(Placement.Count).Select(founders => founders.Select(node => new ReplicaId(node, generation)).ToArray()),
            ],
            LastGeneration = generation,
            Wish = new PlacementWish(Wish.Version + 1, nodes, Replicas, plan),
        }).WithLeadersFirst();
    }

    /// <summary>The record after a step that was decided for it.</summary>
    public PlacementRecord After(RecordStep step, long nowMillis)
    {
        PlacementRecord next = step switch
        {
            AdoptWish adopt => this with { Wish = adopt.Wish, Setbacks = [] },
            OrderMove order => Order(order, nowMillis),
            GiveUpMove give => GiveUp(give, nowMillis),
            EndMove end => this with { Moves = Without(end.Partition), Setbacks = Rested(end.Partition) },
            DropSurplus drop => Placing(drop.Partition, ReplicasOf(drop.Partition).Except(drop.Surplus)),
            KeepMembers keep => Placing(keep.Partition, keep.Voters),
            _ => throw Invariant.Unreachable("each step has its effect"),
        };
        return next.WithLeadersFirst();
    }

    /// <summary>
    /// The record after people wished that a partition's replica on one node be on another. The rest of its plan stays as far as it can.
    /// The next plan starts from there once the move has begun.
    /// </summary>
    public PlacementRecord Wanting(PartitionId partition, NodeId from, NodeId to)
    {
        IReadOnlyList<NodeId> wish = Wish.Partitions[(int)partition.Value];
        NodeId[] held = [.. ReplicasOf(partition).Select(replica => replica.Node)];
        IEnumerable<NodeId> others = wish.Union(held)
            .Where(node => node != from && node != to)
            .OrderByDescending(node => wish.Contains(node) && held.Contains(node))
            .Take(wish.Count - 1);
        return Wishing(partition, [.. others, to], wish[0] == from ? to : wish[0]);
    }

    /// <summary>The record after people chose the preferred leader of a partition, among the nodes that should hold it.</summary>
    public PlacementRecord Preferring(PartitionId partition, NodeId leader) =>
        Wishing(partition, Wish.Partitions[(int)partition.Value], leader);

    private static IReadOnlyList<T>[] Replace<T>(IReadOnlyList<IReadOnlyList<T>> lists, PartitionId partition, IEnumerable<T> list)
    {
        IReadOnlyList<T>[] replaced = [.. lists];
        replaced[(int)partition.Value] = [.. list];
        return replaced;
    }

    private IReadOnlyList<ReplicaId> ReplicasOf(PartitionId partition) => Placement[(int)partition.Value];

    private PlacementRecord Placing(PartitionId partition, IEnumerable<ReplicaId> replicas) =>
        this with { Placement = Replace(Placement, partition, replicas) };

    private PlacementRecord Wishing(PartitionId partition, IEnumerable<NodeId> nodes, NodeId leader)
    {
        IEnumerable<NodeId> ordered = nodes.OrderByDescending(node => node == leader);
        PlacementWish wish = Wish with { Version = Wish.Version + 1, Partitions = Replace(Wish.Partitions, partition, ordered) };
        return (this with { Wish = wish }).WithLeadersFirst();
    }

    private PlacementRecord WithLeadersFirst() => this with
    {
        Placement = [.. Placement.Zip(Wish.Partitions, (replicas, wish) => replicas[0].Node == wish[0]
            ? replicas
            : [.. replicas.OrderByDescending(replica => replica.Node == wish[0])])],
    };

    private PlacementRecord Order(OrderMove order, long nowMillis)
    {
        ReplicaId[] copies = [.. order.To.Select((node, i) => new ReplicaId(node, LastGeneration + 1 + (uint)i))];
        IEnumerable<ReplicaId> staying = ReplicasOf(order.Partition).Where(replica => replica != order.Replaces);
        return Placing(order.Partition, staying.Concat(copies)) with
        {
            LastGeneration = LastGeneration + (uint)copies.Length,
            Moves = [.. Moves, new Move(order.Partition, copies, order.Replaces, order.Reason, nowMillis)],
        };
    }

    private PlacementRecord GiveUp(GiveUpMove give, long nowMillis)
    {
        Move move = Moves.First(move => move.Partition == give.Partition);
        ReplicaId[] back = move.Replaces is { } replaced ? [replaced] : [];
        int failures = 1 + (Setbacks.FirstOrDefault(setback => setback.Partition == give.Partition)?.Failures ?? 0);
        long retry = nowMillis + Setback.RestMillis(failures);
        return Placing(give.Partition, ReplicasOf(give.Partition).Except(move.Copies).Concat(back)) with
        {
            Moves = Without(give.Partition),
            Setbacks = give.Failed ? [.. Rested(give.Partition), new Setback(give.Partition, failures, retry)] : Setbacks,
        };
    }

    private Move[] Without(PartitionId partition) => [.. Moves.Where(move => move.Partition != partition)];

    private Setback[] Rested(PartitionId partition) => [.. Setbacks.Where(setback => setback.Partition != partition)];
}
