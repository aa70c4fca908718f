using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>What a blocked reader of a stream waits for.</summary>
/// <param name="After">Without a group: it wants entries after this ID.</param>
/// <param name="Group">The group whose undelivered entries it wants; null without one.</param>
/// <param name="Count">How many entries it takes at most.</param>
public sealed record StreamWait(StreamId After, byte[]? Group, uint Count)
{
    /// <summary>The length of an encoded one.</summary>
    public int Size => (2 * sizeof(ulong)) + sizeof(uint) + 1 + (Group?.Length ?? 0);

    /// <summary>Reads exactly one; null when the bytes are none.</summary>
    public static StreamWait? Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var after = new StreamId(reader.UInt64(), reader.UInt64());
        uint count = reader.UInt32();
        bool hasGroup = reader.Byte() != 0;
        return reader.Failed || count == 0 || reader.Remaining > (hasGroup ? StreamItem.MaxNameBytes : 0)
            ? null
            : new StreamWait(after, hasGroup ? source[^reader.Remaining..].ToArray() : null, count);
    }

    /// <summary>Writes it to the beginning of a span.</summary>
    public void Write(Span<byte> output)
    {
        var writer = new ByteWriter(output);
        writer.UInt64(After.Ms);
        writer.UInt64(After.Sequence);
        writer.UInt32(Count);
        writer.Byte(Group is null ? (byte)0 : (byte)1);
        writer.Bytes(Group);
    }
}
