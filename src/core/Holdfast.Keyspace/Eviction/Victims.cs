using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The keys that a <see cref="CommandKind.Evict"/> names, in stored form: for each its slot u16, its revision u64, and the key u16+bytes.</summary>
internal ref struct Victims(ReadOnlySpan<byte> stored)
{
    private ByteReader _reader = new(stored);

    public Slot Slot { get; private set; }

    public Revision Revision { get; private set; }

    public ReadOnlySpan<byte> Key { get; private set; }

    public static void Write(Record record, IBufferWriter<byte> output)
    {
        var writer = new ByteWriter(output.GetSpan(sizeof(ushort) + sizeof(ulong) + sizeof(ushort) + record.Key.Length));
        writer.UInt16(record.Slot.Value);
        writer.UInt64(record.Revision.Value);
        writer.Bytes16(record.Key);
        output.Advance(writer.Written);
    }

    /// <summary>Whether the bytes are whole victims.</summary>
    public static bool AreValid(ReadOnlySpan<byte> stored)
    {
        var victims = new Victims(stored);
        while (!victims._reader.IsAtEnd)
        {
            if (!victims.MoveNext())
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>False at the end, and where the bytes are no victim.</summary>
    public bool MoveNext()
    {
        ushort slot = _reader.UInt16();
        Revision = new Revision(_reader.UInt64());
        Key = _reader.Bytes16();
        if (_reader.Failed || slot >= Slot.Count)
        {
            return false;
        }

        Slot = new Slot(slot);
        return true;
    }
}
