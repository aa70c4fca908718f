namespace Holdfast.Search;

/// <summary>The last request and query that an engine has parsed. All its partitions get the same ones, one after another.</summary>
public sealed class RequestCache
{
    private (byte[] Encoded, IndexRequest Request)? _request;
    private (IndexRequest Request, SearchQuery Query)? _query;

    public IndexRequest Read(ReadOnlySpan<byte> encoded)
    {
        if (_request is not { } last || !encoded.SequenceEqual(last.Encoded))
        {
            _request = (encoded.ToArray(), IndexRequest.Read(encoded));
        }

        return _request.Value.Request;
    }

    /// <summary>The query of a request, given the index that the request names.</summary>
    public SearchQuery Parse(IndexRequest request, IndexDefinition definition)
    {
        if (_query is not { } last || !ReferenceEquals(last.Request, request))
        {
            _query = (request, new SearchQuery(definition, request.Arguments));
        }

        return _query.Value.Query;
    }
}
