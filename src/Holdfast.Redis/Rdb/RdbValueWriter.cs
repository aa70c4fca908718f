using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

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
        if (type == KeyType.Stream)
        {
            RdbStreamWriter.Write(content, output);
            return;
        }

        RdbType written = TypeOf(type, type == KeyType.Hash && EditLog.HasFieldExpiry(content));
        output.Write([(byte)written]);
        if (type == KeyType.String)
        {
            WriteString(content[1..], output);
            return;
        }

        long count = 0;
        for (var reader = new EditReader(content); reader.TryRead(out EditItem item);)
        {
            count += IsElement(item) ? 1 : 0;
        }

        WriteHead(written, count, output);
        WriteElements(written, content, output);
    }

    /// <summary>The form in which a value is written.</summary>
    public static RdbType TypeOf(KeyType type, bool hasFieldDeadlines) => type switch
    {
        KeyType.String => RdbType.String,
        KeyType.List => RdbType.List,
        KeyType.Set => RdbType.Set,
        KeyType.SortedSet => RdbType.SortedSet,
        KeyType.Hash => hasFieldDeadlines ? RdbType.HashOfFieldsThatExpire : RdbType.Hash,
        KeyType.Stream => RdbType.Stream2,
        _ => throw Invariant.Unreachable("a key holds one of these"),
    };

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
    public static void WriteElements(RdbType type, ReadOnlySpan<byte> log, IBufferWriter<byte> output)
    {
        // The deadlines follow the fields, in the same order.
        var deadlines = new EditReader(log);
        EditItem deadline = type == RdbType.HashOfFieldsThatExpire ? NextDeadline(ref deadlines) : default;
        for (var reader = new EditReader(log); reader.TryRead(out EditItem item);)
        {
            if (!IsElement(item))
            {
                continue;
            }

            if (type == RdbType.HashOfFieldsThatExpire)
            {
                bool expires = deadline.Step == EditStep.Deadline && deadline.Name.SequenceEqual(item.Name);
                WriteLength(expires ? deadline.DeadlineMs : 0, output);
                deadline = expires ? NextDeadline(ref deadlines) : deadline;
            }

            WriteElement(reader.Type, item, output);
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

    private static bool IsElement(in EditItem item) => item.Step is EditStep.Insert or EditStep.Put;

    private static void WriteElement(KeyType type, in EditItem item, IBufferWriter<byte> output)
    {
        WriteString(type == KeyType.List ? item.Value : item.Name, output);
        if (type == KeyType.Hash)
        {
            WriteString(item.Value, output);
        }
        else if (type == KeyType.SortedSet)
        {
            output.Write(item.Value);
        }
    }

    /// <summary>Writes a string. As in Redis, whole numbers of up to 32 bits take their bytes alone.</summary>
    public static void WriteString(ReadOnlySpan<byte> value, IBufferWriter<byte> output)
    {
        if (TryReadInteger(value, out int number))
        {
            Span<byte> bytes = stackalloc byte[1 + sizeof(int)];
            int size = number == (sbyte)number ? sizeof(sbyte) : number == (short)number ? sizeof(short) : sizeof(int);
            bytes[0] = (byte)(0xC0 | (size / 2));
            BinaryPrimitives.WriteInt32LittleEndian(bytes[1..], number);
            output.Write(bytes[..(1 + size)]);
            return;
        }

        WriteLength((uint)value.Length, output);
        output.Write(value);
    }

    private static bool TryReadInteger(ReadOnlySpan<byte> value, out int number)
    {
        Span<byte> digits = stackalloc byte[11];
        return System.Buffers.Text.Utf8Parser.TryParse(value, out number, out int read) && read == value.Length
            && System.Buffers.Text.Utf8Formatter.TryFormat(number, digits, out int length) && digits[..length].SequenceEqual(value);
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
