using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Data.Groups;
using Replica = Holdfast.Runtime.Data.Groups.Replica;

namespace Holdfast.Simulation;

/// <summary>Puts the replicas of a node into the words of the simulator, each anew only when something about it changed: rules ask after every step.</summary>
internal sealed class GroupReader
{
    private readonly List<(Sight Sight, GroupFacts Facts)> _read = [];

    /// <summary>Adds what each replica is at this moment.</summary>
    public void Read(Engine[] engines, List<GroupFacts> groups)
    {
        int before = 0;
        foreach (Engine engine in engines)
        {
            Read(engine.Replicas, before, groups);
            before += engine.Replicas.Count;
        }
    }

    private void Read(IReadOnlyList<Replica> replicas, int before, List<GroupFacts> groups)
    {
        for (int i = before, end = before + replicas.Count; i < end; i++)
        {
            Replica replica = replicas[i - before];
            Sight sight = Look(replica);
            if (i == _read.Count)
            {
                _read.Add((sight, FactsOf(replica, sight)));
            }

            ref (Sight Sight, GroupFacts Facts) read = ref CollectionsMarshal.AsSpan(_read)[i];
            if (!read.Sight.IsSameAs(sight))
            {
                read = (sight, FactsOf(replica, sight));
            }

            groups.Add(read.Facts);
        }
    }

    private static Sight Look(Replica replica)
    {
        RaftNode raft = replica.Raft;
        KeyspaceState? state = (replica as PartitionReplica)?.Machine.State;
        return new Sight(
            replica,
            state,
            state?.Checksum ?? ((SystemReplica)replica).State.FeatureLevel,
            replica.IsSound,
            replica.IsLoading,
            replica.StateIndex,
            raft.Configuration,
            raft.ConfigurationIndex,
            raft.Role,
            raft.Term,
            raft.LastIndex,
            raft.Commit,
            raft.Applied,
            HeldByLearners(raft));
    }

    private static GroupFacts FactsOf(Replica replica, in Sight sight)
    {
        Configuration members = sight.Members;
        ReplicaId self = replica.Raft.Id;
        GroupRole role = sight.Role == RoleKind.Leader ? GroupRole.Leader
            : members.IsVoter(self) ? GroupRole.Follower
            : members.IsLearner(self) ? GroupRole.Learner
            : GroupRole.Outside;
        var facts = new GroupFacts(replica.Group, self, role, sight.Term, sight.Last, sight.Commit, sight.Applied, StateHash: null)
        {
            HeldByLearners = sight.HeldByLearners,
            Members = members.IsJoint || sight.MembersAt > sight.Commit ? null : members,
        };
        return sight.State is { } state ? facts with
        {
            FeatureLevel = state.FeatureLevel,
            IsSound = sight.IsSound,
            IsLoading = sight.IsLoading,
            StateHash = sight.IsSound && sight.StateAt == sight.Applied ? sight.Checksum : null,
            Keys = state.Count,
            NextDeadlineMs = state.NextDeadlineMs,
            OpenTransactions = state.OpenTransactions.Count,
            Lockers = state.Locks.Count,
            PreparedFor = HomeOfPrepared(state),
            Prepared = state.OpenTransactions.Count == 0 ? null : [.. state.OpenTransactions.Where(id => IsPrepared(state, id, out _))],
        } : facts with { FeatureLevel = (uint)sight.Checksum };
    }

    /// <summary>
    /// Those that had a vote in an earlier configuration may hold uncommitted entries of that time. Once the leader has committed an entry of its
    /// term, and the last change, all of them are committed or gone.
    /// </summary>
    private static LogIndex? HeldByLearners(RaftNode raft) =>
        raft.Role == RoleKind.Leader
        && raft.Configuration.Learners.Count > 0
        && raft.ConfigurationIndex <= raft.Commit
        && raft.TermAt(raft.Commit) == raft.Term
            ? raft.Progress.Where(peer => !peer.IsVoter).Max(peer => peer.Match)
            : null;

    private static PartitionId? HomeOfPrepared(KeyspaceState state)
    {
        foreach (TransactionId id in state.OpenTransactions)
        {
            if (IsPrepared(state, id, out TransactionNote note))
            {
                return note.Body.Home;
            }
        }

        return null;
    }

    private static bool IsPrepared(KeyspaceState state, TransactionId id, out TransactionNote note) => state.TryFind(id, out note) && note.Kind == TransactionNoteKind.Intent;

    /// <summary>All that the facts of a replica follow from. The checksum stands for the whole state; of the system group's, only its feature level counts.</summary>
    private readonly record struct Sight(
        Replica Replica,
        KeyspaceState? State,
        ulong Checksum,
        bool IsSound,
        bool IsLoading,
        LogIndex StateAt,
        Configuration Members,
        LogIndex MembersAt,
        RoleKind Role,
        Term Term,
        LogIndex Last,
        LogIndex Commit,
        LogIndex Applied,
        LogIndex? HeldByLearners)
    {
        /// <summary>Far cheaper than the generated equality, which compares the members one by one.</summary>
        public bool IsSameAs(in Sight other) =>
            ReferenceEquals(Replica, other.Replica) && ReferenceEquals(State, other.State) && ReferenceEquals(Members, other.Members)
            && Checksum == other.Checksum && IsSound == other.IsSound && IsLoading == other.IsLoading && StateAt == other.StateAt
            && MembersAt == other.MembersAt && Role == other.Role && Term == other.Term && Last == other.Last
            && Commit == other.Commit && Applied == other.Applied && HeldByLearners == other.HeldByLearners;
    }
}
