using System.Globalization;
using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>Keys that route a transaction to every partition that owns slots. Nothing is stored under them.</summary>
public static class OwnerKeys
{
    /// <summary>The key with a number as its hash tag. The prefix ends with the opening brace.</summary>
    public static byte[] Of(ReadOnlySpan<byte> prefix, int tag) =>
        [.. prefix, .. Encoding.ASCII.GetBytes(tag.ToString(CultureInfo.InvariantCulture)), (byte)'}'];

    /// <summary>One key for each owner, in the order of the partitions. The key with tag 0 is always among them.</summary>
    public static byte[][] Find(ReadOnlySpan<byte> prefix, SlotLayout layout, Func<byte[], Slot> slotOf)
    {
        byte[]?[] keys = new byte[layout.Partitions][];
        for (int tag = 0, left = layout.Owners.Count; left > 0; tag++)
        {
            byte[] key = Of(prefix, tag);
            left -= (keys[layout.PartitionOf(slotOf(key)).Value] ??= key) == key ? 1 : 0;
        }

        return [.. keys.OfType<byte[]>()];
    }
}
