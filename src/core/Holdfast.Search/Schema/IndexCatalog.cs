using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>An index as the catalog stores it. Immutable.</summary>
/// <param name="name">Its name.</param>
/// <param name="arguments">The arguments of <c>FT.CREATE</c> after the name.</param>
/// <param name="aliases">Its other names.</param>
public sealed class CatalogEntry(byte[] name, byte[][] arguments, byte[][] aliases)
{
    public byte[] Name => name;

    public byte[][] Arguments => arguments;

    public byte[][] Aliases => aliases;

    /// <exception cref="SearchException">The arguments are invalid.</exception>
    public IndexDefinition Definition => field ??= new IndexDefinition(arguments);

    public bool HasAlias(byte[] alias) => aliases.Contains(alias, BytesComparer.Instance);

    /// <summary>Whether the two differ at most in their aliases.</summary>
    public bool IsSameIndex(CatalogEntry other) =>
        name.AsSpan().SequenceEqual(other.Name) && arguments.SequenceEqual(other.Arguments, BytesComparer.Instance);
}

/// <summary>
/// The definitions of all indexes. Immutable. Logs, snapshots and backups hold its encoding: each entry's name, arguments and aliases,
/// with a varint before each list and each text.
/// </summary>
public sealed class IndexCatalog
{
    private const int MaxIndexes = 256;
    private const int MaxBytes = 512 << 10;

    // A parsed catalog can take many times its size, so all partitions of a process share one.
    private static readonly WeakReference<IndexCatalog?> LastRead = new(null);

    private IndexCatalog(List<CatalogEntry> entries, byte[] encoded)
    {
        (Entries, Encoded, Id) = (entries, encoded, 0xCBF29CE484222325);
        foreach (byte next in encoded)
        {
            Id = (Id ^ next) * 0x100000001B3;
        }
    }

    public static IndexCatalog Empty { get; } = new([], []);

    public IReadOnlyList<CatalogEntry> Entries { get; }

    public byte[] Encoded { get; }

    /// <summary>The FNV-1a hash of the encoding. Log entries refer to it, so it never changes.</summary>
    public ulong Id { get; }

    /// <summary>Null if the encoding is malformed or exceeds a limit.</summary>
    public static IndexCatalog? Read(ReadOnlySpan<byte> encoded)
    {
        if (LastRead.TryGetTarget(out IndexCatalog? catalog) && encoded.SequenceEqual(catalog.Encoded))
        {
            return catalog;
        }

        List<CatalogEntry> entries = [];
        var reader = new ByteReader(encoded);
        while (!reader.IsAtEnd && !reader.Failed && encoded.Length <= MaxBytes && entries.Count < MaxIndexes)
        {
            entries.Add(
                new(ByteBuffer.ReadCounted(ref reader).ToArray(), ByteBuffer.ReadList(ref reader), ByteBuffer.ReadList(ref reader)));
        }

        catalog = reader.Failed || !reader.IsAtEnd ? null : encoded.IsEmpty ? Empty : new(entries, encoded.ToArray());
        LastRead.SetTarget(catalog);
        return catalog;
    }

    /// <exception cref="SearchException">The entries exceed a limit.</exception>
    public static IndexCatalog Of(IEnumerable<CatalogEntry> entries)
    {
        (List<CatalogEntry> all, ByteBuffer output) = ([.. entries], new());
        foreach (CatalogEntry entry in all)
        {
            output.AddCounted(entry.Name);
            output.AddList(entry.Arguments);
            output.AddList(entry.Aliases);
        }

        return all.Count > MaxIndexes ? throw SearchException.OverLimit("the cluster", MaxIndexes, "indexes")
            : output.Length > MaxBytes ? throw SearchException.OverLimit("the size of all index definitions", MaxBytes, "bytes")
            : new(all, output.Written.ToArray());
    }

    /// <summary>The position of the index with a name or an alias; -1 if there is none.</summary>
    public int IndexOf(byte[] name)
    {
        int at = Entries.Count - 1;
        while (at >= 0 && !Entries[at].Name.AsSpan().SequenceEqual(name) && !Entries[at].HasAlias(name))
        {
            at--;
        }

        return at;
    }

    /// <summary>A catalog in which an entry is replaced, or removed for null.</summary>
    public IndexCatalog Replace(CatalogEntry old, CatalogEntry? replacement) =>
        Of(Entries.Select(entry => entry == old ? replacement : entry).OfType<CatalogEntry>());
}
