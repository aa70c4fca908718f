using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>
/// The site record of a partition, which decides whose writes it applies (docs/adr/0087). Little-endian:
/// <code>sequence u64, writer u32, loading u8, details</code>
/// </summary>
/// <param name="Sequence">Rises with each change in any partition.</param>
/// <param name="Writer">The number that a write must carry; zero while the partition takes the writes of clients.</param>
/// <param name="IsLoading">Whether the data is incomplete, so that only the writer may read it.</param>
/// <param name="Details">The position of the standby, which only the standby service reads.</param>
public sealed record SiteFence(ulong Sequence, uint Writer, bool IsLoading, ReadOnlyMemory<byte> Details)
{
    private const int HeadBytes = sizeof(ulong) + sizeof(uint) + sizeof(byte);

    /// <summary>The record of a partition that never was part of a standby.</summary>
    public static SiteFence None { get; } = new(0, 0, IsLoading: false, Details: default);

    /// <summary>Decodes a record; null if it is malformed.</summary>
    public static SiteFence? Read(ReadOnlySpan<byte> encoded)
    {
        var reader = new ByteReader(encoded);
        (ulong sequence, uint writer, byte isLoading) = (reader.UInt64(), reader.UInt32(), reader.Byte());
        return reader.Failed || isLoading > 1 ? null : new SiteFence(sequence, writer, isLoading == 1, encoded[HeadBytes..].ToArray());
    }

    /// <summary>Encodes it.</summary>
    public byte[] Encode()
    {
        byte[] encoded = new byte[HeadBytes + Details.Length];
        var writer = new ByteWriter(encoded);
        writer.UInt64(Sequence);
        writer.UInt32(Writer);
        writer.Byte(IsLoading ? (byte)1 : (byte)0);
        writer.Bytes(Details.Span);
        return encoded;
    }
}
