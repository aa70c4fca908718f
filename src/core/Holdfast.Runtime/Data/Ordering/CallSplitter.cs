using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>
/// Turns a request of <see cref="Lane.Split"/> into a batch, which alone can span partitions, and that batch's reply into its own. A call
/// that treats each key separately, such as MGET, becomes a call for each partition. Any other call stays whole (docs/adr/0057).
/// </summary>
internal readonly struct CallSplitter(SlotLayout layout, PartitionBy partitionBy)
{
    /// <summary>The tables for a call with more arguments are not on the stack.</summary>
    private const int MaxStackItems = 256;

    /// <summary>Whether an operation, which needn't be valid, is a call that treats each of several keys separately.</summary>
    public static bool IsSeparable(in Request operation)
    {
        if (operation.Operation is not (Operation.Call or Operation.Query) || !CallBody.HasHeader(operation.Value))
        {
            return false;
        }

        int keys = CallBody.KeyCountOf(operation.Value);
        int arguments = CallBody.FunctionOf(operation.Value) switch
        {
            Function.MGet or Function.Exists or Function.Touch or Function.Del or Function.Absent => keys,
            Function.JsonMGet => keys + 1,
            Function.MSet => 2 * keys,
            _ => 0,
        };
        return keys > 1 && CallBody.ArgumentCountOf(operation.Value) == arguments && CallBody.TryRead(operation.Value, out _);
    }

    /// <summary>Whether a batch has such a call.</summary>
    public static bool HasSeparable(ReadOnlySpan<byte> operations)
    {
        for (; Request.TryRead(operations, out Request operation, out int used) == OperationStatus.Done; operations = operations[used..])
        {
            if (IsSeparable(operation))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The batch for a request. Its operations are in <paramref name="output"/>, which must be empty.</summary>
    public Request Split(in Request request, bool needsRevisions, PooledBuffer output)
    {
        if (request.Operation == Operation.Batch)
        {
            ReadOnlySpan<byte> rest = request.Value;
            for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
            {
                Write(operation, output);
            }

            // A malformed end must still get the batch refused.
            output.Write(rest);
            return request with { Value = output.Written };
        }

        Write(new Request { Operation = request.Operation, Key = request.Key, Value = request.Value }, output);

        // A sequential batch keeps the text of an operation's error, but it would apply the other calls of a write.
        bool isWrite = request.Operation.IsWrite();
        return new Request
        {
            Operation = Operation.Batch,
            Id = request.Id,
            Key = request.Key,
            Value = output.Written,
            Argument = request.Argument,
            Revision = request.Revision,
            Fingerprint = request.Fingerprint,
            Flags = (isWrite && IsSeparable(request) ? RequestFlags.None : RequestFlags.Sequential)
                | (isWrite ? RequestFlags.None : request.Flags & UseMeasures.NoTouch)
                | (needsRevisions ? RequestFlags.None : RequestFlags.WithoutRevisions),
        };
    }

    /// <summary>Encodes the reply to a request, from that of its batch. The output must be empty.</summary>
    public void Join(in Request request, in Reply reply, PooledBuffer output)
    {
        if (reply.Fault != FaultCode.None)
        {
            long index = request.Operation == Operation.Batch ? IndexBeforeSplit(request.Value, reply.Number) : reply.Number;
            (reply with { Number = index }).Write(output);
            return;
        }

        // The payload is built where the reply will have it, which saves a copy. It is no longer than the results of the parts.
        ReadOnlySpan<byte> items = reply.Payload;
        output.GetSpan(Reply.HeaderBytes + items.Length);
        Range header = output.SkipHeader(Reply.HeaderBytes);
        if (request.Operation != Operation.Batch)
        {
            Reply own = TakeReply(request, ref items, output);
            _ = output.Reopen(header);
            (own with { Id = reply.Id, ServedBy = reply.ServedBy, Partition = reply.Partition }).Write(output);
            return;
        }

        var result = new PooledBuffer(leastBytes: 256, keptBytes: 0);
        ReadOnlySpan<byte> rest = request.Value;
        for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            TakeItem(operation, ref items, result).Write(output);
            result.Clear();
        }

        // The results of its messages follow.
        output.Write(items);
        (reply with { Payload = output.Reopen(header) }).Write(output);
    }

    /// <summary>Takes the results of a call from those of a batch or pack. The payload may be appended to the buffer.</summary>
    public Reply TakeReply(scoped in Request call, scoped ref ReadOnlySpan<byte> items, PooledBuffer result) =>
        ItemReply.Of(TakeItem(call, ref items, result), call.Operation);

    /// <summary>The most bytes that the operations for a call can have.</summary>
    public int MaxBytesOf(in Request call)
    {
        int shared = CallBody.FunctionOf(call.Value) == Function.JsonMGet ? call.Value.Length : 0;
        int calls = IsSeparable(call) ? Math.Min(CallBody.KeyCountOf(call.Value), layout.Owners.Count) : 0;
        return calls == 0 ? call.EncodedBytes : (2 * call.Value.Length) + (calls * (Request.HeaderBytes + CallBody.HeaderBytes + shared));
    }

    private static int EndOfPartition(ReadOnlySpan<KeyPlace> keys, int start)
    {
        int end = start + 1;
        while (end < keys.Length && keys[end].Partition == keys[start].Partition)
        {
            end++;
        }

        return end;
    }

    private void Write(in Request operation, PooledBuffer output)
    {
        if (!IsSeparable(operation))
        {
            operation.Write(output);
            return;
        }

        var call = CallBody.Read(operation.Value);
        int count = call.ArgumentCount;
        Span<Range> all = count <= MaxStackItems ? stackalloc Range[count] : new Range[count];
        ArgumentReader reader = call.Arguments;
        for (int i = 0; i < all.Length; i++)
        {
            ReadOnlySpan<byte> argument = reader.Next();
            all[i] = operation.Value.Overlaps(argument, out int at) ? at..(at + argument.Length) : default;
        }

        Span<KeyPlace> keys = count <= MaxStackItems ? stackalloc KeyPlace[call.KeyCount] : new KeyPlace[call.KeyCount];
        Span<Range> arguments = count <= MaxStackItems ? stackalloc Range[count] : new Range[count];
        SortKeys(call, keys);
        for (int start = 0, end; start < keys.Length; start = end)
        {
            end = EndOfPartition(keys, start);
            int taken = 0;

            // The values of MSET follow its keys. The path of JSON.MGET is for all keys.
            for (int offset = 0; offset + keys.Length <= all.Length; offset += keys.Length)
            {
                for (int i = start; i < end; i++)
                {
                    arguments[taken++] = all[offset + keys[i].Index];
                }
            }

            Span<Range> shared = all[^(all.Length % keys.Length)..];
            shared.CopyTo(arguments[taken..]);
            WriteCall(operation, end - start, arguments[..(taken + shared.Length)], output);
        }
    }

    private static void WriteCall(in Request whole, int keys, scoped ReadOnlySpan<Range> arguments, PooledBuffer output)
    {
        int size = CallBody.HeaderBytes;
        foreach (Range argument in arguments)
        {
            size += CallBodyWriter.SizeOf(whole.Value[argument]);
        }

        var call = new Request { Operation = whole.Operation, Flags = whole.Flags, Key = whole.Value[arguments[0]] };
        Range header = output.SkipHeader(call.EncodedBytes);
        var writer = new CallBodyWriter(output.GetSpan(size)[..size], CallBody.FunctionOf(whole.Value), keys, arguments.Length);
        foreach (Range argument in arguments)
        {
            writer.Add(whole.Value[argument]);
        }

        output.Advance(size);
        call.Value = output.Reopen(header);
        call.Write(output);
        output.RequireInPlace(call.Value);
    }

    private BatchItem TakeItem(scoped in Request operation, scoped ref ReadOnlySpan<byte> items, PooledBuffer output)
    {
        if (!IsSeparable(operation))
        {
            return PackRules.TakeItem(ref items);
        }

        var call = CallBody.Read(operation.Value);
        Span<KeyPlace> keys = call.KeyCount <= MaxStackItems ? stackalloc KeyPlace[call.KeyCount] : new KeyPlace[call.KeyCount];
        SortKeys(call, keys);
        ReadOnlySpan<byte> all = items;
        int valueCount = call.Function is Function.MGet or Function.JsonMGet ? keys.Length : 0;
        Span<Range> values = valueCount <= MaxStackItems ? stackalloc Range[valueCount] : new Range[valueCount];
        BatchItem joined = default;
        long? count = null;
        for (int start = 0, end; start < keys.Length; start = end)
        {
            end = EndOfPartition(keys, start);
            BatchItem item = PackRules.TakeItem(ref items);
            joined = joined.Fault == FaultCode.None ? item with { Flags = item.Flags | joined.Flags } : joined;
            var result = new ResultReader(item.Payload);
            if (joined.Fault != FaultCode.None || !result.TryRead(out ResultNode first))
            {
                continue;
            }

            count = first.Kind == ResultKind.Integer ? count.GetValueOrDefault() + first.Number : count;
            for (int i = start, itemEnd = all.Length - items.Length; i < end && values.Length > 0; i++)
            {
                int from = itemEnd - result.Remaining;
                Invariant.Require(result.TryRead(out _), "a call on many keys has a value for each");
                values[keys[i].Index] = from..(itemEnd - result.Remaining);
            }
        }

        return joined.Fault != FaultCode.None || (count is null && values.Length == 0)
            ? joined
            : joined with { Payload = WriteResult(count, values, all[..^items.Length], output) };
    }

    private static ReadOnlySpan<byte> WriteResult(
        long? count, scoped ReadOnlySpan<Range> values, scoped ReadOnlySpan<byte> items, PooledBuffer output)
    {
        int start = output.Written.Length;
        output.GetSpan(items.Length);
        if (count is { } sum)
        {
            new ResultWriter(output).Integer(sum);
        }
        else
        {
            new ResultWriter(output).Array(values.Length);
            foreach (Range value in values)
            {
                output.Append(items[value]);
            }
        }

        return output.Written[start..];
    }

    private long IndexBeforeSplit(ReadOnlySpan<byte> operations, long index)
    {
        for (int i = 0; index >= 0 && Request.TryRead(operations, out Request operation, out int used) == OperationStatus.Done; i++)
        {
            index -= IsSeparable(operation) ? CountPartitions(CallBody.Read(operation.Value)) : 1;
            if (index < 0)
            {
                return i;
            }

            operations = operations[used..];
        }

        return index;
    }

    private int CountPartitions(in CallBody call)
    {
        var keys = new KeyPlace[call.KeyCount];
        SortKeys(call, keys);
        return keys.DistinctBy(static key => key.Partition).Count();
    }

    // The keys of a partition keep their order, so the last value of a repeated key wins.
    private void SortKeys(scoped in CallBody call, scoped Span<KeyPlace> keys)
    {
        ArgumentReader reader = call.Arguments;
        for (int i = 0; i < keys.Length; i++)
        {
            keys[i] = new KeyPlace(layout.PartitionOf(SlotHash.Of(reader.Next(), partitionBy)).Value, i);
        }

        keys.Sort();
    }

    private readonly record struct KeyPlace(uint Partition, int Index) : IComparable<KeyPlace>
    {
        public int CompareTo(KeyPlace other) => Partition != other.Partition ? Partition.CompareTo(other.Partition) : Index - other.Index;
    }
}
