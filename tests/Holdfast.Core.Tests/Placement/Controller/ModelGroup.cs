using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Controller;

/// <summary>
/// The group of a partition in the model: members, leader and copies on their way, without a log. Its leader follows the map that it knows,
/// one change at a time, and may know an older one than the leader before.
/// </summary>
/// <param name="partition">The partition.</param>
/// <param name="voters">Its first voters.</param>
/// <param name="mapOf">The record that a node knows.</param>
/// <param name="isLive">Whether a replica answers.</param>
internal sealed class ModelGroup(
    PartitionId partition, IEnumerable<ReplicaId> voters, Func<NodeId, PlacementRecord> mapOf, Predicate<ReplicaId> isLive)
{
    private readonly Dictionary<ReplicaId, (int Percent, long Still)> _learners = [];
    private readonly HashSet<ReplicaId> _left = [];
    private readonly HashSet<ReplicaId> _givenUp = [];
    private ReplicaId[] _outgoing = [];

    public ReplicaId[] Voters { get; private set; } = [.. voters];

    public ReplicaId? Leader { get; private set; }

    /// <summary>Whether copies of this partition fail.</summary>
    public bool Fails { get; set; }

    public int Learners => _learners.Count;

    public bool HasMajority(Predicate<ReplicaId> counts) =>
        IsMajority(Voters, counts) && (_outgoing.Length == 0 || IsMajority(_outgoing, counts));

    /// <summary>Whether its members are those of a map.</summary>
    public bool IsAs(PlacementRecord map) =>
        _outgoing.Length + _learners.Count == 0 && Voters.ToHashSet().SetEquals(map.Placement[(int)partition.Value]);

    public ObservedGroup Observe() => new(
        partition, [.. Voters.Union(_outgoing)], _outgoing.Length > 0, Leader,
        [.. _learners.Select(learner => new ObservedLearner(learner.Key, learner.Value.Percent, learner.Value.Still))]);

    /// <summary>Elects, ends joint configurations, copies, and lets the leader make its next change.</summary>
    public void Pass(long millis, SeededRandom random)
    {
        bool works = HasMajority(isLive);
        if (works && _outgoing.Length > 0)
        {
            _left.UnionWith(_outgoing.Except(Voters));
            _outgoing = [];
        }

        _givenUp.UnionWith(_left.Where(replica => isLive(replica) && !IsWanted(replica)));
        foreach ((ReplicaId learner, (int percent, long still)) in _learners.ToArray())
        {
            bool moves = works && isLive(learner) && IsWanted(learner) && !_givenUp.Contains(learner) && !(Fails && percent > 40);
            _learners[learner] = moves || percent == 100 ? (Math.Min(100, percent + random.Next(5, 60)), 0) : (percent, still + millis);
        }

        Elect(works, random);
        if (Leader is { } leader && _outgoing.Length == 0)
        {
            Follow(mapOf(leader.Node));
        }
    }

    private static bool IsMajority(ReplicaId[] half, Predicate<ReplicaId> counts) => half.Count(voter => counts(voter)) > half.Length / 2;

    private bool IsWanted(ReplicaId replica) => mapOf(replica.Node).Placement[(int)partition.Value].Contains(replica);

    private void Elect(bool works, SeededRandom random)
    {
        if (!works)
        {
            Leader = null;
        }
        else if (Leader is not { } leader || !Voters.Contains(leader) || !isLive(leader))
        {
            ReplicaId[] live = [.. Voters.Where(voter => isLive(voter))];
            Leader = live[random.Next(live.Length)];
        }
        else if (mapOf(leader.Node).Placement[(int)partition.Value][0] is var preferred && Voters.Contains(preferred) && isLive(preferred))
        {
            Leader = preferred;
        }
    }

    private void Follow(PlacementRecord map)
    {
        IReadOnlyList<ReplicaId> wanted = map.Placement[(int)partition.Value];
        ReplicaId[] members = [.. Voters, .. _learners.Keys];
        if (IsAs(map) || members.Any(member => member.Generation > map.LastGeneration))
        {
            return;
        }

        ReplicaId[] unwanted = [.. _learners.Keys.Except(wanted)];
        ReplicaId[] missing = [.. wanted.Except(members)];
        if (unwanted.Length > 0)
        {
            _left.UnionWith(unwanted);
            Array.ForEach(unwanted, replica => _learners.Remove(replica));
        }
        else if (missing.Length > 0)
        {
            _left.ExceptWith(missing);
            Array.ForEach(missing, replica => _learners[replica] = (0, 0));
        }
        else if (_learners.Values.All(learner => learner.Percent == 100) && MayBecome(wanted, map.Replicas))
        {
            _outgoing = wanted.Count == Voters.Length && _learners.Count == 0 ? [] : Voters;
            Voters = [.. wanted];
            _learners.Clear();
        }
    }

    // Only people lower the number of voters, and a live one goes only when all that stay are live.
    private bool MayBecome(IReadOnlyList<ReplicaId> wanted, int replicas)
    {
        bool removesLive = Voters.Except(wanted).Any(replica => isLive(replica));
        return wanted.Count >= ReplicaCount.Minimum(Voters.Length, replicas)
            && wanted.All(replica => isLive(replica) || !(removesLive || _learners.ContainsKey(replica)));
    }
}
