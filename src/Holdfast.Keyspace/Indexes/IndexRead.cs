using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>
/// A search request at one replica. It first brings the index up to date. Its hits and their content are then of one state of the keys,
/// even if it needs further slices.
/// </summary>
/// <param name="keyspace">The replica's keyspace.</param>
/// <param name="request">The request.</param>
/// <param name="maxBytes">The longest result.</param>
public sealed class IndexRead(KeyspaceState keyspace, IndexRequest request, long maxBytes) : IDisposable
{
    private readonly IndexSet _indexes = keyspace.Indexes;
    private IndexHost? _host;
    private IndexTree? _snapshot;
    private bool _hasStarted;

    /// <summary>Null if the request was made for another catalog.</summary>
    public ArraySegment<byte>? Result { get; private set; }

    /// <summary>Works for about one slice; true once it is done.</summary>
    /// <exception cref="FormatException">The request is invalid or exceeds a limit, or the index has failed.</exception>
    public bool Step()
    {
        if (_host is not null)
        {
            return _host.Resume();
        }

        _indexes.StepsBeforeRead = _indexes.Steps;
        if (request.CatalogId != _indexes.Catalog.Id || request.Index >= _indexes.Catalog.Entries.Count)
        {
            return true;
        }

        IndexSet.Member member = _indexes.Open(request.Index, mayRebuild: !_hasStarted && request.Result != IndexResult.Status);
        _hasStarted = true;
        bool isCurrent = (keyspace.Store.Options.Bugs.SkipsIndexDrain && member.Index is { IsBuilding: false })
            || _indexes.Update(member, isThorough: true);
        if (request.Result == IndexResult.Status && (isCurrent || member.Index is null or { IsBuilding: true }))
        {
            Result = (member.Index?.Status ?? new IndexStatus { Failure = member.Failure }).Encode();
            return true;
        }

        PartitionIndex index = member.Index ?? throw new SearchException($"the index could not be built: {member.Failure}");
        index.IsAwaited = !isCurrent;
        return isCurrent && TryRun(index);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _host?.Dispose();
        if (_snapshot is not null)
        {
            _snapshot.Dispose();
            keyspace.Scope.CopyHolders.Remove(this);
        }
    }

    private bool TryRun(PartitionIndex index)
    {
        var query = new SearchQuery(index.Definition, request.Arguments);
        _host = new IndexHost(keyspace.Store, index.Definition.KeyType);
        var search = new PartitionSearch(request, query, index.Tree, index.Totals, _host, maxBytes);
        bool isDone = _host.TryRun(static search => search.Run(), search, out ArraySegment<byte> result);
        _indexes.Steps += _host.Steps;
        Result = result;
        if (!isDone)
        {
            _snapshot = index.Tree.Snapshot();
            keyspace.Scope.CopyHolders.Add(this);
            search = new PartitionSearch(request, query, _snapshot, index.Totals, _host, maxBytes);
            _host.Begin(() => Result = search.Run(), freezesKeys: true);
        }

        return isDone;
    }
}
