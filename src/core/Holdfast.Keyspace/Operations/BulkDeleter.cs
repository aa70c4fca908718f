using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Deletes ranges of keys, numbered databases, or all keys. Hidden keys stay.</summary>
internal sealed class BulkDeleter(RecordStore store, WorkMeter meter, PendingFlush pending)
{
    /// <summary>
    /// From level 18 on, the entry of a flush deletes so many keys, and later advances delete the rest.
    /// Part of what the log means: never changes.
    /// </summary>
    public const int MaxFlushedAtOnce = 1024;

    // Freeing so many bytes counts as one more key of a flush. Part of what the log means: never changes.
    private const int BytesPerKey = 16 << 10;

    private const int ClearBatch = 128;
    private const int FlushBatch = 64;

    private readonly KeyspaceClock _clock = store.Clock;

    /// <inheritdoc cref="KeyspaceState.Deletions"/>
    public RecentDeletions Recent { get; } = new();

    /// <inheritdoc cref="KeyspaceState.IsFlushing"/>
    public bool IsFlushing => pending.Position is not null;

    /// <summary>Applies <see cref="CommandKind.Clear"/>. Its limit counts all keys that are examined, even those that stay.</summary>
    public void Clear(in Command command, ref ApplyResult result)
    {
        (Revision before, long keys) = (_clock.Revision, store.Table.VisibleCount);
        SlotRange? slots = command.ClearedSlots;
        bool isLate = slots is not null && command.Bound == ClearStep.LateBound;
        Revision bound = command.Bound == Revision.None || isLate ? before : command.Bound;
        bool revisionPerKey = (command.Flags & CommandFlags.RevisionPerKey) != CommandFlags.None;
        Span<Record> batch = stackalloc Record[ClearBatch];
        ReadOnlySpan<byte> lastSpared = default;
        KeyCursor<TreeCursor> cursor = Seek(command.Key, lastSpared, bound);
        for (uint left = command.Limit; left > 0 && cursor.IsBefore(command.End); cursor = Seek(command.Key, lastSpared, bound))
        {
            int count = 0;
            for (; left > 0 && count < ClearBatch && cursor.IsBefore(command.End); left--, cursor.MoveNext())
            {
                if (cursor.TryGet(out batch[count]) && slots?.Contains(batch[count].Slot) != false)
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
                result.Deleted += Delete(store.Table.PlaceOf(record), record, revision);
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
        else if (isLate && _clock.Revision != before)
        {
            Recent.MarkDeleted(ScopeOf(command.Key));
        }
    }

    /// <summary>
    /// Applies a flush of this partition only. Its changes are a transaction in the history, so that a restore point can't split them.
    /// </summary>
    public void FlushAlone(DatabaseSet databases, ref ApplyResult result)
    {
        if (!store.Rules.HasPendingFlushes)
        {
            Flush(databases, step: default, ref result);
            return;
        }

        store.BeginTransaction();
        Flush(databases, step: default, ref result);
        store.History.EndTransaction(isWhole: !IsFlushing);
    }

    /// <summary>Deletes the keys of some databases. It may leave some of them to <see cref="Continue"/>.</summary>
    /// <param name="databases">The databases.</param>
    /// <param name="step">The transaction, whose operations follow the flush; default if there is none.</param>
    /// <param name="result">Gets the number of keys, including those that are left.</param>
    public void Flush(DatabaseSet databases, scoped TransactionBody step, ref ApplyResult result)
    {
        (Revision before, long keys) = (_clock.Revision, store.Table.VisibleCount);

        if (databases.Contains(0))
        {
            store.Catalog.Clear();
        }

        // The table can be replaced in one step if no record has to stay.
        if (KeysIn(databases) == store.Table.Count)
        {
            result.Deleted = keys;
            if (keys > 0)
            {
                store.Flush();
            }
        }
        else
        {
            long budget = store.Rules.HasPendingFlushes ? MaxFlushedAtOnce : long.MaxValue;
            TransactionId transaction = store.History.CurrentTransaction;
            var start = new FlushPosition(databases.First, databases, before, transaction, NextKey: []);
            long deleted = 0;
            if (DeleteKeys(start, budget, ref deleted) is { } rest)
            {
                deleted += KeysIn(databases);
                pending.MoveTo(rest);
                var named = new NamedKeyDeleter(this, databases);
                StoredNames.Visit(step, ref named);
            }

            result.Deleted = deleted;
        }

        result.Revision = _clock.Revision;
        byte[] scope = Encoding.ASCII.GetBytes(databases.IsAll ? "" : string.Join(", ", databases.Enumerate()));
        AddRecent(databases.IsAll ? BulkDeletionKind.FlushAll : BulkDeletionKind.FlushDatabase, scope, before, keys, step.Id);
    }

    /// <summary>Deletes up to so many more keys of the pending flush, if there is one.</summary>
    public void Continue(uint limit)
    {
        if (pending.Position is { } position)
        {
            long deleted = 0;
            store.History.BeginTransaction(position.Transaction);
            pending.MoveTo(DeleteKeys(position, limit, ref deleted));
            store.History.EndTransaction(isWhole: false);
        }
    }

    private long KeysIn(DatabaseSet databases) =>
        databases.IsAll ? store.Table.VisibleCount : databases.Enumerate().Sum(database => store.Table.Databases.KeysIn(database));

    // By database and in key order, each key with its own revision. Returns where to continue; null at the end.
    private FlushPosition? DeleteKeys(FlushPosition position, long budget, ref long deleted)
    {
        foreach (int database in position.Databases.Enumerate().Where(database => database >= position.Database))
        {
            foreach ((byte[] start, byte[] end) in store.Table.Databases.KeysIn(database) > 0 ? DatabaseRanges.Of(database) : [])
            {
                bool hasBegun = database == position.Database && position.NextKey.AsSpan().SequenceCompareTo(start) > 0;
                if (DeleteRange(hasBegun ? position.NextKey : start, end, position.Bound, ref budget, ref deleted) is { } next)
                {
                    return position with { Database = database, NextKey = next };
                }
            }
        }

        return null;
    }

    // Returns the key at which the budget was used up; null at the end.
    private byte[]? DeleteRange(byte[] start, byte[] end, Revision bound, ref long budget, ref long deleted)
    {
        RecordTable table = store.Table;
        Span<Record> batch = stackalloc Record[FlushBatch];
        Span<KeyPlace> places = stackalloc KeyPlace[FlushBatch];
        ReadOnlySpan<byte> lastSpared = default;
        KeyCursor<TreeCursor> cursor = Seek(start, lastSpared, bound);
        for (; budget > 0 && cursor.IsBefore(end); cursor = Seek(start, lastSpared, bound))
        {
            int count = 0;
            for (; budget > 0 && count < FlushBatch && cursor.IsBefore(end); cursor.MoveNext())
            {
                if (cursor.TryGet(out Record record))
                {
                    (batch[count], places[count]) = (record, table.PlaceOf(record));
                    count++;
                    budget -= 1 + (record.PayloadBytes / BytesPerKey);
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
                deleted += Delete(places[i], batch[i], _clock.NextRevision());
            }
        }

        return cursor.IsBefore(end) ? cursor.Position.ToArray() : null;
    }

    private void DeleteIfStored(ReadOnlySpan<byte> key)
    {
        if (store.Table.FindByName(key) is var record && KeyView.IsVisible(record))
        {
            Delete(store.Table.PlaceOf(record), record, _clock.NextRevision());
        }
    }

    // Deletions invalidate cursors. All keys before the last spared one are deleted or spared, so a walk resumes after that key.
    private KeyCursor<TreeCursor> Seek(ReadOnlySpan<byte> start, ReadOnlySpan<byte> lastSpared, Revision through) =>
        KeyView.OfStored(through).Over(store.Table.Seek(lastSpared.IsEmpty ? start : lastSpared, exclusive: !lastSpared.IsEmpty));

    // Returns 1, or 0 if the key had expired.
    private int Delete(KeyPlace place, Record record, Revision revision)
    {
        meter.Add(WorkMeter.KeySteps);
        int deleted = _clock.IsPast(record) ? 0 : 1;
        store.Remove(place, record, ChangeKind.Delete, revision);
        return deleted;
    }

    private static byte[] ScopeOf(ReadOnlySpan<byte> scope) => scope[..Math.Min(scope.Length, BulkDeletion.MaxScopeBytes)].ToArray();

    private void AddRecent(BulkDeletionKind kind, ReadOnlySpan<byte> scope, Revision before, long keys, TransactionId transaction)
    {
        bool hasDeleted = _clock.Revision != before;
        Recent.Add(new BulkDeletion(kind, ScopeOf(scope), before.Value, _clock.TimeMs, keys, transaction) { HasDeleted = hasDeleted });
    }

    // The operations that follow a flush in its transaction must not find their keys.
    private readonly struct NamedKeyDeleter(BulkDeleter deleter, DatabaseSet databases) : INameVisitor
    {
        public void Visit(ReadOnlySpan<byte> name, bool isWritten)
        {
            if (databases.Contains(KeyDatabase.Of(name)))
            {
                deleter.DeleteIfStored(name);
            }
        }

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
            // Listings run only in the trial, before the flush.
        }
    }
}
