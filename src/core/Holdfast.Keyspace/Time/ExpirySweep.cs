using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Removes the keys, hash fields, sessions and tokens whose deadlines have passed, a bounded number for each log entry.</summary>
internal sealed class ExpirySweep(RecordStore store, CallScope scope, SessionTable sessions, TransactionLocks locks)
{
    /// <summary>An advance ends once it has removed this many bytes. Part of what the log means: never changes.</summary>
    public const long MaxAdvanceBytes = 4 << 20;

    /// <summary>
    /// Each removal changes a hash's revision and so restarts the scripts that use it. A hash whose fields keep expiring is therefore swept
    /// only once in this many ms. Part of what the log means: never changes.
    /// </summary>
    private const ulong FieldSweepMs = 100;

    /// <summary>The bytes of an expired hash's fields that are listed despite the budgets. Log replay depends on this value.</summary>
    private const int MinFieldListBytes = 256 << 10;

    /// <summary>The earliest deadline of anything that is stored; zero if there is none.</summary>
    public ulong NextDeadlineMs =>
        Earlier(Earlier(FirstKey is { IsNone: false } key ? key.DeadlineMs : 0, FirstFieldMs), sessions.NextDeadlineMs);

    /// <summary>Whether the last advance reached its limit before it had removed everything. Not replicated.</summary>
    public bool IsBehind { get; private set; }

    private ulong TimeMs => store.Clock.TimeMs;

    private RecordTable Table => store.Table;

    // On a standby, the primary decides whether a key expires or was renewed in time.
    private bool MaySweep => store.Fence.Writer == 0 && TrySkipLockedKeys();

    private Record FirstKey => MaySweep ? Table.FirstToExpire : Record.None;

    private ulong FirstFieldMs => MaySweep ? Table.Fields.FirstMs : 0;

    // Zero, for no field deadline, wraps around to after all times.
    private bool HasPastDeadline => (Table.FirstToExpire is { IsNone: false } key && key.DeadlineMs <= TimeMs)
        || Table.Fields.FirstMs - 1 < TimeMs;

    private bool HasDueKey => FirstKey is { IsNone: false } key && key.IsPast(TimeMs);

    private bool HasDueField => FirstFieldMs is > 0 and var deadlineMs && deadlineMs <= TimeMs
        && (deadlineMs <= TimeMs - (TimeMs % FieldSweepMs) || !HasFieldsDueSoon(Table.Fields.First));

    /// <summary>Applies an advance. Keys go in the order of their deadlines and names, each with a revision of its own.</summary>
    public void Advance(uint limit, ref ApplyResult result)
    {
        store.Expired.IsSweeping = true;
        (long left, long bytes) = (limit, MaxAdvanceBytes);
        for (; left > 0 && bytes > 0 && HasDueKey; left--)
        {
            Record key = FirstKey;
            bytes -= key.PayloadBytes;
            Remove(key, ChangeKind.Expire);
            result.Deleted++;
        }

        while (left > 0 && bytes > 0 && HasDueField)
        {
            Record hash = Table.Fields.First;
            bytes -= hash.Key.Length;
            store.History.Causes.Declare(new ChangeCause(KeyEvent.HExpired));
            if (hash.IsPast(TimeMs))
            {
                RemoveHash(hash, ref left, ref bytes);
                result.Deleted++;
            }
            else
            {
                _ = scope.TryOpen(new CallKey(hash.Slot, hash.Key), KeyType.Hash, out HashEdit edit);
                edit.RemoveExpired(ref left, ref bytes);
                scope.EndEdits(ApplyStatus.Applied);
            }
        }

        store.Expired.IsSweeping = false;
        for (; left > 0 && bytes > 0 && sessions.TryRemoveExpired(TimeMs, out int removed); left--)
        {
            bytes -= removed;
        }

        result.Revision = store.Clock.Revision;
        result.More = IsBehind = HasDueKey || HasDueField || sessions.HasExpired(TimeMs);
    }

    private static ulong Earlier(ulong first, ulong second) => first == 0 || second == 0 ? first | second : Math.Min(first, second);

    // Locks matter only once some deadline has passed. False if a transaction covers a range of keys: nothing expires then.
    private bool TrySkipLockedKeys()
    {
        if (locks.Names.IsEmpty || !HasPastDeadline)
        {
            return true;
        }

        if (locks.Names.HoldsRange())
        {
            return false;
        }

        locks.SuspendFirstToExpire();
        return true;
    }

    private bool HasFieldsDueSoon(Record hash)
    {
        var deadlines = FieldDeadlines.Of(hash);
        return deadlines.CountDue(TimeMs + FieldSweepMs) > deadlines.CountDue(TimeMs);
    }

    // Watches get an edit with as many of the fields as the budgets allow, and then the deletion, which covers the others.
    private void RemoveHash(Record hash, ref long left, ref long bytes)
    {
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(KeyType.Hash, log);
        ItemCursor fields = FieldDeadlines.Of(hash).From(0);
        int minLogBytes = store.Rules.ListsExpiredFields ? MinFieldListBytes : 0;
        long unlisted = hash.Collection.Count;
        for (; unlisted > 0 && ((left > 0 && bytes > 0) || log.WrittenCount < minLogBytes) && fields.MoveNext(); left--, unlisted--)
        {
            EditLog.Add(new EditItem { Step = EditStep.Expire, Name = fields.Current[FieldDeadlines.DeadlineSize..] }, log);
            bytes -= fields.Current.Length;
        }

        // A snapshot may still need the record with its old revision.
        Record edited = Table.Records.Clone(hash);
        edited.Revision = store.Clock.NextRevision();
        store.History.AddEdit(edited, log.WrittenSpan, TimeMs);
        Table.Records.Free(edited);
        if (unlisted > 0 && minLogBytes > 0)
        {
            store.History.AddUnlistedFields(hash.Key, TimeMs);
        }

        Remove(hash, ChangeKind.Delete);
    }

    private void Remove(Record record, ChangeKind kind)
    {
        store.Expired.CountRecord(record);
        store.Remove(Table.PlaceOf(record), record, kind, store.Clock.NextRevision());
    }
}
