using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Primitives;

namespace Holdfast.Buffers;

/// <summary>Collects bytes in a pooled array: a new array for each large value would cost more in page faults than the copy.</summary>
/// <param name="leastBytes">The size of its first array.</param>
/// <param name="keptBytes">The size of the largest array that <see cref="Clear"/> keeps.</param>
public sealed class PooledBuffer(int leastBytes, int keptBytes) : IBufferWriter<byte>
{
    private byte[] _bytes = [];
    private int _count;

    /// <summary>The bytes gathered, until more are written or it is cleared.</summary>
    public ReadOnlySpan<byte> Written => _bytes.AsSpan(0, _count);

    /// <summary>The size of its array.</summary>
    public int Capacity => _bytes.Length;

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Advance(int count)
    {
        Invariant.Require(count >= 0 && count <= _bytes.Length - _count, "a writer advances within the span that it was given");
        _count += count;
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(Math.Max(sizeHint, 1));
        return _bytes.AsSpan(_count);
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(Math.Max(sizeHint, 1));
        return _bytes.AsMemory(_count);
    }

    /// <summary>
    /// Leaves room for a header, so that nested formats are encoded without copies. The caller writes the contents, takes them from
    /// <see cref="Reopen"/>, encodes them with their header, and calls <see cref="RequireInPlace"/>.
    /// </summary>
    public Range SkipHeader(int headerBytes)
    {
        Reserve(headerBytes);
        _count += headerBytes;
        return (_count - headerBytes).._count;
    }

    /// <summary>Goes back to the start of a skipped header. Returns what was written behind it, which stays where it is.</summary>
    /// <param name="header">From <see cref="SkipHeader"/>.</param>
    /// <param name="trailerBytes">How much the enclosing format writes after the contents.</param>
    public ReadOnlySpan<byte> Reopen(Range header, int trailerBytes = 0)
    {
        Reserve(trailerBytes);
        ReadOnlySpan<byte> contents = Written[header.End..];
        _count = header.Start.Value;
        return contents;
    }

    /// <summary>Checks that the header had the size that was skipped for it. A longer one would have overwritten the contents.</summary>
    public void RequireInPlace(ReadOnlySpan<byte> contents, int trailerBytes = 0) =>
        Invariant.Require(Written[..^trailerBytes][^contents.Length..] == contents, "a header fills the room that was left for it");

    /// <summary>Forgets what was gathered, and gives back an array that is too large to keep.</summary>
    public void Clear()
    {
        _count = 0;
        if (_bytes.Length > keptBytes)
        {
            BufferPool.Return(_bytes);
            _bytes = [];
        }
    }

    /// <summary>Hands over what was gathered, and is empty afterwards. The caller may return the array to the pool.</summary>
    public ReadOnlyMemory<byte> Take()
    {
        ReadOnlyMemory<byte> written = _bytes.AsMemory(0, _count);
        (_bytes, _count) = ([], 0);
        return written;
    }

    /// <summary>
    /// Returns <see cref="Written"/> for its last use before <see cref="Clear"/>. Huge contents go to <see cref="SharedArrays"/>, so that
    /// their receiver needs no copy.
    /// </summary>
    public ReadOnlySpan<byte> HandOver()
    {
        if (_count < SharedArrays.MinBytes)
        {
            return Written;
        }

        SharedArrays.Add(new ArraySegment<byte>(_bytes, 0, _count));
        return Take().Span;
    }

    private void Reserve(int size)
    {
        if (_bytes.Length - _count < size)
        {
            Grow(size);
        }
    }

    private void Grow(int size)
    {
        byte[] larger = BufferPool.Rent(Math.Max(leastBytes, Math.Max(_bytes.Length * 2, _count + size)));
        Written.CopyTo(larger);
        if (_bytes.Length > 0)
        {
            BufferPool.Return(_bytes);
        }

        _bytes = larger;
    }
}
