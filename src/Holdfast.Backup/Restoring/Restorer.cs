using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Taking;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Backup.Restoring;

/// <summary>
/// Brings a backup into a cluster of whatever nodes and partitions, which goes on serving: its keys are written as clients write. A restore that was cut off can be run again.
/// </summary>
internal sealed class Restorer(IBackupCluster cluster, IBackupStore store, TimeProvider clock, IProgress<BackupProgress> progress)
{
    private const int SessionKeyBytes = 32;
    private const int CountStep = 10_000;

    /// <summary>For all partitions together. A request takes about three times its bytes while it is built and sent.</summary>
    private const long MaxBufferedBytes = 4 << 20;

    private static readonly TimeSpan CleanupTimeout = TimeSpan.FromSeconds(5);

    private readonly ClusterCalls _calls = new(cluster, clock);
    private readonly EditedKeys _edited = new();
    private readonly StagedKeys _staged = new(new ClusterCalls(cluster, clock));
    private Dictionary<SpaceName, SpaceWriter> _spaces = [];

    /// <summary>Runs after all checks and before the first change. It gets the expected result, and may add to it.</summary>
    public Func<RestoreResult, Task<RestoreResult>> BeforeChange { get; init; } = Task.FromResult;

    /// <summary>Restores what the options say.</summary>
    /// <exception cref="DamagedBackupException">A file isn't whole. Nothing was changed.</exception>
    /// <exception cref="NoBackupException">There is nothing to restore.</exception>
    /// <exception cref="BackupRefusedException">The cluster can't take it.</exception>
    public async Task<RestoreResult> RunAsync(RestoreOptions options, CancellationToken cancellation)
    {
        string source = await BackupList.FindClusterAsync(store, options.Cluster, cancellation);
        var place = new RestoredKeys(options);
        var keys = new KeyCounter(place, clock.GetUtcNow());
        RestorePlan plan = await SoundPlans.FindAsync(store, source, options, keys, _edited, progress, cancellation);
        if (plan.Point is { } newest && options.Point is { } name && name != newest && source == cluster.View.Id
            && await DeletionPoints.HasLaterAsync(_calls, newest, cancellation))
        {
            throw new NoBackupException(
                "the restore point for the most recent deletion has not been saved yet; "
                + "check whether backups are paused or failing. To restore the data "
                + $"as it was before an earlier deletion, use the restore point {newest}");
        }

        RequireFeatureLevel(plan, keys.Spaces);
        var protection = new SpaceProtectionPlan(plan.Users, cluster.Users, options, keys.Spaces);
        protection.CheckClient();
        await CheckSpacesAsync(keys.Spaces, options, cancellation);
        CatalogWriter? indexes = place.AreAll && plan.Indexes.Length > 0 ? new CatalogWriter(_calls, plan.Indexes) : null;
        await (indexes?.CheckAsync(cancellation) ?? Task.CompletedTask);
        long inTheWay = place.HasKeys ? await CountExistingAsync(place, options.Replaces, cancellation) : 0;
        IReadOnlyList<UserChange> users = (options.WithSettings ? plan.Users?.Users : null) ?? [];
        var result = new RestoreResult(source, plan.Time, keys.Count, inTheWay, [.. users.Select(static user => user.Name)])
        {
            Spaces = keys.SpaceNames,
            Point = plan.Point,
            IsExact = plan.IsExact,
        };
        if (options.IsDryRun)
        {
            return result;
        }

        result = await BeforeChange(result);
        await ProtectSpacesAsync(protection, cancellation);
        _spaces = keys.Spaces.ToDictionary(static space => space, space => new SpaceWriter(_calls, clock, space));
        try
        {
            return await ApplyAsync(plan, place, options, indexes, result, cancellation);
        }
        catch (BackupRefusedException refused) when (place.HasKeys)
        {
            // By then, the latest backup may hold the incomplete state.
            string moment = plan.Point is { } point ? $"--point {point}" : $"--at {(options.At ?? plan.Time).UtcDateTime:O}";
            string detail = $"the restore is incomplete (repeat it with --replace {moment}): {refused.Message}";
            throw new BackupRefusedException(refused.Fault with { Outcome = Outcome.Unknown, Detail = detail });
        }
    }

    private async Task<RestoreResult> ApplyAsync(
        RestorePlan plan,
        RestoredKeys place,
        RestoreOptions options,
        CatalogWriter? indexes,
        RestoreResult result,
        CancellationToken cancellation)
    {
        long deleted = options.Replaces && place.HasKeys ? await ClearAsync(place, cancellation) : 0;
        if (result.Cluster != cluster.View.Id && place.HasKeys)
        {
            // Whoever remembers a revision of the old cluster, as a condition or in a cache, must not find it here with another value.
            await RaiseRevisionsAsync(plan.Positions.Max(), cancellation);
        }

        var evictions = new EvictionCounter(cluster, clock);
        long written = await WriteAsync(plan, place, evictions, cancellation);
        if (evictions.Count is > 0 and long evicted)
        {
            long left = place.HasKeys ? await CountExistingAsync(place, replaces: true, cancellation) : 0;
            result = result with { Evicted = evicted, Keys = Math.Min(result.Keys, left) };
        }

        IEnumerable<SpaceAccess> spaceAccess = (options.WithSettings ? plan.Users?.Spaces : null) ?? [];
        await RestoreUsersAsync(
            [.. spaceAccess.Select(static space => new SpaceAccessChange(SpaceAccessAction.Restore, Restored: space).In(space.Keyspace))],
            cancellation);
        await PublishSpacesAsync(options.Replaces, cancellation);
        if (place.AreAll && plan.Libraries is { All.Count: > 0 } libraries)
        {
            await RestoreLibrariesAsync(libraries, cancellation);
        }

        await (indexes?.WriteAsync(cancellation) ?? Task.CompletedTask);
        if (options.WithSettings)
        {
            await RestoreNameAsync(plan.Parts.Last().Manifest, cancellation);
            await RestoreUsersAsync(plan.Users?.Users ?? [], cancellation);
        }

        return result with { Written = written, Deleted = deleted };
    }

    private static BackupRefusedException Refusal(FaultCode code, string detail) => new(new Fault(code, Outcome.NotApplied, detail));

    private void RequireFeatureLevel(RestorePlan plan, IReadOnlyList<SpaceName> spaces)
    {
        int format = plan.Parts.Max(static part => part.Manifest.Format);
        uint needed = Math.Max(
            format >= BackupManifest.NewerRedisFormat ? FeatureLevels.NewerRedis : 0,
            TypeTable.All.Where(type => type.Number == KeyType.Space ? spaces.Count > 0 : type.BackupFormat <= format)
                .Max(static type => type.Level));
        if (cluster.View.FeatureLevel?.Active < needed)
        {
            throw Refusal(FaultCode.Unsupported, $"the backup needs feature level {needed}; upgrade all nodes first");
        }
    }

    private async Task CheckSpacesAsync(IReadOnlyList<SpaceName> spaces, RestoreOptions options, CancellationToken cancellation)
    {
        if (options.Space is { } wanted && spaces.Count == 0)
        {
            throw new NoBackupException($"the backup has no etcd keyspace named '{wanted}' at that time");
        }

        foreach (SpaceName space in options.Replaces ? [] : spaces)
        {
            if ((await _calls.CallAsync(SpaceCalls.Size(space), session: default, cancellation)).Result.IsInUse)
            {
                throw Refusal(
                    FaultCode.AlreadyExists,
                    $"the etcd keyspace '{space}' is not empty: overwrite it with --replace, or leave it out with --no-etcd");
            }
        }
    }

    private async Task ProtectSpacesAsync(SpaceProtectionPlan protection, CancellationToken cancellation)
    {
        (IReadOnlyList<UserChange> users, IReadOnlyList<UserChange> access) = protection.FindChanges();
        try
        {
            await RestoreUsersAsync(users, cancellation);
            await RestoreUsersAsync(access, cancellation);
        }
        catch (BackupRefusedException refused)
        {
            throw new BackupRefusedException(refused.Fault with
            {
                Detail = "no keys were restored, because the backup has an etcd keyspace that needs a login, "
                    + $"and it can't be protected here (--no-etcd leaves it out): {refused.Message}",
            });
        }
    }

    private async Task<long> CountExistingAsync(RestoredKeys place, bool replaces, CancellationToken cancellation)
    {
        long count = await SumAsync(partition => CountAsync(partition, place, stopAtFirst: !replaces, cancellation));
        return count == 0 || replaces ? count : throw Refusal(
            FaultCode.AlreadyExists,
            "keys already exist where the backup would be restored: restore under another prefix with --into, "
            + "or delete them first with --replace");
    }

    private async Task PublishSpacesAsync(bool replaces, CancellationToken cancellation)
    {
        try
        {
            // No space is replaced until all drafts are complete.
            await Task.WhenAll(_spaces.Values.Select(space => space.SendAsync(cancellation)));
            await Task.WhenAll(_spaces.Values.Select(space => space.PublishAsync(replaces, cancellation)));
        }
        catch
        {
            await DiscardSpacesAsync();
            throw;
        }
    }

    private async Task DiscardSpacesAsync()
    {
        using var timeout = new CancellationTokenSource(CleanupTimeout, clock);
        await Task.WhenAny(Task.WhenAll(_spaces.Values.Select(space => space.DiscardAsync(timeout.Token))));
    }

    private async Task<long> SumAsync(Func<PartitionId, Task<long>> work) =>
        (await Task.WhenAll(Enumerable.Range(0, _calls.Partitions).Select(partition => work(new PartitionId((uint)partition))))).Sum();

    private Task RaiseRevisionsAsync(ulong revision, CancellationToken cancellation) => _calls.AskAllAsync(
        partition => new Request { Operation = Operation.RaiseRevision, Partition = partition, Revision = new Revision(revision) }, static _ => true, cancellation);

    /// <summary>Counts the keys of a partition that are where the restored ones go.</summary>
    private async Task<long> CountAsync(PartitionId partition, RestoredKeys place, bool stopAtFirst, CancellationToken cancellation)
    {
        byte[] range = CountedKeys.Write(place.End);
        byte[] start = place.Start;
        long count = 0;
        do
        {
            byte[] answer = await _calls.AskAsync(
                new Request { Operation = Operation.CountRange, Partition = partition, Key = start, Value = range, Argument = CountStep },
                cancellation);
            bool isRead = KeyTally.TryRead(ClusterCalls.ReplyOf(answer).Payload, out KeyTally tally);
            Invariant.Require(isRead, "a count replies with a tally");
            (count, start) = (count + tally.Keys, tally.Next);
        }
        while (start.Length > 0 && !(stopAtFirst && count > 0));
        return count;
    }

    private async Task<long> ClearAsync(RestoredKeys place, CancellationToken cancellation)
    {
        // A deletion with a bound leaves no restore point. One would become the newest before-clear, and hide the accident's point.
        ulong[] now = await _calls.ReadPositionsAsync(cancellation);
        return await SumAsync(partition => ClearAsync(partition, place, new Revision(now[partition.Value]), cancellation));
    }

    private async Task<long> ClearAsync(PartitionId partition, RestoredKeys place, Revision bound, CancellationToken cancellation)
    {
        long deleted = 0;
        byte[] start = place.Start;
        bool more;
        do
        {
            byte[] answer = await _calls.AskAsync(
                new Request
                {
                    Operation = Operation.Clear,
                    Partition = partition,
                    Key = start,
                    Value = place.End,
                    Revision = bound,
                    Argument = Limits.MaxSmallBatchOperations,
                },
                cancellation);
            Reply reply = ClusterCalls.ReplyOf(answer);
            more = (reply.Flags & ReplyFlags.More) != ReplyFlags.None;
            (start, bound) = (reply.Payload.ToArray(), reply.Revision);
            deleted += reply.Number;
        }
        while (more);
        return deleted;
    }

    private async Task<long> WriteAsync(RestorePlan plan, RestoredKeys place, EvictionCounter evictions, CancellationToken cancellation)
    {
        PartitionWriter[] writers = [.. Enumerable.Range(0, _calls.Partitions).Select(_ => new PartitionWriter(_calls, evictions, clock))];
        int all = plan.Parts.Sum(static part => part.Manifest.Files.Count);
        try
        {
            await foreach (ReplayedBlock read in Replay.ReadAsync(store, plan, copyLast: false, cancellation))
            {
                await WriteAsync(read, place, writers, cancellation);
                await Task.WhenAll(_spaces.Values.Where(static space => space.IsDue).Select(space => space.SendAsync(cancellation)));
                progress.Report(new BackupProgress("restoring", read.Done, all, "files"));
            }

            await Task.WhenAll(writers.Select(writer => writer.FlushAsync(cancellation)));
            await evictions.SettleAsync(cancellation);
            await Task.WhenAll(writers.Select(writer => writer.DeleteIncompleteAsync(hasFailed: false, cancellation)));
            await _staged.PublishAsync(cancellation);
        }
        catch
        {
            // The first failure is the one to report, whatever becomes of the cleanup.
            using var timeout = new CancellationTokenSource(CleanupTimeout, clock);
            await Task.WhenAny(Task.WhenAll(writers.Select(writer => writer.DeleteIncompleteAsync(hasFailed: true, timeout.Token))));
            await Task.WhenAny(_staged.DiscardAsync(timeout.Token));
            await DiscardSpacesAsync();
            throw;
        }

        return writers.Sum(static writer => writer.Count);
    }

    private async Task WriteAsync(ReplayedBlock read, RestoredKeys place, PartitionWriter[] writers, CancellationToken cancellation)
    {
        ReadOnlyMemory<byte> changes = read.Block.Changes;
        while (!changes.IsEmpty)
        {
            // Until a writer has to wait for the cluster.
            changes = changes[^Take(changes.Span, read, place, writers, out PartitionWriter? full)..];
            if (full is not null)
            {
                await full.SendAsync(cancellation);
            }

            if (writers.Sum(static writer => writer.Bytes) > MaxBufferedBytes)
            {
                await Task.WhenAll(writers.Select(writer => writer.FlushAsync(cancellation)));
            }
        }
    }

    private int Take(
        ReadOnlySpan<byte> changes, in ReplayedBlock read, RestoredKeys place, PartitionWriter[] writers, out PartitionWriter? full)
    {
        full = null;
        while (full is null && ChangeItem.TryRead(ref changes, out ChangeItem change))
        {
            if (read.Includes(change) && place.NameOf(change) is { } name && _edited.Counts(ref change, out bool continues))
            {
                name = _edited.IsInParts(change.Key) ? _staged.NameOf(name) : name;
                PartitionWriter writer = writers[cluster.PartitionOf(name)];
                full = writer.Add(name, change, continues) ? writer : null;
            }
            else if (read.Includes(change) && place.SpaceOf(change) is { } space && _edited.Counts(ref change, out _))
            {
                _spaces[space].Add(change);
            }
        }

        return changes.Length;
    }

    private async Task RestoreNameAsync(BackupManifest newest, CancellationToken cancellation)
    {
        var change = new PlacementChange { Kind = PlacementChangeKind.NameCluster, Name = newest.Name ?? "", Label = newest.Label ?? "" };
        byte[] value = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange);
        await _calls.AskAsync(new Request { Operation = Operation.Place, Value = value }, cancellation);
    }

    /// <summary>Each takes the place of the one of its name; others stay.</summary>
    private async Task RestoreLibrariesAsync(FunctionLibraries libraries, CancellationToken cancellation)
    {
        byte[] change = JsonSerializer.SerializeToUtf8Bytes(new LibraryChange(cluster.Libraries.Version) { Put = libraries.All }, LibraryJson.Default.LibraryChange);
        await _calls.AskAsync(new Request { Operation = Operation.SetLibraries, Value = change }, cancellation);
    }

    private async Task RestoreUsersAsync(IReadOnlyList<UserChange> users, CancellationToken cancellation)
    {
        // The one who may do everything comes first: in a cluster with users somebody must be able to make the next.
        foreach (UserChange user in users.OrderByDescending(static user => user.Rules.Contains("+@all")))
        {
            UserChange asked = user with { AskedMs = clock.GetUtcNow().ToUnixTimeMilliseconds(), SessionKey = RandomNumberGenerator.GetBytes(SessionKeyBytes) };

            // The backup's administrator may come after the user that replaces this cluster's. The status shows mistyped rules.
            asked = asked with { Force = true, KeepsUnknownCommands = true };
            byte[] change = JsonSerializer.SerializeToUtf8Bytes(asked, UserJson.Default.UserChange);
            await _calls.AskAsync(new Request { Operation = Operation.SetUser, Value = change }, cancellation);
        }
    }
}
