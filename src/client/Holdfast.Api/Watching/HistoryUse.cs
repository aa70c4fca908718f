using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// How fast a replica's change history fills, so that a reader can catch up before it overflows. It is the reply to
/// <see cref="Operation.Changes"/> with <see cref="RequestFlags.FromNow"/> and <see cref="Query"/>; older versions reply with nothing.
/// </summary>
/// <param name="AddedBytes">The bytes added since the replica was loaded.</param>
/// <param name="ShareBytes">The size of the history while all partitions are equally busy.</param>
/// <param name="MaxBytes">The size of the history while no other partition is busy.</param>
public readonly record struct HistoryUse(long AddedBytes, long ShareBytes, long MaxBytes)
{
    /// <summary>As in <see cref="BulkDeletion"/>.</summary>
    private const byte Marker = 0;

    /// <summary>The value of the request.</summary>
    public static ReadOnlySpan<byte> Query => [0, 0, 0, 2];

    /// <summary>Decodes the payload of a reply; all zero if it has none.</summary>
    public static HistoryUse Read(ReadOnlySpan<byte> payload)
    {
        var reader = new ByteReader(payload);
        return reader.IsAtEnd || reader.Byte() != Marker
            ? default
            : new HistoryUse((long)reader.Varint(), (long)reader.Varint(), (long)reader.Varint());
    }

    /// <summary>Encodes it.</summary>
    public void Write(IBufferWriter<byte> output)
    {
        var writer = new ByteWriter(output.GetSpan(1 + (3 * ByteWriter.MaxVarintSize)));
        writer.Byte(Marker);
        writer.Varint((ulong)AddedBytes);
        writer.Varint((ulong)ShareBytes);
        writer.Varint((ulong)MaxBytes);
        output.Advance(writer.Written);
    }
}
