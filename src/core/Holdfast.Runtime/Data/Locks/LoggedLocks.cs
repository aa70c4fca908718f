using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Locks;

/// <summary>
/// The locks of prepared transactions, as the leader's log has them. A key is locked from the moment that its prepare is proposed, so no
/// conflicting write gets behind that entry. A new leader learns the locks from its state, and from the entries that it has not applied.
/// </summary>
/// <param name="replica">The partition's replica.</param>
/// <param name="onRelease">Called when locks may have ended.</param>
internal sealed class LoggedLocks(PartitionReplica replica, Action onRelease)
{
    private readonly ProposedLocks _proposed = new();

    // Their finish is in the log. New entries come after it, but reads still see the state before it.
    private readonly HashSet<TransactionId> _finishing = [];

    // Thousands of waiting requests can meet the same holder in one turn.
    private readonly Dictionary<TransactionAge, PartitionId?> _homes = [];
    private Term _term;
    private LogIndex? _unknownUntil;
    private bool _awaitsHandOver;

    /// <summary>Whether no key is locked.</summary>
    public bool IsEmpty => !HasUnknownKeys && _proposed.Names.IsEmpty && Applied.IsEmpty;

    /// <summary>
    /// Whether all keys count as locked, because an entry that is not applied yet may lock any: a flush, a hand-over, or an earlier
    /// leader's command in pieces.
    /// </summary>
    public bool HasUnknownKeys
    {
        get
        {
            if (_term != replica.Raft.Term)
            {
                BeginTerm();
            }

            return _unknownUntil is not null;
        }
    }

    /// <summary>Whether the log may have a hand-over that is not applied yet. No write to a key may be proposed then.</summary>
    public bool AwaitsHandOver => HasUnknownKeys && _awaitsHandOver;

    private NameLocks Applied => replica.Machine.State.Locks;

    /// <summary>False if <c>FindHolder</c> would find nothing, whatever the key.</summary>
    public bool HasHolderBesides(TransactionId own, bool isForLog) =>
        _proposed.Names.HasHolderBesides(own, Ignored(isForLog)) || Applied.HasHolderBesides(own, Ignored(isForLog));

    /// <summary>The age of the oldest transaction whose lock conflicts with reading or writing a key; null if there is none.</summary>
    /// <param name="key">The key.</param>
    /// <param name="writes">Whether the key is to be written.</param>
    /// <param name="own">A transaction that doesn't count.</param>
    /// <param name="isForLog">Whether the request is logged, and so comes after all finishes that are proposed.</param>
    public TransactionAge? FindHolder(ReadOnlySpan<byte> key, bool writes, TransactionId own = default, bool isForLog = false) =>
        RequestAges.Older(
            _proposed.Names.OldestInTheWay(key, writes, own, Ignored(isForLog)),
            Applied.OldestInTheWay(key, writes, own, Ignored(isForLog)));

    /// <summary>The same for a range of keys. An empty end is no bound.</summary>
    public TransactionAge? FindHolder(
        ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool writes, TransactionId own = default, bool isForLog = false) =>
        RequestAges.Older(
            _proposed.Names.OldestInTheWay(start, end, writes, own, Ignored(isForLog)),
            Applied.OldestInTheWay(start, end, writes, own, Ignored(isForLog)));

    /// <summary>The home partition of a holder, if that has no leader. The lock then can't end until it has one.</summary>
    public PartitionId? FindLostHome(TransactionAge? holder, PartitionAvailability availability)
    {
        if (holder is not { } age || !availability.HasDoubts)
        {
            return null;
        }

        if (!_homes.TryGetValue(age, out PartitionId? home))
        {
            _homes.Add(age, home = FindHome(age));
        }

        return home is { } partition && availability.IsInDoubt(partition) ? home : null;
    }

    /// <summary>Whether a request is a prepare whose transaction has already been aborted here.</summary>
    public bool IsAborted(in Request request) => request.Operation == Operation.Prepare
        && replica.Machine.State.TryFind(StepRequest.BodyOf(request).Id, out TransactionNote note) && note.Kind == TransactionNoteKind.Over;

    /// <summary>
    /// A prepare locks its keys from here on, and a finish frees them for later entries. A flush locks them until it is applied, because
    /// it may then keep them locked (<see cref="KeyspaceState.IsFlushing"/>).
    /// </summary>
    public void OnProposed(ReadOnlySpan<byte> command)
    {
        if (!StoredNames.TryFindStep(command, out CommandKind kind, out TransactionBody body))
        {
            bool movesSlots = CommandCodec.MovesSlots(command);
            _unknownUntil = movesSlots || CommandCodec.IsFlush(command) ? replica.Raft.LastIndex : _unknownUntil;
            _awaitsHandOver |= movesSlots;
        }
        else if (kind == CommandKind.Prepare || (kind == CommandKind.Decide && body.Is(TransactionFlags.Flushes)))
        {
            _proposed.Hold(command, body);
        }
        else if (kind == CommandKind.Finish && !_proposed.Names.WritesRange(body.Id) && !Applied.WritesRange(body.Id))
        {
            _finishing.Add(body.Id);
            onRelease();
        }
    }

    /// <summary>A step was applied, so the state now has its locks, if any.</summary>
    public void OnApplied(TransactionId id)
    {
        _proposed.Release(id);
        _finishing.Remove(id);
        _homes.Clear();
        onRelease();
    }

    /// <summary>The state has reached an entry.</summary>
    public void OnReached(LogIndex index)
    {
        if (index >= _unknownUntil)
        {
            (_unknownUntil, _awaitsHandOver) = (null, false);
            onRelease();
        }
    }

    private HashSet<TransactionId>? Ignored(bool isForLog) => isForLog ? _finishing : null;

    private PartitionId? FindHome(TransactionAge age)
    {
        KeyspaceState state = replica.Machine.State;
        foreach (TransactionId id in state.OpenTransactions)
        {
            if (Applied.IsHolder(id) && state.TryFind(id, out TransactionNote note) && note.Body.Age == age)
            {
                return note.Body.Home;
            }
        }

        return null;
    }

    // The entries of earlier leaders may still be committed.
    private void BeginTerm()
    {
        // A candidate has the term already, but only its log as a leader counts.
        _term = replica.IsLeader ? replica.Raft.Term : default;
        (_unknownUntil, _awaitsHandOver) = (null, false);
        _proposed.Clear();
        _finishing.Clear();
        _homes.Clear();
        if (!replica.IsLeader || replica.StateIndex >= replica.Raft.LastIndex)
        {
            return;
        }

        foreach (ref readonly Entry entry in replica.Raft.EntriesFrom(replica.StateIndex.Next).Span)
        {
            if (entry.Kind == EntryKind.Command)
            {
                OnProposed(replica.Machine.State.Resolve(entry).Data.Span);
            }
            else if (entry.CompletesCommand())
            {
                (_unknownUntil, _awaitsHandOver) = (entry.Id.Index, true);
            }
        }
    }
}
