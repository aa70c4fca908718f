using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>Shared by the indexes of an engine, so that their working memory doesn't grow with the number of partitions.</summary>
public sealed class IndexResources
{
    private readonly Dictionary<IndexRequest, (SearchQuery? Query, int Searches)> _running = new(ReferenceEqualityComparer.Instance);
    private (IndexCatalog Catalog, PrefixTable<int> Table) _prefixes = (IndexCatalog.Empty, new([]));

    public RequestCache Requests { get; } = new();

    /// <summary>Only one update at a time runs in slices, because it needs many times the size of its key.</summary>
    internal IndexHost? SlicedUpdate { get; set; }

    /// <summary>For the same reason, only one query at a time takes further slices to update its snapshot.</summary>
    internal IndexSnapshot? SlicedCatchUp { get; set; }

    /// <summary>The memory of the changed keys that wait to be indexed.</summary>
    internal long BacklogBytes { get; set; }

    /// <summary>The memory of the queries that run in slices.</summary>
    internal long QueryBytes { get; set; }

    /// <summary>The positions of a catalog's indexes by their prefixes. The first partition that needs the table builds it.</summary>
    internal PrefixTable<int> PrefixesOf(IndexCatalog catalog, Func<int, byte[][]> prefixesAt)
    {
        if (_prefixes.Catalog != catalog)
        {
            IEnumerable<int> positions = Enumerable.Range(0, catalog.Entries.Count);
            _prefixes = (catalog, new(positions.SelectMany(prefixesAt, static (position, prefix) => (prefix, position))));
        }

        return _prefixes.Table;
    }

    /// <summary>The parsed query of a request that some partition runs in slices; otherwise null.</summary>
    internal SearchQuery? RunningQueryOf(IndexRequest request) => _running.GetValueOrDefault(request).Query;

    /// <summary>Counts a search in slices. All partitions share the request's query, so its memory counts once.</summary>
    internal void Begin(IndexRequest request, SearchQuery? query)
    {
        int searches = _running.GetValueOrDefault(request).Searches;
        QueryBytes += searches == 0 ? query?.Bytes ?? 0 : 0;
        _running[request] = (query, searches + 1);
    }

    internal void End(IndexRequest request)
    {
        (SearchQuery? query, int searches) = _running[request];
        _running[request] = (query, searches - 1);
        QueryBytes -= searches == 1 && _running.Remove(request) ? query?.Bytes ?? 0 : 0;
    }
}
