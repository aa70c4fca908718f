using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// The entry that a hand-over adds to the histories of both partitions (docs/adr/0085). To see each key's changes in order, a reader
/// passes the target's marker only after it has read the source up to <paramref name="GivenAt"/>.
/// </summary>
/// <param name="Move">The move, with just the slots that were given.</param>
/// <param name="GivenAt">The revision of the source's marker. That of the target's marker is higher.</param>
public readonly record struct SlotMarker(SlotMove Move, Revision GivenAt)
{
    /// <summary>Encodes it: the move, and the revision (u64).</summary>
    public byte[] ToBytes()
    {
        byte[] bytes = new byte[SlotMove.Size + sizeof(ulong)];
        var writer = new ByteWriter(bytes);
        Move.Write(ref writer);
        writer.UInt64(GivenAt.Value);
        return bytes;
    }

    /// <summary>Decodes one; null if the bytes are not a valid marker.</summary>
    public static SlotMarker? Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        (SlotMove? move, ulong givenAt) = (SlotMove.Read(ref reader), reader.UInt64());
        return move is not null && !reader.Failed && reader.IsAtEnd ? new SlotMarker(move.Value, new Revision(givenAt)) : null;
    }
}
