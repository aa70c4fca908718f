using System.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Durability.Snapshots;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Checksums;

/// <summary>
/// Has the replicas of each partition compare their states, and sees to it that one here which differs from a majority serves nothing until it
/// has taken another's.
/// </summary>
internal sealed class StateGuard(
    RoutingTable table, Router router, SnapshotTaker snapshots, SnapshotSender sender, QuarantineMarks marks, long compareMicros)
{
    /// <summary>For how long others are told of a checksum: several reports, of which one may be lost.</summary>
    private const long ToldMicros = 5_000_000;

    /// <summary>A replica that differs so soon after it was rebuilt is likely to do so again: a bad memory, for instance.</summary>
    private const long SoonMicros = 600_000_000;

    /// <summary>How often a replica is rebuilt that differs again so soon.</summary>
    private const int MostRebuilds = 2;

    /// <summary>How much of the states is looked at with each tick: some MB a second, which hardly costs anything.</summary>
    private const long ScrubBytes = 400_000;

    /// <summary>Without a pause between scans, an idle node would scan a small state every second or two.</summary>
    private const long PauseMicros = 10_000_000;

    private const long MinShrinkBytes = 256 << 10;

    private readonly ArrayBufferWriter<byte> _command = new(8);
    private int _scrubbed;
    private long _nowMicros;

    /// <summary>Until this time, an idle engine calls <see cref="Tick"/> only once a second: all states have just been scanned.</summary>
    public long PausesUntilMicros { get; private set; }

    /// <summary>Begins with a replica that was recovered, and again when its state was loaded after that.</summary>
    /// <param name="replica">The replica.</param>
    /// <param name="isSpoiled">Whether its state can't be trusted.</param>
    /// <param name="compared">The last entry after which replicas compare their states, and the checksum that this one had; zeros without one.</param>
    public void Recovered(PartitionReplica replica, bool isSpoiled, (LogIndex Index, ulong Checksum) compared)
    {
        if (isSpoiled)
        {
            Begin(replica, isFinal: false);
            return;
        }

        marks.Recovered(replica.Group);
        if (compared is var (index, checksum) && index > LogIndex.Zero)
        {
            replica.Comparison.Sums.NoteOwn(replica.Raft.Id, index, checksum);
        }
    }

    /// <summary>
    /// Judges what was heard, and where this node leads proposes to compare what has changed. Returns whether others must be told at once.
    /// </summary>
    public bool Tick(long nowMicros, bool isMemoryShort)
    {
        _nowMicros = nowMicros;
        bool isNews = false;
        Scrub(isMemoryShort);
        foreach (PartitionReplica replica in table.LocalReplicas)
        {
            isNews |= Judge(replica);
            if (replica.Serves && HasChanged(replica) && nowMicros - replica.Comparison.ProposedMicros >= compareMicros)
            {
                Propose(replica);
            }

            if (replica.Comparison.Quarantine is { IsOnDisk: false, IsBeingWritten: false } quarantine)
            {
                marks.Set(replica, quarantine);
            }
        }

        return isNews;
    }

    /// <summary>What others are told.</summary>
    /// <param name="all">Whether they may have missed what was told before.</param>
    public IEnumerable<StateReport> Describe(bool all)
    {
        foreach (PartitionReplica replica in table.LocalReplicas)
        {
            Comparison comparison = replica.Comparison;
            if (comparison.ToldOf != comparison.Sums.Own.Index)
            {
                (comparison.ToldOf, comparison.ToldSinceMicros) = (comparison.Sums.Own.Index, _nowMicros);
            }

            bool isNews = comparison.ToldOf > LogIndex.Zero
                ? all || _nowMicros - comparison.ToldSinceMicros < ToldMicros
                : replica.IsCurrent && IsCompared(replica);
            bool isIndexing = replica.Machine.State.Indexes.IsBuilding;
            if (!replica.IsSound || isNews || isIndexing)
            {
                yield return new StateReport
                {
                    Group = replica.Group.Value,
                    Replica = replica.Raft.Id.Value,
                    Index = comparison.Sums.Own.Index.Value,
                    Checksum = comparison.Sums.Own.Checksum,
                    IsQuarantined = comparison.Quarantine is not null,
                    AwaitsFrom = replica is { IsLoading: false, Raft.AwaitsState: true } ? replica.Raft.Applied.Next.Value : 0,
                    IsLoading = replica.IsLoading,
                    IsIndexing = isIndexing,
                };
            }
        }
    }

    /// <summary>Another node told of its replicas.</summary>
    public void Hear(IEnumerable<StateReport> reports)
    {
        foreach (StateReport report in reports)
        {
            if (report.Group == 0 || table.LocalReplica(new GroupId(report.Group).Partition) is not { } replica)
            {
                continue;
            }

            if (report.Index > 0)
            {
                replica.Comparison.Sums.Note(new ReplicaId(report.Replica), new LogIndex(report.Index), report.Checksum);
            }

            if (replica.Serves && !report.IsLoading && replica.Raft.Configuration.Contains(new ReplicaId(report.Replica)))
            {
                Help(replica, report);
            }
        }
    }

    /// <summary>A snapshot took the place of a replica's state.</summary>
    public void Installed(PartitionReplica replica)
    {
        Comparison comparison = replica.Comparison;
        comparison.Sums.Clear();
        comparison.DamagedAt = LogIndex.Zero;
        if (comparison.Quarantine is { IsFinal: false })
        {
            comparison.Quarantine = null;
            comparison.Rebuilds = DiffersAgain(comparison) ? comparison.Rebuilds + 1 : 1;
            comparison.RebuiltMicros = _nowMicros;
            marks.Clear(replica.Group);
        }
    }

    /// <summary>What an operator has to know.</summary>
    public IEnumerable<NodeProblem> FindProblems(NodeId self) => StateProblems.Find(
        self, table.LocalReplicas, replica => _nowMicros - replica.Comparison.ToldSinceMicros >= ToldMicros, replica => DiffersAgain(replica.Comparison));

    private bool DiffersAgain(Comparison comparison) => comparison.Rebuilds > 0 && _nowMicros - comparison.RebuiltMicros < SoonMicros;

    private static bool IsCompared(PartitionReplica replica) =>
        replica.Raft.Configuration.Voters.Count + replica.Raft.Configuration.Learners.Count > 1;

    private static bool HasChanged(PartitionReplica replica) =>
        (IsCompared(replica) || HasShrunk(replica)) && replica.Machine.State.Checksum != replica.Comparison.Sums.Own.Checksum;

    /// <summary>
    /// The entry of a comparison also records in the log that the entries before it are committed. A lone replica needs that after
    /// deletions, or the next start would hold the deleted data of all partitions until their elections.
    /// </summary>
    private static bool HasShrunk(PartitionReplica replica) => replica.PeakMemoryBytes - replica.MemoryBytes >= MinShrinkBytes;

    /// <summary>Looks for what changed in memory by itself, in one replica after the other.</summary>
    private void Scrub(bool isMemoryShort)
    {
        if (table.LocalReplicas.Count > 0)
        {
            PartitionReplica replica = table.LocalReplicas[_scrubbed % table.LocalReplicas.Count];
            KeyspaceState state = replica.Machine.State;
            ulong before = state.Checksum;
            if (state.Scrub(ScrubBytes, isMemoryShort) && ++_scrubbed % table.LocalReplicas.Count == 0)
            {
                PausesUntilMicros = _nowMicros + PauseMicros;
            }

            if (state.Checksum != before && IsCompared(replica))
            {
                replica.Comparison.DamagedAt = replica.StateIndex;
                replica.Comparison.Sums.ForgetOwn();
                snapshots.Cancel(replica);
                sender.NotTaken(replica);
            }
        }
    }

    private bool Judge(PartitionReplica replica)
    {
        // While a snapshot is about to be installed, consensus is ahead of the state.
        if (!replica.IsSound
            || replica.StateIndex != replica.Raft.Applied
            || !replica.Comparison.Sums.TakeNews()
            || replica.Comparison.Sums.Judge(replica.Raft.Configuration) is not { } judged)
        {
            return false;
        }

        if (judged.Index > replica.Comparison.DamagedAt && judged.ChecksumVerdict.Agreeing.Contains(replica.Raft.Id))
        {
            replica.Comparison.DamagedAt = LogIndex.Zero;
        }

        if (!judged.ChecksumVerdict.Odd.Contains(replica.Raft.Id) && !(judged.ChecksumVerdict.IsSplit && replica.Comparison.IsDamaged))
        {
            return false;
        }

        Begin(replica, isFinal: DiffersAgain(replica.Comparison) && replica.Comparison.Rebuilds >= MostRebuilds);
        return true;
    }

    private void Begin(PartitionReplica replica, bool isFinal)
    {
        var quarantine = new Quarantine(isFinal);
        replica.Comparison.Quarantine = quarantine;
        snapshots.Cancel(replica);
        sender.StopSending(replica);
        router.Waiters.Leave(replica);
        if (!isFinal)
        {
            replica.Raft.DiscardState();
        }

        marks.Set(replica, quarantine);
        table.MarkDirty(replica);
    }

    /// <summary>Gives the state of this leader to a replica that awaits one, and has one compared that never was since it got its state or started.</summary>
    private void Help(PartitionReplica leader, StateReport report)
    {
        var replica = new ReplicaId(report.Replica);
        var from = new LogIndex(report.AwaitsFrom);
        if (from == LogIndex.Zero)
        {
            leader.Raft.WithdrawState(replica);
            if (report.Index == 0 && _nowMicros - leader.Comparison.ProposedMicros >= compareMicros)
            {
                Propose(leader);
            }
        }
        else if (leader.StateIndex >= from)
        {
            leader.Raft.OfferState(replica, from);
            table.MarkDirty(leader);
        }
        else if (leader.Raft.LastIndex < from)
        {
            // Nobody writes, so there is no later state than the one that differed.
            Propose(leader);
        }
    }

    private void Propose(PartitionReplica leader)
    {
        Comparison comparison = leader.Comparison;
        if (comparison.Proposed.Term == leader.Raft.Term && comparison.Proposed.Index > leader.Raft.Applied)
        {
            return;
        }

        _command.ResetWrittenCount();
        CommandCodec.Encode(Command.Compare(), _command);
        if (leader.Propose(_command.WrittenSpan, out EntryId proposed) == ProposeResult.Accepted)
        {
            (comparison.Proposed, comparison.ProposedMicros) = (proposed, _nowMicros);
            table.MarkDirty(leader);
        }
    }
}
