using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>
/// Turns the pairs of MSET and MSETNX into operations. A small command has one for each key. A large command has one call for each
/// partition, which saves a header and a result for each key.
/// </summary>
internal static class PairOperations
{
    /// <summary>Encodes the writes, after checks that all keys are absent if <paramref name="ifAbsent"/>. False if too large.</summary>
    public static bool TryEncode(scoped in RespCommand command, RespSession session, bool ifAbsent, out Request batch, out int count)
    {
        count = command.Count / 2 * (ifAbsent ? 2 : 1);
        if (count <= Limits.MaxSmallBatchOperations)
        {
            batch = new Request { Operation = Operation.Batch, Key = command[1] };
            batch.Value = EncodeEach(command, count, headerBytes: batch.EncodedBytes);
            return !batch.Value.IsEmpty;
        }

        var groups = new KeyGroups(command, session.Server, step: 2);
        var calls = new PooledBuffer(leastBytes: 0, keptBytes: 0);
        bool fits = (!ifAbsent || groups.TryAddCalls(command, Function.Absent, calls))
            && groups.TryAddCalls(command, Function.MSet, calls, withValues: true);
        batch = fits ? new Request { Operation = Operation.Batch, Key = command[1], Value = calls.Take().Span } : default;
        count = groups.Count * (ifAbsent ? 2 : 1);
        return fits;
    }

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
