using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Data.LongWork;

/// <summary>
/// The commands of one replica that take too long for a turn of the engine (docs/adr/0052). The leader runs a long write before it proposes
/// it. Otherwise it runs ahead of its entry, and later entries wait for it. Long reads run beside each other, and beside writes.
/// </summary>
internal sealed class ReplicaWork(PartitionReplica replica)
{
    // Each has a thread and a growing result. Further reads wait, and still show the state as it was when they came.
    private const int MaxRunningReads = 4;

    private readonly List<LongRead> _reads = [];
    private LogIndex _lookedAhead;
    private bool _isWriting;
    private bool _isTurnOfIndexes;
    private bool _wantsPause;
    private bool _isPaused;
    private int _slices;

    /// <summary>The engine's scheduler, once the replica is one of its groups.</summary>
    public LongWorkScheduler Scheduler { get; set; } = null!;

    /// <summary>The long writes that are not proposed yet.</summary>
    public EarlyRuns Early { get; } = new(replica);

    /// <summary>The writes that are being proposed in pieces.</summary>
    public LargeWrites Large { get; } = new(replica);

    public IndexWork Indexes { get; } = new(replica);

    public int ReadCount => _reads.Count + Indexes.SearchCount;

    /// <summary>Whether <see cref="RunSlice"/> has something to do.</summary>
    public bool NeedsSlices => !replica.IsGone && (HasRequests || Indexes.NeedsSlices);

    /// <summary>Whether a client waits for the next slice.</summary>
    public bool HasRequests => HasCommands || Indexes.SearchCount > 0;

    /// <summary>Whether its next slice would only build an index.</summary>
    public bool OnlyBuilds => !replica.IsGone && Indexes.OnlyBuilds && !HasCommands;

    /// <summary>The working memory of each call that gets slices now.</summary>
    public IEnumerable<long> WorkingBytes => _reads.Take(MaxRunningReads).Select(static read => read.WorkingBytes)
        .Append(_isWriting ? replica.Machine.State.Lookahead.WorkingBytes : Large.NeedsSlices ? 0 : Early.WorkingBytes);

    private bool HasCommands => _isWriting || _reads.Count > 0 || Early.NeedsSlices || Large.NeedsSlices;

    /// <summary>
    /// Whether the next entry may be applied now. If not, it waits for a later turn or for its long calls, and consensus delivers it again.
    /// </summary>
    /// <param name="entry">The entry.</param>
    /// <param name="isAssembled">Whether its command came in pieces, and so has an array of its own.</param>
    public bool MayApply(in Entry entry, bool isAssembled)
    {
        if (Scheduler.IsTurnUsedUp)
        {
            _wantsPause = true;
            return false;
        }

        if (entry.Kind == EntryKind.Piece || entry.Data.Length >= WorkProgress.LargeBytes)
        {
            Scheduler.Progress.Note();
        }

        if (entry.Kind != EntryKind.Command || entry.Id.Index == _lookedAhead)
        {
            return true;
        }

        ReadOnlySpan<byte> command = entry.Data.Span;
        if (EarlyRuns.IsNotice(command))
        {
            Scheduler.Progress.Note();
            return true;
        }

        CommandLookahead? early = Early.Take(entry.Id);
        CommandLookahead lookahead = replica.Machine.State.Lookahead;
        lookahead.MayReply = replica.Writes.Count > 0;
        bool hasWork = isAssembled ? lookahead.BeginInPlace(entry.Data, early) : lookahead.Begin(command, early);
        early?.Clear();
        if (!hasWork)
        {
            return true;
        }

        _lookedAhead = entry.Id.Index;
        _isWriting = _wantsPause = true;
        return false;
    }

    /// <summary>
    /// Called once consensus knows what was applied. Stops the delivery of entries if the last ones were not all taken, and schedules an
    /// early run that waited for them.
    /// </summary>
    public void AfterApply()
    {
        Large.Update();
        Early.DropIfDeposed();
        if (Early.NeedsSlices)
        {
            Scheduler.Add(this);
        }

        if (!_wantsPause)
        {
            return;
        }

        (_wantsPause, _isPaused) = (false, _isWriting);
        replica.Raft.PauseApply();
        if (_isPaused)
        {
            Scheduler.Add(this);
        }
        else
        {
            Scheduler.Defer(replica);
        }
    }

    /// <summary>Lets consensus deliver entries again, unless a long write is still running.</summary>
    public void ResumeIfReady(GroupSet groups)
    {
        if (_isPaused && !_isWriting)
        {
            _isPaused = false;
            replica.Raft.ResumeApply();
            groups.MarkDirty(replica);
        }
    }

    /// <summary>Takes over a read that has turned out to be long.</summary>
    public void Add(LongRead read)
    {
        if (read.Search is { } search)
        {
            Indexes.Add(read, search);
        }
        else
        {
            _reads.Add(read);
        }

        Scheduler.Add(this);
    }

    /// <summary>Runs one slice. Writes get every other one, since others wait for them.</summary>
    /// <returns>The replica, if a request that waits there can now be proposed.</returns>
    public PartitionReplica? RunSlice(GroupSet groups, long nowMicros)
    {
        _isTurnOfIndexes = Indexes.NeedsSlices && !(_isTurnOfIndexes && HasCommands);
        if (_isTurnOfIndexes)
        {
            Indexes.RunSlice(nowMicros);
            return null;
        }

        _slices = (_slices + 1) % (2 * MaxRunningReads);
        bool isTurnOfWrites = _reads.Count == 0 || _slices % 2 == 0;
        if (isTurnOfWrites && _isWriting)
        {
            CommandLookahead write = replica.Machine.State.Lookahead;
            _isWriting = !(Scheduler.MayGrow(write.WorkingBytes) && write.Step());
        }
        else if (isTurnOfWrites && Large.NeedsSlices)
        {
            if (Large.RunSlice(groups, nowMicros))
            {
                replica.Locks.Wake();
                return replica;
            }
        }
        else if (isTurnOfWrites && Early.NeedsSlices)
        {
            if (Early.RunSlice(groups, nowMicros))
            {
                replica.Locks.Wake();
                return replica;
            }
        }
        else if (_slices / 2 % _reads.Count is var index && Scheduler.MayGrow(_reads[index].WorkingBytes)
            && _reads[index].Step(replica.Messages))
        {
            _reads.RemoveAt(index);
        }

        return null;
    }

    /// <summary>The state goes, or can't be trusted any more.</summary>
    public void Abort()
    {
        Large.DropAll();
        Early.DropAll();
        _reads.ForEach(static read => read.Refuse());
        _reads.Clear();
        Indexes.Abort();
    }
}
