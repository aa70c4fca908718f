using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Search;

/// <summary>
/// Reads and changes the catalog. Every partition that owns slots has a copy, and the first one's is the reference. An idle partition gets
/// its copy with its first slots.
/// </summary>
public static class CatalogRequests
{
    /// <summary>Where the conditions of a call have their <see cref="CatalogSplice"/>, if they have one.</summary>
    public const int SpliceAt = sizeof(ulong) + sizeof(uint);

    /// <summary>Nothing is stored under these keys. They route the calls to their partitions, and serve as locks.</summary>
    public static ReadOnlySpan<byte> KeyPrefix => [0xFF, (byte)'f', (byte)'t', (byte)'{'];

    /// <summary>The first key after those with the <see cref="KeyPrefix"/>.</summary>
    public static ReadOnlySpan<byte> EndOfKeys => [0xFF, (byte)'f', (byte)'t', (byte)'{' + 1];

    /// <summary>
    /// A linearizable read, whose reply holds <see cref="IndexCatalog.Encoded"/>, and as its number the catalog's version in that
    /// partition. An idle partition refuses it.
    /// </summary>
    public static Request Read(SlotLayout layout) => new() { Operation = Operation.Search, Partition = layout.Owners[0], Key = KeyPrefix };

    /// <summary>
    /// A transaction over all owners. It fails with <see cref="FaultCode.ConditionFailed"/> after another change, or if slots have moved
    /// since the layout: its keys might then miss a partition.
    /// </summary>
    public static Request Replace(IndexCatalog expected, IndexCatalog next, SlotLayout layout, Func<byte[], Slot> slotOf)
    {
        byte[] version = new byte[layout.Version > 0 ? sizeof(uint) : 0];
        _ = BinaryPrimitives.TryWriteUInt32LittleEndian(version, layout.Version);
        byte[] expectedId = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(expectedId, expected.Id);
        return ToBatch(OwnerKeys.Find(KeyPrefix, layout, slotOf), [.. expectedId, .. version], version, next.Encoded);
    }

    /// <summary>
    /// As <see cref="Replace"/>, but it sends only the difference, and so also fails if any copy is not the expected one. It needs
    /// <see cref="FeatureLevels.LargeCatalogs"/>.
    /// </summary>
    public static Request Change(IndexCatalog expected, IndexCatalog next, SlotLayout layout, Func<byte[], Slot> slotOf)
    {
        byte[] conditions = new byte[SpliceAt + CatalogSplice.Size];
        var writer = new ByteWriter(conditions);
        writer.UInt64(expected.Id);
        writer.UInt32(layout.Version);
        CatalogSplice.Between(expected.Encoded, next.Encoded, out ReadOnlySpan<byte> inserted).Write(ref writer);
        return ToBatch(OwnerKeys.Find(KeyPrefix, layout, slotOf), conditions, conditions, inserted.ToArray());
    }

    private static Request ToBatch(byte[][] keys, byte[] firstConditions, byte[] otherConditions, byte[] content)
    {
        var batch = new BatchBuilder();
        foreach (byte[] key in keys)
        {
            byte[] body = CallBodies.Of(Function.SetIndexes, key, key == keys[0] ? firstConditions : otherConditions, content);
            batch.Add(new Request { Operation = Operation.Call, Key = key, Value = body });
        }

        return batch.ToRequest(keys[0]);
    }
}
