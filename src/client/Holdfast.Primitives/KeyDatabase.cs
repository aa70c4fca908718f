using System.Globalization;
using System.Text;

namespace Holdfast.Primitives;

/// <summary>
/// The numbered databases of Redis. They are parts of one key space: the keys of all but the first begin with the byte FF, <c>db</c>, the number and a colon, which no
/// text does.
/// </summary>
public static class KeyDatabase
{
    /// <summary>How many there are.</summary>
    public const int Count = 16;

    private const byte Mark = 0xFF;

    private static readonly byte[][] Prefixes = [.. Enumerable.Range(0, Count).Select(PrefixOf)];

    private static readonly byte[] EmptyKeyBytes = [.. Others, .. "0:{06S}"u8];

    /// <summary>What comes before the first key of any database but the first.</summary>
    public static ReadOnlySpan<byte> Others => [Mark, (byte)'d', (byte)'b'];

    /// <summary>
    /// The stored name of the empty key of database 0. Stored keys are never empty, since ranges and cursors use that for "none". The
    /// hash tag puts it in slot 0, where cluster clients look for the empty key.
    /// </summary>
    public static ReadOnlySpan<byte> EmptyKey => EmptyKeyBytes;

    /// <summary>What a database's keys begin with; nothing for the first.</summary>
    public static ReadOnlySpan<byte> Prefix(int database) => Prefixes[database];

    /// <summary>The database of a key.</summary>
    public static int Of(ReadOnlySpan<byte> key)
    {
        if (key.IsEmpty || key[0] != Mark || !key.StartsWith(Others))
        {
            return 0;
        }

        int database = Count - 1;
        while (database > 0 && !key.StartsWith(Prefixes[database]))
        {
            database--;
        }

        return database;
    }

    /// <summary>A key as it is called in its database.</summary>
    public static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> key) => key.SequenceEqual(EmptyKey) ? [] : key[Prefixes[Of(key)].Length..];

    /// <summary>What is stored before a name: the database's prefix, or <see cref="EmptyKey"/>.</summary>
    public static ReadOnlySpan<byte> PrefixFor(int database, ReadOnlySpan<byte> name) =>
        database == 0 && name.IsEmpty ? EmptyKey : Prefix(database);

    /// <summary>The stored key for a name in a database; the inverse of <see cref="NameOf"/>.</summary>
    public static byte[] KeyOf(int database, ReadOnlySpan<byte> name) => [.. PrefixFor(database, name), .. name];

    private static byte[] PrefixOf(int database) =>
        database == 0 ? [] : [.. Others, .. Encoding.ASCII.GetBytes(database.ToString(CultureInfo.InvariantCulture)), (byte)':'];
}
