using System.Text;
using Holdfast.Api;
using Holdfast.Json;
using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>A value of a hit: its name, a distance, or else a part of the key, which may be a field of the schema.</summary>
internal sealed record Column(byte[] Name, VectorClause? Distance, FieldSource? Source, IndexField? Field, bool IsKey = false);

/// <summary>The parsed arguments of <c>FT.SEARCH</c>. Immutable.</summary>
public sealed class SearchQuery
{
    /// <summary>The most bytes of all arguments of a search command.</summary>
    public const int MaxBytes = 1 << 20;

    private const int MaxResults = 1_000_000;
    private const int MaxColumns = 1024;
    private const int MaxPathsBytes = 256 << 10;

    // The memory of the parsed parts.
    private const int BytesPerTerm = 240;
    private const int BytesPerArgument = 64;
    private const int TextCopies = 4;

    private readonly QueryOptions _options = new();
    private readonly List<Clause> _filters = [];
    private readonly List<VectorClause> _vectors;
    private ArgumentCursor? _returned;
    private byte[]? _sortName;
    private int _pathsBytes;

    /// <param name="definition">The index.</param>
    /// <param name="command">The query and its options.</param>
    /// <exception cref="SearchException">They are invalid.</exception>
    public SearchQuery(IndexDefinition definition, byte[][] command)
    {
        (Definition, Arguments) = (definition, command);
        var arguments = new ArgumentCursor(command);
        byte[] text = arguments.Take("the query");
        while (arguments.HasMore)
        {
            Read(arguments.TakeKeyword(), arguments);
        }

        var parser = new QueryParser(text, definition, _options);
        (Clause filter, Neighbors) = parser.Parse();
        (Filter, Words, _vectors) = (_filters.Count == 0 ? filter : new AndClause([filter, .. _filters]), parser.Words, parser.Vectors);
        Text = Words.Count == 0 ? null : filter;
        SortBy = _sortName is null ? null : ResolveSort(_sortName is [(byte)'@', .. var name] ? name : _sortName);
        Columns = HasContent ? ReadColumns() : [];
        if (Columns.Count > MaxColumns)
        {
            throw SearchException.OverLimit("a row", MaxColumns, "named fields");
        }

        if (Highlights is not null && ReturnsAllFields && definition.KeyType == KeyType.Json)
        {
            throw new SearchException("HIGHLIGHT/SUMMARIZE on JSON indexes requires RETURN with explicit field names");
        }

        Bytes = (parser.TermCount * BytesPerTerm) + (command.Length * BytesPerArgument) + (_pathsBytes * DocumentPath.MemoryPerByte)
            + (TextCopies * (text.Length + _options.SubstitutedBytes));
    }

    public IndexDefinition Definition { get; }

    public byte[][] Arguments { get; }

    /// <summary>About how much memory it holds. That can be a hundred times the size of its text.</summary>
    public long Bytes { get; }

    /// <summary>All that a command needs to keep while it waits for the partitions.</summary>
    public ResultShape Shape => new(Offset, Limit, NeighborCount, SortBy is not null, SortsDescending, RanksDescending)
    {
        HasContent = HasContent,
        ShowsScores = ShowsScores,
        ShowsPayloads = ShowsPayloads,
        ShowsSortKeys = ShowsSortKeys,
    };

    public int Offset { get; private set; }

    public int Limit { get; private set; } = 10;

    public bool HasContent { get; private set; } = true;

    public bool ShowsScores { get; private set; }

    public bool ShowsPayloads { get; private set; }

    public bool ShowsSortKeys { get; private set; }

    /// <summary>The k of a KNN query; null for others.</summary>
    public int? NeighborCount => Neighbors?.Count;

    /// <summary>Whether the reply depends on the <see cref="TermStatistics"/>.</summary>
    public bool NeedsStatistics =>
        Text is not null && Scorer.NeedsStatistics && Limit > 0 && (ShowsScores || (SortBy is null && Neighbors is null));

    /// <summary>Whether the reply depends on <see cref="IndexRequest.BestScore"/>.</summary>
    public bool NeedsBestScore => Scorer.Kind == ScorerKind.Bm25Normalized && Limit > 0 && ShowsScores;

    /// <summary>The names under which hits have their distances.</summary>
    public IEnumerable<string> DistanceNames => _vectors.Select(static vector => vector.DistanceName).OfType<string>();

    internal bool HasVectors => _vectors.Count > 0;

    internal Clause Filter { get; }

    /// <summary>The query without the filters of its options; null if it has no words.</summary>
    internal Clause? Text { get; }

    internal Scorer Scorer => _options.Scorer;

    internal HighlightOptions? Highlights { get; private set; }

    internal Neighbors? Neighbors { get; }

    internal List<WordClause> Words { get; }

    internal Column? SortBy { get; }

    internal bool SortsDescending { get; private set; }

    /// <summary>Hits are ranked by their KNN distance, or else by <see cref="SortBy"/>, or else by their score.</summary>
    internal bool RanksDescending => Neighbors is null && (SortBy is null || SortsDescending);

    internal List<Column> Columns { get; }

    internal bool ReturnsAllFields => HasContent && _returned is null;

    /// <summary>Whether a path returns an array of all its matches.</summary>
    internal bool ReturnsAllMatches => _options.Dialect > 2;

    private void Read(string option, ArgumentCursor arguments)
    {
        switch (option)
        {
            case "NOCONTENT":
                HasContent = false;
                break;
            case "WITHSCORES":
                ShowsScores = true;
                break;
            case "WITHPAYLOADS":
                ShowsPayloads = true;
                break;
            case "WITHSORTKEYS":
                ShowsSortKeys = true;
                break;
            case "WITHCOUNT" or "WITHOUTCOUNT":
                // The total is always exact.
                break;
            case "LIMIT":
                (Offset, Limit) = (arguments.TakeInteger(option, 0, MaxResults), arguments.TakeInteger(option, 0, MaxResults));
                break;
            case "RETURN":
                _returned = new ArgumentCursor(arguments.TakeList(option));
                HasContent &= _returned.HasMore;
                break;
            case "SORTBY":
                _sortName = _sortName is null ? arguments.Take(option) : throw new SearchException("Multiple SORTBY steps are not allowed");
                SortsDescending = !arguments.TryTake("ASC") && arguments.TryTake("DESC");
                break;
            case "FILTER":
                _filters.Add(new TermClause(TermRange.Between(TakeField(FieldType.Numeric), TakeBound(), TakeBound())));
                break;
            case "GEOFILTER":
                _filters.Add(new TermClause(TermRange.Around(TakeField(FieldType.Geo), arguments)));
                break;
            case "INKEYS":
                _filters.Add(new KeysClause(new(arguments.TakeList(option), BytesComparer.Instance)));
                break;
            case "HIGHLIGHT":
                (Highlights ??= new(Definition)).ReadHighlight(arguments);
                break;
            case "SUMMARIZE":
                (Highlights ??= new(Definition)).ReadSummarize(arguments);
                break;
            case "EXPLAINSCORE" or "EXPANDER" or "PAYLOAD":
                throw SearchException.Unsupported($"{option} in FT.SEARCH");
            case var other when !_options.TryRead(other, arguments, Definition):
                throw ArgumentCursor.Unknown(other);
            default:
                break;
        }

        IndexField TakeField(FieldType type) => Definition.Find(arguments.TakeText(option)) is { } found && found.Type == type
            ? found
            : throw ArgumentCursor.Invalid(option, $"Expected a {type.ToString().ToUpperInvariant()} field");

        Bound TakeBound() => Bound.Parse(arguments.Take(option)) ?? throw ArgumentCursor.Invalid(option, "Expected a number");
    }

    private List<Column> ReadColumns()
    {
        List<Column> columns = _returned is null
            ? [.. DistanceNames.Take(MaxColumns + 1).Select(name => Resolve(Encoding.UTF8.GetBytes(name)))]
            : [];
        if (_returned is null && SortBy is not null)
        {
            columns.Add(SortBy);
        }

        while (_returned is { HasMore: true } && columns.Count <= MaxColumns)
        {
            Column column = Resolve(_returned.Take("RETURN"));
            columns.Add(_returned.TryTake("AS") ? column with { Name = _returned.Take("AS") } : column);
        }

        return columns.Count is < 2 or > MaxColumns
            ? columns
            : [.. columns.DistinctBy(static column => column.Name, BytesComparer.Instance)];
    }

    private Column ResolveSort(byte[] name) => Resolve(name) is not { Distance: null, Field: null } and var column
        ? column
        : throw new SearchException($"Property `{SearchException.Quote(name)}` not loaded nor in schema");

    // In a document, a name that is neither in the schema nor a path has no value.
    private Column Resolve(byte[] name)
    {
        string text = Encoding.UTF8.GetString(name);
        return _vectors.Find(vector => vector.DistanceName == text) is { } distance ? new(name, distance, null, null)
            : Definition.Find(text) is { } known ? new(name, null, known.Source, known)
            : text == "__key" ? new(name, null, null, null, IsKey: true)
            : Definition.KeyType == KeyType.Hash || text is ['$', ..] ? new(name, null, ParseSource(name), null)
            : new(name, null, null, null);
    }

    private FieldSource ParseSource(byte[] name) => Definition.KeyType == KeyType.Hash || (_pathsBytes += name.Length) <= MaxPathsBytes
        ? FieldSource.Parse(name, Definition.KeyType)
        : throw SearchException.OverLimit("the list of paths", MaxPathsBytes, "bytes");
}
