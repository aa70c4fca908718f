using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>
/// A search request at one replica. It first brings the index up to date. Its hits and their content are then of one state of the keys,
/// even if it needs further slices. It holds no memory after its first step, so any number of reads can wait there.
/// </summary>
/// <param name="keyspace">The replica's keyspace.</param>
/// <param name="request">The request.</param>
/// <param name="maxBytes">The longest result for each of the partition's limit shares.</param>
/// <param name="cut">The cut whose keys it searches; none for the current ones.</param>
/// <param name="timeMs">If this is after the partition's time, it also leaves out what expires until then.</param>
public sealed class IndexRead(KeyspaceState keyspace, IndexRequest request, long maxBytes, TransactionId cut = default, ulong timeMs = 0)
    : IDisposable
{
    // After so many slices in which keys kept changing, it updates a snapshot of the index instead.
    private const int MaxSlicesBehindWrites = 32;

    // The memory of an engine's running queries, in multiples of maxBytes: at which further ones wait, and at which they fail.
    private const int ResultsToWait = 4;
    private const int ResultsToFail = 8;

    private readonly IndexSet _indexes = keyspace.Indexes;
    private readonly IndexResources _resources = keyspace.Indexes.Resources;
    private (IndexHost Host, IndexSnapshot Snapshot)? _sliced;
    private PartitionSearch? _search;
    private PartitionIndex? _awaited;
    private IndexSet.Member? _member;
    private long _countedBytes;
    private long _parsedBytes;
    private long _seenMarks;
    private int _slicesBehindWrites;
    private bool _isLong;

    /// <summary>Null if the request was made for another catalog, or if it <see cref="LacksCut"/>.</summary>
    public ArraySegment<byte>? Result { get; private set; }

    /// <summary>The revision of the keys that the result shows, unless it is that of a cut.</summary>
    public Revision Revision { get; private set; }

    /// <inheritdoc cref="IndexWriter.FirstDeadlineMs"/>
    public ulong? FirstDeadlineMs { get; private set; }

    /// <summary>Whether its cut is not here, or too much has changed since.</summary>
    public bool LacksCut { get; private set; }

    /// <summary>Whether a step would only continue the build of its index.</summary>
    public bool WaitsForBuild => _sliced is null && _member?.Index is { IsBuilding: true };

    /// <summary>Whether it needs slices, and other queries must free their memory first.</summary>
    public bool WaitsForMemory => _isLong && _sliced is null && _awaited is null && _resources.RunningQueryOf(request) is null
        && (_resources.QueryBytes + Math.Min(_parsedBytes, (ResultsToWait - 1) * maxBytes)) / ResultsToWait > maxBytes;

    /// <summary>Whether another query must finish the update of its snapshot first.</summary>
    public bool WaitsForTurn =>
        _sliced is { Snapshot: { IsCatchingUp: true } own } && _resources.SlicedCatchUp is { } running && running != own;

    // At most what the front end accepts from all partitions together.
    private long MaxResultBytes =>
        Math.Min(Math.Min(maxBytes, int.MaxValue) * Math.Min(keyspace.LimitShares, ResultsToWait), Api.Limits.MaxReplyBytes);

    /// <summary>Works for about one slice; true once it is done.</summary>
    /// <exception cref="FormatException">The request is invalid or exceeds a limit, or the index has failed.</exception>
    public bool Step()
    {
        if (_sliced is var (host, snapshot))
        {
            return !WaitsForTurn && Resume(host, snapshot);
        }

        (_indexes.StepsBeforeRead, Revision) = (_indexes.Steps, keyspace.Revision);
        if (request.CatalogId != _indexes.Catalog.Id || request.Index >= _indexes.Catalog.Entries.Count)
        {
            return true;
        }

        Await(null);
        IndexSet.Member member = _indexes.Open(request.Index, mayRebuild: _member is null && request.Result != IndexResult.Status);
        _member = member;
        bool isStarved = _slicesBehindWrites >= MaxSlicesBehindWrites && member.Index is { IsBuilding: false, HasOverflowed: false };
        bool isCurrent = (keyspace.Store.Options.Bugs.SkipsIndexDrain && member.Index is { IsBuilding: false })
            || (!(isStarved && !member.Index!.IsUpdating) && _indexes.Update(member, isThorough: true));
        bool isExact = isCurrent && cut.IsNone && !(member.Index?.FirstDeadlineMs <= timeMs);
        if (request.Result == IndexResult.Status && (isExact || member.Index is null or { IsBuilding: true }))
        {
            FirstDeadlineMs = isExact ? member.Index?.FirstDeadlineMs : null;
            Result = (member.Index?.Status ?? new IndexStatus { Failure = member.Failure }).Encode();
            return true;
        }

        PartitionIndex index = member.Index ?? throw new SearchException($"the index could not be built: {member.Failure}");
        _slicesBehindWrites += !isCurrent && !index.IsBuilding && index.Marks != _seenMarks ? 1 : 0;
        _seenMarks = index.Marks;
        return (isCurrent || isStarved) && Start(index, isCurrent);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Await(null);
        if (_sliced is var (host, snapshot))
        {
            host.Dispose();
            snapshot.Dispose();
            keyspace.Scope.CopyHolders.Remove(this);
            _resources.SlicedCatchUp = _resources.SlicedCatchUp == snapshot ? null : _resources.SlicedCatchUp;
            _resources.End(request);
            Count(0);
            _sliced = null;
        }
    }

    private bool Resume(IndexHost host, IndexSnapshot snapshot)
    {
        bool isDone = host.Resume();
        if (_resources.SlicedCatchUp is null || _resources.SlicedCatchUp == snapshot)
        {
            _resources.SlicedCatchUp = snapshot.IsCatchingUp ? snapshot : null;
        }

        Count(_search?.Bytes ?? 0);
        return isDone || (_resources.QueryBytes - _parsedBytes) / ResultsToFail <= maxBytes
            ? isDone
            : throw new SearchException("the running queries exceed the node's memory for results; request fewer keys or fields");
    }

    private bool Start(PartitionIndex index, bool isCurrent)
    {
        KeyspaceCut? frozen = cut.IsNone ? null : keyspace.Store.Cuts.Find(cut);
        LacksCut = !cut.IsNone
            && (frozen?.IndexedChanges is null || frozen.Revision < index.StartRevision || frozen.Revision < _indexes.CatalogRevision);
        _isLong |= !isCurrent || request.Result == IndexResult.Status || index.FirstDeadlineMs <= timeMs
            || frozen?.IndexedChanges?.Keys.Any(key => index.Definition.Covers(key)) == true;
        if (LacksCut || WaitsForMemory)
        {
            return LacksCut;
        }

        if (index.IsUpdating)
        {
            Await(index);
            return false;
        }

        FirstDeadlineMs = index.FirstDeadlineMs;
        SearchQuery? query = request.Result == IndexResult.Status ? null
            : _resources.RunningQueryOf(request) ?? _resources.Requests.Parse(request, index.Definition);
        var host = new IndexHost(keyspace.Store, index.Definition) { MinTimeMs = timeMs };
        if (_isLong)
        {
            BeginSlices(index, query, host, index.Snapshot(frozen));
            return false;
        }

        var search = new PartitionSearch(request, query!, index.Tree, index.Totals, host, MaxResultBytes);
        _isLong = !host.TryRun(static search => search.Run(), search, out ArraySegment<byte> result);
        _parsedBytes = query!.Bytes;
        _indexes.Steps += host.Steps + (_parsedBytes / WorkMeter.BytesPerStep);
        Result = _isLong ? default(ArraySegment<byte>?) : result;
        return !_isLong;
    }

    // Without a query, it only reports the status.
    private void BeginSlices(PartitionIndex index, SearchQuery? query, IndexHost host, IndexSnapshot snapshot)
    {
        _sliced = (host, snapshot);
        _resources.Begin(request, query);
        keyspace.Scope.CopyHolders.Add(this);
        IndexStatus status = index.Status;
        host.BeginFrozen(Run, cut);

        void Run()
        {
            snapshot.CatchUp(index.Definition, host, keyspace.Store);
            FirstDeadlineMs = snapshot.FirstDeadlineMs;
            _search = query is null ? null : new PartitionSearch(request, query, snapshot.Tree, snapshot.Totals, host, MaxResultBytes);
            Result = _search?.Run() ?? (status with { Keys = snapshot.Totals.Keys, InvalidKeys = snapshot.Totals.InvalidKeys }).Encode();
        }
    }

    private void Await(PartitionIndex? index)
    {
        _awaited?.AwaitedSnapshots -= 1;
        (_awaited = index)?.AwaitedSnapshots += 1;
    }

    private void Count(long bytes) => (_resources.QueryBytes, _countedBytes) = (_resources.QueryBytes + bytes - _countedBytes, bytes);
}
