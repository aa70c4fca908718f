using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Checks the values of a call's keys before its function runs.</summary>
internal static class CallValues
{
    /// <summary>Whether the keys whose strings the function works with hold no other type.</summary>
    public static bool HasStrings(this RecordStore store, in CallBody body, ReadOnlySpan<byte> slots)
    {
        int first = store.Table.Collections > 0 ? FunctionBodies.Of(body.Function).FirstString ?? int.MaxValue : int.MaxValue;
        ArgumentReader arguments = body.Arguments;
        for (int i = 0; i < body.KeyCount && first < body.KeyCount; i++)
        {
            ReadOnlySpan<byte> key = arguments.Next();
            if (i >= first && store.TryGet(SlotAt(slots, i), key, out ValueView value) && value.Type != KeyType.String)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether the values together are no more than one log entry may read.</summary>
    public static bool ValuesFit(this RecordStore store, in CallBody body, ReadOnlySpan<byte> slots) =>
        body.KeyCount == 1 || BulkFunctions.Has(body.Function)
        || store.ValueBytesOf(body, slots) <= store.MaxWorkBytes;

    /// <summary>The bytes of the strings that the keys hold.</summary>
    public static long ValueBytesOf(this RecordStore store, in CallBody body, ReadOnlySpan<byte> slots)
    {
        long bytes = 0;
        ArgumentReader arguments = body.Arguments;
        for (int i = 0; i < body.KeyCount; i++)
        {
            bytes += store.TryGet(SlotAt(slots, i), arguments.Next(), out ValueView value) ? value.Value.Length : 0;
        }

        return bytes;
    }

    /// <summary>The slot of a call's key.</summary>
    public static Slot SlotAt(ReadOnlySpan<byte> slots, int index) =>
        new(BinaryPrimitives.ReadUInt16LittleEndian(slots[(index * sizeof(ushort))..]));
}
