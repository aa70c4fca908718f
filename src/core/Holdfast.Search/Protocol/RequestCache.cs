using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>The recent requests and queries that an engine has parsed. Each of its partitions answers the same ones in turn.</summary>
public sealed class RequestCache
{
    // A longer request is kept alone.
    private const int MaxBytes = 16 << 10;

    private readonly Dictionary<byte[], IndexRequest> _requests = new(BytesComparer.Instance);
    private readonly Dictionary<IndexRequest, SearchQuery?> _queries = new(ReferenceEqualityComparer.Instance);
    private int _bytes;

    public IndexRequest Read(ReadOnlySpan<byte> encoded)
    {
        if (_requests.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(encoded, out IndexRequest? request))
        {
            return request;
        }

        if (_bytes + encoded.Length > MaxBytes)
        {
            _requests.Clear();
            _queries.Clear();
            _bytes = 0;
        }

        request = IndexRequest.Read(encoded);
        _requests.Add(encoded.ToArray(), request);
        _queries.Add(request, null);
        _bytes += encoded.Length;
        return request;
    }

    /// <summary>The query of a request, given the index that the request names.</summary>
    public SearchQuery Parse(IndexRequest request, IndexDefinition definition) =>
        !_queries.TryGetValue(request, out SearchQuery? query) ? new SearchQuery(definition, request.Arguments)
        : query ?? (_queries[request] = new SearchQuery(definition, request.Arguments));
}
