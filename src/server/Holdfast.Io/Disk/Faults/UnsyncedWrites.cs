using Holdfast.Primitives;

namespace Holdfast.Disk.Faults;

/// <summary>What was written to a file and has not reached it. One thread at a time uses it, as its file.</summary>
internal sealed class UnsyncedWrites
{
    private readonly List<(long Offset, byte[] Data)> _writes = [];

    /// <summary>Whether the file has all.</summary>
    public bool IsEmpty => _writes.Count == 0;

    /// <summary>The offset behind the last byte.</summary>
    public long End { get; private set; }

    public void Add(long offset, ReadOnlySpan<byte> data)
    {
        _writes.Add((offset, data.ToArray()));
        End = Math.Max(End, offset + data.Length);
    }

    /// <summary>Puts them over what was read from the file at an offset.</summary>
    public void CopyTo(long offset, Span<byte> read)
    {
        foreach ((long at, byte[] data) in _writes)
        {
            long from = Math.Max(at, offset);
            long to = Math.Min(at + data.Length, offset + read.Length);
            if (from < to)
            {
                data.AsSpan((int)(from - at), (int)(to - from)).CopyTo(read[(int)(from - offset)..]);
            }
        }
    }

    /// <summary>Forgets what is behind a file's new end.</summary>
    public void Cut(long length)
    {
        for (int i = _writes.Count - 1; i >= 0; i--)
        {
            (long offset, byte[] data) = _writes[i];
            if (offset >= length)
            {
                _writes.RemoveAt(i);
            }
            else if (offset + data.Length > length)
            {
                _writes[i] = (offset, data[..(int)(length - offset)]);
            }
        }

        End = Math.Min(End, length);
    }

    /// <summary>Writes them to the file.</summary>
    public void MoveTo(IDiskFile file)
    {
        foreach ((long offset, byte[] data) in _writes)
        {
            file.Write(offset, data);
        }

        _writes.Clear();
        End = 0;
    }
}
