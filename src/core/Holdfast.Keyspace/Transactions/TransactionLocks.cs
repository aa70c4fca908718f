using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Locks the keys of prepared transactions, and keeps those keys from expiring while they are locked. Both happen on demand: the names
/// are read from a transaction's note when a query needs them, and a key is suspended when it is the next to expire.
/// </summary>
internal sealed class TransactionLocks
{
    private readonly TableSet _tables;
    private readonly KeyspaceClock _clock;
    private readonly SessionTable _sessions;

    // The locked keys that were taken out of the order of deadlines. Only these are looked up when their locks are released.
    private readonly HashSet<byte[]> _suspended = new(BytesComparer.Instance);

    public TransactionLocks(TableSet tables, KeyspaceClock clock, SessionTable sessions)
    {
        (_tables, _clock, _sessions) = (tables, clock, sessions);
        Names = new NameLocks(HoldNoted);
    }

    public NameLocks Names { get; }

    /// <inheritdoc cref="KeyspaceState.IsReadable"/>
    public bool IsReadable(ReadOnlySpan<byte> key)
    {
        if (Names.IsEmpty || Names.OldestInTheWay(key, writes: true) is null)
        {
            return true;
        }

        // A key that a transaction has read still exists for it, even after its deadline.
        Record record = _tables.Current.FindByName(key);
        return Names.OldestInTheWay(key, writes: false) is null
            && (record.IsNone || !(_clock.IsPast(record) || record.HasDueFields(_clock.ActingMs)));
    }

    /// <summary>Whether another transaction holds a lock that this one needs.</summary>
    public bool Conflicts(in TransactionBody body)
    {
        if (Names.IsEmpty)
        {
            return false;
        }

        var search = new LockSearch(Names, body.Id);
        StoredNames.Visit(body, ref search);
        return search.IsLocked;
    }

    /// <summary>Locks the names of a prepared transaction. Its note must stay until <see cref="Unlock"/>.</summary>
    public void Lock(in TransactionBody body)
    {
        if (StoredNames.MayDefer(body))
        {
            Names.Defer(body.Id, body.Age);
        }
        else
        {
            StoredNames.Hold(Names, body);
        }
    }

    public void Unlock(TransactionId id)
    {
        if (_suspended.Count == 0)
        {
            Names.Release(id);
            return;
        }

        IReadOnlyList<byte[]> names = Names.NamesOf(id);
        Names.Release(id);
        foreach (byte[] name in names)
        {
            if (!Names.IsHeld(name, out _) && _suspended.Remove(name) && _tables.Current.FindByName(name) is { IsNone: false } record)
            {
                _tables.Current.Resume(record);
            }
        }
    }

    /// <summary>Suspends locked keys until neither the first key nor the first hash field to expire is locked.</summary>
    public void SuspendFirstToExpire()
    {
        RecordTable table = _tables.Current;
        while (TrySuspend(table.FirstToExpire) || (!table.Fields.IsEmpty && TrySuspend(table.Fields.First)))
        {
        }
    }

    private bool TrySuspend(Record record)
    {
        if (record.IsNone || !Names.IsHeld(record.Key, out _))
        {
            return false;
        }

        _suspended.Add(record.Key.ToArray());
        _tables.Current.Suspend(record);
        return true;
    }

    private void HoldNoted(TransactionId id)
    {
        bool isNoted = _sessions.TryFind(id, out TransactionNote note);
        Invariant.Require(isNoted && note.Kind == TransactionNoteKind.Intent, "a transaction that holds locks is noted as prepared");
        StoredNames.Hold(Names, note.Body);
    }

    private struct LockSearch(NameLocks locks, TransactionId id) : INameVisitor
    {
        public bool IsLocked { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => IsLocked |= locks.OldestInTheWay(name, isWritten, id) is not null;

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) =>
            IsLocked |= locks.OldestInTheWay(start, end, isWritten, id) is not null;
    }
}
