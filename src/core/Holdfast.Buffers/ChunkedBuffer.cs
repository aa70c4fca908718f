using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Buffers;

/// <summary>
/// Collects bytes of unknown length as a list of chunks, so that growing never copies more than one small chunk. What is written to one
/// span stays in one chunk.
/// </summary>
/// <param name="leastBytes">The size of its first array.</param>
public sealed class ChunkedBuffer(int leastBytes = 256) : IBufferWriter<byte>
{
    /// <summary>An array doubles up to this size. A longer span gets an array of its own.</summary>
    public const int ChunkBytes = 256 << 10;

    private List<ReadOnlyMemory<byte>>? _ended;
    private byte[] _bytes = [];
    private int _start;
    private int _end;

    /// <summary>The length of all chunks together.</summary>
    public long Length { get; private set; }

    /// <summary>The number of chunks. None of them is empty.</summary>
    public int Count => (_ended?.Count ?? 0) + (_end > _start ? 1 : 0);

    /// <summary>The chunks, valid until <see cref="Clear"/>.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Chunks => Enumerable.Range(0, Count).Select(index => this[index]);

    /// <summary>A chunk, valid until <see cref="Clear"/>.</summary>
    public ReadOnlyMemory<byte> this[int index] => index < _ended?.Count ? _ended[index] : _bytes.AsMemory(_start.._end);

    /// <inheritdoc/>
    public void Advance(int count)
    {
        Invariant.Require((uint)count <= (uint)(_bytes.Length - _end), "a writer advances within the span that it was given");
        _end += count;
        Length += count;
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(Math.Max(sizeHint, 1));
        return _bytes.AsSpan(_end);
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(Math.Max(sizeHint, 1));
        return _bytes.AsMemory(_end);
    }

    /// <summary>Appends a copy of bytes that must stay in one chunk.</summary>
    public void WriteWhole(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(GetSpan(bytes.Length));
        Advance(bytes.Length);
    }

    /// <summary>Appends bytes that never change as a chunk, without a copy. They must not be empty.</summary>
    public void Keep(ReadOnlyMemory<byte> lasting)
    {
        EndChunk();
        (_ended ??= []).Add(lasting);
        Length += lasting.Length;
    }

    /// <summary>Appends the contents to another writer.</summary>
    public void CopyTo(IBufferWriter<byte> output)
    {
        for (int i = 0; i < Count; i++)
        {
            output.Write(this[i].Span);
        }
    }

    /// <summary>The contents in one piece. That is a copy if there are several chunks.</summary>
    public ReadOnlySpan<byte> Join()
    {
        if (Count <= 1)
        {
            return this[0].Span;
        }

        byte[] joined = LargeArrays.Allocate(checked((int)Length));
        CopyTo(new FixedBuffer(joined));
        return joined;
    }

    /// <summary>Forgets the contents, and keeps one small array.</summary>
    public void Clear()
    {
        (_ended, _start, _end, Length) = (null, 0, 0, 0);
        if (_bytes.Length > ChunkBytes)
        {
            BufferPool.Return(_bytes);
            _bytes = [];
        }
    }

    private void Reserve(int size)
    {
        if (_bytes.Length - _end < size)
        {
            Grow(size);
        }
    }

    private void Grow(int size)
    {
        if (size > ChunkBytes - (_end - _start))
        {
            EndChunk();
        }

        ReadOnlySpan<byte> current = _bytes.AsSpan(_start.._end);
        long doubled = Math.Clamp(2L * _bytes.Length, leastBytes, ChunkBytes);
        _bytes = size > ChunkBytes ? BufferPool.Rent(size) : new byte[Math.Max(doubled, current.Length + size)];
        current.CopyTo(_bytes);
        (_start, _end) = (0, current.Length);
    }

    private void EndChunk()
    {
        if (_end > _start)
        {
            (_ended ??= []).Add(_bytes.AsMemory(_start.._end));
            _start = _end;
        }
    }
}
