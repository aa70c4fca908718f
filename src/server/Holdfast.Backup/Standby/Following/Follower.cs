using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Standby.Applying;
using Holdfast.Backup.Standby.Link;
using Holdfast.Backup.Standby.State;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Standby.Following;

/// <summary>
/// Carries out the <see cref="SiteRecord"/> while this node leads the system group: it follows the primary, takes over, or notifies a
/// former primary. All that it must remember is stored, so the next leader continues (docs/adr/0087).
/// </summary>
/// <param name="host">The node.</param>
/// <param name="term">The term in which the node leads.</param>
internal sealed class Follower(SiteHost host, ulong term) : IDisposable
{
    /// <summary>A backlog may be this large, or as large as the step before it. Beyond that, the standby is not catching up.</summary>
    private const long MinBacklogBytes = 64 << 20;

    /// <summary>Each step that finds changes takes a moment at the primary, which pauses its writers briefly.</summary>
    private static readonly TimeSpan StepInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>How often an idle standby stores its time, for a promotion after its leader has changed.</summary>
    private static readonly TimeSpan IdleStoreInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan NotifyInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxLinkDelay = TimeSpan.FromSeconds(1);

    /// <summary>After a failure here, the primary would send the same changes again, and more.</summary>
    private static readonly TimeSpan MaxLocalDelay = TimeSpan.FromSeconds(30);

    private readonly TimeProvider _clock = host.Clock;
    private ISiteLink? _link;
    private ulong _linkVersion;
    private int _failures;

    // Null until this follower is the writer, and after any failure that leaves the stored state in doubt.
    private (SiteState State, ClusterCalls Calls)? _claim;

    // The changes after the claimed state that have arrived already.
    private Backlog? _next;
    private DateTimeOffset? _dataUntil;
    private DefinitionDigests? _known;
    private long _usersVersion;
    private bool _lacksChanges;

    public FollowerStatus Status { get; } = new(host.Clock, host.Log);

    /// <summary>Works until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            using var untilChange = CancellationTokenSource.CreateLinkedTokenSource(cancellation, host.NextChange);
            TimeSpan delay = TimeSpan.Zero;
            try
            {
                delay = await WorkAsync(host.Store.Record, untilChange.Token, cancellation);
                _failures = 0;
            }
            catch (OperationCanceledException) when (untilChange.IsCancellationRequested)
            {
                _claim = null;
                DropBacklog();
            }
            catch (Exception failure) when (!cancellation.IsCancellationRequested)
            {
                DropBacklog();
                delay = OnFailure(failure);
            }

            await Task.Delay(delay, _clock, untilChange.Token).ConfigureAwait(SiteHost.IgnoresCancellation);
            cancellation.ThrowIfCancellationRequested();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        DropBacklog();
        _link?.Dispose();
    }

    private void DropBacklog()
    {
        _next?.Dispose();
        _next = null;
    }

    private TimeSpan OnFailure(Exception failure)
    {
        bool isExpected = failure is SiteLinkException or BackupRefusedException or BackupStoreException or DamagedBackupException;
        bool isOfLink = failure is SiteLinkException { Code: not FaultCode.SnapshotGone };
        Status.Fail(
            isExpected ? failure.Message : $"unexpected {failure.GetType().Name}: {failure.Message}", isExpected ? null : failure, isOfLink,
            hasDiverged: failure is SiteLinkException { Code: FaultCode.ConditionFailed });
        _claim = failure is SiteLinkException ? _claim : null;
        TimeSpan delay = StepInterval / 2 * (1 << Math.Min(_failures++, 10));
        return new[] { delay, isOfLink ? MaxLinkDelay : MaxLocalDelay }.Min();
    }

    /// <summary>Takes the next step, and returns the delay until the one after it.</summary>
    private async Task<TimeSpan> WorkAsync(SiteRecord site, CancellationToken untilChange, CancellationToken cancellation)
    {
        if (!site.IsStandby)
        {
            return site.Peer is null ? Timeout.InfiniteTimeSpan : await NotifyAsync(site, untilChange);
        }

        if (site.Takeover is { AcceptsIncomplete: false } && _next is not null && _claim is var (reached, writer))
        {
            // These changes arrived during a long step, and the primary may be lost by now.
            return await FollowAsync(site, reached, writer, untilChange, cancellation);
        }

        if (_claim?.State.Position.SiteVersion != site.Version)
        {
            DropBacklog();
            SiteState stored = await host.Store.ReadStateAsync(untilChange);
            if (Takeover.HasOpened(site, stored))
            {
                await host.Store.WriteAsync(Takeover.Complete(site), cancellation);
                host.LogChange($"the cluster has taken over from {site.Peer}, and accepts writes");
                return TimeSpan.Zero;
            }

            if (stored.Position.SiteVersion > site.Version || stored.Position.Term > term)
            {
                // This node has yet to learn of a newer role or leader.
                return StepInterval;
            }

            await ClaimAsync(site, stored, untilChange);
        }

        (SiteState state, ClusterCalls calls) = _claim!.Value;
        if (site.Takeover is { } plan)
        {
            _claim = null;

            // Incomplete data is no state that the primary had, so that one can't continue from it.
            SitePosition last = state.Position with { DataUntil = _dataUntil };
            state = state with { Position = state.IsLoading ? last with { Positions = null, DataUntil = null } : last };
            await (state.IsLoading && !plan.AcceptsIncomplete
                ? host.Store.WriteAsync(site with { Takeover = null }, cancellation)
                : Takeover.OpenAsync(calls, host.Store, site, state, _clock.GetUtcNow(), cancellation));
            return TimeSpan.Zero;
        }

        if (state.Position.Source != site.PeerId)
        {
            return await JoinAsync(site, state, calls, untilChange);
        }

        if (site.Replaces || site.HasYielded)
        {
            await host.Store.WriteAsync(site with { Replaces = false, HasYielded = false }, cancellation);
            return TimeSpan.Zero;
        }

        return await FollowAsync(site, state, calls, untilChange, cancellation);
    }

    /// <summary>Makes the partitions refuse the writes of clients and of earlier followers.</summary>
    private async Task ClaimAsync(SiteRecord site, SiteState stored, CancellationToken cancellation)
    {
        bool replaces = site is { Replaces: true, Takeover: null };
        SitePosition position = replaces ? new SitePosition { Source = site.PeerId } : stored.Position;
        SiteState state = stored.Next(position with { SiteVersion = site.Version, Term = term });
        uint writer = 1 + (uint)(state.Sequence % (SiteRole.AnyWriter - 1));
        state = await host.Store.WriteAsync(state with { Writer = writer, IsLoading = stored.IsLoading || replaces }, cancellation);
        var calls = new ClusterCalls(host.Cluster, _clock) { Writer = writer, OnMemoryFull = fault => Status.Fail(fault.Detail) };

        // Their transactions that have prepared still finish, and a moment waits for that.
        await calls.TakeMomentAsync(countKeys: false, cancellation);
        (_claim, _known) = ((state, calls), null);
        _dataUntil = position.DataUntil is null ? null : new[] { position.DataUntil, _dataUntil }.Max();
        Status.SetData(_dataUntil, skewMs: 0);
        if (stored.Position.SiteVersion != site.Version)
        {
            Status.Progress(StandbyState.Connecting);
        }
    }

    /// <summary>Lets a former primary continue from where its successor took over, unless it has changes of its own.</summary>
    private async Task<TimeSpan> JoinAsync(SiteRecord site, SiteState state, ClusterCalls calls, CancellationToken cancellation)
    {
        SiteInfo primary = await LinkOf(site).DescribeAsync(cancellation);

        // A node that lags can still have the role from before its cluster became a standby, and the fork from before that.
        if (primary.Id != site.PeerId || primary.Primary is not null || primary.Epoch < site.Epoch)
        {
            throw new SiteLinkException(primary.Id != site.PeerId ? "another cluster is at that address now" : "it has not taken over yet");
        }

        if (await host.FindDivergenceAsync(site, primary, cancellation) is { } divergence)
        {
            Status.Fail(divergence, hasDiverged: true);
            return Timeout.InfiniteTimeSpan;
        }

        SiteState next = state.Next(new SitePosition
        {
            SiteVersion = site.Version,
            Term = term,
            Source = primary.Id,
            Positions = primary.Fork!.Start,
            Epoch = primary.Epoch,
            Recoveries = primary.Recoveries,
            DataUntil = primary.Fork.Time,
        });
        await host.Store.CommitStepAsync(calls, SiteStore.BeginStep(next), next, cancellation);
        _claim = (next, calls);
        host.LogChange($"the cluster follows {site.Peer}, which took over from it, without a full copy");
        return TimeSpan.Zero;
    }

    private async Task<TimeSpan> FollowAsync(
        SiteRecord site, SiteState state, ClusterCalls calls, CancellationToken untilChange, CancellationToken cancellation)
    {
        // A node may have changed a user by itself, as for 'holdfast user reset'.
        _known = (host.Cluster.Users?.Version ?? 0) == _usersVersion ? _known : null;
        long began = _clock.GetTimestamp();
        bool isCopy = _lacksChanges || state.Position.Positions is null;
        StandbyState activity = isCopy ? StandbyState.Copying : StandbyState.Following;
        var request = new FeedRequest(
            site.PeerId!, host.Cluster.View.Id!, isCopy ? null : state.Position.Positions, state.Position.Recoveries, _known,
            WholeKeys: state.IsLoading && !isCopy);
        using Backlog step = _next ?? new Backlog(host, Status, activity);
        _next = null;
        if (step.Reply is null && !await TryReceiveAsync(site, step, request, untilChange))
        {
            return TimeSpan.Zero;
        }

        FeedReply reply = step.Reply!;
        if (reply.Parts.Count > 0 || reply.Digests != _known || !(step.RequestedAt - state.Position.DataUntil < IdleStoreInterval))
        {
            Status.Receive(activity);

            // A long step could outlast the primary's history, so the changes after it are received meanwhile.
            using var applied = CancellationTokenSource.CreateLinkedTokenSource(untilChange);
            long maxBytes = reply.IsFinal || site.Takeover is not null ? 0 : Math.Max(step.Files.Bytes, MinBacklogBytes);
            _next = new Backlog(host, Status, activity);
            Task receiving = _next.KeepReceivingAsync(LinkOf(site), request.After(reply), maxBytes, applied.Token);
            try
            {
                _claim = (await ApplyAsync(site, state, calls, step, untilChange, cancellation), calls);
            }
            finally
            {
#pragma warning disable VSTHRD103 // CancelAsync would leave the simulator's one thread
                applied.Cancel();
#pragma warning restore VSTHRD103
                await receiving;
            }

            (_known, _usersVersion) = (reply.Digests, host.Cluster.Users?.Version ?? 0);
            if (_next.Reply is null)
            {
                DropBacklog();
            }
        }

        (_dataUntil, _lacksChanges) = (step.RequestedAt, false);
        Status.SetData(_dataUntil, step.SkewMs);
        Status.Progress(StandbyState.Following);
        if (isCopy)
        {
            host.LogChange($"the full copy of {site.Peer} is complete");
        }

        if (reply.IsFinal && site.Takeover is null)
        {
            await host.Store.WriteAsync(site with { Takeover = new(TakeoverKind.Planned, reply.Epoch) }, cancellation);
        }

        return new[] { TimeSpan.Zero, StepInterval - _clock.GetElapsedTime(began) }.Max();
    }

    /// <summary>Returns false if the standby needs a full copy instead.</summary>
    private async Task<bool> TryReceiveAsync(SiteRecord site, Backlog step, FeedRequest request, CancellationToken cancellation)
    {
        try
        {
            await step.ReceiveAsync(LinkOf(site), request, cancellation);
            return true;
        }
        catch (SiteLinkException lost) when (lost.Code == FaultCode.SnapshotGone && request.From is not null)
        {
            _lacksChanges = true;
            host.LogChange($"it takes a full copy: {lost.Message}");
            return false;
        }
    }

    /// <summary>A promotion waits for changes that are written in pieces, because the data is incomplete until then.</summary>
    private async Task<SiteState> ApplyAsync(
        SiteRecord site, SiteState state, ClusterCalls calls, Backlog step, CancellationToken untilChange, CancellationToken cancellation)
    {
        FeedReply reply = step.Reply!;
        SitePosition reached = state.Position with
        {
            Positions = reply.Parts is [.., var last] ? last.To : state.Position.Positions,
            Epoch = reply.Epoch,
            Recoveries = reply.Recoveries,
            Definitions = reply.Digests,
            DataUntil = step.RequestedAt,
        };
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var writer = new StepWriter(calls, host.Store, host.Storage, _clock) { RoleChanged = untilChange };
        Task<SiteState> applying = writer.ApplyAsync(state, reply, step.Files, reached, site.CopiesUsers, ending.Token);
        while (!applying.IsCompleted)
        {
            CancellationToken change = host.NextChange;
            if (host.Store.Record is { Replaces: true } or { Takeover.AcceptsIncomplete: true })
            {
#pragma warning disable VSTHRD103 // CancelAsync would leave the simulator's one thread
                ending.Cancel();
#pragma warning restore VSTHRD103
                break;
            }

            await ((Task)applying).WaitAsync(change).ConfigureAwait(SiteHost.IgnoresCancellation);
        }

        try
        {
            return await applying;
        }
        catch (BackupRefusedException misfit) when (misfit.Fault.Code is FaultCode.InvalidArgument or FaultCode.WrongType)
        {
            // Only a bug can cause this, and the same change would never fit.
            _lacksChanges = true;
            throw new InvalidOperationException($"a change doesn't fit its key, so a full copy follows: {misfit.Message}", misfit);
        }
    }

    private async Task<TimeSpan> NotifyAsync(SiteRecord site, CancellationToken cancellation)
    {
        try
        {
            await LinkOf(site).YieldAsync(await host.CreateYieldAsync(site, site.Epoch, isPlanned: false, cancellation), cancellation);
            host.LogChange($"the former primary {site.Peer} has stopped accepting writes");
        }
        catch (SiteLinkException refused) when (refused.Code is FaultCode.ConditionFailed or FaultCode.AlreadyExists)
        {
            host.LogChange($"the former primary won't become a standby of this cluster: {refused.Message}");
        }
        catch (SiteLinkException)
        {
            return NotifyInterval;
        }

        await host.Store.WriteAsync(new SiteRecord { Version = site.Version, Epoch = site.Epoch }, cancellation);
        return TimeSpan.Zero;
    }

    private ISiteLink LinkOf(SiteRecord site)
    {
        if (_link is null || _linkVersion != site.Version)
        {
            _link?.Dispose();
            (_link, _linkVersion) = (host.Connect(site.Peer!), site.Version);
        }

        return _link;
    }
}
