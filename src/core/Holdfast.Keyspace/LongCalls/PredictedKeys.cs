using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>
/// The collections as the earlier operations of a batch will leave them, so that its long calls can run ahead. They share their blocks
/// with the stored ones. A wrong prediction only costs time, because a call's inputs are compared with the keys before its result is used.
/// </summary>
/// <remarks>Only the removal of a string is predicted. A key that gets a string instead of a collection counts as absent.</remarks>
internal sealed class PredictedKeys : IDisposable
{
    // No stored record has this revision.
    private static readonly Revision Predicted = new(1UL << 56);

    private readonly CallScope _scope;
    private readonly ulong _actingMs;
    private readonly Dictionary<byte[], Record> _records = new(BytesComparer.Instance);

    public PredictedKeys(CallScope scope, ulong actingMs)
    {
        (_scope, _actingMs, Table) = (scope, actingMs, scope.Store.Tables.Acquire());
        scope.CopyHolders.Add(this);
    }

    /// <summary>The table that has its records and blocks, and all other keys.</summary>
    public RecordTable Table { get; }

    /// <summary>Whether a key holds what a call has read: the same revision, or the content that was predicted.</summary>
    public static bool Matches(Record read, Record now) => read.IsNone || now.IsNone ? read.IsNone && now.IsNone
        : read.Revision == Predicted ? read.HasDeadline == now.HasDeadline && CollectionItems.AreSame(read, now)
        : read.Revision == now.Revision;

    /// <summary>A key's record; none if the key is absent or has expired.</summary>
    public Record Find(in CallKey key) =>
        !_records.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key.Key, out Record record) ? Table.FindLive(key, _actingMs)
        : record.IsNone || record.IsPast(_actingMs) ? Record.None
        : record;

    /// <summary>Whether a key meets the condition of an operation.</summary>
    public bool Meets(in Command operation) =>
        operation.Condition.IsMetBy(Find(new CallKey(operation.Slot, operation.Key)) is { IsNone: false } key ? key.Revision : default);

    /// <summary>Takes the effect of an operation that is not a call.</summary>
    public void Apply(in Command operation)
    {
        var key = new CallKey(operation.Slot, operation.Key);
        Record record = Find(key);
        if (record.IsNone || record.IsHidden || (operation.ReturnsOldValue && !IsString(record)) || !Meets(operation))
        {
            return;
        }

        switch (operation.Kind)
        {
            case CommandKind.Put when !IsString(record):
            case CommandKind.Delete:
                Set(key.Key, Record.None);
                break;
            case CommandKind.Expire:
                ulong deadlineMs = operation.Lifetime.DeadlineAt(_actingMs, record.DeadlineMs);
                if (operation.DeadlineCondition.IsMetBy(record.DeadlineMs, deadlineMs)
                    && (!IsString(record) || operation.Lifetime.IsPast(_actingMs)))
                {
                    Set(key, record, deadlineMs);
                }

                break;
            case CommandKind.Copy or CommandKind.Rename:
                Copy(record, operation);
                break;
            default:
                break;
        }
    }

    /// <summary>Takes the effect of a call that is done. The call keeps its edits.</summary>
    public void Apply(LongCall call)
    {
        Invariant.Require(call.Table == Table, "blocks are shared only within a table");
        Span<byte> buffer = stackalloc byte[CollectionEdit.MostEmbedded];
        foreach (CollectionEdit edit in call.Status == ApplyStatus.Applied ? call.Frame.Edits.Open : [])
        {
            if (!edit.IsChanged || !edit.IsKept || edit.Type.IsHidden() || !_scope.Store.IsValidKey(edit.Key))
            {
                continue;
            }

            var key = new CallKey(edit.Slot, edit.Key);
            if (edit.Count == 0)
            {
                Set(key.Key, Record.None);
            }
            else
            {
                Set(key, edit.Type, edit.IsLarge, edit.WriteValue(buffer), edit.DeadlineAfter(Find(key)));
            }
        }
    }

    /// <summary>Frees the records.</summary>
    public void Dispose()
    {
        if (_scope.CopyHolders.Remove(this))
        {
            foreach (Record record in _records.Values.Where(static record => !record.IsNone))
            {
                Table.Records.Free(record);
            }

            _records.Clear();
            _scope.Store.Tables.Release(Table);
        }
    }

    private static bool IsString(Record record) => record.Type == KeyType.String;

    private void Copy(Record source, in Command operation)
    {
        var destination = new CallKey(operation.EndSlot, operation.End);
        if (!_scope.Store.IsValidKey(operation.End) || operation.End.SequenceEqual(operation.Key)
            || ((operation.Flags & CommandFlags.IfDestinationAbsent) != CommandFlags.None && !Find(destination).IsNone))
        {
            return;
        }

        Set(destination, source, source.DeadlineMs);
        if (operation.Kind == CommandKind.Rename)
        {
            Set(operation.Key, Record.None);
        }
    }

    private void Set(in CallKey key, Record source, ulong deadlineMs)
    {
        if (IsString(source))
        {
            Set(key.Key, Record.None);
        }
        else
        {
            Set(key, source.Type, source.IsTree, source.Value, deadlineMs);
        }
    }

    private void Set(in CallKey key, KeyType type, bool isTree, scoped ReadOnlySpan<byte> value, ulong deadlineMs)
    {
        Record record = Table.Records.Create(key.Slot, key.Key, value.Length);
        value.CopyTo(record.Resize(value.Length));
        record.Become(type, isTree);
        (record.Revision, record.DeadlineMs) = (Predicted, deadlineMs);
        RecordHeap.Share(record);
        Set(key.Key, record);
    }

    private void Set(ReadOnlySpan<byte> key, Record record)
    {
        var byKey = _records.GetAlternateLookup<ReadOnlySpan<byte>>();
        if (byKey.TryGetValue(key, out Record old) && !old.IsNone)
        {
            Table.Records.Free(old);
        }

        byKey[key] = record;
    }
}
