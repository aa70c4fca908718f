using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Deletes ranges of keys, numbered databases, or all keys. Hidden keys stay.</summary>
internal sealed class BulkDeleter(RecordStore store, WorkMeter meter)
{
    private const int ClearBatch = 128;
    private const int FlushBatch = 64;

    private readonly KeyspaceClock _clock = store.Clock;

    /// <inheritdoc cref="KeyspaceState.Deletions"/>
    public RecentDeletions Recent { get; } = new();

    /// <summary>Applies <see cref="CommandKind.Clear"/>. Its limit counts all keys that are examined, even those that stay.</summary>
    public void Clear(in Command command, ref ApplyResult result)
    {
        (Revision before, long keys) = (_clock.Revision, store.Table.VisibleCount);
        Revision bound = command.Bound == Revision.None ? before : command.Bound;
        bool revisionPerKey = (command.Flags & CommandFlags.RevisionPerKey) != CommandFlags.None;
        Span<Record> batch = stackalloc Record[ClearBatch];
        ReadOnlySpan<byte> lastSpared = default;
        KeyCursor<TreeCursor> cursor = Seek(command.Key, lastSpared, bound);
        for (uint left = command.Limit; left > 0 && cursor.IsBefore(command.End); cursor = Seek(command.Key, lastSpared, bound))
        {
            int count = 0;
            for (; left > 0 && count < ClearBatch && cursor.IsBefore(command.End); left--, cursor.MoveNext())
            {
                if (cursor.TryGet(out batch[count]))
                {
                    count++;
                }
                else
                {
                    lastSpared = cursor.Position;
                }
            }

            foreach (Record record in batch[..count])
            {
                Revision revision = revisionPerKey || _clock.Revision == before ? _clock.NextRevision() : _clock.Revision;
                Delete(store.Table.PlaceOf(record), record, revision, ref result);
            }
        }

        result.Revision = _clock.Revision;
        result.Bound = bound;
        result.More = cursor.IsBefore(command.End);
        result.NextKey = result.More ? ClearPosition.Of(cursor.Position, command.Key, hasDeleted: _clock.Revision != before) : default;
        if (command.Bound == Revision.None)
        {
            AddRecent(BulkDeletionKind.Clear, command.Key, before, keys, transaction: default);
        }
    }

    /// <summary>Deletes the keys of one database, or of all if it is null.</summary>
    public void Flush(int? database, TransactionId transaction, ref ApplyResult result)
    {
        (Revision before, long keys) = (_clock.Revision, store.Table.VisibleCount);

        // The table can be replaced in one step if no record has to stay.
        if ((database is null ? keys : store.Table.Databases.KeysIn(database.Value)) == store.Table.Count)
        {
            result.Deleted = keys;
            if (keys > 0)
            {
                store.Flush();
            }
        }
        else
        {
            for (int number = database ?? 0; number <= (database ?? KeyDatabase.Count - 1); number++)
            {
                DeleteDatabase(number, ref result);
            }
        }

        result.Revision = _clock.Revision;
        byte[] scope = Encoding.ASCII.GetBytes(database?.ToString(CultureInfo.InvariantCulture) ?? "");
        AddRecent(database is null ? BulkDeletionKind.FlushAll : BulkDeletionKind.FlushDatabase, scope, before, keys, transaction);
    }

    // In key order, each key with its own revision.
    private void DeleteDatabase(int database, ref ApplyResult result)
    {
        RecordTable table = store.Table;
        Span<Record> batch = stackalloc Record[FlushBatch];
        Span<KeyPlace> places = stackalloc KeyPlace[FlushBatch];
        ReadOnlySpan<byte> lastSpared = default;
        for (long left = table.Databases.KeysIn(database); left > 0; left -= FlushBatch)
        {
            KeyCursor<TreeCursor> cursor = Seek(KeyDatabase.Prefix(database), lastSpared, _clock.Revision);
            int count = (int)Math.Min(left, FlushBatch);
            for (int i = 0; i < count; cursor.MoveNext())
            {
                Invariant.Require(cursor.IsBefore([]), "a database has as many keys as were counted");
                if (cursor.TryGet(out Record record) && KeyDatabase.Of(record.Key) == database)
                {
                    (batch[i], places[i]) = (record, table.PlaceOf(record));
                    i++;
                }
                else
                {
                    lastSpared = cursor.Position;
                }
            }

            cursor.Prefetch(FlushBatch);
            table.Hashes.Prefetch(places[..count], forWrites: true);
            for (int i = 0; i < count; i++)
            {
                Delete(places[i], batch[i], _clock.NextRevision(), ref result);
            }
        }
    }

    // Deletions invalidate cursors. All keys before the last spared one are deleted or spared, so a walk resumes after that key.
    private KeyCursor<TreeCursor> Seek(ReadOnlySpan<byte> start, ReadOnlySpan<byte> lastSpared, Revision through) =>
        KeyView.OfStored(through).Over(store.Table.Seek(lastSpared.IsEmpty ? start : lastSpared, exclusive: !lastSpared.IsEmpty));

    private void Delete(KeyPlace place, Record record, Revision revision, ref ApplyResult result)
    {
        meter.Add(WorkMeter.KeySteps);
        result.Deleted += _clock.IsPast(record) ? 0 : 1;
        store.Remove(place, record, ChangeKind.Delete, revision);
    }

    private void AddRecent(BulkDeletionKind kind, ReadOnlySpan<byte> scope, Revision before, long keys, TransactionId transaction)
    {
        byte[] start = scope[..Math.Min(scope.Length, BulkDeletion.MaxScopeBytes)].ToArray();
        bool hasDeleted = _clock.Revision != before;
        Recent.Add(new BulkDeletion(kind, start, before.Value, _clock.TimeMs, keys, transaction) { HasDeleted = hasDeleted });
    }
}
