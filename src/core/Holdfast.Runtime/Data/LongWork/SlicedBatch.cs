using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Data.LongWork;

/// <summary>
/// The long queries of a read-only batch. They run in slices, on their keys as they were when the rest of the batch was read.
/// </summary>
internal sealed class SlicedBatch : ISlicedRead
{
    // Queries on the same keys take turns in one call, so that there is only one copy of those keys.
    private readonly Dictionary<byte[], LongCall> _calls = new(BytesComparer.Instance);
    private readonly Queue<(int Index, LongCall Call, byte[] Body)> _queries = new();
    private readonly ResultBuffer _items = new();
    private readonly bool _isAtomic;
    private readonly int _maxResultBytes;
    private long _budget;
    private int _copiedItems;
    private int _copiedBytes;

    /// <summary>Takes over the operations of a <see cref="Operation.ReadBatch"/> at these ascending indexes.</summary>
    public SlicedBatch(PartitionMachine machine, scoped in Request batch, List<int> indexes)
    {
        _isAtomic = (batch.Flags & RequestFlags.Sequential) == RequestFlags.None;
        _maxResultBytes = machine.State.WriteResultLimit is > 0 and < Limits.MaxReplyBytes and int limit ? limit : Limits.MaxReplyBytes;
        _budget = machine.State.Calls.ReadBudget;
        ReadOnlySpan<byte> operations = batch.Value;
        for (int index = 0; _queries.Count < indexes.Count; index++)
        {
            _ = Request.TryRead(operations, out Request operation, out int used);
            operations = operations[used..];
            if (index == indexes[_queries.Count])
            {
                _queries.Enqueue((index, CallFor(machine, operation), operation.Value.ToArray()));
            }
        }
    }

    /// <inheritdoc/>
    public long WorkingBytes => _items.Capacity + _queries.Peek().Call.WorkingBytes;

    /// <inheritdoc/>
    public bool Step(ref Reply reply)
    {
        (int index, LongCall call, byte[] body) = _queries.Peek();
        if (_budget <= 0)
        {
            return FailAtLimit(StoredErrors.Explain(StoredErrors.BudgetUsed).ToArray(), index, ref reply);
        }

        if (call.IsDone)
        {
            call.Restart(body);
        }

        if (!call.Step())
        {
            return false;
        }

        _queries.Dequeue();
        _budget -= call.Work + call.Result.Length;
        if (call.Status == ApplyStatus.InvalidArgument && StoredErrors.IsLimit(call.Result))
        {
            return FailAtLimit(StoredErrors.Explain(call.Result).ToArray(), index, ref reply);
        }

        if ((long)_items.WrittenCount + call.Result.Length + reply.Payload.Length - _copiedBytes > _maxResultBytes)
        {
            return FailAtLimit(StoredErrors.ResultOverBudget(_maxResultBytes), index, ref reply);
        }

        BatchItem item = CopyItemsBefore(index, reply.Payload);
        if (_isAtomic && call.Status != ApplyStatus.Applied)
        {
            PartitionMachine.SetResult(call.Status, call.Result, ref reply);
            (reply.Flags, reply.Number, reply.Revision) = (ReplyFlags.None, index, item.Revision);
            return true;
        }

        item.Fault = PartitionMachine.FaultOf(call.Status);
        item.Payload = call.Result;
        item.WriteHeader(_items.GetSpan(BatchItem.HeaderBytes));
        _items.Advance(BatchItem.HeaderBytes);
        call.MoveResultTo(_items);
        if (_queries.Count > 0)
        {
            return false;
        }

        _items.Write(reply.Payload[_copiedBytes..]);
        reply.Payload = _items.WrittenSpan;
        SharedArrays.Add(_items.Take());
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (LongCall call in _calls.Values)
        {
            call.Dispose();
        }
    }

    private static bool FailAtLimit(byte[] detail, int index, ref Reply reply)
    {
        (reply.Fault, reply.Outcome, reply.Flags, reply.Number) = (FaultCode.ValueTooLarge, Outcome.NotApplied, ReplyFlags.None, index);
        reply.Payload = detail;
        return true;
    }

    private LongCall CallFor(PartitionMachine machine, scoped in Request query)
    {
        _ = CallBody.TryRead(query.Value, out CallBody body);
        var keys = new ArrayBufferWriter<byte>();
        ArgumentReader names = body.Arguments;
        for (int i = 0; i < body.KeyCount; i++)
        {
            ReadOnlySpan<byte> name = names.Next();
            keys.Write(BitConverter.GetBytes(name.Length));
            keys.Write(name);
        }

        var byKeys = _calls.GetAlternateLookup<ReadOnlySpan<byte>>();
        if (!byKeys.TryGetValue(keys.WrittenSpan, out LongCall? call))
        {
            byKeys[keys.WrittenSpan] = call = machine.BeginLongQuery(query);
        }

        return call;
    }

    // Returns the item at the index, which has no result yet.
    private BatchItem CopyItemsBefore(int index, ReadOnlySpan<byte> items)
    {
        ReadOnlySpan<byte> rest = items[_copiedBytes..];
        for (; _copiedItems < index; _copiedItems++)
        {
            _ = BatchItem.TryRead(ref rest, out _);
        }

        _items.Write(items[_copiedBytes..^rest.Length]);
        _ = BatchItem.TryRead(ref rest, out BatchItem item);
        (_copiedItems, _copiedBytes) = (index + 1, items.Length - rest.Length);
        return item;
    }
}
