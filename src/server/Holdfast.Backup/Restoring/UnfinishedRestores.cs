using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Backup.Restoring;

/// <summary>
/// Keeps one restore in the cluster map from its first change to its last. The backups continue meanwhile, so after a failure the latest
/// one holds partly restored data, and only this record knows the right moment.
/// </summary>
internal sealed class UnfinishedRestores(ClusterCalls calls, TimeProvider clock)
{
    private static readonly TimeSpan ViewPoll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ViewTimeout = TimeSpan.FromSeconds(2);

    // Null before the restore begins, and while some nodes are too old.
    private UnfinishedRestore? _own;

    /// <summary>Whether an earlier attempt to restore the same keys did not finish.</summary>
    public bool FollowsAttempt { get; private set; }

    private IReadOnlyList<UnfinishedRestore> All => calls.Cluster.View.Restores;

    /// <summary>Gives a request the moment of the unfinished restore that it resumes or repeats, if any.</summary>
    /// <exception cref="NoBackupException">There is nothing to resume.</exception>
    public RestoreOptions Resolve(RestoreOptions options)
    {
        if (options.Resumes)
        {
            StoredRestore newest = All is [.., var last] ? StoredRestore.Of(last)
                : throw new NoBackupException("the cluster has no unfinished restore");
            return newest.Options with { IsDryRun = options.IsDryRun, IsAnonymous = options.IsAnonymous, Resumed = newest };
        }

        return options.Space is null && FindSameKeys(options) is { } same && StoredRestore.Of(same) is var stored
            && Repeats(options, stored.Options)
            ? options with { Cluster = stored.Options.Cluster, At = stored.Options.At, Point = stored.Options.Point, Resumed = stored }
            : options;
    }

    /// <summary>Refuses a moment at which this cluster held partly restored data.</summary>
    /// <exception cref="BackupRefusedException">The plan is for such a moment.</exception>
    public void RequireBeforeAll(string source, RestorePlan plan, RestoreOptions options)
    {
        if (options is { Resumed: null, Space: null } && source == calls.Cluster.View.Id && All.FirstOrDefault(restore =>
            plan.Time > restore.Started && StoredRestore.Of(restore).Options is { Into.IsEmpty: true, OnlyMissing: false }) is { } earlier)
        {
            throw Refusal(
                $"a restore that started at {earlier.Started.UtcDateTime:u} has not finished, so later backups hold partly restored data: "
                + "finish it with 'holdfast restore --resume', choose an earlier time, or run 'holdfast restore --abandon' first");
        }
    }

    /// <summary>Records the restore, in place of an earlier attempt on the same keys.</summary>
    public async Task BeginAsync(RestoreOptions options, RestoreResult expected, CancellationToken cancellation)
    {
        if (!(calls.Cluster.View.FeatureLevel?.Active >= FeatureLevels.UnfinishedRestores))
        {
            return;
        }

        RestoreOptions pinned =
            options with { Cluster = expected.Cluster, At = expected.Point is null ? expected.Time : null, Point = expected.Point };
        UnfinishedRestore? earlier = FindSameKeys(options);
        DateTimeOffset now = clock.GetUtcNow();
        string details = new StoredRestore(pinned, expected.UndoPoint, expected.UndoProblem).Write();
        var own = new UnfinishedRestore(BackupNames.NewId(now), KeysOf(options), earlier?.Started ?? now, expected.Source, details);
        await ChangeAsync(PlacementChangeKind.BeginRestore, own, () => All.Any(restore => restore.Id == own.Id), cancellation);
        (_own, FollowsAttempt) = (own, earlier is not null);
    }

    /// <summary>Stops this restore once another one writes the same keys.</summary>
    /// <exception cref="BackupRefusedException">Another one has begun.</exception>
    public void RequireNotSuperseded()
    {
        if (_own is { } own && All.Any(other => other.Keys == own.Keys && string.CompareOrdinal(other.Id, own.Id) > 0))
        {
            throw Refusal("a later restore of the same keys has taken over");
        }
    }

    /// <summary>Removes the record of this restore or, if it has replaced all keys, all records.</summary>
    public Task EndAsync(bool endsAll, CancellationToken cancellation)
    {
        RequireNotSuperseded();
        return _own is not { } own ? Task.CompletedTask
            : endsAll ? AbandonAllAsync(cancellation)
            : ChangeAsync(PlacementChangeKind.EndRestore, own, () => All.All(restore => restore.Id != own.Id), cancellation);
    }

    /// <summary>Removes all records.</summary>
    public Task AbandonAllAsync(CancellationToken cancellation) =>
        ChangeAsync(PlacementChangeKind.EndRestore, restore: null, () => All.Count == 0, cancellation);

    /// <summary>The message for a failure after the first change.</summary>
    public string DescribeFailure(Exception failure, RestoreOptions options, RestoreResult expected)
    {
        string moment = expected.Point is { } point ? $"--point {point}" : $"--at {expected.Time.UtcDateTime:O}";
        string remedy = _own is not null ? "finish it with 'holdfast restore --resume'"
            : $"repeat it with {(options.OnlyMissing ? "--missing" : "--replace")} {moment}";
        string advice = failure is BackupRefusedException { Fault.Code: FaultCode.MemoryFull } && expected.ReplacesKeys
            ? "; a key's old value stays until the restored one is complete, so first raise --max-memory or delete the largest keys"
            : "";
        return $"the restore is incomplete ({remedy}): {failure.Message}{advice}";
    }

    private static BackupRefusedException Refusal(string detail) => new(new Fault(FaultCode.BadRequest, Outcome.NotApplied, detail));

    private static bool Repeats(RestoreOptions options, RestoreOptions stored) =>
        (options.Cluster ?? stored.Cluster) == stored.Cluster && options switch
        {
            { Point: { } point } => stored.Point?.StartsWith(point, StringComparison.Ordinal) == true,
            { At: { } at } => at == stored.At,
            _ => true,
        };

    /// <summary>Identifies the keys that a restore writes.</summary>
    private static string KeysOf(RestoreOptions options)
    {
        string text = $"{options.Database} {Convert.ToHexString(options.Prefix.Span)} {Convert.ToHexString(options.Pattern.Span)} "
            + Convert.ToHexString(options.Into.Span);
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(text)));
    }

    private UnfinishedRestore? FindSameKeys(RestoreOptions options) => All.FirstOrDefault(restore => restore.Keys == KeysOf(options));

    private async Task ChangeAsync(PlacementChangeKind kind, UnfinishedRestore? restore, Func<bool> isShown, CancellationToken cancellation)
    {
        var change = new PlacementChange { Kind = kind, Restore = restore };
        byte[] value = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange);
        await calls.AskAsync(new Request { Operation = Operation.Place, Value = value }, cancellation);

        // The next restore may follow at once, and reads the view.
        for (long began = clock.GetTimestamp(); !isShown() && clock.GetElapsedTime(began) < ViewTimeout;)
        {
            await Task.Delay(ViewPoll, clock, cancellation);
        }
    }
}
