using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>Sums a number of bytes for each proposed entry, until the log has reached that entry.</summary>
/// <param name="minBytes">Smaller amounts are ignored.</param>
internal sealed class EntryBytes(int minBytes = 1)
{
    private readonly Queue<(LogIndex Index, long Bytes)> _entries = new();
    private long _bytes;

    public void Add(LogIndex index, long bytes)
    {
        if (bytes >= minBytes)
        {
            _entries.Enqueue((index, bytes));
            _bytes += bytes;
        }
    }

    /// <summary>The bytes of the entries after an index. It forgets the others.</summary>
    public long BytesAfter(LogIndex index)
    {
        while (_entries.TryPeek(out (LogIndex Index, long Bytes) first) && first.Index <= index)
        {
            _bytes -= _entries.Dequeue().Bytes;
        }

        return _bytes;
    }

    public void Clear()
    {
        _entries.Clear();
        _bytes = 0;
    }
}
