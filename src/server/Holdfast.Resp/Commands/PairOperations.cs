using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>
/// Turns the pairs of MSET and MSETNX into operations. A small command has one for each key. A large command has one call for all
/// keys, which saves a header and a result for each key.
/// </summary>
internal static class PairOperations
{
    /// <summary>Encodes the writes, after checks that all keys are absent if <paramref name="ifAbsent"/>. False if too large.</summary>
    public static bool TryEncode(scoped in RespCommand command, bool ifAbsent, out Request batch, out int count)
    {
        count = command.Count / 2 * (ifAbsent ? 2 : 1);
        if (count <= Limits.MaxSmallBatchOperations)
        {
            batch = new Request { Operation = Operation.Batch, Key = command[1] };
            batch.Value = EncodeEach(command, count, headerBytes: batch.EncodedBytes);
            return !batch.Value.IsEmpty;
        }

        var calls = new PooledBuffer(leastBytes: 0, keptBytes: 0);
        bool fits = (!ifAbsent || TryAddCall(command, Function.Absent, calls)) && TryAddCall(command, Function.MSet, calls);
        batch = fits ? new Request { Operation = Operation.Batch, Key = command[1], Value = calls.Take().Span } : default;
        count = ifAbsent ? 2 : 1;
        calls.Clear();
        return fits;
    }

    // The values follow all keys.
    private static bool TryAddCall(in RespCommand command, Function function, PooledBuffer operations)
    {
        (int keys, int perKey) = (command.Count / 2, function == Function.MSet ? 2 : 1);
        long size = CallBody.HeaderBytes;
        for (int i = 0; i < keys * perKey; i++)
        {
            size += CallBodyWriter.SizeOf(command[ArgumentAt(i, keys)]);
        }

        var call = new Request { Operation = function.Operation(), Key = command[1] };
        if (operations.Written.Length + call.EncodedBytes + size > Limits.MaxBatchBytes)
        {
            return false;
        }

        Range header = operations.SkipHeader(call.EncodedBytes);
        var writer = new CallBodyWriter(operations.GetSpan((int)size), function, keys, keys * perKey);
        for (int i = 0; i < keys * perKey; i++)
        {
            writer.Add(command[ArgumentAt(i, keys)]);
        }

        operations.Advance((int)size);
        call.Value = operations.Reopen(header);
        call.Write(operations);
        operations.RequireInPlace(call.Value);
        return true;
    }

    private static int ArgumentAt(int index, int keys) => 1 + (2 * (index % keys)) + (index / keys);

    private static long Measure(in RespCommand command, int count)
    {
        long bytes = 0;
        for (int i = 0; i < count; i++)
        {
            bytes += OperationAt(command, count, i).EncodedBytes;
        }

        return bytes;
    }

    // The values are copied once: huge operations are shared, and the request is encoded around them. Empty if they are too large.
    private static ArraySegment<byte> EncodeEach(in RespCommand command, int count, int headerBytes)
    {
        long bytes = Measure(command, count);
        if (bytes > Limits.MaxBatchBytes)
        {
            return default;
        }

        ArraySegment<byte> operations = SharedArrays.Allocate((int)bytes, headerBytes);
        var output = new FixedBuffer(operations);
        for (int i = 0; i < count; i++)
        {
            OperationAt(command, count, i).Write(output);
        }

        SharedArrays.Add(operations);
        return operations;
    }

    private static Request OperationAt(scoped in RespCommand command, int count, int index)
    {
        int checks = count - (command.Count / 2);
        int key = 1 + (2 * (index < checks ? index : index - checks));
        return index < checks
            ? new Request { Operation = Operation.Check, Flags = RequestFlags.IfAbsent, Key = command[key] }
            : new Request { Operation = Operation.Put, Key = command[key], Value = command[key + 1] };
    }
}
