using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>The commands that delete many keys. The numbers are on the wire: never change or reuse one.</summary>
public enum BulkDeletionKind : byte
{
    /// <summary>FLUSHALL.</summary>
    FlushAll = 1,

    /// <summary>FLUSHDB.</summary>
    FlushDatabase = 2,

    /// <summary>A deletion by prefix.</summary>
    Clear = 3,
}

/// <summary>
/// Where a flush or a deletion by prefix started in one partition. Backups put a restore point there. A partition lists its recent ones in
/// reply to <see cref="Operation.Changes"/> with <see cref="RequestFlags.FromNow"/> and <see cref="Query"/>; older versions list none.
/// </summary>
/// <param name="Kind">The command.</param>
/// <param name="Scope">The start of the prefix, or the numbers of the databases as text.</param>
/// <param name="Before">The partition's revision just before it.</param>
/// <param name="TimeMs">Group time, in ms since the Unix epoch.</param>
/// <param name="Keys">The number of keys in the partition just before it.</param>
/// <param name="Transaction">The transaction over all partitions that it is part of, if any.</param>
public sealed record BulkDeletion(BulkDeletionKind Kind, byte[] Scope, ulong Before, ulong TimeMs, long Keys, TransactionId Transaction)
{
    /// <summary>The maximum length of <see cref="Scope"/>.</summary>
    public const int MaxScopeBytes = 256;

    /// <summary>No <see cref="ChangeItem"/> starts with this byte, so filters for restricted users drop the whole list.</summary>
    private const byte Marker = 0;

    /// <summary>The value of a request for the deletions that started at or after <see cref="Request.Revision"/>.</summary>
    public static ReadOnlySpan<byte> Query => [0, 0, 0, 1];

    /// <summary>Whether it deleted any key in this partition.</summary>
    public bool HasDeleted { get; init; }

    /// <summary>Decodes the payload of a reply.</summary>
    public static IReadOnlyList<BulkDeletion> ReadAll(ReadOnlySpan<byte> payload)
    {
        var all = new List<BulkDeletion>();
        var reader = new ByteReader(payload);
        while (!reader.IsAtEnd && !reader.Failed && reader.Byte() == Marker)
        {
            var deletion = new BulkDeletion(
                (BulkDeletionKind)reader.Byte(), reader.Bytes(reader.Varint()).ToArray(), reader.Varint(), reader.Varint(),
                (long)reader.Varint(), new TransactionId(reader.Varint(), reader.Varint()))
            {
                HasDeleted = reader.Byte() != 0,
            };
            if (!reader.Failed && Enum.IsDefined(deletion.Kind))
            {
                all.Add(deletion);
            }
        }

        return all;
    }

    /// <summary>Encodes it.</summary>
    public void Write(IBufferWriter<byte> output)
    {
        var writer = new ByteWriter(output.GetSpan(3 + Scope.Length + (6 * ByteWriter.MaxVarintSize)));
        writer.Byte(Marker);
        writer.Byte((byte)Kind);
        writer.Varint((ulong)Scope.Length);
        writer.Bytes(Scope);
        foreach (ulong number in (ReadOnlySpan<ulong>)[Before, TimeMs, (ulong)Keys, Transaction.High, Transaction.Low])
        {
            writer.Varint(number);
        }

        writer.Byte(HasDeleted ? (byte)1 : (byte)0);
        output.Advance(writer.Written);
    }
}
