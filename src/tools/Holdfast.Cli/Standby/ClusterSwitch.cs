using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Client;
using Holdfast.Rest.Standby;
using Holdfast.Server;
using Holdfast.Transfer.Migrate;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Cli.Standby;

/// <summary>Ends a migration from another cluster: promotes the standby, and leaves the source writable for a mirror.</summary>
internal sealed class ClusterSwitch(TimeProvider clock, IHoldfastClient cluster, StandbyApi standby)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(1);

    /// <summary>For how long the source must have had no writes.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(1);

    /// <summary>Returns what the cluster has; null if no migration from a cluster is in progress.</summary>
    public async Task<string?> TryRunAsync(bool isLost, CancellationToken cancellationToken)
    {
        SiteBody site;
        try
        {
            site = await standby.ReadAsync(cancellationToken);
        }
        catch (HoldfastException refused) when (refused.Code is FaultCode.Unsupported or FaultCode.Forbidden)
        {
            // A migration from Redis needs neither this version nor this right.
            return null;
        }

        if (site.Standby is not { } status)
        {
            return site.Users == false && !await HasOwnRecordAsync(cancellationToken)
                ? await RecordAsync(FinishInterrupted(site.TookOver!), cancellationToken)
                : null;
        }

        if (site.Users == true)
        {
            throw new CommandFailedException(
                $"this cluster is a standby of {status.Primary}: use '{ProgramName.Typed} standby switchover' or 'standby promote'");
        }

        string from = $"holdfast://{status.Primary}";
        await (isLost ? Task.CompletedTask : AwaitLastWriteAsync(from, site, cancellationToken));
        await PromoteAsync(cancellationToken);
        string note = $"has all changes that {from} {(isLost ? "sent before it was lost" : "had acknowledged")}";
        return await RecordAsync(new(from, MigrationState.Switched, "") { Note = note, WasSourceLost = isLost }, cancellationToken);
    }

    // The earlier run may have had --lost.
    private static Migration FinishInterrupted(TakeoverBody takeover) => new($"cluster {takeover.From}", MigrationState.Switched, "")
    {
        Note = $"has all changes that cluster {takeover.From} acknowledged before {takeover.DataUntil?.UtcDateTime:u}",
        WasSourceLost = true,
        IsSinceLate = true,
    };

    private static CommandFailedException Refusal(string why) =>
        new($"the switch did not happen, and the cluster is still following the old server: {why}");

    private async Task AwaitLastWriteAsync(string from, SiteBody site, CancellationToken cancellationToken)
    {
        SiteBody first = await CatchUpAsync(site.Time!.Value, cancellationToken);
        SiteBody second = await CatchUpAsync(first.Time!.Value + QuietTime, cancellationToken);
        if (second.Writes != first.Writes)
        {
            throw Refusal($"{from} is still receiving writes: stop your applications first");
        }
    }

    /// <summary>Waits for all writes from before a time on the cluster's clock, and returns a status that counts them.</summary>
    private async Task<SiteBody> CatchUpAsync(DateTimeOffset time, CancellationToken cancellationToken)
    {
        long began = clock.GetTimestamp();
        for (bool hasArrived = false; ; await Task.Delay(Poll, clock, cancellationToken))
        {
            SiteBody site = await standby.ReadAsync(cancellationToken);
            StandbyView status = site.Standby ?? throw new CommandFailedException("another switch has happened meanwhile");

            // A node reads the count before the time, so only its next status is sure to include the last step.
            if (hasArrived)
            {
                return site;
            }

            hasArrived = status.DataUntil > time;
            string? obstacle = status switch
            {
                { Problem: { } problem } => $"it gets no changes: {problem}. If the old server is lost, add --lost",
                { State: StandbyState.Copying, DataUntil: null } =>
                    "the initial copy is not complete: wait until 'migrate follow' reports that all keys are in sync",
                _ when clock.GetElapsedTime(began) > CatchUpTimeout =>
                    $"the last changes did not arrive within {CatchUpTimeout.TotalSeconds} s",
                _ => null,
            };
            if (obstacle is not null && !hasArrived)
            {
                throw Refusal(obstacle);
            }
        }
    }

    private async Task PromoteAsync(CancellationToken cancellationToken)
    {
        try
        {
            await standby.PromoteAsync(new PromoteBody(Detach: true, AcceptIncomplete: false), cancellationToken);
        }
        catch (CommandFailedException refused) when (refused.Status == ExitStatus.Failed)
        {
            throw (await standby.ReadAsync(cancellationToken)).Loading != true ? refused : Refusal(
                $"the copy is not complete. To use a part of it, run '{ProgramName.Typed} standby promote --detach --accept-incomplete'");
        }
    }

    // The copy includes the source's own record, if that cluster was migrated too.
    private async Task<bool> HasOwnRecordAsync(CancellationToken cancellationToken) =>
        await Migration.ReadAsync(cluster, cancellationToken) is { } record
        && (!WatchToken.TryParse(record.Since, out WatchToken? since)
            || since.Cluster == WatchToken.FingerprintOf((await cluster.GetClusterAsync(cancellationToken)).Id!));

    /// <summary>Stores where a mirror begins, in place of the source's records.</summary>
    private async Task<string> RecordAsync(Migration record, CancellationToken cancellationToken)
    {
        var repeatable = new WriteOptions { RetryUnknown = true };
        try
        {
            record = record with { HasAllDocuments = true, Since = await WatchPosition.NowAsync(cluster, cancellationToken) };
            foreach (byte[] key in Migration.OwnKeys)
            {
                await cluster.DeleteAsync(key, repeatable, cancellationToken);
            }

            await cluster.PutAsync(Migration.Key, record.ToBytes(), repeatable, cancellationToken);
            return record.Note!;
        }
        catch (HoldfastException failure)
        {
            throw new CommandFailedException(
                $"the cluster has taken over, but can't record that for 'migrate mirror' ({failure.Fault.Detail}): run the command again",
                ExitStatus.Refused);
        }
    }
}
