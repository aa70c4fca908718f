using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>
/// A search request at one replica. It first brings the index up to date. Its hits and their content are then of one state of the keys,
/// even if it needs further slices. It holds no memory after its first step, so any number of reads can wait there.
/// </summary>
/// <param name="keyspace">The replica's keyspace.</param>
/// <param name="request">The request.</param>
/// <param name="maxBytes">The longest result for each of the partition's limit shares.</param>
public sealed class IndexRead(KeyspaceState keyspace, IndexRequest request, long maxBytes) : IDisposable
{
    private const int MaxSlicesBehindWrites = 32;

    // Some keys take seconds to index. The write that deletes them must not wait for that.
    private const int MaxStarvedSlices = 512;

    // The memory of an engine's running queries, in multiples of maxBytes: at which further ones wait, and at which they fail.
    private const int ResultsToWait = 4;
    private const int ResultsToFail = 8;

    private readonly IndexSet _indexes = keyspace.Indexes;
    private readonly IndexResources _resources = keyspace.Indexes.Resources;
    private (IndexHost Host, IndexTree Snapshot, PartitionSearch Search)? _sliced;
    private IndexSet.Member? _member;
    private long _countedBytes;
    private long _parsedBytes;
    private long _seenMarks;
    private int _slicesBehindWrites;
    private bool _isLong;

    /// <summary>Null if the request was made for another catalog.</summary>
    public ArraySegment<byte>? Result { get; private set; }

    /// <summary>Whether keys change faster than they are indexed. No entry should be applied then.</summary>
    public bool IsStarved => _slicesBehindWrites > MaxSlicesBehindWrites && _member?.Index is { WaitsForTurn: false };

    /// <summary>Whether a step would only continue the build of its index.</summary>
    public bool WaitsForBuild => _sliced is null && _member?.Index is { IsBuilding: true };

    /// <summary>Whether it needs slices, and other queries must free their memory first.</summary>
    public bool WaitsForMemory => _isLong && _sliced is null && _resources.RunningQueryOf(request) is null
        && (_resources.QueryBytes + Math.Min(_parsedBytes, (ResultsToWait - 1) * maxBytes)) / ResultsToWait > maxBytes;

    // At most what the front end accepts from all partitions together.
    private long MaxResultBytes =>
        Math.Min(Math.Min(maxBytes, int.MaxValue) * Math.Min(keyspace.LimitShares, ResultsToWait), Api.Limits.MaxReplyBytes);

    /// <summary>Works for about one slice; true once it is done.</summary>
    /// <exception cref="FormatException">The request is invalid or exceeds a limit, or the index has failed.</exception>
    public bool Step()
    {
        if (_sliced is var (host, _, search))
        {
            bool isDone = host.Resume();
            Count(search.Bytes);
            return isDone || (_resources.QueryBytes - _parsedBytes) / ResultsToFail <= maxBytes
                ? isDone
                : throw new SearchException("the running queries exceed the node's memory for results; request fewer keys or fields");
        }

        _indexes.StepsBeforeRead = _indexes.Steps;
        if (request.CatalogId != _indexes.Catalog.Id || request.Index >= _indexes.Catalog.Entries.Count)
        {
            return true;
        }

        IndexSet.Member member = _indexes.Open(request.Index, mayRebuild: _member is null && request.Result != IndexResult.Status);
        _member = member;
        bool isCurrent = (keyspace.Store.Options.Bugs.SkipsIndexDrain && member.Index is { IsBuilding: false })
            || _indexes.Update(member, isThorough: true);
        if (request.Result == IndexResult.Status && (isCurrent || member.Index is null or { IsBuilding: true }))
        {
            Result = (member.Index?.Status ?? new IndexStatus { Failure = member.Failure }).Encode();
            return true;
        }

        PartitionIndex index = member.Index ?? throw new SearchException($"the index could not be built: {member.Failure}");
        _slicesBehindWrites = isCurrent || index.IsBuilding || _slicesBehindWrites == MaxSlicesBehindWrites + MaxStarvedSlices ? 0
            : _slicesBehindWrites + (index.Marks != _seenMarks || IsStarved ? 1 : 0);
        _seenMarks = index.Marks;
        return isCurrent && !WaitsForMemory && Start(index);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_sliced is var (host, snapshot, _))
        {
            host.Dispose();
            snapshot.Dispose();
            keyspace.Scope.CopyHolders.Remove(this);
            _resources.End(request);
            Count(0);
            _sliced = null;
        }
    }

    private bool Start(PartitionIndex index)
    {
        SearchQuery query = _resources.RunningQueryOf(request) ?? _resources.Requests.Parse(request, index.Definition);
        (IndexHost host, IndexTree tree) = (new(keyspace.Store, index.Definition), _isLong ? index.Tree.Snapshot() : index.Tree);
        var search = new PartitionSearch(request, query, tree, index.Totals, host, MaxResultBytes);
        if (_isLong)
        {
            _sliced = (host, tree, search);
            _resources.Begin(request, query);
            keyspace.Scope.CopyHolders.Add(this);
            host.Begin(() => Result = search.Run(), freezesKeys: true);
            return false;
        }

        _isLong = !host.TryRun(static search => search.Run(), search, out ArraySegment<byte> result);
        _parsedBytes = query.Bytes;
        _indexes.Steps += host.Steps + (_parsedBytes / WorkMeter.BytesPerStep);
        Result = _isLong ? default(ArraySegment<byte>?) : result;
        return !_isLong;
    }

    private void Count(long bytes) => (_resources.QueryBytes, _countedBytes) = (_resources.QueryBytes + bytes - _countedBytes, bytes);
}
