using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Client;

/// <summary>
/// A cluster as its callers see it. Thread-safe. Every call fails with <see cref="HoldfastException"/>, or with
/// <see cref="OperationCanceledException"/> when its token is cancelled, after which a write may still take effect. The memory of
/// keys and values must not change before the call is over.
/// </summary>
public interface IHoldfastClient : IAsyncDisposable
{
    /// <summary>How many attempts were repeated since the client was made.</summary>
    long Retries { get; }

    /// <summary>The value of a key; null when absent.</summary>
    Task<StoredValue?> GetAsync(ReadOnlyMemory<byte> key, ReadOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Sets a key to a value.</summary>
    Task<PutResult> PutAsync(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, WriteOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Appends to a key's value; creates the key when absent.</summary>
    Task<AppendResult> AppendAsync(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, WriteOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Removes a key.</summary>
    Task<DeleteResult> DeleteAsync(
        ReadOnlyMemory<byte> key, WriteOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Adds to the integer that a key holds; an absent key holds zero.</summary>
    Task<IncrementResult> IncrementAsync(
        ReadOnlyMemory<byte> key, long by = 1, WriteOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Carries out the operations of a batch as one change, all or none. Of the options a batch takes the timeout and
    /// <see cref="WriteOptions.ExactlyOnce"/>. A failure says by <see cref="HoldfastException.BatchIndex"/> which operation's it is.
    /// </summary>
    Task<BatchResult> BatchAsync(Batch batch, WriteOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Takes a lock, which is this process' until it is disposed of or lost; null when somebody else has it for as long as <see cref="LockOptions.Wait"/> says. Those who wait get it in
    /// the order of arrival.
    /// </summary>
    Task<IHeldLock?> TryLockAsync(ReadOnlyMemory<byte> key, LockOptions? options = null, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("this client does not support locks");

    /// <summary>The pairs of all partitions in the order of unsigned bytes. Each page of a partition is read at one revision.</summary>
    IAsyncEnumerable<ListItem> ListAsync(ListOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// The pairs of one partition in the order of unsigned bytes. It fails with <see cref="FaultCode.Moved"/> if a resize changes the
    /// partition's slots after the first page. Keys can also move between two such listings, so use <see cref="ListAsync"/> to get all.
    /// </summary>
    IAsyncEnumerable<ListItem> ListPartitionAsync(
        PartitionId partition, ListOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// The changes of keys as they take effect, from now or where a token says, for as long as the caller goes on: in order for each key,
    /// none missed and none twice, across nodes that fail and leaders that change. A node that can't be reached is tried again without end.
    /// Throws <see cref="ObjectDisposedException"/> once the client is disposed of.
    /// </summary>
    IAsyncEnumerable<WatchEvent> WatchAsync(WatchOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Deletes the keys that begin with <paramref name="prefix"/> (empty: all) at its start; gives how many.</summary>
    Task<long> ClearAsync(ReadOnlyMemory<byte> prefix, WriteOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>The number of keys, each partition counted at a moment of its own.</summary>
    Task<long> CountAsync(ReadOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>The cluster as the endpoint that answers sees it.</summary>
    Task<ClusterInfo> GetClusterAsync(CancellationToken cancellationToken = default);

    /// <summary>The nodes as the endpoint that answers sees them.</summary>
    Task<IReadOnlyList<NodeInfo>> GetNodesAsync(CancellationToken cancellationToken = default);

    /// <summary>The partitions as the endpoint that answers sees them.</summary>
    Task<IReadOnlyList<PartitionInfo>> GetPartitionsAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Has a partition's replica go from one node to another while clients read and write. Done once that is on record;
    /// <see cref="GetPartitionsAsync"/> shows how far it is.
    /// </summary>
    Task MoveReplicaAsync(PartitionId partition, uint from, uint to, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("this client does not support moving replicas");

    /// <summary>Has a node lead a partition of which it has a replica, from soon on and whenever it can.</summary>
    Task TransferLeadershipAsync(PartitionId partition, uint to, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("this client does not support transferring leadership");

    /// <summary>
    /// Adds, drains, removes, replaces or changes a node, or pauses all moves. Done once that is on record; <see cref="GetOperationsAsync"/> shows how
    /// far it is. Asked again, it changes nothing more.
    /// </summary>
    Task<OperationInfo> ChangePlacementAsync(PlacementChange change, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("this client does not support changing nodes");

    /// <summary>Changes one of the <see cref="SharedSettings"/>, such as <c>pipeline-order</c>, for all nodes and proxies.</summary>
    Task SetClusterSettingAsync(string name, string value, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("this client does not support changing settings");

    /// <summary>The changes of the last day, the oldest first, as the endpoint that answers sees them: it may be some 100 ms behind.</summary>
    Task<IReadOnlyList<OperationInfo>> GetOperationsAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("this client does not support listing operations");

    /// <summary>The replicas that aren't where they should be, as the endpoint that answers sees them.</summary>
    Task<MovesInfo> GetMovesAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("this client does not support listing moves");

    /// <summary>What happened in the cluster lately, the newest first, as the endpoint that answers knows it.</summary>
    /// <param name="kind">Only <c>cluster</c>, <c>data</c> or <c>access</c>; null is all that the user may see.</param>
    /// <param name="limit">How many at most, 1 to 1000.</param>
    /// <param name="before">The <see cref="EventsInfo.Next"/> of the page before; null begins with the newest.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    Task<EventsInfo> GetEventsAsync(string? kind = null, int limit = 100, string? before = null, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("this client does not support listing events");

    /// <summary>The latest requests that took long at the endpoint that answers, and where their time went.</summary>
    Task<SlowRequestsInfo> GetSlowRequestsAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("this client does not support listing slow requests");
}
