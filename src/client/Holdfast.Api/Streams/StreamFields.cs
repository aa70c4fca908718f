using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>Reads the fields and values of a stream's entry, in place. Each is its length (varint) and its bytes.</summary>
public ref struct StreamFields(ReadOnlySpan<byte> fields)
{
    private ByteReader _reader = new(fields);

    /// <summary>The bytes that a field or value takes.</summary>
    public static int SizeOf(ReadOnlySpan<byte> text) => ByteWriter.SizeOfVarint((uint)text.Length) + text.Length;

    /// <summary>Writes the next field or value.</summary>
    public static void Write(ref ByteWriter writer, ReadOnlySpan<byte> text)
    {
        writer.Varint((uint)text.Length);
        writer.Bytes(text);
    }

    /// <summary>Fields and values, by turns, in their stored form.</summary>
    public static byte[] Of(IReadOnlyList<byte[]> texts)
    {
        byte[] fields = new byte[texts.Sum(static text => SizeOf(text))];
        var writer = new ByteWriter(fields);
        foreach (byte[] text in texts)
        {
            Write(ref writer, text);
        }

        return fields;
    }

    /// <summary>How many fields and values there are together; -1 when the last is cut off.</summary>
    public static int Count(ReadOnlySpan<byte> fields)
    {
        var reader = new StreamFields(fields);
        int count = 0;
        while (reader.TryRead(out _))
        {
            count++;
        }

        return reader._reader.Failed ? -1 : count;
    }

    /// <summary>The next field or value; false at the end.</summary>
    public bool TryRead(out ReadOnlySpan<byte> text)
    {
        bool hasMore = !_reader.IsAtEnd;
        text = hasMore ? _reader.Bytes(_reader.Varint()) : default;
        return hasMore && !_reader.Failed;
    }
}
