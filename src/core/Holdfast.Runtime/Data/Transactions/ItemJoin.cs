using Holdfast.Buffers;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>Copies the results of a batch's operations into the payload of one reply.</summary>
internal static class ItemJoin
{
    /// <summary>Returns the payload. A huge one is shared.</summary>
    public static ReadOnlyMemory<byte> Of(ReadOnlyMemory<byte>[] items)
    {
        var output = new ResultBuffer();
        output.GetSpan(items.Sum(static item => item.Length));
        foreach (ReadOnlyMemory<byte> item in items)
        {
            output.Append(item.Span);
        }

        ArraySegment<byte> joined = output.Take();
        SharedArrays.Add(joined);
        return joined;
    }
}
