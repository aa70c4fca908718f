using System.Buffers;
using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Collects a result. Each format that encloses a result only adds a few bytes around it. So a large array has room at both ends, and
/// passes from one buffer to the next instead of being copied (docs/adr/0052).
/// </summary>
public sealed class ResultBuffer : IBufferWriter<byte>
{
    /// <summary>Longer contents pass from buffer to buffer. Shorter ones are copied, because their arrays are kept and reused.</summary>
    public const int MaxCopiedBytes = 4 << 20;

    private const int LeastBytes = 256;
    private const int RoomBytes = 256 << 10;
    private const int CopyChunkBytes = 1 << 20;

    private byte[] _bytes = [];
    private int _start;
    private int _end;

    /// <summary>The contents, until more is written.</summary>
    public ReadOnlySpan<byte> WrittenSpan => _bytes.AsSpan(_start, _end - _start);

    /// <summary>The length of the contents.</summary>
    public int WrittenCount => _end - _start;

    /// <summary>The size of its array.</summary>
    public int Capacity => _bytes.Length;

    /// <inheritdoc/>
    public void Advance(int count)
    {
        Invariant.Require((uint)count <= (uint)(_bytes.Length - _end), "a writer advances within the span that it was given");
        _end += count;
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        MakeRoom(Math.Max(sizeHint, 1), meter: null);
        return _bytes.AsSpan(_end);
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        MakeRoom(Math.Max(sizeHint, 1), meter: null);
        return _bytes.AsMemory(_end);
    }

    /// <summary>Forgets the contents.</summary>
    public void ResetWrittenCount() => _end = _start;

    /// <summary>Gives up its array, and returns the contents within it.</summary>
    public ArraySegment<byte> Take()
    {
        var contents = new ArraySegment<byte>(_bytes, _start, WrittenCount);
        (_bytes, _start, _end) = ([], 0, 0);
        return contents;
    }

    /// <summary>Gives up an array that is too large to keep. Spans of the contents stay valid.</summary>
    public void ReleaseIfLarger(int keptBytes)
    {
        if (_bytes.Length > keptBytes)
        {
            Take();
        }
    }

    /// <summary>Inserts bytes. If they are a large part of <paramref name="source"/>, that buffer may lose all its contents.</summary>
    /// <param name="offset">Their place in the contents.</param>
    /// <param name="part">The bytes. The span stays valid.</param>
    /// <param name="source">Another buffer, which may hold them.</param>
    public void Insert(int offset, ReadOnlySpan<byte> part, ResultBuffer source)
    {
        int after = WrittenCount - offset;
        if (part.Length > MaxCopiedBytes && source.WrittenSpan.Overlaps(part, out int at)
            && offset <= source._start + at && after <= source._bytes.Length - (source._start + at + part.Length))
        {
            int partStart = source._start + at;
            byte[] bytes = source.Take().Array!;
            WrittenSpan[..offset].CopyTo(bytes.AsSpan(partStart - offset));
            WrittenSpan[offset..].CopyTo(bytes.AsSpan(partStart + part.Length));
            (_bytes, _start, _end) = (bytes, partStart - offset, partStart + part.Length + after);
            return;
        }

        MakeRoom(part.Length, meter: null);
        WrittenSpan[offset..].CopyTo(_bytes.AsSpan(_start + offset + part.Length));
        part.CopyTo(_bytes.AsSpan(_start + offset));
        _end += part.Length;
    }

    /// <summary>Appends the contents to another writer. They must not be used afterwards.</summary>
    internal void MoveTo(IBufferWriter<byte> output)
    {
        if (WrittenCount > MaxCopiedBytes && output is ResultBuffer next)
        {
            next.Insert(next.WrittenCount, WrittenSpan, this);
        }
        else
        {
            output.Append(WrittenSpan);
        }
    }

    /// <summary>Makes room for so many more bytes. With a meter, the running call can be suspended while the contents are copied.</summary>
    internal void MakeRoom(int bytes, WorkMeter? meter)
    {
        if (_bytes.Length - _end < bytes)
        {
            Grow(bytes, meter);
        }
    }

    private void Grow(int bytes, WorkMeter? meter)
    {
        long size = Math.Max(LeastBytes, Math.Max(2L * WrittenCount, (long)WrittenCount + bytes));
        int room = size <= MaxCopiedBytes ? 0 : RoomBytes;
        byte[] larger = LargeArrays.Allocate((int)Math.Min(size + (2 * room), Array.MaxLength));
        meter?.AddAllocation(larger.Length - _bytes.Length);
        LargeCopies.Prepare(larger);
        for (int copied = 0; copied < WrittenCount; copied += CopyChunkBytes)
        {
            ReadOnlySpan<byte> next = WrittenSpan.Slice(copied, Math.Min(CopyChunkBytes, WrittenCount - copied));
            meter?.AddCopy(next.Length);
            next.CopyTo(larger.AsSpan(room + copied));
        }

        (_bytes, _start, _end) = (larger, room, room + WrittenCount);
    }
}
