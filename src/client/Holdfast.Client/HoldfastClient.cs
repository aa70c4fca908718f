using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Client.Calls;
using Holdfast.Client.Cluster;
using Holdfast.Client.Connections;
using Holdfast.Client.Listing;
using Holdfast.Client.Locks;
using Holdfast.Client.Watching;
using Holdfast.Primitives;

namespace Holdfast.Client;

/// <summary>
/// The client over the native protocol. Connects when first used, keeps one connection to an endpoint and sends all that its callers
/// ask at one time in one write; moves to the next endpoint when one fails. One client is enough for a process.
/// </summary>
public sealed class HoldfastClient : IHoldfastClient, IDisposable
{
    private static readonly WriteOptions PlainWrite = new();
    private static readonly ReadOptions PlainRead = new();
    private static readonly ListOptions Everything = new();

    private readonly HoldfastClientOptions _options;
    private readonly Caller _caller;
    private readonly LockTaker _locks;
    private readonly ClusterApi _cluster;
    private readonly ClusterIdentity _identity;

    /// <summary>A client of the cluster at an address such as <c>localhost:8000</c>, or at several, separated by commas.</summary>
    /// <exception cref="FormatException">One is no address; the message says which and why.</exception>
    public HoldfastClient(string endpoints)
        : this(new HoldfastClientOptions { Endpoints = Endpoint.ParseList(endpoints) })
    {
    }

    /// <summary>A client that connects when it is first used.</summary>
    /// <exception cref="ArgumentException">The options name no endpoint, a user without a secret, or a timeout that is neither positive nor infinite.</exception>
    public HoldfastClient(HoldfastClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options.Endpoints.Count == 0)
        {
            throw new ArgumentException("a client needs at least one endpoint", nameof(options));
        }

        if (Credentials.FindProblem(options.User, options.Secret) is { } problem)
        {
            throw new ArgumentException(problem, nameof(options));
        }

        options = options with
        {
            Timeout = TimeLimit.Of(options.Timeout, nameof(options.Timeout)),
            AttemptTimeout = TimeLimit.Of(options.AttemptTimeout, nameof(options.AttemptTimeout)),
            ConnectTimeout = TimeLimit.Of(options.ConnectTimeout, nameof(options.ConnectTimeout)),
        };
        _options = options;
        _caller = new Caller(options);
        _locks = new LockTaker(_caller, options);
        _cluster = new ClusterApi(options);
        _identity = new ClusterIdentity(_cluster, _caller, options);
    }

    /// <inheritdoc/>
    public long Retries => _caller.Retries;

    /// <inheritdoc/>
    public async Task<StoredValue?> GetAsync(
        ReadOnlyMemory<byte> key, ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        Answer answer = await _caller.CallAsync(Read(Operation.Get, options) with { Key = key }, cancellationToken).ConfigureAwait(false);
        return answer.Found ? new StoredValue(answer.Payload, answer.Revision, answer.TimeToLive) : null;
    }

    /// <inheritdoc/>
    public async Task<PutResult> PutAsync(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, WriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        Answer answer = await _caller.CallAsync(Write(Operation.Put, options) with { Key = key, Value = value }, cancellationToken)
            .ConfigureAwait(false);
        return new PutResult(answer.Revision, answer.Created);
    }

    /// <inheritdoc/>
    public async Task<AppendResult> AppendAsync(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, WriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        Answer answer = await _caller.CallAsync(Write(Operation.Append, options) with { Key = key, Value = value }, cancellationToken)
            .ConfigureAwait(false);
        return new AppendResult(answer.Revision, answer.Number, answer.Created);
    }

    /// <inheritdoc/>
    public async Task<DeleteResult> DeleteAsync(
        ReadOnlyMemory<byte> key, WriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        Answer answer = await _caller.CallAsync(Write(Operation.Delete, options) with { Key = key }, cancellationToken)
            .ConfigureAwait(false);
        return new DeleteResult(answer.Found, answer.Found ? answer.Revision : Revision.None);
    }

    /// <inheritdoc/>
    public async Task<IncrementResult> IncrementAsync(
        ReadOnlyMemory<byte> key, long by = 1, WriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        Answer answer = await _caller.CallAsync(Write(Operation.Increment, options) with { Key = key, Argument = by }, cancellationToken)
            .ConfigureAwait(false);
        return new IncrementResult(answer.Revision, answer.Number);
    }

    /// <inheritdoc/>
    public async Task<BatchResult> BatchAsync(Batch batch, WriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        if (batch.Count == 0)
        {
            throw new ArgumentException("a batch needs at least one operation", nameof(batch));
        }

        int count = batch.Count;
        Answer answer = await _caller.CallAsync(batch.On(Write(Operation.Batch, options)), cancellationToken).ConfigureAwait(false);
        return BatchResult.Of(answer.Payload, answer.Revision, count);
    }

    /// <inheritdoc/>
    public Task<IHeldLock?> TryLockAsync(ReadOnlyMemory<byte> key, LockOptions? options = null, CancellationToken cancellationToken = default) =>
        _locks.TryLockAsync(key, options ?? new LockOptions(), cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<ListItem> ListAsync(
        ListOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ListOptions wanted = options ?? Everything;
        (string? id, SlotLayout layout) = await _identity.AssumeAsync(wanted.Timeout, cancellationToken).ConfigureAwait(false);
        await foreach (ListItem item in Listings.Merged(_caller, layout, wanted, cancellationToken).ConfigureAwait(false))
        {
            await _identity.ConfirmAsync(id, wanted.Timeout, cancellationToken).ConfigureAwait(false);
            yield return item;
        }

        await _identity.ConfirmAsync(id, wanted.Timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<ListItem> ListPartitionAsync(
        PartitionId partition, ListOptions? options = null, CancellationToken cancellationToken = default) =>
        Listings.OfPartition(_caller, partition, options ?? Everything, cancellationToken);

    /// <summary>Takes a snapshot of all partitions, which they keep until it is disposed.</summary>
    internal async Task<KeptMoment> TakeSnapshotAsync(CancellationToken cancellationToken)
    {
        (_, SlotLayout layout) = await _identity.AssumeAsync(timeout: null, cancellationToken).ConfigureAwait(false);
        return await KeptMoment.OfAllAsync(_caller, layout, new ListOptions { Snapshot = true }, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The owners of the slots, as the connected node knows them now.</summary>
    internal async Task<SlotLayout> GetLayoutAsync(CancellationToken cancellationToken) =>
        await _identity.TryReadLayoutAsync(timeout: null, cancellationToken).ConfigureAwait(false)
        ?? (await _identity.AssumeAsync(timeout: null, cancellationToken).ConfigureAwait(false)).Layout;

    /// <inheritdoc/>
    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchOptions? options = null, CancellationToken cancellationToken = default) =>
        new Watch(_caller, _identity, _options, options ?? new WatchOptions()).RunAsync(cancellationToken);

    /// <inheritdoc/>
    public async Task<long> ClearAsync(
        ReadOnlyMemory<byte> prefix, WriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        Call call = Write(Operation.Clear, options) with { Key = prefix, Value = KeyRange.EndOfPrefix(prefix.Span) };
        (string? id, SlotLayout layout) = await _identity.AssumeAsync(call.Timeout, cancellationToken).ConfigureAwait(false);
        long cleared = await AllPartitions.ClearAsync(_caller, layout, call, cancellationToken).ConfigureAwait(false);
        await _identity.ConfirmAsync(id, call.Timeout, cancellationToken).ConfigureAwait(false);
        return cleared;
    }

    /// <inheritdoc/>
    public async Task<long> CountAsync(ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        Call call = Read(Operation.Count, options);
        (string? id, SlotLayout layout) = await _identity.AssumeAsync(call.Timeout, cancellationToken).ConfigureAwait(false);
        Answer[] counts = await AllPartitions.ReadAsync(_caller, layout, static current => current.Owners, call, cancellationToken)
            .ConfigureAwait(false);
        await _identity.ConfirmAsync(id, call.Timeout, cancellationToken).ConfigureAwait(false);
        return counts.Sum(c => c.Number);
    }

    /// <inheritdoc/>
    public Task<ClusterInfo> GetClusterAsync(CancellationToken cancellationToken = default) =>
        _cluster.GetAsync("/v1/cluster", ClusterJson.Default.ClusterInfo, cancellationToken);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<NodeInfo>> GetNodesAsync(CancellationToken cancellationToken = default) =>
        (await _cluster.GetAsync("/v1/cluster/nodes", ClusterJson.Default.NodeList, cancellationToken).ConfigureAwait(false)).Nodes;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<PartitionInfo>> GetPartitionsAsync(CancellationToken cancellationToken = default) =>
        (await _cluster.GetAsync("/v1/cluster/partitions", ClusterJson.Default.PartitionList, cancellationToken)
            .ConfigureAwait(false)).Partitions;

    /// <inheritdoc/>
    public Task MoveReplicaAsync(PartitionId partition, uint from, uint to, CancellationToken cancellationToken = default) =>
        from == to
            ? throw new ArgumentException("the source and target nodes must be different", nameof(to))
            : _caller.CallAsync(Placement(partition, from, to), cancellationToken);

    /// <inheritdoc/>
    public Task TransferLeadershipAsync(PartitionId partition, uint to, CancellationToken cancellationToken = default) =>
        _caller.CallAsync(Placement(partition, to, to), cancellationToken);

    /// <inheritdoc/>
    public async Task<OperationInfo> ChangePlacementAsync(PlacementChange change, CancellationToken cancellationToken = default)
    {
        byte[] value = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange);
        Answer answer = await _caller.CallAsync(new Call { Operation = Operation.Place, Value = value, Repeatable = true }, cancellationToken)
            .ConfigureAwait(false);
        return JsonSerializer.Deserialize(answer.Payload, ClusterJson.Default.OperationInfo)!;
    }

    /// <inheritdoc/>
    public Task SetClusterSettingAsync(string name, string value, CancellationToken cancellationToken = default)
    {
        (byte[] key, byte[] text) = (Encoding.UTF8.GetBytes(name), Encoding.UTF8.GetBytes(value));
        var call = new Call { Operation = Operation.SetSetting, Key = key, Value = text, Repeatable = true };
        return _caller.CallAsync(call, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<OperationInfo>> GetOperationsAsync(CancellationToken cancellationToken = default) =>
        (await _cluster.GetAsync("/v1/cluster/operations", ClusterJson.Default.OperationList, cancellationToken)
            .ConfigureAwait(false)).Operations;

    /// <inheritdoc/>
    public Task<MovesInfo> GetMovesAsync(CancellationToken cancellationToken = default) =>
        _cluster.GetAsync("/v1/cluster/moves", ClusterJson.Default.MovesInfo, cancellationToken);

    /// <inheritdoc/>
    public Task<EventsInfo> GetEventsAsync(string? kind = null, int limit = 100, string? before = null, CancellationToken cancellationToken = default)
    {
        string ofKind = kind is null ? "" : "&kind=" + Uri.EscapeDataString(kind);
        string fromThere = before is null ? "" : "&before=" + Uri.EscapeDataString(before);
        return _cluster.GetAsync(string.Create(CultureInfo.InvariantCulture, $"/v1/events?limit={limit}{ofKind}{fromThere}"), ClusterJson.Default.EventsInfo, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<SlowRequestsInfo> GetSlowRequestsAsync(CancellationToken cancellationToken = default) =>
        _cluster.GetAsync("/v1/slow", ClusterJson.Default.SlowRequestsInfo, cancellationToken);

    /// <summary>Asking again changes nothing.</summary>
    private static Call Placement(PartitionId partition, uint from, uint to) =>
        new() { Operation = Operation.Move, Partition = partition, Revision = new Revision(from), Argument = to, Repeatable = true };

    private static Call Read(Operation operation, ReadOptions? options)
    {
        options ??= PlainRead;
        var freshness = Freshness.Of(options.Stale, options.MaxStaleness, options.FromReplica);
        return new Call
        {
            Operation = operation,
            Flags = freshness.Flags,
            MaxStalenessMs = freshness.MaxStalenessMs,
            Timeout = options.Timeout,
        };
    }

    private static Call Write(Operation operation, WriteOptions? options)
    {
        options ??= PlainWrite;
        bool conditional = options.IfAbsent || options.IfRevision is not null;
        if (options.IfAbsent && options.IfRevision is not null)
        {
            throw new ArgumentException("IfAbsent and IfRevision cannot be used together", nameof(options));
        }

        if (options.RetryUnknown && (conditional || operation is Operation.Append or Operation.Increment or Operation.Batch))
        {
            throw new ArgumentException(
                "RetryUnknown is allowed only for an unconditional put, delete or clear, because other writes are not safe to repeat",
                nameof(options));
        }

        if (operation is Operation.Clear or Operation.Batch && conditional)
        {
            throw new ArgumentException(
                "a condition can't be set on a clear operation or on a whole batch; in a batch, set a condition on each operation instead",
                nameof(options));
        }

        if (options.TimeToLive is { } timeToLive && (operation != Operation.Put || timeToLive < TimeSpan.FromMilliseconds(1)))
        {
            throw new ArgumentException("TimeToLive is allowed only for a put, and must be at least 1 ms", nameof(options));
        }

        RequestFlags flags = options.IfAbsent ? RequestFlags.IfAbsent : RequestFlags.None;
        flags |= options.IfRevision is null ? RequestFlags.None : RequestFlags.IfRevision;
        return new Call
        {
            Operation = operation,
            Flags = flags,
            Revision = options.IfRevision ?? Revision.None,
            Timeout = options.Timeout,
            Repeatable = options.RetryUnknown || options.ExactlyOnce,
            Token = options.ExactlyOnce ? Call.NewToken() : default,
            Expiry = options.DeadlineMs > 0 ? Expiry.At(options.DeadlineMs)
                : options.TimeToLive is { } left ? Expiry.After((long)left.TotalMilliseconds)
                : Expiry.Never,
        };
    }

    /// <summary>Closes the connections without waiting for their ends.</summary>
    public void Dispose() => _ = DisposeAsync().AsTask();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _caller.DisposeAsync().ConfigureAwait(false);
        _cluster.Dispose();
    }
}
