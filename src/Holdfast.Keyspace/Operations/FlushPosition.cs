using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Where a flush continues. Stored in snapshots (little-endian):
/// <code>
/// 0 u8 database   1 u8 1 if it flushes all databases   2 u64 bound   10 transaction   26 next key
/// </code>
/// </summary>
/// <param name="Database">The database that it is deleting.</param>
/// <param name="FlushesAll">Whether the higher databases follow.</param>
/// <param name="Bound">The revision before the flush. Later keys were written by its own transaction, and stay.</param>
/// <param name="Transaction">The ID that all its changes have in the history.</param>
/// <param name="NextKey">The first key of the database that it has not examined.</param>
internal sealed record FlushPosition(int Database, bool FlushesAll, Revision Bound, TransactionId Transaction, byte[] NextKey)
{
    private const int BoundAt = 2;
    private const int TransactionAt = BoundAt + sizeof(ulong);
    private const int KeyAt = TransactionAt + TransactionId.Size;

    public int LastDatabase => FlushesAll ? KeyDatabase.Count - 1 : Database;

    public static bool IsWellFormed(ReadOnlySpan<byte> stored) => stored is [< KeyDatabase.Count, 0 or 1, ..] && stored.Length > KeyAt;

    public static FlushPosition Read(ReadOnlySpan<byte> stored) => new(
        stored[0],
        stored[1] == 1,
        new Revision(BinaryPrimitives.ReadUInt64LittleEndian(stored[BoundAt..])),
        TransactionId.Read(stored[TransactionAt..]),
        stored[KeyAt..].ToArray());

    public byte[] Encode()
    {
        byte[] stored = new byte[KeyAt + NextKey.Length];
        (stored[0], stored[1]) = ((byte)Database, FlushesAll ? (byte)1 : (byte)0);
        BinaryPrimitives.WriteUInt64LittleEndian(stored.AsSpan(BoundAt), Bound.Value);
        Transaction.Write(stored.AsSpan(TransactionAt));
        NextKey.CopyTo(stored.AsSpan(KeyAt));
        return stored;
    }
}
