using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Controller;

/// <summary>
/// A cluster for the controller: nodes that fail and return, records and maps that arrive late or never, and controllers that are replaced
/// and know nothing but the record. It checks each change of the record and of the groups.
/// </summary>
internal sealed class ModelCluster
{
    public const long RoundMillis = 5000;

    private readonly SeededRandom _random;
    private readonly Dictionary<NodeId, long> _silentSince = [];
    private readonly Dictionary<NodeId, PlacementRecord> _known = [];
    private readonly HashSet<ReplicaId> _used = [];
    private readonly ObservedGroup[] _seen;
    private (PlacementRecord From, PlacementRecord To)? _late;
    private long _controllerSince;

    /// <summary>A new cluster that has its first plan.</summary>
    public ModelCluster(int nodes, int partitions, int replicas, SeededRandom random)
    {
        _random = random;
        NodeId[] members = [.. Enumerable.Range(0, nodes).Select(i => new NodeId((uint)i))];
        IReadOnlyList<IReadOnlyList<NodeId>> initial = InitialPlacement.Of(members, partitions, replicas);
        Record = Records.New(members, initial, replicas);
        Groups = [.. Record.Placement.Select((held, i) => new ModelGroup(new PartitionId((uint)i), held, node => _known[node], IsLive))];
        _seen = [.. Groups.Select(group => group.Observe())];
        Round();
    }

    public PlacementRecord Record { get; set; }

    public ModelGroup[] Groups { get; }

    public PlacementLimits Limits { get; set; } = new() { DeadMillis = 120_000, StillMillis = 40_000 };

    public long NowMillis { get; private set; }

    /// <summary>Whether what is written or told comes late or never.</summary>
    public bool IsUnreliable { get; set; }

    /// <summary>Nodes that hear of no newer map.</summary>
    public HashSet<NodeId> Deaf { get; } = [];

    public PlacementDecision Last { get; private set; } = new([], [], null);

    /// <summary>Whether nothing is under way and nothing is left to do.</summary>
    public bool IsQuiet => Last.Steps.Count + Record.Moves.Count == 0
        && Last.Moves.All(move => move.State.Stage == "impossible")
        && Groups.All(group => group.IsAs(Record));

    public IEnumerable<NodeId> Down => _silentSince.Keys;

    /// <summary>Another node takes over as controller.</summary>
    public void ReplaceController() => _controllerSince = NowMillis;

    public void Stop(NodeId node) => _silentSince[node] = NowMillis;

    public void Start(NodeId node) => _silentSince.Remove(node);

    /// <summary>A node returns with an empty disk: all its replicas are lost.</summary>
    public void StartEmpty(NodeId node)
    {
        ChangeNode(node, old => old with { FirstGeneration = Record.LastGeneration + 1 });
        Start(node);
    }

    public void ChangeNode(NodeId node, Func<RecordedNode, RecordedNode> change) =>
        Record = Record with { Nodes = [.. Record.Nodes.Select(old => old.Node.Id == node ? change(old) : old)] };

    public void Join(string? zone) => Record = Record with
    {
        Nodes = [.. Record.Nodes, new(new PlacementNode(new NodeId((uint)Record.Nodes.Count), zone), 0)],
    };

    public bool IsLive(ReplicaId replica) =>
        !_silentSince.ContainsKey(replica.Node) && replica.Generation >= Record.Nodes[(int)replica.Node.Value].FirstGeneration;

    /// <summary>Rounds, one at least, until a condition holds, which it must within three hours.</summary>
    public void RunUntil(Func<bool> condition)
    {
        int rounds = 0;
        do
        {
            Assert.True(rounds++ < 2000, string.Join('\n', Last.Moves.Concat<object>(Last.Steps)));
            Round();
        }
        while (!condition());
    }

    /// <summary>What happened since the last look of the controller, and its next.</summary>
    public void Round()
    {
        NowMillis += RoundMillis;
        foreach (NodeId node in Record.Nodes.Select(node => node.Node.Id))
        {
            bool hears = !_silentSince.ContainsKey(node) && !Deaf.Contains(node) && Arrives(0.7);
            _known[node] = hears ? Record : _known.GetValueOrDefault(node, Record);
        }

        for (int i = 0; i < Groups.Length; i++)
        {
            ReplicaId[] before = Groups[i].Voters;
            Groups[i].Pass(RoundMillis, _random);
            CheckVoters(Groups[i], before);
            _seen[i] = Arrives(0.8) ? Groups[i].Observe() : _seen[i];
        }

        Write(_late);
        Last = PlacementController.Decide(Record, new(Observe(), _seen), Limits, NowMillis);
        PlacementRecord next = Last.Steps.Aggregate(Record, (record, step) => record.After(step, NowMillis));
        CheckRecord(next);
        _late = Arrives(0.8) ? null : (Record, next);
        Write(_late is null ? (Record, next) : null);
    }

    private bool Arrives(double chance) => !IsUnreliable || _random.Chance(chance);

    // Group 0 takes a record only if nobody has changed the one that it was made from.
    private void Write((PlacementRecord From, PlacementRecord To)? write)
    {
        if (write is { } record && ReferenceEquals(record.From, Record))
        {
            _used.UnionWith(NewCopies(record.To));
            Record = record.To;
        }
    }

    private ObservedNode[] Observe() =>
        [.. Record.Nodes.Select(node => new ObservedNode(node.Node.Id, SilentMillis(node.Node.Id), Heard(node.Node.Id)))];

    private long SilentMillis(NodeId node) =>
        _silentSince.TryGetValue(node, out long since) ? NowMillis - Math.Max(since, _controllerSince) : 0;

    private bool Heard(NodeId node) => !_silentSince.TryGetValue(node, out long since) || since > _controllerSince;

    private IEnumerable<ReplicaId> NewCopies(PlacementRecord next) =>
        next.Moves.Except(Record.Moves).SelectMany(move => move.Copies);

    private void CheckRecord(PlacementRecord next)
    {
        NodeId[] ordered = [.. NewCopies(next).Select(copy => copy.Node)];
        NodeId[] underWay = [.. Record.Moves.SelectMany(move => move.Copies).Select(copy => copy.Node)];
        Assert.All(ordered, node => Assert.True(ordered.Concat(underWay).Count(to => to == node) <= Limits.CopiesIn));
        Assert.All(ordered, node => Assert.False(Record.Nodes[(int)node.Value].Node.Leaving, $"node {node} leaves and gets a replica"));
        Assert.All(NewCopies(next), copy => Assert.DoesNotContain(copy, _used));
        foreach (Move move in next.Moves.Except(Record.Moves).Where(move => move.Replaces is { } replaced && IsLive(replaced)))
        {
            Assert.All(next.Placement[(int)move.Partition.Value], replica =>
                Assert.True(SilentMillis(replica.Node) < Limits.SilentMillis, $"{move} removes a live replica while {replica} is silent"));
        }

        foreach ((IReadOnlyList<ReplicaId> replicas, IReadOnlyList<NodeId> wish) in next.Placement.Zip(next.Wish.Partitions))
        {
            Assert.Equal(replicas.Count, replicas.DistinctBy(replica => replica.Node).Count());
            Assert.True(replicas[0].Node == wish[0] || replicas.All(replica => replica.Node != wish[0]));
        }
    }

    private void CheckVoters(ModelGroup group, ReplicaId[] before)
    {
        int lowered = before.Length - ReplicaCount.Minimum(before.Length, _known.Values.Min(record => record.Replicas));
        Assert.True(group.Voters.Length >= before.Length - lowered, "the number of voters falls");
        Assert.True(group.Voters.Count(IsLive) >= before.Count(IsLive) - lowered, "the number of live voters falls");
        Assert.True(group.Voters.SequenceEqual(before) || group.HasMajority(IsLive), "a change leaves no majority");
    }
}
