namespace Holdfast.Search.Aggregation;

/// <summary>The parsed arguments of <c>FT.AGGREGATE</c>: a search for the partitions, and a pipeline for its hits. Immutable.</summary>
public sealed class AggregateQuery
{
    public const int MaxIdleMs = 300_000;

    private const int DefaultCursorRows = 1000;
    private const int MaxMergedRows = 1_000_000;
    private const int SortedHitBytes = 32;

    private readonly RowSource _source;
    private readonly QueryOptions _options = new();
    private readonly List<byte[]> _search = [];
    private readonly Pipeline _pipeline;
    private GroupStep? _count;
    private byte[]? _scorer;

    /// <exception cref="SearchException">The query or its options are invalid.</exception>
    public AggregateQuery(IndexDefinition definition, byte[][] command)
    {
        _source = new RowSource(definition);
        _pipeline = new Pipeline(_source);
        var arguments = new ArgumentCursor(command);
        _search.Add(arguments.Take("the query"));
        while (arguments.HasMore)
        {
            if (!_pipeline.TryRead(arguments))
            {
                ReadOption(arguments, definition);
            }
        }

        var plain = new SearchQuery(definition, [.. _search]);

        // redis-py always names TFIDF, which older nodes refuse, so the scorer is sent only if scores are used.
        if (plain.ShowsScores && _scorer is not null)
        {
            _search.AddRange([.. "SCORER"u8], _scorer);
        }

        List<byte[]> returned = _source.Bind(plain);
        _search.AddRange([[.. "RETURN"u8], Numbers.Format(returned.Count), .. returned]);
        if (plain.NeighborCount is null)
        {
            PushDownFirstStep();
        }
        else
        {
            MergeHits(0, MaxMergedRows);
        }

        Search = new SearchQuery(definition, [.. _search]);
    }

    public SearchQuery Search { get; }

    /// <summary>Whether the hits come from a <see cref="HitMerge"/>. Otherwise all matches are needed.</summary>
    public bool IsMerged { get; private set; }

    public bool NeedsStatistics => Search.NeedsStatistics && (IsMerged || Search.ShowsScores);

    public bool NeedsAllFields => _pipeline.NeedsAllFields;

    /// <summary>The rows of each page; null without a cursor.</summary>
    public int? CursorRows { get; private set; }

    public int IdleMs { get; private set; } = MaxIdleMs;

    public AggregateResult Run(HitMerge merge, AggregateRun run) => Run(merge.Hits!, merge.Total, run);

    /// <summary>Runs on all matches in the order of their keys, so that the result doesn't depend on partitions.</summary>
    public AggregateResult Run(IReadOnlyList<HitPage> pages, AggregateRun run)
    {
        int count = pages.Sum(static page => page.Count);
        run.Keep((long)count * SortedHitBytes);
        run.Work((long)count * SortedHitBytes);
        return Run(InKeyOrder(pages, run), count, run);
    }

    // One array of all hits would have so many references that a garbage collection stops the node noticeably to scan it.
    private static IEnumerable<Hit> InKeyOrder(IReadOnlyList<HitPage> pages, AggregateRun run)
    {
        // In a script, this runs on the engine's thread, and can pause only between two sorts.
        const int HitsPerSort = 8_192;
        Comparison<ArraySegment<byte>> order = static (x, y) => x.AsSpan().SequenceCompareTo(y.AsSpan());
        var heads = new PriorityQueue<ArraySegment<Hit>, ArraySegment<byte>>(Comparer<ArraySegment<byte>>.Create(order));
        foreach (HitPage page in pages.Where(static page => page.Count > 0))
        {
            Hit[] hits = page.ReadHits();
            for (int at = 0; at < hits.Length; at += HitsPerSort)
            {
                run.CheckProgress();
                var some = new ArraySegment<Hit>(hits, at, Math.Min(HitsPerSort, hits.Length - at));
                some.Select(static hit => hit.Key).ToArray().AsSpan().Sort(some.AsSpan(), order);
                heads.Enqueue(some, some[0].Key);
            }
        }

        while (heads.TryDequeue(out ArraySegment<Hit> rest, out _))
        {
            yield return rest[0];
            if (rest.Count > 1)
            {
                heads.Enqueue(rest[1..], rest[1].Key);
            }
        }
    }

    private AggregateResult Run(IEnumerable<Hit> hits, long total, AggregateRun run)
    {
        run.Total = total;
        return _pipeline.Run(_count?.FromCount(total, run) ?? _source.Read(hits, run), run);
    }

    private void ReadOption(ArgumentCursor arguments, IndexDefinition definition)
    {
        ArraySegment<byte[]> start = arguments.Rest;
        string option = arguments.TakeKeyword();
        switch (option)
        {
            case "ADDSCORES":
                _search.Add([.. "WITHSCORES"u8]);
                break;
            case "SCORER":
                _scorer = arguments.Take(option);
                break;
            case "WITHCURSOR":
                CursorRows ??= DefaultCursorRows;
                break;
            case "COUNT" when CursorRows is not null:
                CursorRows = arguments.TakeInteger(option) is > 0 and int rows ? rows : DefaultCursorRows;
                break;
            case "MAXIDLE" when CursorRows is not null:
                IdleMs = arguments.TakeNumber(option) is >= 1 and < MaxIdleMs and double idle ? (int)idle : MaxIdleMs;
                break;
            case "WITHCOUNT" or "WITHOUTCOUNT":
                // The total is always exact.
                break;
            case var _ when _options.TryRead(option, arguments, definition):
                _search.AddRange(start[..^arguments.Rest.Count]);
                break;
            default:
                throw SearchException.Unsupported($"{option} at this place in FT.AGGREGATE");
        }
    }

    private void PushDownFirstStep()
    {
        switch (_pipeline.Steps.FirstOrDefault())
        {
            case GroupStep { OnlyCounts: true } count:
                _count = count;
                MergeHits(0, 0);
                break;
            case PageStep { Offset: <= MaxMergedRows, Count: <= MaxMergedRows, Keys: [] } page:
                MergeHits(page.Offset, page.Count);
                break;
            case PageStep { Offset: <= MaxMergedRows, Count: <= MaxMergedRows, Keys: [var key] } page
                when _source.NumericFieldAt(key.Slot) is { } name:
                _search.AddRange([.. "SORTBY"u8], name, [.. key.IsDescending ? "DESC"u8 : "ASC"u8]);
                MergeHits(page.Offset, page.Count);
                break;
            default:
                return;
        }

        _pipeline.Steps.RemoveAt(0);
    }

    private void MergeHits(int offset, int count)
    {
        IsMerged = true;
        _search.AddRange([.. "LIMIT"u8], Numbers.Format(offset), Numbers.Format(count));
    }
}
