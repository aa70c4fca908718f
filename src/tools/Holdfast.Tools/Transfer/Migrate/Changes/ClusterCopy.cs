using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Client.Listing;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Eviction;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>
/// Keeps another server equal to a cluster. What was done to a collection is done to the copy too, so a small change of a large one stays small. A key is read and written whole where that
/// can't be: when the changes don't tell all, or when the copy lacks the key, since it expired there before the change came that kept it alive. All keys of a partition are where a watch has a gap.
/// Not thread-safe; of no use any more after an exception.
/// </summary>
internal sealed class ClusterCopy : IAsyncDisposable
{
    private readonly ClusterChangeReader _feed;
    private readonly KeyReader _reader;
    private readonly CopyTarget _target;
    private readonly Dictionary<byte[], KeyDelta> _deltas = new(BytesComparer.Instance);
    private OrphanKeyScanner? _sweep;
    private SlotLayout? _layout;
    private Migration _record;
    private EvictionReport? _evictions;

    /// <param name="client">The cluster.</param>
    /// <param name="link">Another connection to it; the copy's from now on.</param>
    /// <param name="target">The other server; the copy's too.</param>
    /// <param name="record">How far it is.</param>
    /// <param name="clock">Tells the time.</param>
    public ClusterCopy(IHoldfastClient client, RedisLink link, CopyTarget target, Migration record, TimeProvider clock)
    {
        (_target, _record, Place) = (target, record, CopyPosition.Parse(record.Place));
        Place = target.Ahead.Count < record.AheadKeys ? Place.Restart() : Place;
        _feed = new ClusterChangeReader(client, Place.Token, target.Support, clock);
        _reader = new KeyReader(client, link);
    }

    /// <summary>Whether the cluster got all keys of a type, so that one which only the other server has was deleted.</summary>
    public Predicate<KeyType> HasCopiedAll { get; init; } = static _ => true;

    /// <summary>The record as it was last written.</summary>
    public Migration Record => _record;

    /// <summary>Called before readers of the other server can see a part of a transaction, except during a full copy.</summary>
    public Action? OnSplit { get; set; }

    /// <summary>The data that the other server didn't get.</summary>
    public Omissions Omissions => _target.Omissions;

    /// <summary>The keys that a migration left out. The other server has their only copy.</summary>
    public MissingKeys SkippedKeys { get; init; } = new();

    /// <summary>How far the copy is.</summary>
    public CopyPosition Place { get; private set; }

    /// <summary>How many changes it has taken.</summary>
    public long Changes { get; private set; }

    /// <summary>How many keys were copied whole, and not by their changes.</summary>
    public long Copied { get; private set; }

    /// <summary>Whether it has all that happened up to a place of a watch.</summary>
    public bool Has(string token) => Place.IsWhole && CopyPosition.PositionsOf(Place.Token) is var reached
        && CopyPosition.PositionsOf(token).Index().All(needed => reached.ElementAtOrDefault(needed.Index) >= needed.Item);

    /// <summary>Whether it has stopped while it wrote keys whole, so that the target may have a staging key.</summary>
    public bool MayHaveUnfinished { get; private set; }

    /// <summary>Writes the keys whole that were being written when the last copy broke off.</summary>
    public async Task BeginAsync(EvictionReport evictions, CancellationToken cancellationToken)
    {
        _evictions = evictions;
        await CountEvictionsAsync(cancellationToken);
        await DeleteUnfinishedAsync(cancellationToken);
        await WriteWholeAsync([.. _target.Ahead.Unfinished], cancellationToken);
    }

    /// <summary>Updates the report that <see cref="BeginAsync"/> was given.</summary>
    public async Task CountEvictionsAsync(CancellationToken cancellationToken)
    {
        if (await _target.ReadEvictionsAsync(cancellationToken) is { } state)
        {
            _evictions!.Update(state);
        }
    }

    /// <inheritdoc cref="CopyTarget.DeleteUnfinishedAsync"/>
    public Task DeleteUnfinishedAsync(CancellationToken cancellationToken) => _target.DeleteUnfinishedAsync(cancellationToken);

    /// <summary>Takes the changes that have come, and goes on with what else is to be done. Waits for some time when there is nothing.</summary>
    public async Task StepAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (await _feed.TakeAsync(Place.IsWhole ? timeout : TimeSpan.Zero, Place.IsWhole, cancellationToken) is { } page)
        {
            Place = await ApplyAsync(page, cancellationToken);
        }

        if (Place.HasMore)
        {
            await SweepAsync(cancellationToken);
        }
        else if (Place.Left.Count > 0)
        {
            await CopyAsync(cancellationToken);
        }
    }

    /// <summary>Changes the record beside the place.</summary>
    public async Task SetAsync(Func<Migration, Migration> change, CancellationToken cancellationToken)
    {
        _record = change(_record);
        await WriteAsync([], cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _feed.DisposeAsync();
        await _reader.DisposeAsync();
        await _target.DisposeAsync();
    }

    /// <summary>Adds changes to the deltas, and returns the position after them.</summary>
    private async Task<CopyPosition> CollectAsync(ChangePage page, CopyPosition next, CancellationToken cancellationToken)
    {
        // A flush names no keys. Those of the copy are listed, so that they can be deleted in the page's transaction.
        HashSet<uint> partitions =
            [.. page.Events.Where(static change => change.Kind == WatchEventKind.Flush).Select(static flush => flush.Partition.Value)];
        ILookup<uint, byte[]>? flushed =
            next.IsWhole && partitions.Count > 0 ? await NewScanner().ListAsync(partitions, cancellationToken) : null;
        foreach (WatchEvent change in page.Events)
        {
            uint partition = change.Partition.Value;
            if (change.Kind == WatchEventKind.Flush && flushed is not null)
            {
                byte[][] pending = [.. _deltas.Values.Where(delta => delta.Partition == partition).Select(static delta => delta.Key)];
                foreach (byte[] key in flushed[partition].Concat(pending))
                {
                    AddDelta(key, change);
                }
            }
            else if (change.Kind is WatchEventKind.Gap or WatchEventKind.Flush)
            {
                if (change.Kind == WatchEventKind.Flush && next.IsWhole)
                {
                    OnSplit?.Invoke();
                }

                next = next.Anew(partition);
                (_sweep, _layout) = (null, null);
            }
            else if (change.Kind is WatchEventKind.Delete or WatchEventKind.Expire || next.Covers(partition, change.Key.Span))
            {
                AddDelta(change.Key.ToArray(), change);
            }
        }

        Changes += page.Events.Count;
        return next with { Token = page.Token };
    }

    private void AddDelta(byte[] key, WatchEvent change)
    {
        if (_target.Ahead.Has(key, change.Revision.Value) || !MayWrite(key))
        {
            return;
        }

        if (!_deltas.TryGetValue(key, out KeyDelta? delta))
        {
            _deltas.Add(key, delta = new KeyDelta(key, change.Partition.Value));
        }

        delta.Add(change);
    }

    private OrphanKeyScanner NewScanner() => new(_target, _reader, SkippedKeys, HasCopiedAll);

    private bool MayWrite(byte[] key)
    {
        string? omitted = !_target.Support.HasDatabaseOf(key) ? "keys in databases that the server lacks"
            : SkippedKeys.Contains(key) ? "writes to keys that were never migrated, which would replace their only copy"
            : null;
        if (omitted is not null)
        {
            Omissions.Add(omitted, key);
        }

        return omitted is null && !Migration.IsOwn(key);
    }

    /// <summary>Writes a page of changes in one transaction, if possible. Returns the position that the copy has reached.</summary>
    private async Task<CopyPosition> ApplyAsync(ChangePage page, CancellationToken cancellationToken)
    {
        _deltas.Clear();
        CopyPosition next = await CollectAsync(page, Place, cancellationToken);
        (List<KeyCommand> commands, List<KeyDelta> unclear) = await PlanAsync(cancellationToken);
        if (next.IsWhole && unclear.Exists(static delta => delta.IsInTransaction))
        {
            next = await ReadFromSnapshotAsync(next, cancellationToken);
            (commands, unclear) = await PlanAsync(cancellationToken);
        }

        List<KeyCommand> forgotten = [];
        while (true)
        {
            if (next.IsWhole && (page.IsSplit || unclear.Exists(static delta => delta.IsInTransaction)))
            {
                OnSplit?.Invoke();
            }

            if (unclear.Count > 0)
            {
                await WriteWholeAsync(KeysOf(unclear), cancellationToken);
                unclear.ForEach(delta => _deltas.Remove(delta.Key));
            }
            else
            {
                // Without changes there is nothing to store: from the position before, the watch would come here, too.
                forgotten.AddRange(_target.Ahead.Prune(CopyPosition.PositionsOf(next.Token)));
                IReadOnlyList<(byte[] Key, string Why)>? failed = page.Events.Count + forgotten.Count == 0 ? []
                    : await TryWriteChangesAsync(forgotten, commands, next, cancellationToken);
                if (failed is not null)
                {
                    await WriteWholeAsync(KeysOf(failed.Select(key => _deltas[key.Key]).Distinct()), cancellationToken);
                    return next;
                }
            }

            (commands, unclear) = await PlanAsync(cancellationToken);
        }
    }

    /// <summary>If the commands are too large for the target, this returns null, and later plans copy more keys whole instead.</summary>
    private async Task<IReadOnlyList<(byte[] Key, string Why)>?> TryWriteChangesAsync(
        List<KeyCommand> forgotten, List<KeyCommand> commands, CopyPosition next, CancellationToken cancellationToken)
    {
        try
        {
            return await _target.TryWriteAsync([.. forgotten, .. commands], RecordAt(next), cancellationToken);
        }
        catch (RedisErrorException refusal) when (commands.Count > 0 && CopyTarget.IsTooLarge(refusal.Message))
        {
            _target.Support.RefusalLimit = commands.Sum(static command => command.Bytes) / 2;
            return null;
        }
    }

    private static byte[][] KeysOf(IEnumerable<KeyDelta> deltas) => [.. deltas.Select(static delta => delta.Key)];

    /// <summary>The commands for the deltas, and the deltas whose keys must be copied whole instead.</summary>
    private async Task<(List<KeyCommand> Commands, List<KeyDelta> Unclear)> PlanAsync(CancellationToken cancellationToken)
    {
        KeyDelta[] needing = [.. _deltas.Values.Where(delta => delta.Needs is not null)];
        long?[] counts = await _target.CountAsync([.. needing.Select(delta => (delta.Key, delta.Needs!.Value))], cancellationToken);
        Dictionary<KeyDelta, long?> countOf = needing.Zip(counts).ToDictionary();
        (List<KeyCommand> commands, List<KeyDelta> unclear) = ([], []);
        long bytes = 0;
        foreach (KeyDelta delta in _deltas.Values)
        {
            // Without an element there is no key.
            bool isThere = !countOf.TryGetValue(delta, out long? count) || count > 0;
            if (isThere && delta.ToCommands(count ?? 0, _target.Features) is { } found
                && commands.Count + found.Count <= _target.Support.MaxCommands
                && bytes + found.Sum(static command => command.Bytes) is var total && total <= _target.Support.RefusalLimit)
            {
                bytes = total;
                commands.AddRange(found);
            }
            else
            {
                unclear.Add(delta);
            }
        }

        return (commands, unclear);
    }

    /// <summary>
    /// A key that is read now is newer than the rest of its transaction. So this extends the deltas up to a snapshot, and reads the unclear
    /// keys from there. Returns the position after the deltas.
    /// </summary>
    private async Task<CopyPosition> ReadFromSnapshotAsync(CopyPosition next, CancellationToken cancellationToken)
    {
        await using KeptMoment snapshot = await _feed.TakeSnapshotAsync(cancellationToken);
        if (await _feed.TakeThroughAsync(snapshot, cancellationToken) is not { } rest)
        {
            return next;
        }

        next = await CollectAsync(rest, next, cancellationToken);
        List<KeyDelta> unclear = (await PlanAsync(cancellationToken)).Unclear;
        if (await _reader.ReadAsync(snapshot, KeysOf(unclear), _target.Support.MaxTransactionBytes / 2, cancellationToken) is { } parts)
        {
            unclear.ForEach(delta => delta.Replacement = KeyWriter.Replace(delta.Key, parts[delta.Key], _target.Features));
        }

        return next;
    }

    /// <summary>Writes keys as they are now, whatever the copy has of them.</summary>
    private async Task WriteWholeAsync(IReadOnlyList<byte[]> keys, CancellationToken cancellationToken)
    {
        KeyWriter writer = NewWriter([], cancellationToken);
        bool wasUnfinished = MayHaveUnfinished;
        MayHaveUnfinished = true;
        await foreach (KeySnapshot key in _reader.ReadAsync(keys, cancellationToken))
        {
            await writer.AddAsync(key);
            Copied += key.Item is { Next: 0 } ? 1 : 0;
        }

        await writer.EndAsync();
        MayHaveUnfinished = wasUnfinished;
    }

    private KeyWriter NewWriter(ulong[] positions, CancellationToken cancellationToken) => new(
        _target.Ahead, _target.Features, positions,
        async (commands, continued) =>
        {
            // Without eviction a key is absent only if all its fields have expired, and then the next part is right to create it.
            // Counting also watches the key, so a transaction that arrives after the cleanup can't publish only the last part.
            while (continued is not { } key || (await _target.CountAsync([key], cancellationToken))[0] > 0 || !_evictions!.MayEvict)
            {
                if (await TryWriteAsync(commands, cancellationToken))
                {
                    return true;
                }
            }

            _evictions!.AddNoticed();
            return false;
        });

    /// <summary>Copies the next keys of the first partition that is left.</summary>
    private async Task CopyAsync(CancellationToken cancellationToken)
    {
        KeyOwners owners = await _reader.ReadOwnersAsync(cancellationToken);
        (Place, _layout) = (Place.Follow(_layout, owners.Layout), owners.Layout);
        if (await _reader.ReadPageAsync(owners, new PartitionId(Place.Left[0]), Place.After, cancellationToken) is not var (keys, isLast))
        {
            return;
        }

        KeyWriter writer = NewWriter(CopyPosition.PositionsOf(Place.Token), cancellationToken);
        MayHaveUnfinished = true;
        foreach (KeySnapshot key in keys)
        {
            if (!MayWrite(key.Key))
            {
                continue;
            }

            if (key.Item!.Next > 0)
            {
                await writer.EndAsync();
                await WriteWholeAsync([key.Key], cancellationToken);
            }
            else
            {
                await writer.AddAsync(key);
                Copied++;
            }
        }

        await writer.EndAsync();
        MayHaveUnfinished = false;
        Place = isLast ? Place with { Left = [.. Place.Left.Skip(1)], After = [] } : Place with { After = keys[^1].Key };
        await WriteAsync([], cancellationToken);
    }

    /// <summary>Removes some of the keys that the cluster has not.</summary>
    private async Task SweepAsync(CancellationToken cancellationToken)
    {
        _sweep ??= NewScanner();
        List<KeyCommand> commands = await _sweep.NextAsync(cancellationToken);
        Place = Place with { HasMore = !_sweep.IsOver };
        if (commands.Count > 0 || _sweep.IsOver)
        {
            await WriteAsync(commands, cancellationToken);
        }
    }

    private async Task WriteAsync(IReadOnlyList<KeyCommand> commands, CancellationToken cancellationToken)
    {
        while (!await TryWriteAsync(commands, cancellationToken))
        {
            // A key that was counted has changed.
        }
    }

    private async Task<bool> TryWriteAsync(IReadOnlyList<KeyCommand> commands, CancellationToken cancellationToken) =>
        await _target.TryWriteAsync(commands, RecordAt(Place), cancellationToken) switch
        {
            null => false,
            [var failed, ..] => throw new RedisErrorException(failed.Why),
            _ => true,
        };

    private Migration RecordAt(CopyPosition place) => _record = _record with
    {
        State = place.IsWhole ? MigrationState.Following : MigrationState.Copying,
        Place = place.ToString(),
        AheadKeys = _target.Ahead.Count,
        Step = _record.Step + 1,
    };
}
