using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Json;

/// <summary>
/// How a document is stored as items (docs/adr/0083). A value is canonical text, or a reference to a container. A reference is
/// also the prefix of that container's keys. No key is a prefix of another.
/// </summary>
public static class ItemLayout
{
    // The first byte of a key.
    internal const byte Head = 0;
    internal const byte Elements = 1;
    internal const byte Members = 2;
    internal const byte Names = 3;

    internal const int ReferenceBytes = 7;
    internal const int ChildKeyBytes = ReferenceBytes + sizeof(long);

    // Positions leave room for inserts at both ends, and between any two.
    internal const long FirstPosition = 1L << 62;
    internal const long PositionGap = 1 << 20;

    private const int IdBits = 48;

    /// <summary>The length of the key with which an item starts; -1 if it has none.</summary>
    public static int KeyLengthOf(ReadOnlySpan<byte> item) => item switch
    {
        [Head, ..] => 1,
        [Elements or Members, ..] when item.Length > ChildKeyBytes => ChildKeyBytes,
        [Names, ..] when item.Length > ChildKeyBytes => item.Length - sizeof(long),
        _ => -1,
    };

    /// <summary>Whether an item from a client is well formed. Readers detect items that don't fit together.</summary>
    public static bool IsValid(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => key switch
    {
        [Head] => IsValue(ReadHead(value, out _, out _)),
        [Elements, ..] => key.Length == ChildKeyBytes && IsValue(value),
        [Members, ..] => key.Length == ChildKeyBytes && value is [(byte)'"', ..] && JsonText.LengthOf(value) is > 0 and var length
            && JsonParser.IsReadable(value[..length]) && IsValue(value[length..]),
        [Names, ..] => key.Length > ReferenceBytes && key[ReferenceBytes] == '"' && JsonParser.IsReadable(key[ReferenceBytes..])
            && value.Length == sizeof(long),
        _ => false,
    };

    /// <summary>The whole document if this item holds it; otherwise empty.</summary>
    public static ReadOnlySpan<byte> WholeTextOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        key is [Head] && ReadHead(value, out _, out _) is [> Members, ..] text ? text : default;

    internal static bool IsContainer(ReadOnlySpan<byte> value) => value[0] is Elements or Members;

    /// <summary>The root value in the head's value.</summary>
    internal static ReadOnlySpan<byte> ReadHead(ReadOnlySpan<byte> head, out long nextId, out long containerBytes)
    {
        var reader = new ByteReader(head);
        (ulong id, ulong bytes) = (reader.Varint(), reader.Varint());
        (nextId, containerBytes) = ((long)id, (long)bytes);
        return reader.Failed || id > 1L << IdBits || bytes > int.MaxValue ? default : head[^reader.Remaining..];
    }

    /// <summary>The value in the item of an element or member. An element has an empty name.</summary>
    internal static ReadOnlySpan<byte> ReadChild(ReadOnlySpan<byte> item, out ReadOnlySpan<byte> quotedName)
    {
        ReadOnlySpan<byte> rest = item[ChildKeyBytes..];
        quotedName = item[0] == Members ? rest[..JsonText.LengthOf(rest)] : default;
        return rest[quotedName.Length..];
    }

    internal static long PositionOf(ReadOnlySpan<byte> item) => BinaryPrimitives.ReadInt64BigEndian(item[ReferenceBytes..]);

    internal static byte[] Reference(byte section, long id) =>
        id < 1L << IdBits ? BigEndian(((long)section << IdBits) | id)[1..] : throw DocumentException.Damaged();

    /// <summary>The prefix that follows all keys of a container.</summary>
    internal static byte[] EndOf(ReadOnlySpan<byte> container) =>
        BigEndian(BinaryPrimitives.ReadInt64BigEndian([0, .. container]) + 1)[1..];

    internal static byte[] ChildKey(ReadOnlySpan<byte> container, long position) =>
        position >= 0 ? [.. container, .. BigEndian(position)] : throw DocumentException.Damaged();

    internal static byte[] NameKey(ReadOnlySpan<byte> container, ReadOnlySpan<byte> quotedName) =>
        [Names, .. container[1..], .. quotedName];

    private static byte[] BigEndian(long number)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return bytes;
    }

    private static bool IsValue(ReadOnlySpan<byte> value) => !value.IsEmpty
        && (IsContainer(value) ? value.Length == ReferenceBytes : DocumentWriter.StaysText(value) && JsonParser.IsReadable(value));
}
