namespace Holdfast.Search;

/// <summary>Runs a query on one partition's part of an index. It changes nothing, so its host can abort it at any step.</summary>
public sealed class PartitionSearch
{
    private readonly IndexRequest _request;
    private readonly SearchQuery _search;
    private readonly IndexTotals _totals;
    private readonly QueryContext _query;
    private readonly HitWriter _writer;
    private readonly BestHits _best;
    private SummaryWriter? _summary;
    private NearestSearch? _nearest;

    public PartitionSearch(IndexRequest request, SearchQuery search, IItemTree tree, IndexTotals totals, IIndexHost host, long maxBytes)
    {
        (_request, _search, _totals) = (request, search, totals);
        _query = new QueryContext(search.Definition, tree, host, request.Statistics, maxBytes);
        _writer = new HitWriter(_query, search, request);
        _best = new BestHits(_query, request.Take, search.RanksDescending);
    }

    /// <summary>The memory that it holds, with its result so far but without its query.</summary>
    public long Bytes => _query.Bytes + _best.Bytes + _writer.Bytes + (_summary?.Bytes ?? 0) + (_nearest?.Bytes ?? 0);

    /// <summary>Returns the encoded result.</summary>
    /// <exception cref="FormatException">The result exceeds a limit, or may lack a key.</exception>
    public ArraySegment<byte> Run()
    {
        if (_request.Result == IndexResult.Statistics)
        {
            var output = new ByteBuffer();
            CountWords().Write(output);
            return output.Segment;
        }

        if (_request.UsesOwnStatistics)
        {
            _query.Statistics = CountWords();
        }

        if (_totals.InvalidKeys > 0)
        {
            UnindexedKeys.RequireNoMatch(_query, _search.Filter);
        }

        if (_request.Result is IndexResult.BestScore or IndexResult.Tags)
        {
            return (_summary = new SummaryWriter(_query, _search)).Write(_request.Result, _totals);
        }

        if (_request.Result == IndexResult.AnyHits)
        {
            MatchFinder.Visit(_query, _search.Filter, _totals, WriteAny);
            return _writer.Finish(_writer.Count);
        }

        long total = _search.Neighbors is { } neighbors ? FindNearest(neighbors.Vector) : FindBest();
        while (_best.Count > 0)
        {
            _query.Load(_best.TakeWorst(out ReadOnlySpan<byte> rank));
            _writer.Add(rank, hasContent: _best.Count >= _request.Skip);
        }

        return _writer.Finish(total);
    }

    private TermStatistics CountWords()
    {
        IEnumerable<long> counts = _search.Words.Select(word => word.Postings(_query).Runs(_query).Sum(static run => run.End - run.Start));
        return new([_totals.Keys, _totals.TextLength, .. counts]);
    }

    private bool WriteAny()
    {
        _writer.Add(rank: [], hasContent: true);
        return _writer.Count < _request.Take;
    }

    private long FindBest()
    {
        if (_request.Take == 0 && MatchFinder.TryCount(_query, _search.Filter, _totals) is { } known)
        {
            return known;
        }

        long total = 0;
        MatchFinder.Visit(_query, _search.Filter, _totals, () =>
        {
            total++;
            if (_request.Take > 0)
            {
                _best.Offer(_search.SortBy is { } column ? _writer.RankOf(column) : _writer.RankOf(_writer.Score));
            }

            return true;
        });
        return total;
    }

    // The total only says whether there may be further neighbors.
    private long FindNearest(VectorClause vector)
    {
        if (_request.Take > 0)
        {
            _nearest = new NearestSearch(_query, _search.Filter, vector, _totals, _best);
            _nearest.Run(_request.Take);
        }

        return _best.Count == _request.Take ? _best.Count + 1 : _best.Count;
    }
}
