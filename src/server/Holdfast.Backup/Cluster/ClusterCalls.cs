using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Backup.Cluster;

/// <summary>What backups and restores ask of a cluster. What fails in passing is asked again for a while. Thread-safe.</summary>
internal sealed class ClusterCalls(IBackupCluster cluster, TimeProvider clock)
{
    private const uint TimeoutMs = 10_000;
    private const int WaitMs = 1_000;

    private static readonly TimeSpan RetryTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>A leader estimates other nodes' memory between their reports, so a restore that fits can be refused briefly.</summary>
    private static readonly TimeSpan MemoryRetryTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The cluster.</summary>
    public IBackupCluster Cluster => cluster;

    /// <summary>How many partitions there are.</summary>
    public int Partitions => cluster.View.Partitions.Count;

    /// <summary>The owners of the slots.</summary>
    public SlotLayout Layout => cluster.View.Layout ?? new SlotLayout(Partitions);

    /// <summary>
    /// The longest string to read from a history. Longer ones are read in parts from a kept moment, which loses the points in between, so
    /// the limit is as high as the smallest node allows.
    /// </summary>
    public int MaxChangedStringBytes => cluster.View.ReplyLimit is > 0 and int limit ? limit / 2 : int.MaxValue;

    /// <summary>The longest string that the smallest node can return at all, using its whole budget for replies.</summary>
    public int MaxWholeStringBytes => (int)Math.Min(4L * MaxChangedStringBytes, int.MaxValue);

    /// <summary>Keeps the reply empty where the changes themselves aren't needed.</summary>
    private static ReadOnlySpan<byte> UnlikelyPrefix => [0, 0xFF, 0, 0xFF];

    /// <summary>The revision of each partition, which is that of the last write that was acknowledged, or later.</summary>
    public Task<ulong[]> ReadPositionsAsync(CancellationToken cancellation) => AskAllAsync(
        partition => new Request { Operation = Operation.Changes, Flags = RequestFlags.FromNow, Partition = partition },
        static answer => (ulong)ReplyOf(answer).Number,
        cancellation);

    /// <summary>Each partition's revision, and its flushes and deletions by prefix that started at the given revision or later.</summary>
    /// <param name="since">A revision for each partition; null for all that it remembers.</param>
    /// <param name="cancellation">Cancels it.</param>
    public Task<(ulong Position, IReadOnlyList<BulkDeletion> Deletions)[]> ReadDeletionsAsync(
        ulong[]? since, CancellationToken cancellation) =>
        AskAllAsync(
            partition => new Request
            {
                Operation = Operation.Changes,
                Flags = RequestFlags.FromNow,
                Partition = partition,
                Revision = new Revision(since?[partition.Value] ?? 0),
                Value = BulkDeletion.Query,
            },
            static answer => ((ulong)ReplyOf(answer).Number, BulkDeletion.ReadAll(ReplyOf(answer).Payload)),
            cancellation);

    /// <summary>Each partition's revision, and how much its leader has added to its history.</summary>
    public Task<(ulong Position, HistoryUse Use)[]> ReadHistoryUseAsync(CancellationToken cancellation) => AskAllAsync(
        static partition =>
            new Request { Operation = Operation.Changes, Flags = RequestFlags.FromNow, Partition = partition, Value = HistoryUse.Query },
        static answer => ((ulong)ReplyOf(answer).Number, HistoryUse.Read(ReplyOf(answer).Payload)),
        cancellation);

    /// <summary>
    /// The index definitions. Read them before taking a moment: a flush between the two must not leave the moment's keys without their
    /// indexes.
    /// </summary>
    public async Task<IndexCatalog> ReadIndexesAsync(CancellationToken cancellation) =>
        IndexCatalog.Read(ReplyOf(await AskAsync(CatalogRequests.Read(Layout), cancellation)).Payload)
            ?? throw Invariant.Unreachable("a partition stores only catalogs that decode");

    /// <summary>Whether all partitions still have their changes after the given revisions.</summary>
    public async Task<bool> HasChangesAfterAsync(ulong[] positions, CancellationToken cancellation) => !(await AskAllAsync(
        partition => new Request
        {
            Operation = Operation.Changes,
            Flags = RequestFlags.Stale,
            Partition = partition,
            Revision = new Revision(positions[partition.Value]),
            Key = UnlikelyPrefix,
        },
        static answer => (ReplyOf(answer).Flags & ReplyFlags.Gap) != ReplyFlags.None,
        cancellation)).Contains(true);

    /// <summary>One moment of all partitions: their revisions, the cluster's time and, on request, the number of keys.</summary>
    public async Task<Moment> TakeMomentAsync(bool countKeys, CancellationToken cancellation)
    {
        while (true)
        {
            DateTimeOffset before = clock.GetUtcNow();
            byte[] taken = await AskAsync(new Request { Operation = Operation.Cut }, cancellation);
            TransactionId id = TransactionId.Read(ReplyOf(taken).Payload);
            long? keys = countKeys ? (await CountAsync(id, cancellation))?.Sum(static count => count.Keys) : null;
            Position[] positions = await AskAllAsync(
                partition => new Request { Operation = Operation.EndCut, Partition = partition, Cut = id }, static answer => Position.Of(ReplyOf(answer)), cancellation);
            if (positions.All(static position => position.IsKnown))
            {
                ulong[] revisions = [.. positions.Select(static position => position.Revision)];
                return new Moment(before, revisions, positions.Max(static position => position.TimeMs)) { Keys = keys };
            }

            // A partition got another leader in between, which doesn't know the moment.
            await Task.Delay(Pause, clock, cancellation);
        }
    }

    /// <summary>
    /// One moment of all partitions, which they keep until <see cref="EndMomentAsync"/>, or until too much has changed since:
    /// <see cref="ListAsync"/> is then refused with <see cref="FaultCode.SnapshotGone"/>.
    /// </summary>
    public async Task<Moment> KeepMomentAsync(CancellationToken cancellation)
    {
        while (true)
        {
            DateTimeOffset before = clock.GetUtcNow();
            byte[] taken = await AskAsync(new Request { Operation = Operation.Cut }, cancellation);
            TransactionId id = TransactionId.Read(ReplyOf(taken).Payload);
            if (await CountAsync(id, cancellation) is { } counts)
            {
                ulong[] revisions = [.. counts.Select(static count => count.Revision)];
                return new Moment(before, revisions, ClusterMs: 0) { Kept = id, Keys = counts.Sum(static count => count.Keys) };
            }

            await Task.Delay(Pause, clock, cancellation);
        }
    }

    /// <summary>Nobody reads a moment any more that the partitions keep.</summary>
    public async Task EndMomentAsync(Moment moment)
    {
        if (moment.Kept.IsNone)
        {
            return;
        }

        try
        {
            await AskAllAsync(partition => new Request { Operation = Operation.EndCut, Partition = partition, Cut = moment.Kept }, static _ => true, CancellationToken.None);
        }
        catch (BackupRefusedException)
        {
            // They forget it by themselves after a while.
        }
    }

    /// <summary>A page of a partition's pairs: as they are, from the nearest replica, or as they were at a kept moment.</summary>
    public Task<byte[]> ListAsync(
        int partition, ListPlace place, TransactionId moment, bool isOneKey, CancellationToken cancellation) => AskAsync(
        new Request
        {
            Operation = Operation.List,
            Flags = place.IsAfter ? RequestFlags.AfterStart : RequestFlags.None,
            Partition = new PartitionId((uint)partition),
            Key = place.Key,
            Argument = isOneKey ? 1 : 0,
            MaxStalenessMs = moment.IsNone ? 0 : null,
            Cut = moment,
            Collections = place.Collections with { WithStringParts = !place.WithWholeStrings },
        },
        cancellation);

    /// <summary>
    /// A page of a partition's changes after a revision, and the revision that it reaches. Waits briefly for a replica that lags.
    /// </summary>
    /// <exception cref="ChangesLostException">The partition no longer has them.</exception>
    public async Task<(ReadOnlyMemory<byte> Page, ulong Through)> ReadChangesAsync(
        int partition, ulong after, StringFilter filter, CancellationToken cancellation)
    {
        // A request that may wait does so whenever its page is empty, even if it has passed revisions without visible changes.
        (ReadOnlyMemory<byte> Page, ulong Through) read = await ReadChangesAsync(partition, after, filter, waitMs: 0, cancellation);
        return read.Through > after ? read : await ReadChangesAsync(partition, after, filter, WaitMs, cancellation);
    }

    private async Task<(ReadOnlyMemory<byte> Page, ulong Through)> ReadChangesAsync(
        int partition, ulong after, StringFilter filter, int waitMs, CancellationToken cancellation)
    {
        byte[] answer = await AskAsync(
            new Request
            {
                Operation = Operation.Changes,
                Flags = RequestFlags.Stale,
                Partition = new PartitionId((uint)partition),
                Revision = new Revision(after),
                Argument = waitMs,
                Value = ChangeItem.AndFieldExpiry(filter.AddTo(ChangeItem.AskForEdits)),
                Collections = ListPlace.Everything,
            },
            cancellation);
        Reply reply = ReplyOf(answer);
        if ((reply.Flags & ReplyFlags.Gap) != ReplyFlags.None)
        {
            throw new ChangesLostException(partition);
        }

        bool hasPayload = answer.AsSpan().Overlaps(reply.Payload, out int start);
        return (hasPayload ? answer.AsMemory(start, reply.Payload.Length) : default, (ulong)reply.Number);
    }

    /// <summary>Asks one thing of each partition.</summary>
    public async Task<T[]> AskAllAsync<T>(PartitionRequest request, Func<byte[], T> read, CancellationToken cancellation)
    {
        byte[][] answers = await Task.WhenAll(Enumerable.Range(0, Partitions).Select(partition => AskAsync(request(new PartitionId((uint)partition)), cancellation)));
        return [.. answers.Select(read)];
    }

    /// <summary>Asks one thing, and gives the encoded reply. It is done.</summary>
    /// <exception cref="BackupRefusedException">It wasn't.</exception>
    public Task<byte[]> AskAsync(Request request, CancellationToken cancellation)
    {
        request.Id = 1;
        request.TimeoutMs = TimeoutMs;
        var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
        request.Write(encoded);
        return AskAsync(encoded.WrittenMemory, cancellation);
    }

    /// <summary>Makes a call on a space. A write needs a session to be applied only once.</summary>
    /// <exception cref="BackupRefusedException">It was refused.</exception>
    public async Task<SpaceReply<T>> CallAsync<T>(SpaceCall<T> call, SessionNumber session, CancellationToken cancellation)
    {
        byte[] answer = await AskAsync(call.ToRequest() with { Session = session }, cancellation);
        return call.Read(ReplyOf(answer).Payload.ToArray());
    }

    /// <summary>A reply that was read whole.</summary>
    public static Reply ReplyOf(byte[] answer)
    {
        OperationStatus status = Reply.TryRead(answer, out Reply reply, out _);
        Invariant.Require(status == OperationStatus.Done, "a gate answers with a whole reply");
        return reply;
    }

    /// <summary>
    /// Each partition's revision and number of keys at a moment; null when one got another leader, which doesn't know the moment.
    /// </summary>
    private async Task<(ulong Revision, long Keys)[]?> CountAsync(TransactionId moment, CancellationToken cancellation)
    {
        try
        {
            return await AskAllAsync(
                partition => new Request { Operation = Operation.Count, Partition = partition, Cut = moment },
                static answer => (ReplyOf(answer).Revision.Value, ReplyOf(answer).Number),
                cancellation);
        }
        catch (BackupRefusedException lost) when (lost.Fault.Code == FaultCode.SnapshotGone)
        {
            return null;
        }
    }

    private async Task<byte[]> AskAsync(ReadOnlyMemory<byte> request, CancellationToken cancellation)
    {
        long began = clock.GetTimestamp();
        while (true)
        {
            byte[] answer = await cluster.AskAsync(request, cancellation);
            Fault fault = FaultOf(answer);
            if (fault.Code == FaultCode.None)
            {
                return answer;
            }

            if (!ShouldRetry(fault.Code, clock.GetElapsedTime(began)))
            {
                throw new BackupRefusedException(Explain(fault, request.Span));
            }

            await Task.Delay(TimeSpan.FromMilliseconds(Math.Max(fault.RetryAfterMs, Pause.TotalMilliseconds)), clock, cancellation);
        }
    }

    private static bool ShouldRetry(FaultCode code, TimeSpan elapsed) =>
        code == FaultCode.MemoryFull ? elapsed <= MemoryRetryTimeout : code.Row().IsPassing && elapsed <= RetryTimeout;

    // Pages are small, so only a value that is not split, such as one element of a collection, can make one too large.
    private static Fault Explain(Fault fault, ReadOnlySpan<byte> encoded) =>
        fault.Code == FaultCode.ValueTooLarge
        && Request.TryRead(encoded, out Request request, out _) == OperationStatus.Done
        && request.Operation == Operation.List
            ? fault with { Detail = $"a value is too large to back up ('holdfast memory --all' lists the largest keys): {fault.Detail}" }
            : fault;

    private static Fault FaultOf(byte[] answer)
    {
        Reply reply = ReplyOf(answer);
        return reply.Fault == FaultCode.None ? default : reply.ToFault();
    }

    private readonly record struct Position(bool IsKnown, ulong Revision, ulong TimeMs)
    {
        public static Position Of(in Reply reply) => new((reply.Flags & ReplyFlags.Found) != ReplyFlags.None, reply.Revision.Value, (ulong)reply.Number);
    }
}

/// <summary>Makes the request for one partition.</summary>
internal delegate Request PartitionRequest(PartitionId partition);

/// <summary>One moment of all partitions.</summary>
/// <param name="Time">When it was asked for, by this node's clock: all that was acknowledged before is in it.</param>
/// <param name="Positions">The revision of each partition.</param>
/// <param name="ClusterMs">The cluster's own time, by which keys expire, in ms since the Unix epoch; zero when it wasn't asked for.</param>
internal sealed record Moment(DateTimeOffset Time, ulong[] Positions, ulong ClusterMs)
{
    /// <summary>What requests that read it name; none when the partitions keep it no longer.</summary>
    public TransactionId Kept { get; init; }

    /// <summary>The number of keys; null when they weren't counted.</summary>
    public long? Keys { get; init; }

    /// <summary>The index definitions; null if they are not known.</summary>
    public IndexCatalog? Indexes { get; init; }
}
