using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>Shared by the indexes of an engine, so that their working memory doesn't grow with the number of partitions.</summary>
public sealed class IndexResources
{
    public RequestCache Requests { get; } = new();

    /// <summary>Only one update at a time runs in slices, because it needs many times the size of its key.</summary>
    internal IndexHost? SlicedUpdate { get; set; }

    /// <summary>The memory of the queries that run in slices.</summary>
    internal long QueryBytes { get; set; }
}
