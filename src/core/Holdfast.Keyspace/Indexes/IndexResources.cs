using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>Shared by the indexes of an engine, so that their working memory doesn't grow with the number of partitions.</summary>
public sealed class IndexResources
{
    private readonly Dictionary<IndexRequest, (SearchQuery Query, int Searches)> _running = new(ReferenceEqualityComparer.Instance);

    public RequestCache Requests { get; } = new();

    /// <summary>Only one update at a time runs in slices, because it needs many times the size of its key.</summary>
    internal IndexHost? SlicedUpdate { get; set; }

    /// <summary>The memory of the changed keys that wait to be indexed.</summary>
    internal long BacklogBytes { get; set; }

    /// <summary>The memory of the queries that run in slices.</summary>
    internal long QueryBytes { get; set; }

    /// <summary>The parsed query of a request that some partition runs in slices; otherwise null.</summary>
    internal SearchQuery? RunningQueryOf(IndexRequest request) => _running.GetValueOrDefault(request).Query;

    /// <summary>Counts a search in slices. All partitions share the request's query, so its memory counts once.</summary>
    internal void Begin(IndexRequest request, SearchQuery query)
    {
        int searches = _running.GetValueOrDefault(request).Searches;
        QueryBytes += searches == 0 ? query.Bytes : 0;
        _running[request] = (query, searches + 1);
    }

    internal void End(IndexRequest request)
    {
        (SearchQuery query, int searches) = _running[request];
        _running[request] = (query, searches - 1);
        QueryBytes -= searches == 1 && _running.Remove(request) ? query.Bytes : 0;
    }
}
