using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>A growing buffer, with the encodings that <see cref="ByteReader"/> reads.</summary>
internal sealed class ByteBuffer
{
    private const int MinBytes = 64;
    private const int KeptBytes = 16 << 10;

    private byte[] _bytes = [];

    /// <summary>The length of the contents. It can be reduced.</summary>
    public int Length { get; set; }

    public Span<byte> Written => _bytes.AsSpan(0, Length);

    public ArraySegment<byte> Segment => new(_bytes, 0, Length);

    public static ReadOnlySpan<byte> ReadCounted(scoped ref ByteReader reader) => reader.Bytes(reader.Varint());

    /// <summary>Reads what <see cref="AddList"/> wrote.</summary>
    public static byte[][] ReadList(ref ByteReader reader)
    {
        List<byte[]> items = [];
        for (ulong left = reader.Varint(); left > 0 && !reader.Failed; left--)
        {
            items.Add(ReadCounted(ref reader).ToArray());
        }

        return [.. items];
    }

    public void Clear()
    {
        Length = 0;
        if (_bytes.Length > KeptBytes)
        {
            _bytes = [];
        }
    }

    /// <summary>Appends bytes for the caller to fill.</summary>
    public Span<byte> Extend(int count)
    {
        if (_bytes.Length - Length < count)
        {
            Grow(count);
        }

        Length += count;
        return _bytes.AsSpan(Length - count, count);
    }

    public void Add(byte value) => Extend(1)[0] = value;

    public void Add(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Extend(bytes.Length));

    public void AddVarint(long value)
    {
        if (value is >= 0 and < 0x80)
        {
            Add((byte)value);
        }
        else
        {
            new ByteWriter(Extend(ByteWriter.SizeOfVarint((ulong)value))).Varint((ulong)value);
        }
    }

    public void AddDouble(double value) => BinaryPrimitives.WriteDoubleLittleEndian(Extend(sizeof(double)), value);

    public void AddCounted(ReadOnlySpan<byte> bytes)
    {
        AddVarint(bytes.Length);
        Add(bytes);
    }

    public void AddList(ReadOnlySpan<byte[]> items)
    {
        AddVarint(items.Length);
        foreach (byte[] item in items)
        {
            AddCounted(item);
        }
    }

    private void Grow(int count)
    {
        byte[] larger = GC.AllocateUninitializedArray<byte>(checked(Length + Math.Max(Length, count + MinBytes)));
        Written.CopyTo(larger);
        _bytes = larger;
    }
}
