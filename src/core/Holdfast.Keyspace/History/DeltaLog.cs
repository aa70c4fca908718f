using System.Buffers.Binary;

namespace Holdfast.Keyspace;

/// <summary>
/// The deltas of a <see cref="ValueChain"/> in native memory, oldest first. Each entry is a length (u32) and a <see cref="ValueDelta"/>.
/// </summary>
internal unsafe struct DeltaLog
{
    public const int EntryHeadSize = sizeof(int);

    private const int MinCapacity = 64;

    private byte* _bytes;
    private int _capacity;

    /// <summary>The bytes used, and so the position of the next entry.</summary>
    public int Length { get; private set; }

    /// <summary>Adds an entry, whose delta the caller fills.</summary>
    public Span<byte> Add(int deltaLength, SlabHeap heap)
    {
        int position = Length;
        int end = position + EntryHeadSize + deltaLength;
        if (end > _capacity)
        {
            int capacity = Math.Max(end, Math.Max(MinCapacity, 2 * position));
            byte* larger = heap.Allocate(capacity);
            new Span<byte>(_bytes, position).CopyTo(new Span<byte>(larger, position));
            Free(heap);
            _bytes = larger;
            _capacity = capacity;
        }

        Length = end;
        BinaryPrimitives.WriteInt32LittleEndian(new Span<byte>(_bytes + position, EntryHeadSize), deltaLength);
        return At(position);
    }

    /// <summary>The delta of the entry at a position.</summary>
    public readonly Span<byte> At(int position) =>
        new(_bytes + position + EntryHeadSize, BinaryPrimitives.ReadInt32LittleEndian(new Span<byte>(_bytes + position, EntryHeadSize)));

    /// <summary>Takes back the edits of all entries from a position on.</summary>
    public readonly void RevertFrom(int position, Span<byte> value)
    {
        while (position < Length)
        {
            Span<byte> delta = At(position);
            ValueDelta.Revert(delta, value);
            position += EntryHeadSize + delta.Length;
        }
    }

    /// <summary>Drops the entries from a position on.</summary>
    public void Truncate(int position) => Length = Math.Min(Length, position);

    public readonly void Free(SlabHeap heap)
    {
        if (_bytes != null)
        {
            heap.Free(_bytes, SlabHeap.IsLarge(_capacity));
        }
    }
}
