using Holdfast.Buffers;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>Copies the results of a batch's operations into the payload of one reply, at once or in slices.</summary>
internal sealed class ItemJoin(ReadOnlyMemory<byte>[] items)
{
    private readonly ResultBuffer _joined = new();
    private int _next;

    /// <summary>Copies at most so many more bytes. True once all are copied.</summary>
    public bool Step(int maxBytes)
    {
        if (_joined.Capacity == 0)
        {
            _joined.GetSpan(items.Sum(static item => item.Length));
        }

        while (_next < items.Length && maxBytes > 0)
        {
            int bytes = Math.Min(items[_next].Length, maxBytes);
            _joined.Append(items[_next].Span[..bytes]);
            items[_next] = items[_next][bytes..];
            _next += items[_next].IsEmpty ? 1 : 0;
            maxBytes -= bytes;
        }

        return _next == items.Length;
    }

    /// <summary>Copies the rest, and hands over the payload. A huge one is shared.</summary>
    public ReadOnlyMemory<byte> Finish()
    {
        Step(int.MaxValue);
        ArraySegment<byte> joined = _joined.Take();
        SharedArrays.Add(joined);
        return joined;
    }
}
