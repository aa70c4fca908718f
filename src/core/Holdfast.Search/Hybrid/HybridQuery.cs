using Holdfast.Search.Aggregation;

namespace Holdfast.Search.Hybrid;

/// <summary>The parsed arguments of <c>FT.HYBRID</c>: two searches, the fusion of their hits, and a pipeline for it. Immutable.</summary>
public sealed class HybridQuery
{
    private const int DefaultRows = 10;

    private readonly RowSource _source;
    private readonly Pipeline _pipeline;
    private readonly VectorSearch _vector;
    private readonly Fusion _fusion = new();
    private readonly QueryOptions _options = new();
    private readonly List<byte[]> _parameters = [];
    private readonly List<byte[]> _scorer = [];
    private readonly List<(int Slot, Func<FusedHit, double?> Read)> _scores = [];
    private byte[]? _textScoreName;

    /// <param name="definition">The index.</param>
    /// <param name="command">The arguments after the name of the index.</param>
    /// <param name="defaultDialect">The setting of the cluster.</param>
    /// <exception cref="SearchException">They are invalid.</exception>
    public HybridQuery(IndexDefinition definition, byte[][] command, int defaultDialect)
    {
        _source = new RowSource(definition);
        _pipeline = new Pipeline(_source);
        var arguments = new ArgumentCursor(command);
        byte[] text = ReadSearch(arguments);
        _vector = new VectorSearch(arguments, definition);
        while (arguments.HasMore)
        {
            if (!_pipeline.TryRead(arguments))
            {
                ReadOption(arguments, definition);
            }
        }

        byte[][] dialect = [[.. "DIALECT"u8], Numbers.Format(Math.Max(2, defaultDialect))];
        SearchQuery plain = ParseWithoutVectors(definition, [text, .. dialect, .. _parameters], "SEARCH");
        if (_vector.Filter is { } filter)
        {
            // On its own, it can't close the parenthesis that the search for neighbors puts around it.
            _ = ParseWithoutVectors(definition, [filter, .. dialect, .. _parameters], "FILTER");
        }

        CompletePipeline();
        List<byte[]> returned = _source.Bind(plain);
        byte[][] common = [.. dialect, [.. "RETURN"u8], Numbers.Format(returned.Count), .. returned];
        byte[][] window = [[.. "WITHSCORES"u8], [.. "LIMIT"u8], [.. "0"u8], Numbers.Format(_fusion.Window)];
        TextSearch = new SearchQuery(definition, [text, .. _scorer, .. window, .. common, .. ParametersFor(text)]);
        VectorSearch = new SearchQuery(
            definition, [.. _vector.ToSearch(_fusion.Window, _options), .. common, .. ParametersFor(_vector.Filter)]);
    }

    public SearchQuery TextSearch { get; }

    public SearchQuery VectorSearch { get; }

    public bool NeedsAllFields => _pipeline.NeedsAllFields;

    /// <summary>Takes the hits of both searches, with the best first.</summary>
    public AggregateResult Run(List<Hit> byText, List<Hit> byVector, AggregateRun run)
    {
        // As in Redis, conditions without words add nothing to the combined score.
        bool onlyFilters = TextSearch is { Text: null, Filter: not AllClause, Scorer.Kind: not ScorerKind.KeyScore };
        IEnumerable<ScoredHit> scored = byText.Select(hit => new ScoredHit(hit, onlyFilters ? 0 : hit.Score));
        List<FusedHit> fused = _fusion.Fuse(scored, _vector.Score(byVector), run);
        run.Total = fused.Count;
        return _pipeline.Run(_source.Read(fused.Select(static one => one.Hit), run).Select((row, at) => AddScores(row, fused[at])), run);
    }

    private static SearchQuery ParseWithoutVectors(IndexDefinition definition, byte[][] arguments, string clause) =>
        new SearchQuery(definition, arguments) is { HasVectors: false } query
            ? query
            : throw new SearchException($"Vector expressions are not allowed in FT.HYBRID {clause}");

    // They include the vector, which would otherwise go to each partition several times.
    private List<byte[]> ParametersFor(ReadOnlySpan<byte> query) => query.Contains((byte)'$') ? _parameters : [];

    private Cell[] AddScores(Cell[] row, FusedHit hit)
    {
        foreach ((int slot, Func<FusedHit, double?> read) in _scores)
        {
            row[slot] = read(hit) is { } score ? Cell.Of(score) : default;
        }

        return row;
    }

    private byte[] ReadSearch(ArgumentCursor arguments)
    {
        // Newer clients may send the number of searches.
        _ = arguments.TryTake("2");
        byte[] text = arguments.TryTake("SEARCH") ? arguments.Take("SEARCH") : throw new SearchException("SEARCH keyword is required");
        while (!arguments.TryTake("VSIM"))
        {
            switch (arguments.HasMore ? arguments.TakeKeyword() : throw new SearchException("VSIM argument is required"))
            {
                case "SCORER":
                    _scorer.AddRange([.. "SCORER"u8], arguments.Take("SCORER"));
                    break;
                case "YIELD_SCORE_AS":
                    _textScoreName = arguments.Take("YIELD_SCORE_AS");
                    break;
                case var other:
                    throw new SearchException($"Unknown argument `{other}` in SEARCH");
            }
        }

        return text;
    }

    private void ReadOption(ArgumentCursor arguments, IndexDefinition definition)
    {
        ArraySegment<byte[]> start = arguments.Rest;
        switch (arguments.TakeKeyword())
        {
            case "COMBINE":
                _fusion.Read(arguments);
                break;
            case "NOSORT":
                // Any order is valid then.
                break;
            case ("PARAMS" or "TIMEOUT" or "FORMAT") and var option:
                _ = _options.TryRead(option, arguments, definition);
                _parameters.AddRange(option == "PARAMS" ? start[..^arguments.Rest.Count] : []);
                break;
            case var other:
                throw SearchException.Unsupported($"{other} at this place in FT.HYBRID");
        }
    }

    // Adds what a command has by default: the key, the scores, and a limit.
    private void CompletePipeline()
    {
        if (!_source.HasLoad)
        {
            _source.LoadKey();
        }

        Claim(_textScoreName, isShown: true, static hit => hit.TextScore);
        Claim(_vector.ScoreName, isShown: true, static hit => hit.VectorScore);
        Claim(_fusion.ScoreName, isShown: true, static hit => hit.Score);
        Claim([.. "__score"u8], isShown: !_source.HasLoad && _fusion.ScoreName is null, static hit => hit.Score);
        if (!_pipeline.Steps.Exists(static step => step is PageStep { HasLimit: true }))
        {
            _ = _pipeline.TryRead(new ArgumentCursor(new byte[][] { [.. "LIMIT"u8], [.. "0"u8], Numbers.Format(DefaultRows) }));
        }
    }

    private void Claim(byte[]? name, bool isShown, Func<FusedHit, double?> read) =>
        _scores.AddRange((name is null ? [] : _source.Claim(name, isShown)).Select(slot => (slot, read)));
}
