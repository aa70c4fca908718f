using System.Buffers;

namespace Holdfast.Json;

/// <summary>A buffer that fails the command when it exceeds a limit, and copies long texts in slices.</summary>
internal sealed class TextBuffer(Budget budget, int maxBytes, Func<int, DocumentException> tooLong, int expectedBytes) : IBufferWriter<byte>
{
    private const int ChunkBytes = 256 << 10;
    private const int SpareBytes = 16;

    private byte[] _bytes = GC.AllocateUninitializedArray<byte>(Math.Min(expectedBytes, maxBytes));

    /// <summary>The length of the contents. It can be reduced.</summary>
    public int Length { get; set; }

    public Span<byte> Written => _bytes.AsSpan(0, Length);

    public void Add(byte value)
    {
        MakeRoom(1);
        _bytes[Length++] = value;
    }

    public void Add(ReadOnlySpan<byte> bytes)
    {
        MakeRoom(bytes.Length);
        Copy(bytes, _bytes.AsSpan(Length));
        Length += bytes.Length;
    }

    /// <summary>Grows once for so many more bytes, as far as the limit allows.</summary>
    public void Expect(long bytes) => MakeRoom((int)Math.Min(bytes, maxBytes - Length));

    /// <summary>Starts the next element or member of the open array or object. An element has an empty name.</summary>
    public void BeginChild(ReadOnlySpan<byte> quotedName)
    {
        if (_bytes[Length - 1] is not ((byte)'[' or (byte)'{'))
        {
            Add((byte)',');
        }

        if (!quotedName.IsEmpty)
        {
            Add(quotedName);
            Add((byte)':');
        }
    }

    public void AddChild(ReadOnlySpan<byte> quotedName, ReadOnlySpan<byte> text)
    {
        BeginChild(quotedName);
        Add(text);
    }

    /// <summary>Returns the contents. The buffer must not be used afterwards.</summary>
    public byte[] Finish()
    {
        if (Length < _bytes.Length)
        {
            Resize(Length);
        }

        return _bytes;
    }

    public void Advance(int count) => Length += count;

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        MakeRoom(Math.Max(1, sizeHint));
        return _bytes.AsMemory(Length);
    }

    private void MakeRoom(int bytes)
    {
        if (_bytes.Length - Length < bytes)
        {
            Grow((long)Length + bytes);
        }
    }

    private void Grow(long needed) => Resize(needed <= maxBytes
        ? (int)Math.Min(Math.Max(needed + SpareBytes, 2L * Length), maxBytes)
        : throw tooLong(maxBytes));

    private void Resize(int capacity)
    {
        budget.CountAllocation(capacity >= ChunkBytes ? capacity : 0);
        byte[] resized = GC.AllocateUninitializedArray<byte>(capacity);
        Copy(Written, resized);
        _bytes = resized;
    }

    private void Copy(ReadOnlySpan<byte> source, Span<byte> target)
    {
        for (; source.Length > ChunkBytes; source = source[ChunkBytes..], target = target[ChunkBytes..])
        {
            source[..ChunkBytes].CopyTo(target);
            budget.CountCopy(ChunkBytes);
        }

        source.CopyTo(target);
    }
}
