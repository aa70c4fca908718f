using System.Text;
using Holdfast.Consensus.Tests.Harness;
using Holdfast.Primitives;

namespace Holdfast.Consensus.Tests.Random;

/// <summary>One group, played by one seed.</summary>
internal sealed class RandomRun
{
    private const int Steps = 2_000;
    private const int MaxReplicas = 7;

    private readonly SeededRandom _random;
    private readonly Dictionary<ulong, LogIndex> _reads = [];
    private readonly (int Weight, Action Act)[] _actions;
    private SimulatedReplica? _stalled;
    private ulong _context;
    private int _nextReplica;

    public RandomRun(ulong seed)
    {
        _random = new SeededRandom(seed);
        _nextReplica = 1 + _random.Next(1, 6);
        bool readsLog = seed % 2 == 0;
        var options = new RaftOptions
        {
            ElectionTicksMin = 10,
            ElectionTicksMax = 20,
            HeartbeatTicks = 2,
            LeaseMarginTicks = 2,
            MaxBytesPerAppend = 120,
            MaxInflightBytes = 400,
            MaxTrailingBytes = _random.Chance(0.5) ? 0 : 200,
            MaxLogBytes = _random.Chance(0.3) ? 600 : readsLog ? 60 : 1 << 20,
            MinLogBytes = _random.Chance(0.5) ? 100 : 1 << 20,
            MaxBytesPerApply = 200,
            MaxUncommittedBytes = 2_000,
            SnapshotChunkBytes = 10,
        };
        Cluster = new SimulatedCluster(_nextReplica - 1, options, seed, readsLog);
        _actions =
        [
            (340, Deliver), (260, Tick), (200, CompleteWrite), (30, Propose), (60, Read), (10, Drop),
            (10, Duplicate), (3, Crash), (9, Restart), (8, Transfer), (16, ChangeMembers), (6, Snapshot), (30, AnswerReads),
            (3, Unreachable), (2, Partition), (6, Spoil), (60, OfferStates), (3, StallDisk),
        ];
    }

    public SimulatedCluster Cluster { get; }

    public int ReadsGranted { get; private set; }

    public int ChangesAccepted { get; private set; }

    public int TransfersBegun { get; private set; }

    /// <summary>How many never came back.</summary>
    public int ReplicasLost { get; private set; }

    public void Play()
    {
        int total = _actions.Sum(action => action.Weight);
        for (int i = 0; i < Steps; i++)
        {
            int drawn = _random.Next(total);
            foreach ((int weight, Action act) in _actions)
            {
                if ((drawn -= weight) < 0)
                {
                    act();
                    break;
                }
            }

            // Mostly a node's wishes are carried out soon; at times much gathers first.
            if (_random.Chance(0.7))
            {
                Handle();
            }

            CheckGrants();
        }

        Converge();
    }

    /// <summary>All faults end, but for replicas that are lost for good: the group elects, commits, and everyone who takes part is equal.</summary>
    private void Converge()
    {
        Cluster.Heal();
        foreach (SimulatedReplica down in Cluster.All.Where(replica => !replica.IsUp))
        {
            down.Restart();
        }

        LoseSome();

        Cluster.TickUntil(() => Cluster.Leader is { Node: { TransferTarget: null, Configuration.IsJoint: false } });
        Cluster.TickUntil(() => Cluster.Leader?.Node.Propose("last"u8, out _) == ProposeResult.Accepted);
        Cluster.TickUntil(() => HaveStates() && HaveAllAgreed());
        CheckGrants();
    }

    /// <summary>As many crash for good as leave a majority of each configuration that is in force anywhere; none while a state is missing.</summary>
    private void LoseSome()
    {
        SimulatedReplica[] order = IsAnyoneWithoutState ? [] : [.. Cluster.All.OrderBy(_ => _random.NextUInt64())];
        foreach (SimulatedReplica replica in order)
        {
            bool IsLeft(ReplicaId voter) => voter != replica.Id && Cluster.Find(voter)!.IsUp;
            if (Cluster.All.Select(other => other.Node.Configuration).All(now => now.Voters.Count == 0 || SlowQuorum.Holds(now, IsLeft)))
            {
                replica.Crash();
                ReplicasLost++;
            }
        }
    }

    private bool IsAnyoneWithoutState => Cluster.All.Any(replica => replica.Node.AwaitsState);

    private bool HaveStates()
    {
        OfferStates();
        return Cluster.Leader is { } leader && Cluster.Up.All(replica => !replica.Node.AwaitsState || !leader.Node.Configuration.Contains(replica.Id));
    }

    private bool HaveAllAgreed()
    {
        if (Cluster.Leader is not { } leader || leader.Node.Commit != leader.Node.LastIndex)
        {
            return false;
        }

        // A leader that stays alone with its log can't snapshot by itself: followers that are too far behind need one.
        leader.TakeSnapshot();
        return Cluster.Up
            .Where(replica => leader.Node.Configuration.Contains(replica.Id))
            .All(replica => replica.Node.Applied == leader.Node.Commit && replica.State == leader.State);
    }

    private void Deliver()
    {
        // The more are on their way, the more arrive, so that delays stay bounded.
        for (int left = 1 + (Cluster.Network.Count / 10); left > 0 && Cluster.Network.Count > 0; left--)
        {
            // Mostly in order, since a group that never hears anything in order does nothing of interest.
            Cluster.Deliver(_random.Chance(0.7) ? 0 : _random.Next(Cluster.Network.Count));
        }
    }

    private void Tick() => Any()?.Tick();

    private void Handle()
    {
        SimulatedReplica[] ready = [.. Cluster.Up.Where(replica => replica.Node.HasReady)];
        if (ready.Length > 0)
        {
            Cluster.HandleReady(ready[_random.Next(ready.Length)]);
        }
    }

    /// <summary>One disk completes no write for a while, so that the group moves on during a single write.</summary>
    private void StallDisk() => _stalled = _random.Chance(0.5) ? Any() : null;

    private void CompleteWrite()
    {
        SimulatedReplica[] writing = [.. Cluster.Up.Where(replica => replica.Disk.Underway > 0 && replica != _stalled)];
        if (writing.Length > 0)
        {
            SimulatedReplica replica = writing[_random.Next(writing.Length)];
            replica.CompleteOneWrite();
            Cluster.Checker.OnStanding(replica);
        }
    }

    private void Propose()
    {
        if (Cluster.Leader is { } leader)
        {
            leader.Node.Propose(Encoding.ASCII.GetBytes($"c{_context++}".PadRight(_random.Next(4, 40), '.')), out _);
        }
    }

    private void Read()
    {
        // Of those who think that they lead, since one that no longer does is who could be wrong.
        SimulatedReplica[] leaders = [.. Cluster.Up.Where(replica => replica.Node.Role == RoleKind.Leader)];
        if (leaders.Length > 0)
        {
            SimulatedReplica replica = leaders[_random.Next(leaders.Length)];

            // Whatever is known to be committed anywhere when a read comes must be seen by it.
            ulong context = ++_context;
            _reads[context] = Cluster.Checker.Committed;
            replica.Node.RequestRead(context);
        }
    }

    private void CheckGrants()
    {
        foreach (SimulatedReplica replica in Cluster.All)
        {
            foreach (ReadGrant grant in replica.Grants)
            {
                ReadsGranted++;
                Assert.True(_reads.Remove(grant.Context, out LogIndex committed), $"{grant} was granted twice, or never asked for");
                Assert.True(grant.Index >= committed, $"{replica.Id} granted {grant}, though {committed} was committed before");
            }

            replica.Grants.Clear();
        }
    }

    private void Drop()
    {
        if (Cluster.Network.Count > 0)
        {
            Cluster.Network.RemoveAt(_random.Next(Cluster.Network.Count));
        }
    }

    private void Duplicate()
    {
        if (Cluster.Network.Count > 0)
        {
            Cluster.Network.Add(Cluster.Network[_random.Next(Cluster.Network.Count)]);
        }
    }

    private void Crash() => Any()?.Crash(_random.Next(3));

    private void Restart()
    {
        SimulatedReplica[] down = [.. Cluster.All.Where(replica => !replica.IsUp)];
        if (down.Length > 0)
        {
            down[_random.Next(down.Length)].Restart();
        }
    }

    private void Transfer()
    {
        if (Cluster.Leader is { } leader && Any() is { } target && leader.Node.TransferLeadership(target.Id))
        {
            TransfersBegun++;
        }
    }

    private void ChangeMembers()
    {
        if (Cluster.Leader is not { } leader || IsAnyoneWithoutState)
        {
            return;
        }

        Configuration now = leader.Node.Configuration;
        ReplicaId[] members = [.. now.Voters, .. now.Learners];
        List<ReplicaId> voters = [];
        List<ReplicaId> learners = [];
        List<ReplicaId> remove = [];
        foreach (ReplicaId member in members.Where(_ => _random.Chance(0.4)))
        {
            (_random.Next(3) switch { 0 => voters, 1 => learners, _ => remove }).Add(member);
        }

        if (members.Length < MaxReplicas && _random.Chance(0.6))
        {
            // On a new node, or in the place of a replica that is to go.
            NodeId node = _random.Chance(0.6) ? new NodeId((uint)_nextReplica++) : members[_random.Next(members.Length)].Node;
            var joins = new ReplicaId(node, (uint)Cluster.All.Count(replica => replica.Id.Node == node));
            Cluster.Add(joins, Configuration.None);
            (_random.Chance(0.5) ? voters : learners).Add(joins);
        }

        var change = new ConfigurationChange
        {
            Expected = leader.Node.ConfigurationIndex,
            AddVoters = voters,
            AddLearners = learners,
            Remove = remove,
        };
        ProposeResult result = leader.Node.ProposeConfiguration(change, out _);
        Assert.NotEqual(ProposeResult.ReplicaIdUsed, result);
        ChangesAccepted += result == ProposeResult.Accepted ? 1 : 0;
    }

    private void Snapshot() => Any()?.TakeSnapshot();

    /// <summary>As where states are compared: a majority of the voters is as far, and can be counted on to have a sound one.</summary>
    private void Spoil()
    {
        if (Any() is { Node: var node } replica
            && !IsAnyoneWithoutState
            && node.Configuration is { IsJoint: false } now
            && Cluster.All.All(other => other.Node.ConfigurationIndex == node.ConfigurationIndex || !now.Contains(other.Id))
            && 2 * now.Voters.Count(voter => voter != node.Id && Cluster.Find(voter)!.Node.Applied >= node.Applied) > now.Voters.Count)
        {
            replica.SpoilState();
        }
    }

    /// <summary>What engines do of it: a leader that awaits a state hands over, others send theirs.</summary>
    private void OfferStates()
    {
        if (Cluster.Leader is not { } leader)
        {
            return;
        }

        if (leader.Node.AwaitsState)
        {
            ReplicaProgress? next = leader.Node.Progress.Where(peer => peer.IsVoter && peer.Replica != leader.Id).Cast<ReplicaProgress?>().MaxBy(peer => peer!.Value.Match);
            leader.Node.TransferLeadership(next?.Replica ?? leader.Id);
            return;
        }

        foreach (SimulatedReplica replica in Cluster.Up.Where(replica => replica != leader))
        {
            if (!replica.Node.AwaitsState)
            {
                leader.Node.WithdrawState(replica.Id);
            }
            else if (leader.Node.Applied > replica.Node.Applied)
            {
                leader.Node.OfferState(replica.Id, replica.Node.Applied.Next);
            }
            else
            {
                leader.Node.Propose("on"u8, out _);
            }
        }
    }

    private void AnswerReads() => Any()?.AnswerDiskReads();

    private void Unreachable()
    {
        if (Any() is { } replica && Any() is { } peer)
        {
            replica.Node.ReportUnreachable(peer.Id);
        }
    }

    private void Partition()
    {
        if (_random.Chance(0.7))
        {
            Cluster.Heal();
            return;
        }

        ulong cut = _random.NextUInt64();
        bool Side(ReplicaId id) => ((cut >> (int)id.Node.Value) & 1) == 1;
        Cluster.Loses = message => Side(message.From) != Side(message.To);
    }

    private SimulatedReplica? Any()
    {
        SimulatedReplica[] up = [.. Cluster.Up];
        return up.Length == 0 ? null : up[_random.Next(up.Length)];
    }
}
