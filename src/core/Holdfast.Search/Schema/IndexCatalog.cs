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

    /// <summary>
    /// About the most memory that it takes when parsed. Options that only spell out a default add nothing, so an index costs the same
    /// after an export and an import.
    /// </summary>
    public long ParsedBytes => field > 0 ? field : field = Measure();

    /// <summary>Its part of <see cref="IndexCatalog.Encoded"/>.</summary>
    internal byte[] Encoded => field ??= Encode();

    public bool HasAlias(byte[] alias) => aliases.Contains(alias, BytesComparer.Instance);

    /// <summary>Whether the two differ at most in their aliases.</summary>
    public bool IsSameIndex(CatalogEntry other) =>
        this == other || (name.AsSpan().SequenceEqual(other.Name) && arguments.SequenceEqual(other.Arguments, BytesComparer.Instance));

    private long Measure()
    {
        const int BytesPerField = 512, BytesPerItem = 64, ArgumentsPerField = 20;
        int fields = 1 + Definition.Fields.Length;
        long items = Definition.Prefixes.Length + (Definition.StopWords?.Length ?? 0) + aliases.Length
            + Definition.Fields.Sum(static one => one.Source.Identifier.Length)
            + Math.Max(0, arguments.Length - (fields * ArgumentsPerField));
        return (fields * BytesPerField) + (items * BytesPerItem);
    }

    private byte[] Encode()
    {
        var output = new ByteBuffer();
        output.AddCounted(name);
        output.AddList(arguments);
        output.AddList(aliases);
        return output.Written.ToArray();
    }
}

/// <summary>
/// The definitions of all indexes. Immutable. Logs, snapshots and backups hold its encoding: each entry's name, arguments and aliases,
/// with a varint before each list and each text.
/// </summary>
public sealed class IndexCatalog
{
    public const int MaxIndexes = 4096;

    private const int MaxBytes = 2 << 20;
    private const int MaxSmallIndexes = 256;
    private const int MaxSmallBytes = 512 << 10;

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

    /// <summary>Whether it is within the limits that hold below <see cref="Api.FeatureLevels.LargeCatalogs"/>.</summary>
    public bool IsSmall => Entries.Count <= MaxSmallIndexes && Encoded.Length <= MaxSmallBytes;

    private Dictionary<byte[], int> Positions => field ??= FindPositions();

    /// <summary>Null if the encoding is malformed or exceeds a limit.</summary>
    /// <param name="encoded">The encoding.</param>
    /// <param name="similar">A catalog whose entries it may share; by default the one that was read last.</param>
    public static IndexCatalog? Read(ReadOnlySpan<byte> encoded, IndexCatalog? similar = null)
    {
        IndexCatalog last = LastRead.TryGetTarget(out IndexCatalog? known) ? known : Empty;
        if (encoded.SequenceEqual(last.Encoded))
        {
            return last;
        }

        List<CatalogEntry> entries = [];
        var reader = new ByteReader(encoded);
        while (!reader.IsAtEnd && !reader.Failed && encoded.Length <= MaxBytes && entries.Count < MaxIndexes)
        {
            entries.Add((similar ?? last).ReadEntry(encoded[^reader.Remaining..], ref reader));
        }

        IndexCatalog? catalog = reader.Failed || !reader.IsAtEnd ? null : encoded.IsEmpty ? Empty : new(entries, encoded.ToArray());
        LastRead.SetTarget(catalog);
        return catalog;
    }

    /// <exception cref="SearchException">The entries exceed a limit.</exception>
    public static IndexCatalog Of(IEnumerable<CatalogEntry> entries)
    {
        (List<CatalogEntry> all, ByteBuffer output) = ([.. entries], new());
        all.ForEach(entry => output.Add(entry.Encoded));
        return all.Count > MaxIndexes ? throw SearchException.OverLimit("the cluster", MaxIndexes, "indexes")
            : output.Length > MaxBytes ? throw SearchException.OverLimit("the size of all index definitions", MaxBytes, "bytes")
            : new(all, output.Written.ToArray());
    }

    /// <summary>The position of the index with a name or an alias; -1 if there is none.</summary>
    public int IndexOf(ReadOnlySpan<byte> name) =>
        Positions.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out int at) ? at : -1;

    /// <summary>A catalog in which an entry is replaced, or removed for null.</summary>
    public IndexCatalog Replace(CatalogEntry old, CatalogEntry? replacement) =>
        Of(Entries.Select(entry => entry == old ? replacement : entry).OfType<CatalogEntry>());

    // A change leaves most entries as they are. Reusing them saves parsing their definitions again.
    private CatalogEntry ReadEntry(scoped ReadOnlySpan<byte> rest, ref ByteReader reader)
    {
        ReadOnlySpan<byte> name = ByteBuffer.ReadCounted(ref reader);
        if (IndexOf(name) is >= 0 and int at && rest.StartsWith(Entries[at].Encoded))
        {
            _ = reader.Bytes((ulong)(Entries[at].Encoded.Length - (rest.Length - reader.Remaining)));
            return Entries[at];
        }

        return new(name.ToArray(), ByteBuffer.ReadList(ref reader), ByteBuffer.ReadList(ref reader));
    }

    private Dictionary<byte[], int> FindPositions()
    {
        var positions = new Dictionary<byte[], int>(Entries.Count, BytesComparer.Instance);
        foreach ((int at, CatalogEntry entry) in Entries.Index())
        {
            foreach (byte[] name in (ReadOnlySpan<byte[]>)[entry.Name, .. entry.Aliases])
            {
                positions[name] = at;
            }
        }

        return positions;
    }
}
