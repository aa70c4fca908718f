using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// The flush that has taken effect, but has not deleted all of its keys yet (docs/adr/0052). Its position is a record of the session table,
/// so snapshots and checksums cover it. It locks its keys, so that clients don't see those that are left.
/// </summary>
internal sealed class PendingFlush
{
    // It is older than all transactions. They give way to it, instead of holding their other keys until it ends.
    private static readonly TransactionId Holder = new(0, ulong.MaxValue);

    private readonly SessionTable _sessions;
    private readonly NameLocks _locks;

    /// <summary>Takes over the flush that a snapshot has restored, if there is one.</summary>
    public PendingFlush(SessionTable sessions, NameLocks locks)
    {
        (_sessions, _locks) = (sessions, locks);
        if (sessions.Find(SessionKey.Flush) is { IsNone: false } stored)
        {
            Position = FlushPosition.Read(stored.Value);
            Lock(Position);
        }
    }

    /// <summary>Null if no flush is pending.</summary>
    public FlushPosition? Position { get; private set; }

    /// <summary>Starts or moves the flush, or ends it if the position is null.</summary>
    public void MoveTo(FlushPosition? next)
    {
        if (next is not null)
        {
            _sessions.Put(SessionKey.Flush, next.Encode());
            if (Position is null)
            {
                Lock(next);
            }
        }
        else if (Position is not null)
        {
            _sessions.Remove(_sessions.Find(SessionKey.Flush));
            _locks.Release(Holder);
        }

        Position = next;
    }

    private void Lock(FlushPosition flush)
    {
        if (flush.Databases.IsAll)
        {
            _locks.HoldRange(Holder, age: default, start: default, end: default, isWritten: true);
            return;
        }

        foreach ((byte[] start, byte[] end) in DatabaseRanges.Of(flush.Databases))
        {
            _locks.HoldRange(Holder, age: default, start, end, isWritten: true);
        }
    }
}
