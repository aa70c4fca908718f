using Holdfast.Buffers;

namespace Holdfast.Net.Loop;

/// <summary>
/// Bytes of one connection that its handler has not consumed yet, in a rented array that grows with what really came: a
/// length that a client announces reserves nothing.
/// </summary>
internal struct InputBuffer
{
    private const int MinBytes = 512;
    private const int MinReadBytes = 4096;
    private const int GrowthFactor = 8;

    private byte[]? _array;
    private int _start;

    internal int Length { get; private set; }

    internal readonly ReadOnlySpan<byte> Bytes => _array.AsSpan(_start, Length);

    /// <summary>Holds these bytes instead, which lie outside of it.</summary>
    internal void Replace(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty || _array is null || _array.Length < bytes.Length)
        {
            Release();
        }

        if (bytes.IsEmpty)
        {
            return;
        }

        _array ??= BufferPool.Rent(Math.Max(bytes.Length, MinBytes));
        bytes.CopyTo(_array);
        _start = 0;
        Length = bytes.Length;
    }

    /// <summary>Removes bytes from the front.</summary>
    internal void Consume(int count)
    {
        _start += count;
        Length -= count;
        if (Length == 0)
        {
            Release();
        }
    }

    /// <summary>
    /// Room behind the bytes, for at least one byte. The array grows towards <paramref name="wanted"/> bytes in all, but by a factor at
    /// most, so what is copied in all never exceeds what was received.
    /// </summary>
    internal Memory<byte> Room(int wanted)
    {
        int capacity = _array?.Length ?? 0;
        int free = capacity - _start - Length;
        bool isEnough = wanted > Length ? _start + wanted <= capacity : free >= MinReadBytes;
        if (free > 0 && (free >= MinReadBytes || isEnough))
        {
            return _array.AsMemory(_start + Length);
        }

        int size = (int)Math.Clamp(wanted, Length * 2L, Math.Max(Length * (long)GrowthFactor, MinBytes));

        // The last step copies the most, so it starts from the smallest size that allows it.
        size = size < wanted ? Math.Min(size, (wanted / GrowthFactor) + (2 * MinReadBytes)) : size;
        byte[] larger = BufferPool.Rent(Math.Max(size, Length + MinBytes));
        int length = Length;
        Bytes.CopyTo(larger);
        Release();
        (_array, Length) = (larger, length);
        return larger.AsMemory(length);
    }

    /// <summary>Adds bytes that were put into <see cref="Room"/>.</summary>
    internal void Commit(int count) => Length += count;

    /// <summary>Returns the bytes for their last use before <see cref="Release"/>. Huge ones go to <see cref="SharedArrays"/>.</summary>
    internal ReadOnlySpan<byte> HandOver()
    {
        ReadOnlySpan<byte> bytes = Bytes;
        if (Length >= SharedArrays.MinBytes)
        {
            SharedArrays.Add(new ArraySegment<byte>(_array!, _start, Length));
            this = default;
        }

        return bytes;
    }

    internal void Release()
    {
        if (_array is not null)
        {
            BufferPool.Return(_array);
        }

        this = default;
    }
}
