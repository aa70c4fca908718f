using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Search;

/// <summary>Reads and changes the catalog. Every partition stores a copy, and that of partition 0 is the reference.</summary>
public static class CatalogRequests
{
    /// <summary>Nothing is stored under these keys. They route the calls to their partitions, and serve as locks.</summary>
    public static ReadOnlySpan<byte> KeyPrefix => [0xFF, (byte)'f', (byte)'t', (byte)'{'];

    /// <summary>The first key after those with the <see cref="KeyPrefix"/>.</summary>
    public static ReadOnlySpan<byte> EndOfKeys => [0xFF, (byte)'f', (byte)'t', (byte)'{' + 1];

    /// <summary>A linearizable read, whose reply holds <see cref="IndexCatalog.Encoded"/>.</summary>
    public static Request Read => new() { Operation = Operation.Search, Key = KeyPrefix };

    /// <summary>A transaction over all partitions. It fails with <see cref="FaultCode.ConditionFailed"/> after another change.</summary>
    public static Request Replace(IndexCatalog expected, IndexCatalog next, int partitions, Func<byte[], uint> partitionOf)
    {
        byte[][] keys = FindKeys(partitions, partitionOf);
        byte[] expectedId = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(expectedId, expected.Id);
        var batch = new BatchBuilder();
        foreach (byte[] key in keys)
        {
            byte[][] arguments = [key, key == keys[0] ? expectedId : [], next.Encoded];
            byte[] body = new byte[CallBody.HeaderBytes + arguments.Sum(static argument => CallBodyWriter.SizeOf(argument))];
            var writer = new CallBodyWriter(body, Function.SetIndexes, 1, arguments.Length);
            foreach (byte[] argument in arguments)
            {
                writer.Add(argument);
            }

            batch.Add(new Request { Operation = Operation.Call, Key = key, Value = body });
        }

        return batch.ToRequest(keys[0]);
    }

    private static byte[][] FindKeys(int partitions, Func<byte[], uint> partitionOf)
    {
        byte[][] keys = new byte[partitions][];
        for (int tag = 0, left = partitions; left > 0; tag++)
        {
            byte[] key = [.. KeyPrefix, .. Numbers.Format(tag), (byte)'}'];
            left -= (keys[partitionOf(key)] ??= key) == key ? 1 : 0;
        }

        return keys;
    }
}
