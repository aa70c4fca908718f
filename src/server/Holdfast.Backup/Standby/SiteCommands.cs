using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Standby.Applying;
using Holdfast.Backup.Standby.Following;
using Holdfast.Backup.Standby.Link;
using Holdfast.Backup.Standby.State;

namespace Holdfast.Backup.Standby;

/// <summary>
/// Changes the role of a cluster, from any of its nodes. Each command stores the new role, and waits until the <see cref="Follower"/> has
/// carried it out. That goes on if the command is interrupted. All fail with a <see cref="BackupRefusedException"/>. Thread-safe.
/// </summary>
public sealed class SiteCommands
{
    /// <summary>The writes are paused until the standby has caught up, so a switchover starts only from a small lag.</summary>
    private const long MaxSwitchoverLagMs = 1_000;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(15);

    private readonly SiteHost _host;

    internal SiteCommands(SiteHost host) => _host = host;

    private SiteStore Store => _host.Store;

    /// <summary>The role and the status.</summary>
    public async Task<SiteStatus> ReadStatusAsync(CancellationToken cancellation)
    {
        SiteRecord site = Store.Record;
        if (site.Version == 0)
        {
            return new SiteStatus(Standby: null);
        }

        (_, _, bool isLoading, SitePosition position) = await Store.ReadStateAsync(cancellation);
        if (!site.IsStandby)
        {
            return new SiteStatus(Standby: null) { TookOver = position.Fork, Unnotified = site.Peer?.ToString() };
        }

        // The report can be a second old, and the stored time a few seconds.
        StandbyView view = _host.Cluster.View.Standby ?? new(StandbyState.Connecting, "");
        DateTimeOffset? until = position.DataUntil is null ? null : new[] { position.DataUntil, view.DataUntil }.Max();
        long? lagMs = until is { } time ? Math.Max(0, (long)(_host.Clock.GetUtcNow() - time).TotalMilliseconds) : null;
        view = view with { Primary = site.Peer!.ToString(), DataUntil = until, LagMs = view.LagMs < lagMs ? view.LagMs : lagMs };
        return new SiteStatus(view)
        {
            PrimaryId = site.PeerId,
            CopiesUsers = site.CopiesUsers,
            IsLoading = isLoading,
            Writes = position.Writes,
            Time = _host.Clock.GetUtcNow(),
        };
    }

    /// <summary>Makes this cluster a standby, or changes how it reaches its primary.</summary>
    public async Task FollowAsync(FollowOptions options, CancellationToken cancellation)
    {
        SiteRecord site = RequireNoTakeover(Store.Record);
        SiteInfo primary = await RequestAsync(options.Primary, link => link.DescribeAsync(cancellation));
        string id = _host.Cluster.View.Id!;
        if (primary.Id == id || primary.Primary is not null)
        {
            throw SiteErrors.Of(FaultCode.BadRequest, $"{options.Primary} is {(primary.Id == id ? "this cluster" : "a standby")} itself");
        }

        bool continues = site.IsStandby && site.PeerId == primary.Id;
        bool wasPrimary = primary.Fork?.Former == id;
        bool replaces = options.Replaces || (continues ? site.Replaces : !wasPrimary);
        if (!options.Replaces && !continues && !wasPrimary && await FindDataAsync(cancellation) is { } data)
        {
            throw SiteErrors.Of(
                FaultCode.AlreadyExists, $"this cluster has {data}, which a standby would lose; to accept that, use --replace");
        }

        site = new SiteRecord
        {
            Version = site.Version,
            IsStandby = true,
            CopiesUsers = options.CopiesUsers,
            Epoch = Math.Max(site.Epoch, primary.Epoch),
            Peer = options.Primary,
            PeerId = primary.Id,
            PeerRevision = primary.Revision,
            Self = options.SelfEndpoints is { } own ? _host.DescribeSelf() with { Endpoints = own } : continues ? site.Self : null,
            Replaces = replaces,
            HasYielded = continues && site.HasYielded,
        };
        SiteState state = await BecomeStandbyAsync(site, cancellation);
        if (state.Position.Source != primary.Id && await _host.FindDivergenceAsync(site, primary, cancellation) is { } divergence
            && (await Store.ReadStateAsync(cancellation)).Position.Source != primary.Id)
        {
            throw SiteErrors.Of(
                FaultCode.ConditionFailed,
                $"this cluster is read-only now, but doesn't follow {options.Primary}, because {divergence}; save what you need with "
                + "'holdfast migrate compare' and 'holdfast export', and then accept the loss with --replace");
        }
    }

    /// <summary>Stops the writes at the primary, takes over once they have all arrived, and makes the primary a standby.</summary>
    public async Task SwitchOverAsync(CancellationToken cancellation)
    {
        SiteRecord site = RequireStandby(RequireNoTakeover(Store.Record));
        if (!site.CopiesUsers)
        {
            throw SiteErrors.Of(FaultCode.BadRequest, "this standby doesn't copy the users, so the primary could not follow it");
        }

        StandbyView? status = null;
        await WaitAsync(
            async () => IsInSync(status = (await ReadStatusAsync(cancellation)).Standby) || status?.Problem is not null, cancellation);
        if (!IsInSync(status))
        {
            throw SiteErrors.Of(
                FaultCode.ConditionFailed,
                $"nothing was changed, because the standby is not in sync: {status?.Problem ?? "it is still catching up"}");
        }

        ulong epoch = Math.Max(site.Epoch, (await Store.ReadStateAsync(cancellation)).Position.Epoch) + 1;
        YieldRequest request = await _host.CreateYieldAsync(site, epoch, isPlanned: true, cancellation);
        try
        {
            using ISiteLink link = _host.Connect(site.Peer!);
            await link.YieldAsync(request, cancellation);
        }
        catch (SiteLinkException failure) when (!failure.Code.Row().IsPassing)
        {
            throw SiteErrors.Of(FaultCode.ConditionFailed, $"nothing was changed, because the primary refused: {failure.Message}");
        }
        catch (SiteLinkException)
        {
            // The request may have arrived, and the follower then takes over by itself.
        }

        if (!await WaitAsync(() => Task.FromResult(!Store.Record.IsStandby), cancellation))
        {
            throw Unfinished(
                "the switchover has not finished. If the primary has stopped its writes, this cluster takes over as soon as it has them "
                + "all; check 'holdfast standby status' at both sites");
        }
    }

    /// <summary>Makes this standby a primary without its primary's help.</summary>
    /// <param name="detaches">Whether the former primary is left alone. On a primary, it ends the attempts to notify that one.</param>
    /// <param name="acceptsIncomplete">Whether to do so even in the middle of a full copy.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public async Task PromoteAsync(bool detaches, bool acceptsIncomplete, CancellationToken cancellation)
    {
        SiteRecord site = Store.Record;
        if (detaches && site is { IsStandby: false, Peer: not null })
        {
            await Store.WriteAsync(new SiteRecord { Version = site.Version, Epoch = site.Epoch }, cancellation);
            return;
        }

        TakeoverPlan? running = RequireStandby(site).Takeover;
        if (running is null || (acceptsIncomplete && !running.AcceptsIncomplete))
        {
            ulong epoch = Math.Max(site.Epoch, (await Store.ReadStateAsync(cancellation)).Position.Epoch) + 1;
            TakeoverPlan plan = running ?? new(detaches ? TakeoverKind.Detached : TakeoverKind.Forced, epoch);
            await Store.WriteAsync(site with { Takeover = plan with { AcceptsIncomplete = acceptsIncomplete } }, cancellation);
        }

        if (!await WaitAsync(() => Task.FromResult(Store.Record.Takeover is null), cancellation))
        {
            throw Unfinished(
                "the promotion has begun, and ends when the standby has applied all that it received; check 'holdfast status', "
                + "or promote it now with whatever it has, with --accept-incomplete");
        }

        if (Store.Record.IsStandby)
        {
            string cause = (await Store.ReadStateAsync(cancellation)).Position.Positions is null
                ? "the standby has no complete copy of its primary"
                : "the standby was interrupted while it applied many changes, and needs its primary to complete them";
            throw SiteErrors.Of(FaultCode.ConditionFailed, $"{cause}; to promote it with whatever it has, use --accept-incomplete");
        }
    }

    /// <summary>Makes this cluster the standby of the one that takes over from it, and returns once it refuses writes.</summary>
    public async Task YieldAsync(YieldRequest request, CancellationToken cancellation)
    {
        SiteErrors.RequireCluster(request.Primary, _host.Cluster.View);
        SiteRecord site = RequireNoTakeover(Store.Record);
        if (site.IsStandby && site.PeerId == request.Successor)
        {
            await WaitForFenceAsync(site.Version, cancellation);
            return;
        }

        if (site.IsStandby || request.Epoch <= site.Epoch)
        {
            throw SiteErrors.Of(
                FaultCode.ConditionFailed, site.IsStandby ? $"it is a standby of {site.Peer}" : "it was promoted after that cluster");
        }

        if (request.IsPlanned && (await RequestAsync(request.Peer, link => link.DescribeAsync(cancellation)) is var successor)
            && (successor.Id != request.Successor || successor.Primary != request.Primary))
        {
            throw SiteErrors.Of(FaultCode.ConditionFailed, $"the cluster at {request.Peer} is not the standby that wants to take over");
        }

        await BecomeStandbyAsync(
            new SiteRecord
            {
                Version = site.Version,
                IsStandby = true,
                CopiesUsers = true,
                Epoch = request.Epoch,
                Peer = request.Peer,
                PeerId = request.Successor,
                PeerRevision = request.Revision,
                Self = request.Self,
                HasYielded = request.IsPlanned,
            },
            cancellation);
    }

    private static bool IsInSync(StandbyView? status) => status is { State: StandbyState.Following, LagMs: <= MaxSwitchoverLagMs };

    private static SiteRecord RequireNoTakeover(SiteRecord site) =>
        site.Takeover is null ? site : throw SiteErrors.Of(FaultCode.Overloaded, "the cluster is taking over; retry later");

    private static SiteRecord RequireStandby(SiteRecord site) =>
        site.IsStandby ? site : throw SiteErrors.Of(FaultCode.ConditionFailed, "this cluster is not a standby");

    private static BackupRefusedException Unfinished(string detail) => new(new Fault(FaultCode.Timeout, Outcome.Unknown, detail));

    private async Task<T> RequestAsync<T>(SitePeer peer, Func<ISiteLink, Task<T>> request)
    {
        try
        {
            using ISiteLink link = _host.Connect(peer);
            return await request(link);
        }
        catch (SiteLinkException failure)
        {
            throw SiteErrors.Of(FaultCode.ConditionFailed, $"the link to the other site fails at {failure.Message}");
        }
    }

    private async Task<SiteState> BecomeStandbyAsync(SiteRecord site, CancellationToken cancellation)
    {
        try
        {
            await Store.WriteAsync(site, cancellation);
        }
        catch (BackupRefusedException lost) when (lost.Fault.Code == FaultCode.ConditionFailed)
        {
            // The other request may be an earlier attempt of the same one, so this must not look like a final refusal.
            throw SiteErrors.Of(FaultCode.Overloaded, lost.Message);
        }

        _host.LogChange($"the cluster is now a standby of {site.Peer}, and refuses writes");
        return await WaitForFenceAsync(site.Version + 1, cancellation);
    }

    private async Task<SiteState> WaitForFenceAsync(ulong version, CancellationToken cancellation)
    {
        SiteState? state = null;
        return await WaitAsync(async () => (state = await Store.ReadStateAsync(cancellation)).Position.SiteVersion >= version, cancellation)
            ? state!
            : throw Unfinished("the cluster is becoming a standby, but its partitions still accept writes; check 'holdfast status'");
    }

    private async Task<bool> WaitAsync(Func<Task<bool>> condition, CancellationToken cancellation)
    {
        for (long began = _host.Clock.GetTimestamp(); !await condition(); await Task.Delay(Poll, _host.Clock, cancellation))
        {
            if (_host.Clock.GetElapsedTime(began) > WaitTimeout)
            {
                return false;
            }
        }

        return true;
    }

    private async Task<string?> FindDataAsync(CancellationToken cancellation)
    {
        var calls = new ClusterCalls(_host.Cluster, _host.Clock) { Writer = SiteRole.AnyWriter };
        if (await new PresentKeys(calls, new RestoredKeys(new RestoreOptions())).AnyAsync(cancellation))
        {
            return "keys";
        }

        foreach (SpaceName space in await StoredSpaces.ListAsync(calls, cancellation))
        {
            if ((await calls.CallAsync(SpaceCalls.Size(space), cancellation)).Result.IsInUse)
            {
                return $"the etcd keyspace '{space}'";
            }
        }

        Definitions definitions = await calls.ReadDefinitionsAsync(cancellation);
        return definitions.Libraries.All.Count > 0 ? "function libraries" : definitions.Indexes.Entries.Count > 0 ? "search indexes" : null;
    }
}
