using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Durability.Space;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>This node's replica of one group: its consensus state, and what the engine keeps beside it.</summary>
internal abstract class Replica(GroupId group, RaftNode raft)
{
    private LogIndex? _heardCommit;

    /// <summary>The group.</summary>
    public GroupId Group => group;

    /// <summary>The number under which the log and the snapshots hold it.</summary>
    public GroupId StoredAs { get; } = StoredGroup.Of(group, raft.Id);

    /// <summary>Consensus.</summary>
    public RaftNode Raft => raft;

    /// <summary>Whether the engine has it on its list of replicas with something to do.</summary>
    public bool IsDirty { get; set; }

    /// <summary>Whether this node gave it up: what still comes for it means nothing.</summary>
    public bool IsGone { get; set; }

    /// <summary>The tick at which <see cref="TickSchedule"/> takes it; the largest number when it has no place there.</summary>
    public long ScheduledTick { get; set; } = long.MaxValue;

    /// <summary>Where the newest durable snapshot is; zero when there is none.</summary>
    public LogIndex SnapshotIndex { get; set; }

    /// <summary>The followers that the log on disk may be kept for, even if that snapshot covers it.</summary>
    public LaggingFollower[] LaggingFollowers { get; set; } = [];

    /// <summary>How much was written to the log since that snapshot, in bytes.</summary>
    public long LoggedBytes { get; set; }

    /// <summary>The highest <see cref="MemoryBytes"/> that was seen since that snapshot. The next start needs as much again.</summary>
    public long PeakMemoryBytes { get; set; }

    /// <summary>Where the newest snapshot was when the log after it was last written again; null when it never was.</summary>
    public LogIndex? RewrittenAfter { get; set; }

    /// <summary>How many restarts of its log, each at a snapshot, are not durable yet.</summary>
    public int LogRestarts { get; set; }

    /// <summary>The last term and vote that were written, to write again when a segment is to be freed.</summary>
    public HardState WrittenState { get; set; }

    /// <summary>Whether a leader told this process a commit index that is since applied: then the replica is up to date enough to serve.</summary>
    public bool IsCurrent { get; private set; }

    /// <summary>When this replica last knew a leader, in the engine's time; zero when it never did.</summary>
    public long LastLedMicros { get; set; }

    /// <summary>The last term that this replica saw, and how many terms in a row it has seen start without a leader.</summary>
    public (Term Last, int Count) LeaderlessTerms { get; set; } = (raft.Term, 0);

    /// <summary>When this replica last became leader, in the engine's time.</summary>
    public long LeaderSinceMicros { get; set; }

    /// <summary>
    /// When this replica last led, in the engine's time; null while it does. One that begins has led until then, for all that this
    /// process knows.
    /// </summary>
    public long? LedUntilMicros { get; set; }

    /// <summary>The last index that the state shows, also between two entries that are applied together. Consensus is ahead of it from when a snapshot is stored until it is installed.</summary>
    public LogIndex StateIndex { get; set; } = raft.Applied;

    /// <summary>The last entry proposed to raise the feature level; another follows if it is lost with its term.</summary>
    public EntryId LastRaise { get; set; }

    /// <summary>The last configuration that was told to other nodes at once.</summary>
    public LogIndex ToldMembersAt { get; set; }

    /// <summary>Whether the node held nothing of the group when the replica began here.</summary>
    public bool BeganEmpty { get; set; }

    /// <summary>Whether what it lacks says nothing yet of what the group has.</summary>
    public bool IsFilling => BeganEmpty && !IsCurrent;

    /// <summary>Whether this node leads the group.</summary>
    public bool IsLeader => raft.Role == RoleKind.Leader;

    /// <summary>Whether another thread still builds its state. It votes and acknowledges, but applies and serves nothing.</summary>
    public virtual bool IsLoading => false;

    /// <summary>Whether its state is there and can be trusted, as far as is known.</summary>
    public virtual bool IsSound => true;

    /// <summary>Whether snapshots of its state may be kept, for itself alone where that is not sound.</summary>
    public virtual bool MaySnapshot => true;

    /// <summary>The bytes of the state, as users count them.</summary>
    public abstract long StateBytes { get; }

    /// <summary>The memory that the state uses, in bytes.</summary>
    public virtual long MemoryBytes => StateBytes;

    /// <summary>The bytes that a snapshot would hold, about.</summary>
    public virtual long SnapshotBytes => StateBytes;

    /// <summary>Proposes one of the engine's own commands.</summary>
    public virtual ProposeResult Propose(ReadOnlySpan<byte> command, out EntryId entry) => raft.Propose(command, out entry);

    /// <summary>Applies committed entries, in order.</summary>
    public virtual void Apply(ReadOnlySpan<Entry> committed)
    {
        foreach (ref readonly Entry entry in committed)
        {
            Apply(entry);
            StateIndex = entry.Id.Index;
        }
    }

    /// <summary>Applies one committed entry.</summary>
    protected abstract void Apply(in Entry entry);

    /// <summary>Begins to write the state out.</summary>
    public abstract OutgoingState BeginSnapshot();

    /// <summary>A leader, perhaps this replica, knows the log to be committed up to an index. The first such word is the one to catch up with, or the last while it was loading.</summary>
    public void HearCommit(LogIndex commit)
    {
        if (commit > LogIndex.Zero)
        {
            _heardCommit = IsLoading ? commit : _heardCommit ?? commit;
        }
    }

    /// <summary>Looks whether the replica has caught up with what a leader told it.</summary>
    public void ObserveProgress() => IsCurrent |= !IsLoading && raft.Leader is not null && StateIndex >= _heardCommit;
}

/// <summary>A state that is being written in pieces, as it was at one moment.</summary>
internal abstract class OutgoingState : IDisposable
{
    /// <summary>The memory that is held only because changes since that moment must not show, in bytes.</summary>
    public virtual long HeldBytes => 0;

    /// <summary>Writes about so many bytes more; true when the state is complete.</summary>
    public abstract bool Step(int maxBytes, System.Buffers.IBufferWriter<byte> output);

    /// <inheritdoc/>
    public abstract void Dispose();
}
