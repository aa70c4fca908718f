using System.Buffers;
using Holdfast.Api;
using Holdfast.Backup.Format;
using Holdfast.Placement;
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
    private static readonly TimeSpan LayoutPoll = TimeSpan.FromMilliseconds(5);

    /// <summary>A leader estimates other nodes' memory between their reports, so a restore that fits can be refused briefly.</summary>
    private static readonly TimeSpan MemoryRetryTimeout = TimeSpan.FromSeconds(3);

    // Null until it is needed: the node may not know its cluster yet.
    private PartitionBy? PartitionBy => field ??= cluster.PartitionBy;

    /// <summary>The cluster.</summary>
    public IBackupCluster Cluster => cluster;

    /// <summary>The <see cref="Request.Writer"/> of all requests.</summary>
    public uint Writer { get; init; }

    /// <summary>If set, a write that finds the memory full is retried until it fits, and this gets each refusal.</summary>
    public Action<Fault>? OnMemoryFull { get; init; }

    /// <inheritdoc cref="IBackupCluster.Layout"/>
    public SlotLayout Layout => cluster.Layout;

    /// <summary>
    /// The longest string to read from a history. Longer ones are read in parts from a kept moment, which loses the points in between, so
    /// the limit is as high as the smallest node allows.
    /// </summary>
    public int MaxChangedStringBytes => cluster.View.ReplyLimit is > 0 and int limit ? limit / 2 : int.MaxValue;

    /// <summary>The longest string that the smallest node can return at all, using its whole budget for replies.</summary>
    public int MaxWholeStringBytes => (int)Math.Min(4L * MaxChangedStringBytes, int.MaxValue);

    /// <summary>Keeps the reply empty where the changes themselves aren't needed.</summary>
    private static ReadOnlySpan<byte> UnlikelyPrefix => [0, 0xFF, 0, 0xFF];

    /// <summary>The slot of a key.</summary>
    public Slot SlotOf(ReadOnlySpan<byte> key) => SlotHash.Of(key, PartitionBy.GetValueOrDefault());

    /// <summary>The present owner of a key. It is only good for grouping keys, since it can change at any time.</summary>
    public PartitionId PartitionOf(ReadOnlySpan<byte> key) => Layout.PartitionOf(SlotOf(key));

    /// <summary>The revision of each partition, which is that of the last write that was acknowledged, or later.</summary>
    public Task<ulong[]> ReadPositionsAsync(CancellationToken cancellation) =>
        WithLayoutAsync(layout => ReadPositionsAsync(layout, cancellation), cancellation);

    /// <summary>For each slot, a revision that its changes until now don't exceed, and that all later ones do.</summary>
    public Task<Func<Slot, ulong>> ReadSlotPositionsAsync(CancellationToken cancellation) => WithLayoutAsync<Func<Slot, ulong>>(
        async layout =>
        {
            ulong[] positions = await ReadPositionsAsync(layout, cancellation);
            return slot => positions[layout.PartitionOf(slot).Value];
        },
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
                Revision = new Revision(since?.At((int)partition.Value) ?? 0),
                Value = BulkDeletion.Query,
            },
            static answer => ((ulong)ReplyOf(answer).Number, BulkDeletion.ReadAll(ReplyOf(answer).Payload)),
            cancellation);

    /// <summary>Each partition's revision, and how much its leader has added to its history.</summary>
    public Task<(ulong Position, HistoryUse Use)[]> ReadHistoryUseAsync(CancellationToken cancellation) => AskAllAsync(
        static _ => new Request { Operation = Operation.Changes, Flags = RequestFlags.FromNow, Value = HistoryUse.Query },
        static answer => ((ulong)ReplyOf(answer).Number, HistoryUse.Read(ReplyOf(answer).Payload)),
        cancellation);

    /// <summary>Lets the revisions of all partitions continue after one, and with them those of spaces that don't exist yet.</summary>
    public async Task RaiseRevisionsAsync(ulong revision, CancellationToken cancellation)
    {
        // A partition that is added meanwhile may take slots from one that is not raised yet.
        for (int raised = 0; raised < Layout.Partitions;)
        {
            raised = (await AskAllAsync(
                _ => new Request { Operation = Operation.RaiseRevision, Revision = new(revision) }, static _ => true, cancellation)).Length;
        }
    }

    /// <summary>The index definitions.</summary>
    public async Task<IndexCatalog> ReadIndexesAsync(CancellationToken cancellation) => (await ReadDefinitionsAsync(cancellation)).Indexes;

    /// <summary>
    /// The users, libraries and indexes. A moment reads them before each attempt at its cut: a flush between the two must not leave the
    /// moment's keys without their indexes.
    /// </summary>
    public async Task<Definitions> ReadDefinitionsAsync(CancellationToken cancellation)
    {
        Reply reply = ReplyOf(await WithLayoutAsync(
            layout => AskAsync(layout, layout.Owners[0], CatalogRequests.Read(layout), cancellation), cancellation));
        IndexCatalog indexes = IndexCatalog.Read(reply.Payload)
            ?? throw Invariant.Unreachable("a partition stores only catalogs that decode");
        return new Definitions(cluster.Users, cluster.Libraries, indexes, reply.Number);
    }

    /// <summary>Whether all partitions still have their changes after the given revisions.</summary>
    public async Task<bool> HasChangesAfterAsync(ulong[] positions, CancellationToken cancellation) => !(await AskAllAsync(
        partition => new Request
        {
            Operation = Operation.Changes,
            Flags = RequestFlags.Stale,
            Revision = new Revision(positions.At((int)partition.Value)),
            Key = UnlikelyPrefix,
        },
        static answer => (ReplyOf(answer).Flags & ReplyFlags.Gap) != ReplyFlags.None,
        cancellation)).Contains(true);

    /// <summary>One moment of all partitions: their revisions, the cluster's time and, on request, the number of keys.</summary>
    public async Task<Moment> TakeMomentAsync(bool countKeys, CancellationToken cancellation)
    {
        while (true)
        {
            Definitions definitions = await ReadDefinitionsAsync(cancellation);
            DateTimeOffset before = clock.GetUtcNow();
            (TransactionId id, SlotLayout layout, bool isSameLayout) = await CutAsync(cancellation);
            long? keys = countKeys ? (await CountAsync(id, layout, cancellation))?.Sum(static count => count.Keys) : null;
            Position[] positions = await EndCutAsync(id, layout, cancellation);
            if (isSameLayout && positions.All(static position => position.IsKnown))
            {
                ulong[] revisions = [.. positions.Select(static position => position.Revision)];
                return new Moment(before, revisions, positions.Max(static position => position.TimeMs))
                {
                    Keys = keys,
                    Layout = layout,
                    Definitions = definitions,
                };
            }

            // A partition got another leader in between, which doesn't know the moment, or the layout has changed.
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
            Definitions definitions = await ReadDefinitionsAsync(cancellation);
            DateTimeOffset before = clock.GetUtcNow();
            (TransactionId id, SlotLayout layout, bool isSameLayout) = await CutAsync(cancellation);
            if (isSameLayout && await CountAsync(id, layout, cancellation) is { } counts)
            {
                return new Moment(before, [.. counts.Select(static count => count.Revision)], ClusterMs: 0)
                {
                    Kept = id,
                    Layout = layout,
                    Keys = counts.Sum(static count => count.Keys),
                    Definitions = definitions,
                };
            }

            // Hand-overs would wait for it.
            await EndCutAsync(id, layout, cancellation);
            await Task.Delay(Pause, clock, cancellation);
        }
    }

    /// <summary>Nobody reads a moment any more that the partitions keep.</summary>
    public Task EndMomentAsync(Moment moment) => moment.Kept.IsNone ? Task.CompletedTask : ReleaseCutAsync(moment.Kept, moment.Layout!);

    /// <summary>A page of a partition's pairs at a kept moment.</summary>
    public Task<byte[]> ListAsync(int partition, ListPlace place, Moment kept, CancellationToken cancellation) =>
        AskAsync(kept.Layout!, new PartitionId((uint)partition), place.ToRequest() with { Cut = kept.Kept }, cancellation);

    /// <summary>A page with only the key at a place: from a kept moment, or else from the nearest replica of its owner.</summary>
    public Task<byte[]> ListKeyAsync(ListPlace place, Moment? kept, CancellationToken cancellation)
    {
        Task<byte[]> ListAsync(SlotLayout layout) => AskAsync(
            layout, layout.PartitionOf(SlotOf(place.Key)),
            place.ToRequest() with { Argument = 1, MaxStalenessMs = kept is null ? 0 : null, Cut = kept?.Kept ?? default }, cancellation);
        return kept is null ? WithLayoutAsync(ListAsync, cancellation) : ListAsync(kept.Layout!);
    }

    /// <summary>
    /// A page of a partition's changes after a revision, and the revision that it reaches. Waits briefly for a replica that lags.
    /// </summary>
    /// <exception cref="ChangesLostException">The partition no longer has them.</exception>
    public Task<(ReadOnlyMemory<byte> Page, ulong Through)> ReadChangesAsync(
        int partition, ulong after, StringFilter filter, CancellationToken cancellation) =>
        ReadChangesAsync(partition, after, ChangeItem.AndFieldExpiry(filter.AddTo(ChangeItem.AskForEdits)), cancellation);

    /// <summary>The same with the times of the changes (<see cref="ChangeItem.AndTimes"/>), and without the values of strings.</summary>
    /// <exception cref="ChangesLostException">The partition no longer has them.</exception>
    public Task<(ReadOnlyMemory<byte> Page, ulong Through)> ReadChangeTimesAsync(
        int partition, ulong after, CancellationToken cancellation) =>
        ReadChangesAsync(partition, after, ChangeItem.AndTimes(StringFilter.NoValues.AddTo(ChangeItem.AskForEditsInBrief)), cancellation);

    private async Task<(ReadOnlyMemory<byte> Page, ulong Through)> ReadChangesAsync(
        int partition, ulong after, byte[] options, CancellationToken cancellation)
    {
        // A request that may wait does so whenever its page is empty, even if it has passed revisions without visible changes.
        (ReadOnlyMemory<byte> Page, ulong Through) read = await ReadChangesAsync(partition, after, options, waitMs: 0, cancellation);
        return read.Through > after ? read : await ReadChangesAsync(partition, after, options, WaitMs, cancellation);
    }

    private async Task<(ReadOnlyMemory<byte> Page, ulong Through)> ReadChangesAsync(
        int partition, ulong after, byte[] options, int waitMs, CancellationToken cancellation)
    {
        byte[] answer = await AskAsync(
            Layout,
            new PartitionId((uint)partition),
            new Request
            {
                Operation = Operation.Changes,
                Flags = RequestFlags.Stale,
                Revision = new Revision(after),
                Argument = waitMs,
                Value = options,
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

    /// <summary>Sends a request to each partition, also the idle ones. All replies are from between the same two hand-overs.</summary>
    public Task<T[]> AskAllAsync<T>(PartitionRequest request, Func<byte[], T> read, CancellationToken cancellation) =>
        WithLayoutAsync(layout => AskAllAsync(layout, request, read, cancellation), cancellation);

    /// <summary>Runs requests that depend on the layout, and repeats them with the next one if slots have moved.</summary>
    public async Task<T> WithLayoutAsync<T>(Func<SlotLayout, Task<T>> requests, CancellationToken cancellation)
    {
        long began = clock.GetTimestamp();
        while (true)
        {
            SlotLayout layout = Layout;
            try
            {
                return await requests(layout);
            }
            catch (BackupRefusedException moved) when (moved.Fault.Code == FaultCode.Moved && clock.GetElapsedTime(began) <= RetryTimeout)
            {
                // Any delay would let the next hand-over begin first.
                await (Layout.Version == layout.Version ? Task.Delay(Pause, clock, cancellation) : Task.CompletedTask);
            }
        }
    }

    /// <summary>Sends a request to a partition. If it depends on the slots there, they must be those of the layout.</summary>
    public Task<byte[]> AskAsync(SlotLayout layout, PartitionId partition, Request request, CancellationToken cancellation) =>
        AskAsync(request with { Partition = partition, SlotVersion = layout.VersionOf(partition) }, cancellation);

    /// <summary>Sends a request, and returns the encoded reply.</summary>
    /// <exception cref="BackupRefusedException">It failed.</exception>
    public Task<byte[]> AskAsync(Request request, CancellationToken cancellation) =>
        AskAsync(
            Encode(request with { Writer = Writer }), isTied: request.SlotVersion is not null || request.Binding != Binding.None,
            cancellation);

    /// <summary>
    /// Sends a batch whose check always fails under the number of a refused write (docs/adr/0009). Returns false if it took the number, so
    /// that no attempt of the write can be applied any more, and true if it found the stored result of one.
    /// </summary>
    public async Task<bool> FenceAsync(PartitionId home, SessionNumber number, CancellationToken cancellation)
    {
        var batch = new BatchBuilder();
        var unmet = new Revision(ulong.MaxValue);
        batch.Add(new Request { Operation = Operation.Check, Key = "0"u8, Flags = RequestFlags.IfRevision, Revision = unmet });
        Request fence = batch.ToRequest("0"u8, anySlot: true) with { Session = number, Partition = home, Binding = Binding.Home };
        try
        {
            await AskAsync(Encode(fence with { Writer = Writer }), isTied: false, cancellation);
            return true;
        }
        catch (BackupRefusedException refused) when (refused.Fault.Code is FaultCode.ConditionFailed or FaultCode.IdempotencyMismatch)
        {
            // A fence that runs as a transaction notices that the stored result is not its own.
            return refused.Fault.Code == FaultCode.IdempotencyMismatch;
        }
        catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.Moved)
        {
            // The caller would take that for permission to repeat the write elsewhere.
            throw new BackupRefusedException(refused.Fault with { Code = FaultCode.Timeout, Outcome = Outcome.Unknown });
        }
    }

    /// <summary>Makes a call on a space that is safe to repeat.</summary>
    /// <exception cref="BackupRefusedException">It was refused.</exception>
    public async Task<SpaceReply<T>> CallAsync<T>(SpaceCall<T> call, CancellationToken cancellation) =>
        Read(call, await AskAsync(call.ToRequest(), cancellation));

    /// <summary>Decodes the reply to a call on a space.</summary>
    public static SpaceReply<T> Read<T>(SpaceCall<T> call, byte[] answer) => call.Read(ReplyOf(answer).Payload.ToArray());

    /// <summary>Encodes a request.</summary>
    public static ReadOnlyMemory<byte> Encode(Request request)
    {
        (request.Id, request.TimeoutMs) = (1, TimeoutMs);
        var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
        request.Write(encoded);
        return encoded.WrittenMemory;
    }

    /// <summary>A reply that was read whole.</summary>
    public static Reply ReplyOf(byte[] answer)
    {
        OperationStatus status = Reply.TryRead(answer, out Reply reply, out _);
        Invariant.Require(status == OperationStatus.Done, "a gate answers with a whole reply");
        return reply;
    }

    private async Task<T[]> AskAllAsync<T>(
        SlotLayout layout, PartitionRequest request, Func<byte[], T> read, CancellationToken cancellation)
    {
        byte[][] answers = await Task.WhenAll(PartitionId.First(layout.Partitions)
            .Select(partition => AskAsync(layout, partition, request(partition), cancellation)));
        return [.. answers.Select(read)];
    }

    private Task<ulong[]> ReadPositionsAsync(SlotLayout layout, CancellationToken cancellation) => AskAllAsync(
        layout,
        static _ => new Request { Operation = Operation.Changes, Flags = RequestFlags.FromNow },
        static answer => (ulong)ReplyOf(answer).Number,
        cancellation);

    /// <summary>Takes a cut. Returns a layout with all its partitions, and whether they had these slots at the cut.</summary>
    private async Task<(TransactionId Id, SlotLayout Layout, bool IsSame)> CutAsync(CancellationToken cancellation)
    {
        byte[] taken = await AskAsync(new Request { Operation = Operation.Cut }, cancellation);
        (ulong version, long partitions) = (ReplyOf(taken).Revision.Value, ReplyOf(taken).Number);
        for (long began = clock.GetTimestamp(); ; await Task.Delay(LayoutPoll, clock, cancellation))
        {
            SlotLayout layout = Layout;
            bool isKnown = layout.Version >= version && layout.Partitions >= partitions;
            if (isKnown || clock.GetElapsedTime(began) > RetryTimeout)
            {
                return (TransactionId.Read(ReplyOf(taken).Payload), layout, isKnown && layout.Version == version);
            }
        }
    }

    private Task<Position[]> EndCutAsync(TransactionId id, SlotLayout layout, CancellationToken cancellation) => AskAllAsync(
        layout, _ => new Request { Operation = Operation.EndCut, Cut = id }, static answer => Position.Of(ReplyOf(answer)), cancellation);

    private async Task ReleaseCutAsync(TransactionId id, SlotLayout layout)
    {
        try
        {
            await EndCutAsync(id, layout, CancellationToken.None);
        }
        catch (BackupRefusedException)
        {
            // They forget it by themselves after a while.
        }
    }

    /// <summary>
    /// Each partition's revision and number of keys at a moment; null when one got another leader, which doesn't know the moment.
    /// </summary>
    private async Task<(ulong Revision, long Keys)[]?> CountAsync(TransactionId moment, SlotLayout layout, CancellationToken cancellation)
    {
        try
        {
            return await AskAllAsync(
                layout,
                _ => new Request { Operation = Operation.Count, Cut = moment },
                static answer => (ReplyOf(answer).Revision.Value, ReplyOf(answer).Number),
                cancellation);
        }
        catch (BackupRefusedException lost) when (lost.Fault.Code == FaultCode.SnapshotGone)
        {
            return null;
        }
        catch (Exception failure) when (failure is OperationCanceledException or BackupRefusedException)
        {
            // Hand-overs would wait for this reader, as after a change of the node that takes the backups. A shutdown must not wait.
            _ = ReleaseCutAsync(moment, layout);
            throw;
        }
    }

    /// <summary>A request that is tied to a layout would only fail again once its slots have moved.</summary>
    private async Task<byte[]> AskAsync(ReadOnlyMemory<byte> request, bool isTied, CancellationToken cancellation)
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

            if (fault.Code == FaultCode.MemoryFull && OnMemoryFull is { } report)
            {
                report(fault);
                began = clock.GetTimestamp();
            }
            else if ((isTied && fault.Code == FaultCode.Moved) || !ShouldRetry(fault.Code, clock.GetElapsedTime(began)))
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

/// <summary>Creates the request for one partition, without its partition and version.</summary>
internal delegate Request PartitionRequest(PartitionId partition);

/// <summary>One moment of all partitions.</summary>
/// <param name="Time">When it was asked for, by this node's clock: all that was acknowledged before is in it.</param>
/// <param name="Positions">The revision of each partition.</param>
/// <param name="ClusterMs">The cluster's own time, by which keys expire, in ms since the Unix epoch; zero when it wasn't asked for.</param>
internal sealed record Moment(DateTimeOffset Time, ulong[] Positions, ulong ClusterMs)
{
    /// <summary>What requests that read it name; none when the partitions keep it no longer.</summary>
    public TransactionId Kept { get; init; }

    /// <summary>The slots of the partitions; null unless the moment was just taken.</summary>
    public SlotLayout? Layout { get; init; }

    /// <summary>The partitions that had slots; null if that is not known.</summary>
    public IReadOnlyList<PartitionId>? Owners { get => field ?? Layout?.Owners; init; }

    /// <summary>The number of keys; null when they weren't counted.</summary>
    public long? Keys { get; init; }

    /// <summary>The users, libraries and indexes; null if they are not known.</summary>
    public Definitions? Definitions { get; init; }

    /// <summary>Their versions, which a manifest may supply without them; null if they are not known.</summary>
    public DefinitionVersions? Versions { get => field ?? Definitions?.Versions; init; }
}
