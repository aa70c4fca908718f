using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Removes the keys, hash fields, sessions and tokens whose deadlines have passed, a bounded number for each log entry.</summary>
internal sealed class ExpirySweep(KeyspaceState keyspace, ChangeHistory history)
{
    /// <summary>
    /// Each removal changes a hash's revision and so restarts the scripts that use it. A hash whose fields keep expiring is therefore swept
    /// only once in this many ms. Part of what the log means: never changes.
    /// </summary>
    private const ulong FieldSweepMs = 100;

    /// <summary>The earliest deadline of anything that is stored; zero if there is none.</summary>
    public ulong NextDeadlineMs =>
        Earlier(Earlier(FirstKey is { IsNone: false } key ? key.DeadlineMs : 0, FirstFieldMs), keyspace.Sessions.NextDeadlineMs);

    private RecordTable Table => keyspace.Table;

    // Nothing expires while a transaction covers all keys.
    private Record FirstKey => keyspace.Locks.HoldsRange ? Record.None : Table.FirstToExpire;

    private ulong FirstFieldMs => keyspace.Locks.HoldsRange ? 0 : Table.Fields.FirstMs;

    private bool HasDueKey => FirstKey is { IsNone: false } key && key.IsPast(keyspace.TimeMs);

    private bool HasDueField => FirstFieldMs is > 0 and var deadlineMs && deadlineMs <= keyspace.TimeMs
        && (deadlineMs <= keyspace.TimeMs - (keyspace.TimeMs % FieldSweepMs) || !HasFieldsDueSoon(Table.Fields.First));

    /// <summary>Applies an advance. Keys go in the order of their deadlines and names, each with a revision of its own.</summary>
    public void Advance(uint limit, ref ApplyResult result)
    {
        keyspace.Expired.IsSweeping = true;
        (long left, long bytes) = (limit, KeyspaceState.MaxAdvanceBytes);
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
            history.Causes.Declare(new ChangeCause(KeyEvent.HExpired));
            if (hash.IsPast(keyspace.TimeMs))
            {
                RemoveHash(hash, ref left, ref bytes);
                result.Deleted++;
            }
            else
            {
                _ = keyspace.TryOpen(new CallKey(hash.Slot, hash.Key), KeyType.Hash, out HashEdit edit);
                edit.RemoveExpired(ref left, ref bytes);
                keyspace.EndEdits(keyspace.Frame.Edits, ApplyStatus.Applied);
            }
        }

        keyspace.Expired.IsSweeping = false;
        for (; left > 0 && bytes > 0 && keyspace.Sessions.TryRemoveExpired(keyspace.TimeMs, out int removed); left--)
        {
            bytes -= removed;
        }

        result.Revision = keyspace.Revision;
        result.More = HasDueKey || HasDueField || keyspace.Sessions.HasExpired(keyspace.TimeMs);
    }

    private static ulong Earlier(ulong first, ulong second) => first == 0 || second == 0 ? first | second : Math.Min(first, second);

    private bool HasFieldsDueSoon(Record hash)
    {
        var deadlines = FieldDeadlines.Of(hash);
        return deadlines.CountDue(keyspace.TimeMs + FieldSweepMs) > deadlines.CountDue(keyspace.TimeMs);
    }

    // Watches get an edit with as many of the fields as the budgets allow, and then the deletion, which covers the others.
    private void RemoveHash(Record hash, ref long left, ref long bytes)
    {
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(KeyType.Hash, log);
        ItemCursor fields = FieldDeadlines.Of(hash).From(0);
        for (; left > 0 && bytes > 0 && fields.MoveNext() && fields.Index < hash.Collection.Count; left--)
        {
            EditLog.Add(new EditItem { Step = EditStep.Expire, Name = fields.Current[FieldDeadlines.DeadlineSize..] }, log);
            bytes -= fields.Current.Length;
        }

        // A snapshot may still need the record with its old revision.
        Record edited = Table.Records.Clone(hash);
        edited.Revision = keyspace.NextRevision();
        history.AddEdit(edited, log.WrittenSpan, keyspace.TimeMs);
        Table.Records.Free(edited);
        Remove(hash, ChangeKind.Delete);
    }

    private void Remove(Record record, ChangeKind kind)
    {
        keyspace.Expired.CountRecord(record);
        keyspace.NoteRemoval(kind, keyspace.NextRevision(), record.Key);
        keyspace.Remove(Table.PlaceOf(record), record, show: false);
    }
}
