using System.Buffers;
using System.Buffers.Binary;

namespace Holdfast.Redis;

/// <summary>Writes what <see cref="ListPackReader"/> reads.</summary>
internal sealed class ListPackWriter
{
    private const int HeaderBytes = 6;

    private readonly ArrayBufferWriter<byte> _elements = new();
    private int _count;

    /// <summary>Adds a number in its shortest form.</summary>
    public void Add(long number)
    {
        Span<byte> bytes = stackalloc byte[1 + sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes[1..], number);
        (bytes[0], int length) = number switch
        {
            >= 0 and < 128 => ((byte)number, 1),
            >= -4096 and < 4096 => ((byte)(0xC0 | ((number >> 8) & 31)), 2),
            >= short.MinValue and <= short.MaxValue => ((byte)0xF1, 1 + sizeof(short)),
            >= int.MinValue and <= int.MaxValue => ((byte)0xF3, 1 + sizeof(int)),
            _ => ((byte)0xF4, 1 + sizeof(long)),
        };
        Add(bytes[..length], default);
    }

    /// <summary>Adds a string.</summary>
    public void Add(ReadOnlySpan<byte> text)
    {
        Span<byte> head = stackalloc byte[1 + sizeof(uint)];
        BinaryPrimitives.WriteInt32LittleEndian(head[1..], text.Length);
        (head[0], int length) = text.Length switch
        {
            < 64 => ((byte)(0x80 | text.Length), 1),
            < 4096 => ((byte)(0xE0 | (text.Length >> 8)), 2),
            _ => ((byte)0xF0, 1 + sizeof(uint)),
        };
        Add(head[..length], text);
    }

    /// <summary>Writes the listpack as a string of an RDB file, and begins an empty one.</summary>
    public void Flush(IBufferWriter<byte> output)
    {
        int length = HeaderBytes + _elements.WrittenCount + 1;
        Span<byte> header = stackalloc byte[HeaderBytes];
        BinaryPrimitives.WriteInt32LittleEndian(header, length);
        BinaryPrimitives.WriteUInt16LittleEndian(header[sizeof(int)..], (ushort)Math.Min(_count, ushort.MaxValue));
        RdbValueWriter.WriteLength((ulong)length, output);
        output.Write(header);
        output.Write(_elements.WrittenSpan);
        output.Write([byte.MaxValue]);
        _elements.ResetWrittenCount();
        _count = 0;
    }

    private void Add(ReadOnlySpan<byte> head, ReadOnlySpan<byte> text)
    {
        _elements.Write(head);
        _elements.Write(text);
        int length = head.Length + text.Length;
        int lengthBytes = ListPackReader.BytesOfLength(length);
        for (int i = 0; i < lengthBytes; i++)
        {
            _elements.Write([(byte)(((length >> (7 * (lengthBytes - 1 - i))) & 127) | (i > 0 ? 128 : 0))]);
        }

        _count++;
    }
}
