using System.Buffers.Binary;

namespace Holdfast.Search;

/// <summary>The first byte of an item.</summary>
internal enum Section : byte
{
    Row,
    Vector,

    /// <summary>Words and stems are shared by all text fields. The row says where they occur.</summary>
    Word,
    Stem,

    /// <summary>A tag, number or location, or an empty text.</summary>
    Value,
    Missing,

    /// <summary>The key exceeds a limit. The bytes are the number of the field that has no terms, or empty if no field has any.</summary>
    Unindexed,
    Deadline,
}

/// <summary>
/// The items of an index. They are in no log or snapshot, so the layout can change freely. A key's ID is its hash (u32), and a byte that
/// separates equal hashes.
/// <code>
/// term     section, field number, bytes
/// posting  term, 0, ID
/// row      section, 0, 0, ID, and an <see cref="IndexRow"/>
/// vectors  section, field number, 0, ID, and the entries of <see cref="FieldVectors"/>
/// </code>
/// </summary>
internal static class IndexLayout
{
    public const int TermHeadBytes = 2;
    public const int IdBytes = 5;

    /// <summary>The bytes of a posting after its term.</summary>
    public const int PostingTailBytes = 1 + IdBytes;

    /// <summary>The bytes that identify a row or vectors.</summary>
    public const int NameBytes = TermHeadBytes + PostingTailBytes;

    /// <summary>The steps of a lookup, and of a change, in the tree.</summary>
    public const int LookupSteps = 24;
    public const int ChangeSteps = 48;

    public const int BytesPerStep = 64;

    public static byte[] Term(Section section, byte field, ReadOnlySpan<byte> bytes) => [(byte)section, field, .. bytes];

    /// <summary>Sorts after a term and its postings, and before all later terms.</summary>
    public static byte[] After(ReadOnlySpan<byte> term) => [.. term, 1];

    public static Span<byte> Name(Section section, byte field, long id, Span<byte> output)
    {
        BinaryPrimitives.WriteInt64BigEndian(output, id);
        (output[0], output[1]) = ((byte)section, field);
        return output;
    }

    /// <summary>The ID at the end of a posting or a name.</summary>
    public static long IdOf(ReadOnlySpan<byte> name) =>
        BinaryPrimitives.ReadInt64BigEndian(name[^sizeof(long)..]) & ((1L << (8 * IdBytes)) - 1);

    /// <summary>A key's row or vectors, with their name; empty if there are none.</summary>
    public static ReadOnlySpan<byte> Find(this IItemTree tree, Section section, byte field, long id) =>
        tree.Find(Name(section, field, id, stackalloc byte[NameBytes]));

    /// <summary>The entries of a key's vectors; empty if there are none.</summary>
    public static ReadOnlySpan<byte> FindEntries(this IItemTree tree, IndexField field, long id) =>
        tree.Find(Section.Vector, field.Number, id) is { IsEmpty: false } item ? item[NameBytes..] : default;
}
