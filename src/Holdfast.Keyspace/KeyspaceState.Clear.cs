using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Changing many keys.</content>
public sealed partial class KeyspaceState
{
    private const int ClearBatch = 128;

    /// <summary>Where recent flushes and deletions by prefix started, for the restore points of backups.</summary>
    public RecentDeletions Deletions { get; } = new();

    // Work is bounded by the keys looked at, spared ones included.
    private void Clear(in Command command, ref ApplyResult result)
    {
        Revision bound = command.Bound == Revision.None ? Revision : command.Bound;
        Span<Record> doomed = stackalloc Record[ClearBatch];
        Record lastSpared = Record.None;
        uint left = command.Limit;
        Revision before = Revision;
        long keys = Count;
        bool revisionPerKey = (command.Flags & CommandFlags.RevisionPerKey) != CommandFlags.None;
        TreeCursor cursor = _state.Seek(command.Key, exclusive: false);
        while (left > 0 && cursor.Current.IsBefore(command.End))
        {
            int count = 0;
            for (; left > 0 && count < ClearBatch && cursor.Current.IsBefore(command.End); left--, cursor.MoveNext())
            {
                if (cursor.Current.Revision <= bound && cursor.Current.Type != KeyType.Space)
                {
                    doomed[count++] = cursor.Current;
                }
                else
                {
                    lastSpared = cursor.Current;
                }
            }

            foreach (Record record in doomed[..count])
            {
                Delete(_state.PlaceOf(record), record, revisionPerKey || Revision == before ? NextRevision() : Revision, ref result);
            }

            // What lies before the last spared key is gone or spared, and that key's record is still there to seek by.
            cursor = lastSpared.IsNone ? _state.Seek(command.Key, exclusive: false) : _state.Seek(lastSpared.Key, exclusive: true);
        }

        result.Revision = Revision;
        result.Bound = bound;
        result.More = cursor.Current.IsBefore(command.End);
        result.NextKey = result.More ? ClearPosition.Of(cursor.Current.Key, command.Key, hasDeleted: Revision != before) : default;
        if (command.Bound == Revision.None)
        {
            RecordDeletion(BulkDeletionKind.Clear, command.Key, before, keys, transaction: default);
        }
    }

    // Deletes the keys of one database, or of all if it is null.
    private void Flush(int? database, TransactionId transaction, ref ApplyResult result)
    {
        (Revision before, long keys) = (Revision, Count);
        if (database is { } number)
        {
            Flush(number, ref result);
            byte[] scope = Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));
            RecordDeletion(BulkDeletionKind.FlushDatabase, scope, before, keys, transaction);
        }
        else
        {
            Flush(ref result);
            RecordDeletion(BulkDeletionKind.FlushAll, [], before, keys, transaction);
        }
    }

    private void RecordDeletion(BulkDeletionKind kind, ReadOnlySpan<byte> scope, Revision before, long keys, TransactionId transaction)
    {
        byte[] start = scope[..Math.Min(scope.Length, BulkDeletion.MaxScopeBytes)].ToArray();
        Deletions.Add(new BulkDeletion(kind, start, before.Value, TimeMs, keys, transaction) { HasDeleted = Revision != before });
    }

    internal void Delete(KeyPlace place, Record record, Revision revision, ref ApplyResult result)
    {
        Meter.Add(WorkMeter.TreeSteps);
        result.Deleted += IsPast(record) ? 0 : 1;
        NoteRemoval(ChangeKind.Delete, revision, record.Key);
        Remove(place, record, show: false);
    }

    // At once where no other database has keys; else key by key.
    private void Flush(int database, ref ApplyResult result)
    {
        if (_state.Databases.KeysIn(database) == _state.Count)
        {
            Flush(ref result);
        }
        else
        {
            DatabaseFlush.Run(this, database, ref result);
        }
    }

    private void Flush(ref ApplyResult result)
    {
        if (_state.Spaces > 0)
        {
            DatabaseFlush.RunAll(this, ref result);
            return;
        }

        result.Deleted = _state.Count;
        if (_state.Count > 0)
        {
            NoteRemoval(ChangeKind.Flush, NextRevision(), []);
            _state.Loan?.Recall();
            LeaveEndedCuts();
            RecordTable flushed = _state;
            _state = new RecordTable(_arena, _hasher, _history.Chains);
            LeaveToReaders(flushed);
        }

        result.Revision = Revision;
    }

    // A snapshot walk, cuts and long calls go on with the state that a flush took from under them.
    private void LeaveToReaders(RecordTable flushed)
    {
        if (_walk is { Keys.IsDetached: false } walk)
        {
            walk.Keys.Detach();
            flushed.Readers++;
        }

        foreach (KeyspaceCut cut in _cuts.Values.Where(cut => cut.Left is null))
        {
            cut.Left = flushed;
            flushed.Readers++;
        }

        flushed.Readers += _longCalls.Count(call => call.Table == flushed);
        if (flushed.Readers == 0)
        {
            _history.Chains.KeepAll(flushed.Heap);
            _leftBehind.Enqueue(flushed.Heap);
        }
        else
        {
            _history.Chains.Leave(flushed.Heap);
            _left.Add(flushed);
        }
    }

    private void EndReading(RecordTable left)
    {
        if (--left.Readers == 0)
        {
            _history.Chains.KeepAllOfLeft(left.Heap);
            _left.Remove(left);
            _leftBehind.Enqueue(left.Heap);
        }
    }
}
