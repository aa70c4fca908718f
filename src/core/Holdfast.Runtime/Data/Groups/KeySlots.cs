using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>Computes the slots of a call's keys, as its command has them. One thread.</summary>
internal sealed class KeySlots
{
    private byte[] _slots = new byte[16 * sizeof(ushort)];

    /// <summary>A u16 for each key of a whole body; good until the next one.</summary>
    public ReadOnlySpan<byte> Of(ReadOnlySpan<byte> body, PartitionBy partitionBy)
    {
        var call = CallBody.Read(body);
        int size = call.KeyCount * sizeof(ushort);
        if (_slots.Length < size)
        {
            _slots = new byte[size];
        }

        ArgumentReader arguments = call.Arguments;
        for (int at = 0; at < size; at += sizeof(ushort))
        {
            BinaryPrimitives.WriteUInt16LittleEndian(_slots.AsSpan(at), SlotHash.Of(arguments.Next(), partitionBy).Value);
        }

        return _slots.AsSpan(0, size);
    }
}
