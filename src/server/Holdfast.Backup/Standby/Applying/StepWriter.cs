using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Standby.Link;
using Holdfast.Backup.Standby.State;
using Holdfast.Backup.Stores;
using Holdfast.Primitives;

namespace Holdfast.Backup.Standby.Applying;

/// <summary>
/// Restores one reply of the primary into the standby. Its changes and the new position are one transaction. A full copy, a flush, and
/// changes that are too many for a transaction are written in pieces instead, while the partitions refuse reads.
/// </summary>
/// <param name="calls">The standby, with the number of the writer.</param>
/// <param name="store">Its site records.</param>
/// <param name="storage">For tables that are too large for the heap.</param>
/// <param name="clock">The time.</param>
internal sealed class StepWriter(ClusterCalls calls, SiteStore store, TableStorage storage, TimeProvider clock)
{
    /// <summary>A transaction of this size holds up the standby's readers for about a tenth of a second.</summary>
    private const int MaxAtomicChanges = 100_000;

    private const int MaxAtomicBytes = 32 << 20;

    private readonly DefinitionWriter _definitions = new(calls, clock);
    private long _writes;

    /// <summary>Takes a change that counts, and returns work that must end before the next one.</summary>
    private delegate Task ChangeHandler(byte[] key, in ChangeItem change);

    /// <summary>Gives up a step that is one transaction. It may be waiting for memory, and must not hold up a promotion.</summary>
    public required CancellationToken RoleChanged { get; init; }

    /// <summary>Applies a reply, and returns the state after it.</summary>
    /// <param name="state">The stored state, whose position the reply continues.</param>
    /// <param name="reply">The reply.</param>
    /// <param name="files">Its files.</param>
    /// <param name="reached">The position after it.</param>
    /// <param name="copiesUsers">Whether the users are copied too.</param>
    /// <param name="cancellation">Cancels it. Between two pieces, that leaves the standby loading.</param>
    public async Task<SiteState> ApplyAsync(
        SiteState state, FeedReply reply, IFileSource files, SitePosition reached, bool copiesUsers, CancellationToken cancellation)
    {
        await _definitions.WriteRecordsAsync(reply, copiesUsers, cancellation);
        RestorePlan? plan = reply.Parts.Count > 0 ? PlanOf(reply.Parts) : null;
        bool isCopy = reply.Parts is [{ Kind: BackupKind.Pairs }, ..];
        FlushedKeys? flushed = plan is null ? null : new FlushedKeys(plan);
        if (!isCopy && !state.IsLoading && flushed?.FlushedSlots is null or 0)
        {
            await _definitions.WriteIndexesAsync(reply, cancellation);
            if (await TryWriteAtomicallyAsync(state, plan, files, reached, cancellation) is { } next)
            {
                return next;
            }
        }

        // After an interruption, the next writer repeats a copy. For other steps, it requests the same keys again, but whole.
        using EditedKeys edited = await CheckAsync(plan!, files, cancellation);
        SitePosition start = isCopy ? state.Position with { Positions = null, DataUntil = null } : state.Position;
        state = await store.WriteAsync(state.Next(start) with { IsLoading = true }, cancellation);
        await (isCopy ? ClearAsync(plan!, cancellation) : FlushAsync(flushed!, cancellation));
        await _definitions.WriteIndexesAsync(reply, cancellation);
        await WriteInPiecesAsync(plan!, files, edited, cancellation);
        return await store.WriteAsync(
            state.Next(reached with { Writes = reached.Writes + _writes + 1 }) with { IsLoading = false }, cancellation);
    }

    /// <summary>Changes without a full copy follow the data that the standby has, like an empty copy at their start.</summary>
    private static RestorePlan PlanOf(IReadOnlyList<BackupManifest> manifests)
    {
        if (manifests.Any(static manifest => manifest.Format > BackupManifest.NewestFormat))
        {
            throw SiteErrors.Of(FaultCode.Unsupported, "the primary sends a newer format; upgrade the standby");
        }

        BackupManifest first = manifests[0];
        BackupManifest[] all = first.Kind == BackupKind.Pairs ? [.. manifests]
            : [first with { Kind = BackupKind.Pairs, To = first.From, Files = [], Count = 0 }, .. manifests];
        ReadPart[] parts = [.. all.Select(static manifest => new ReadPart(new("the primary's reply", "", manifest.Time), manifest))];
        return RestorePlan.Follow(parts[0], parts[1..]) is { } plan && all[^1].To.AreUpTo(plan.Positions)
            ? plan
            : throw SiteErrors.Of(FaultCode.BadRequest, "the primary's changes have a gap");
    }

    private async Task<SiteState?> TryWriteAtomicallyAsync(
        SiteState state, RestorePlan? plan, IFileSource files, SitePosition reached, CancellationToken cancellation)
    {
        List<(Operation Operation, byte[] Key, byte[] Value, ulong DeadlineMs)> writes = [];
        _writes = 0;
        if (plan is not null)
        {
            // A request takes about three times its bytes while it is built and sent.
            long maxBytes = Math.Min(Math.Min(MaxAtomicBytes, calls.MaxChangedStringBytes), storage.MaxHeapBytes);
            if (plan.Changes.Sum(static part => part.Manifest.Count) > MaxAtomicChanges
                || plan.Changes.SelectMany(static part => part.Manifest.Files).Sum(static file => (long)file.Unpacked) > maxBytes)
            {
                return null;
            }

            bool hasStringParts = false;
            using EditedKeys edited = await CheckAsync(plan, files, cancellation);
            await ReadAsync(plan, files, edited, Add, cancellation);
            if (hasStringParts)
            {
                return null;
            }

            Task Add(byte[] key, in ChangeItem change)
            {
                hasStringParts |= change.IsStringPart();
                writes.AddRange(change.Kind switch
                {
                    ChangeKind.Put => [(Operation.Put, key, change.Value.ToArray(), change.DeadlineMs)],
                    ChangeKind.Edit => EditCalls.Of(key, change.Value, change.DeadlineMs).Select(call => (Operation.Call, key, call, 0UL)),
                    _ => [(Operation.Delete, key, [], 0)],
                });
                return Task.CompletedTask;
            }
        }

        SiteState next = state.Next(reached with { Writes = reached.Writes + _writes });
        BatchBuilder batch = SiteStore.BeginStep(next);
        foreach ((Operation operation, byte[] key, byte[] value, ulong deadlineMs) in writes)
        {
            Expiry expiry = deadlineMs == 0 ? Expiry.Never : Expiry.At((long)deadlineMs);
            batch.Add(new Request { Operation = operation, Key = key, Value = value, Expiry = expiry });
        }

        writes.Clear();
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, RoleChanged);
        try
        {
            await store.CommitStepAsync(calls, batch, next, either.Token);
            return next;
        }
        catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.ValueTooLarge && batch.Count > 2)
        {
            return null;
        }
    }

    private async Task WriteInPiecesAsync(RestorePlan plan, IFileSource files, EditedKeys edited, CancellationToken cancellation)
    {
        SlotLayout layout = calls.Layout;
        PartitionWriter[] writers = [.. Enumerable.Range(0, layout.Partitions).Select(_ => new PartitionWriter(calls, null, clock))];
        _writes = 0;
        await ReadAsync(plan, files, edited, Add, cancellation);
        await Task.WhenAll(writers.Select(writer => writer.FlushAsync(cancellation)));

        Task Add(byte[] key, in ChangeItem change)
        {
            PartitionWriter writer = writers[layout.PartitionOf(calls.SlotOf(key)).Value];
            return PartitionWriter.SendAsync(writer.Add(key, change, continues: false) ? writer : null, writers, cancellation);
        }
    }

    private async Task<EditedKeys> CheckAsync(RestorePlan plan, IFileSource files, CancellationToken cancellation)
    {
        var edited = new EditedKeys(storage);
        try
        {
            await BackupCheck.RunAsync(files, plan, keys: null, edited, stints: null, progress: null, cancellation);
            return edited;
        }
        catch
        {
            edited.Dispose();
            throw;
        }
    }

    private async Task ReadAsync(RestorePlan plan, IFileSource files, EditedKeys edited, ChangeHandler take, CancellationToken cancellation)
    {
        await foreach (ReplayedBlock read in Replay.ReadAsync(files, plan, copyLast: false, cancellation))
        {
            for (ReadOnlyMemory<byte> rest = read.Block.Changes; !rest.IsEmpty;)
            {
                await TakeNext(ref rest, read);
            }
        }

        Task TakeNext(ref ReadOnlyMemory<byte> rest, in ReplayedBlock read)
        {
            ReadOnlySpan<byte> changes = rest.Span;
            _ = ChangeItem.TryRead(ref changes, out ChangeItem change);
            rest = rest[^changes.Length..];

            // Of the reserved keys, only spaces are data.
            bool isData = !SpaceName.IsReserved(change.Key) || (change.IsOfSpace() && SpaceName.IsKey(change.Key));
            if (!isData || !read.Includes(change) || !edited.Counts(ref change, out _))
            {
                return Task.CompletedTask;
            }

            _writes += change.Kind == ChangeKind.Expire || change.IsSpaceUpkeep() ? 0 : 1;
            return take(change.Key.ToArray(), change);
        }
    }

    private async Task ClearAsync(RestorePlan plan, CancellationToken cancellation)
    {
        // No key may get a revision that a client remembers from the primary.
        await calls.RaiseRevisionsAsync(plan.Positions.Max() + Revision.MaxLost, cancellation);
        var spaces = new PartitionWriter(calls, evictions: null, clock);
        foreach (SpaceName space in await StoredSpaces.ListAsync(calls, cancellation))
        {
            spaces.Add(
                space.Key.ToArray(), new ChangeItem { Kind = ChangeKind.Edit, Value = [(byte)KeyType.Space, (byte)EditStep.Clear] },
                continues: false);
        }

        await spaces.FlushAsync(cancellation);
        await FlushAllAsync(cancellation);
    }

    private Task FlushAsync(FlushedKeys flushed, CancellationToken cancellation) => flushed.FlushedSlots switch
    {
        0 => Task.CompletedTask,
        Slot.Count => FlushAllAsync(cancellation),
        _ => new PresentKeys(calls, new RestoredKeys(new RestoreOptions())) { Filter = flushed.Covers }
            .DeleteAsync(static _ => ulong.MaxValue, cancellation),
    };

    // The session keeps a delayed copy of the request from deleting keys that were written after it.
    private Task<byte[]> FlushAllAsync(CancellationToken cancellation)
    {
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Flush });
        return new WriteSession(calls, clock).WriteAsync(batch.ToRequest("0"u8, anySlot: true), cancellation);
    }
}
