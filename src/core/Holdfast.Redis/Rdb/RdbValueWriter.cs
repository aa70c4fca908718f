using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>Writes values as RDB files have them, in the plainest forms that hold all of them.</summary>
internal static class RdbValueWriter
{
    private const int MaxShortLength = 63;
    private const int MaxMiddleLength = 16383;

    /// <summary>Writes a value: its type, and the value itself.</summary>
    /// <param name="content">It as <see cref="Function.Describe"/> tells it.</param>
    /// <param name="output">Where it goes.</param>
    public static void Write(ReadOnlySpan<byte> content, IBufferWriter<byte> output)
    {
        var type = (KeyType)content[0];
        if (type == KeyType.String)
        {
            output.Write([(byte)RdbType.String]);
            WriteString(content[1..], output);
        }
        else
        {
            type.Collection().Dump(content, output);
        }
    }

    /// <summary>Writes what precedes the elements of a list, set, sorted set or hash.</summary>
    public static void WriteHead(RdbType type, long count, IBufferWriter<byte> output)
    {
        if (type == RdbType.HashOfFieldsThatExpire)
        {
            // Deadlines are stored as their distance from this time, plus one. The earliest deadline isn't known before the last part.
            WriteUInt64(1, output);
        }

        WriteLength((ulong)count, output);
    }

    /// <summary>Writes the elements of a list, set, sorted set or hash, or of a part of one.</summary>
    public static void WriteElements(ElementType elements, RdbType type, ReadOnlySpan<byte> log, IBufferWriter<byte> output)
    {
        // The deadlines follow the fields, in the same order.
        var deadlines = new EditReader(log);
        EditItem deadline = type == RdbType.HashOfFieldsThatExpire ? NextDeadline(ref deadlines) : default;
        for (var reader = new EditReader(log); reader.TryRead(out EditItem item);)
        {
            if (!ElementType.IsElement(item))
            {
                continue;
            }

            if (type == RdbType.HashOfFieldsThatExpire)
            {
                bool expires = deadline.Step == EditStep.Deadline && deadline.Name.SequenceEqual(item.Name);
                WriteLength(expires ? deadline.DeadlineMs : 0, output);
                deadline = expires ? NextDeadline(ref deadlines) : deadline;
            }

            WriteString(ElementType.ElementOf(item), output);
            if (elements.HasScores)
            {
                output.Write(item.Value);
            }
            else if (elements.HasValues)
            {
                WriteString(item.Value, output);
            }
        }
    }

    /// <summary>Writes a time or a checksum.</summary>
    public static void WriteUInt64(ulong number, IBufferWriter<byte> output)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(output.GetSpan(sizeof(ulong)), number);
        output.Advance(sizeof(ulong));
    }

    private static EditItem NextDeadline(scoped ref EditReader reader)
    {
        while (reader.TryRead(out EditItem item))
        {
            if (item.Step == EditStep.Deadline)
            {
                return item;
            }
        }

        return default;
    }

    /// <summary>Writes a string. As in Redis, whole numbers of up to 32 bits take their bytes alone.</summary>
    public static void WriteString(ReadOnlySpan<byte> value, IBufferWriter<byte> output)
    {
        if (TryReadInteger(value, out int number))
        {
            Span<byte> bytes = output.GetSpan(1 + sizeof(int));
            int size = number == (sbyte)number ? sizeof(sbyte) : number == (short)number ? sizeof(short) : sizeof(int);
            bytes[0] = (byte)(0xC0 | (size / 2));
            BinaryPrimitives.WriteInt32LittleEndian(bytes[1..], number);
            output.Advance(1 + size);
        }
        else if (value.Length <= MaxShortLength)
        {
            Span<byte> bytes = output.GetSpan(1 + value.Length);
            bytes[0] = (byte)value.Length;
            value.CopyTo(bytes[1..]);
            output.Advance(1 + value.Length);
        }
        else
        {
            WriteLength((uint)value.Length, output);
            output.Write(value);
        }
    }

    // Only the shortest form of a number is read back as the same text: no plus sign, no leading zero, and no -0.
    private static bool TryReadInteger(ReadOnlySpan<byte> value, out int number)
    {
        number = 0;
        return value is [(byte)'0'] or [>= (byte)'1' and <= (byte)'9', ..] or [(byte)'-', >= (byte)'1' and <= (byte)'9', ..]
            && System.Buffers.Text.Utf8Parser.TryParse(value, out number, out int read) && read == value.Length;
    }

    /// <summary>Writes a length, a count or another number without a sign.</summary>
    public static void WriteLength(ulong length, IBufferWriter<byte> output)
    {
        Span<byte> bytes = stackalloc byte[1 + sizeof(ulong)];
        int size = 1;
        if (length <= MaxShortLength)
        {
            bytes[0] = (byte)length;
        }
        else if (length <= MaxMiddleLength)
        {
            BinaryPrimitives.WriteUInt16BigEndian(bytes, (ushort)(0x4000 | length));
            size = sizeof(ushort);
        }
        else if (length <= uint.MaxValue)
        {
            bytes[0] = 0x80;
            BinaryPrimitives.WriteUInt32BigEndian(bytes[1..], (uint)length);
            size += sizeof(uint);
        }
        else
        {
            bytes[0] = 0x81;
            BinaryPrimitives.WriteUInt64BigEndian(bytes[1..], length);
            size += sizeof(ulong);
        }

        output.Write(bytes[..size]);
    }
}
