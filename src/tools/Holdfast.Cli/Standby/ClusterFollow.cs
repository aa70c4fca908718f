using System.Globalization;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Client;
using Holdfast.Rest.Standby;
using Holdfast.Transfer;
using Holdfast.Transfer.Migrate;

namespace Holdfast.Cli.Standby;

/// <summary>Migrates from another cluster: makes this one a standby that keeps its users, and reports on it until the switch.</summary>
internal sealed class ClusterFollow(TimeProvider clock, IHoldfastClient cluster, StandbyApi standby, ITransferProgress progress)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns after the switch. The cluster keeps following if this is cancelled.</summary>
    public async Task RunAsync(FollowBody source, bool replace, CancellationToken cancellationToken)
    {
        SiteBody before = await standby.ReadAsync(cancellationToken);
        await CheckAsync(before, replace, cancellationToken);
        SiteBody site = await BeginAsync(source with { Users = false }, before.Standby is not null, replace, cancellationToken);
        string from = $"holdfast://{string.Join(',', source.Primary!)}";
        progress.Log(before.PrimaryId == site.PrimaryId
            ? $"the cluster follows {from} again, resuming from where it stopped"
            : $"copying {from}; users are not copied. The cluster is read-only until the switch, and keeps following if you stop this");
        await ReportAsync(from, cancellationToken);
        progress.Log($"the cluster has taken over from {from}");
    }

    private async Task CheckAsync(SiteBody site, bool replace, CancellationToken cancellationToken)
    {
        if (site.Standby is { } status)
        {
            if (site.Users == true && !replace)
            {
                throw new CommandFailedException($"this cluster is a standby of {status.Primary}: add --replace to migrate into it anyway");
            }

            return;
        }

        Migration? record = await Migration.ReadAsync(cluster, cancellationToken);
        if (record?.State == MigrationState.Switched || site.Users == false)
        {
            throw new CommandFailedException(
                $"this cluster has already taken over from {record?.From ?? "another cluster"} and may have newer writes: "
                + "migrate into an empty cluster");
        }
    }

    // With --replace, a repeated command still resumes instead of copying everything again.
    private async Task<SiteBody> BeginAsync(FollowBody link, bool mayResume, bool replace, CancellationToken cancellationToken)
    {
        try
        {
            return await standby.FollowAsync(link with { Replace = replace && !mayResume }, cancellationToken);
        }
        catch (CommandFailedException refused) when (replace && mayResume && refused.Status == ExitStatus.Failed)
        {
            return await standby.FollowAsync(link with { Replace = true }, cancellationToken);
        }
    }

    private async Task ReportAsync(string from, CancellationToken cancellationToken)
    {
        for (string? last = null; ; await Task.Delay(Poll, clock, cancellationToken))
        {
            string? line;
            try
            {
                if (await standby.ReadAsync(cancellationToken) is not { Standby: { } status } site)
                {
                    return;
                }

                line = Describe(from, status, hasLogged: last is not null);
                progress.ShowStatus(status.LagMs is { } lag
                    ? string.Create(CultureInfo.InvariantCulture, $"{site.Writes:N0} changes, {lag / 1_000.0:0.0} s behind")
                    : "copying");
            }
            catch (HoldfastException failure) when (failure.Code.Row().IsPassing)
            {
                line = $"can't read the cluster's status: {failure.Fault.Detail}; retrying";
            }

            if (line is not null && line != last)
            {
                progress.Log(last = line);
            }
        }
    }

    private static string? Describe(string from, StandbyView status, bool hasLogged) => status switch
    {
        { State: StandbyState.Diverged } =>
            throw new CommandFailedException($"the cluster doesn't follow {from}: {status.Problem}; add --replace to copy it again"),
        { Problem: { } problem } => $"the cluster gets no changes from {from}: {problem}; retrying",
        { State: StandbyState.Following, DataUntil: not null } => "all keys are in sync",
        { State: StandbyState.Copying } when hasLogged => "copying all keys; the cluster refuses reads meanwhile",
        _ => null,
    };
}
