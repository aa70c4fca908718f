using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Where a flush continues. Stored in snapshots (little-endian):
/// <code>
/// 0 u8 database   1 u8 scope   2 u64 bound   10 transaction   26 u16 databases, if the scope is 2   then the next key
/// </code>
/// The scope is 0 for this database, 1 for all, and 2 for several.
/// </summary>
/// <param name="Database">The database that it is deleting.</param>
/// <param name="Databases">All databases that it empties, in ascending order.</param>
/// <param name="Bound">The revision before the flush. Later keys were written by its own transaction, and stay.</param>
/// <param name="Transaction">The ID that all its changes have in the history.</param>
/// <param name="NextKey">The first key of the database that it has not examined.</param>
internal sealed record FlushPosition(int Database, DatabaseSet Databases, Revision Bound, TransactionId Transaction, byte[] NextKey)
{
    private const byte One = 0;
    private const byte All = 1;
    private const byte Several = 2;
    private const int BoundAt = 2;
    private const int TransactionAt = BoundAt + sizeof(ulong);
    private const int DatabasesAt = TransactionAt + TransactionId.Size;

    public static bool IsWellFormed(ReadOnlySpan<byte> stored) =>
        stored is [< KeyDatabase.Count, <= Several, ..] && stored.Length > KeyAt(stored[1]);

    public static FlushPosition Read(ReadOnlySpan<byte> stored) => new(
        stored[0],
        stored[1] switch
        {
            One => DatabaseSet.Of(stored[0]),
            All => DatabaseSet.All,
            _ => new DatabaseSet(BinaryPrimitives.ReadUInt16LittleEndian(stored[DatabasesAt..])),
        },
        new Revision(BinaryPrimitives.ReadUInt64LittleEndian(stored[BoundAt..])),
        TransactionId.Read(stored[TransactionAt..]),
        stored[KeyAt(stored[1])..].ToArray());

    public byte[] Encode()
    {
        byte scope = Databases.IsAll ? All : Databases == DatabaseSet.Of(Database) ? One : Several;
        byte[] stored = new byte[KeyAt(scope) + NextKey.Length];
        (stored[0], stored[1]) = ((byte)Database, scope);
        BinaryPrimitives.WriteUInt64LittleEndian(stored.AsSpan(BoundAt), Bound.Value);
        Transaction.Write(stored.AsSpan(TransactionAt));
        if (scope == Several)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(stored.AsSpan(DatabasesAt), Databases.Bits);
        }

        NextKey.CopyTo(stored.AsSpan(KeyAt(scope)));
        return stored;
    }

    private static int KeyAt(byte scope) => DatabasesAt + (scope == Several ? sizeof(ushort) : 0);
}
