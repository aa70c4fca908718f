using Holdfast.Buffers;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>Copies the results of a batch's operations into the payload of one reply, at once or in slices.</summary>
internal sealed class ItemJoin(ReadOnlyMemory<byte>[] items)
{
    private readonly ResultBuffer _joined = new();
    private int _next;

    /// <summary>The length of the payload.</summary>
    public long Bytes { get; } = items.Sum(static item => (long)item.Length);

    /// <summary>Copies the whole payload to a buffer of the caller, instead of <see cref="Step"/> and <see cref="Finish"/>.</summary>
    public void CopyTo(PooledBuffer output)
    {
        Span<byte> rest = output.GetSpan(checked((int)Bytes));
        foreach (ReadOnlyMemory<byte> item in items)
        {
            item.Span.CopyTo(rest);
            rest = rest[item.Length..];
        }

        output.Advance((int)Bytes);
    }

    /// <summary>Copies at most so many more bytes. True once all are copied.</summary>
    public bool Step(int maxBytes)
    {
        if (_joined.Capacity == 0)
        {
            _joined.GetSpan(checked((int)Bytes));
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
