using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// One pair of a page, as a reply to <see cref="Operation.List"/> or <see cref="Operation.Scan"/> carries it:
/// <code>
///  0 u16 key length   2 u16 shown   4 u32 value length   8 u56 revision   15 u8 type   16 u64 time to live in ms   24 key, value
/// </code>
/// Shown is zero when the whole value follows, else one more than the bytes of it that do: only who asks for a preview gets one. Only who asks with
/// <see cref="Request.Collections"/> gets types but that of strings. Behind their values they have the number of elements, and that of the next one (each i64).
/// So does a part of a string, which has 255 as its type.
/// </summary>
public ref struct PageItem
{
    /// <summary>The bytes before the key.</summary>
    public const int HeaderBytes = 24;

    /// <summary>The length of each part of a string but the last.</summary>
    public const int StringPartBytes = 1 << 20;

    private const int TypeShift = 56;
    private const ulong StringPartType = 255;
    private const int CollectionBytes = 2 * sizeof(long);

    /// <summary>The key.</summary>
    public ReadOnlySpan<byte> Key;

    /// <summary>What the key holds.</summary>
    public KeyType Type;

    /// <summary>How many elements its collection has.</summary>
    public long Elements;

    /// <summary>Where the page ends within the collection: the element that the next one is to begin with (<see cref="CollectionsAsked.From"/>). Else zero.</summary>
    public long Next;

    /// <summary>
    /// The value, or the beginning of it; empty in a page of keys only. Of a collection an <see cref="EditLog"/> that builds it, or the part of it from the element that was asked for.
    /// </summary>
    public ReadOnlySpan<byte> Value;

    /// <summary>How many bytes the value has after those in <see cref="Value"/>.</summary>
    public int Omitted;

    /// <summary>The key's revision.</summary>
    public Revision Revision;

    /// <summary>The remaining time to live in ms; zero when the key does not expire.</summary>
    public ulong TimeToLiveMs;

    /// <summary>Whether the value is a part of a string. <see cref="Elements"/> and <see cref="Next"/> then count bytes.</summary>
    public readonly bool IsStringPart => Type == KeyType.String && Elements > 0;

    /// <summary>This item with at most so many bytes of its value.</summary>
    public readonly PageItem Preview(int bytes)
    {
        PageItem preview = this;
        int shown = Math.Min(Value.Length, bytes);
        preview.Value = Value[..shown];
        preview.Omitted += Value.Length - shown;
        return preview;
    }

    /// <summary>Encodes this item.</summary>
    public readonly void Write(IBufferWriter<byte> output)
    {
        Invariant.Require(Omitted == 0 || Value.Length < ushort.MaxValue, "a preview fits its length field");
        int end = HeaderBytes + Key.Length + Value.Length;
        int size = end + (Type == KeyType.String && !IsStringPart ? 0 : CollectionBytes);
        Span<byte> span = output.GetSpan(size);
        BinaryPrimitives.WriteUInt16LittleEndian(span, (ushort)Key.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(span[2..], (ushort)(Omitted == 0 ? 0 : Value.Length + 1));
        BinaryPrimitives.WriteUInt32LittleEndian(span[4..], (uint)(Value.Length + Omitted));
        BinaryPrimitives.WriteUInt64LittleEndian(span[8..], Revision.Value | ((IsStringPart ? StringPartType : (ulong)Type) << TypeShift));
        BinaryPrimitives.WriteUInt64LittleEndian(span[16..], TimeToLiveMs);
        Key.CopyTo(span[HeaderBytes..]);
        Value.CopyTo(span[(HeaderBytes + Key.Length)..]);
        if (size > end)
        {
            BinaryPrimitives.WriteInt64LittleEndian(span[end..], Elements);
            BinaryPrimitives.WriteInt64LittleEndian(span[(end + sizeof(long))..], Next);
        }

        output.Advance(size);
    }

    /// <summary>Reads the first item of a page and moves past it; false at the page's end, or where the page is malformed.</summary>
    public static bool TryRead(scoped ref ReadOnlySpan<byte> page, out PageItem item)
    {
        item = default;
        if (page.Length < HeaderBytes)
        {
            return false;
        }

        int keyLength = BinaryPrimitives.ReadUInt16LittleEndian(page);
        ushort shown = BinaryPrimitives.ReadUInt16LittleEndian(page[2..]);
        uint valueLength = BinaryPrimitives.ReadUInt32LittleEndian(page[4..]);
        uint shownLength = shown == 0 ? valueLength : shown - 1U;
        ulong revision = BinaryPrimitives.ReadUInt64LittleEndian(page[8..]);
        var type = (KeyType)(revision >> TypeShift);
        long size = HeaderBytes + keyLength + (long)shownLength + (type == KeyType.String ? 0 : CollectionBytes);
        if (size > page.Length || shownLength > valueLength || valueLength > int.MaxValue)
        {
            return false;
        }

        item.Type = (ulong)type == StringPartType ? KeyType.String : type;
        item.Revision = new Revision(revision & ((1UL << TypeShift) - 1));
        item.TimeToLiveMs = BinaryPrimitives.ReadUInt64LittleEndian(page[16..]);
        item.Key = page.Slice(HeaderBytes, keyLength);
        item.Value = page.Slice(HeaderBytes + keyLength, (int)shownLength);
        item.Omitted = (int)(valueLength - shownLength);
        if (type != KeyType.String)
        {
            item.Elements = BinaryPrimitives.ReadInt64LittleEndian(page[((int)size - CollectionBytes)..]);
            item.Next = BinaryPrimitives.ReadInt64LittleEndian(page[((int)size - sizeof(long))..]);
        }

        if ((ulong)type == StringPartType && !item.IsStringPart)
        {
            return false;
        }

        page = page[(int)size..];
        return true;
    }
}
