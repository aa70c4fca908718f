using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Standby.Following;
using Holdfast.Backup.Standby.Link;
using Holdfast.Backup.Standby.Serving;
using Holdfast.Backup.Standby.State;
using Holdfast.Backup.Stores;
using Holdfast.Primitives;

namespace Holdfast.Backup.Standby;

/// <summary>
/// What a node does about a second site (docs/adr/0087). Any node serves the other site's requests, and the leader of the system group
/// follows the primary. Refusals are a <see cref="BackupRefusedException"/>. Thread-safe.
/// </summary>
public sealed class StandbyService
{
    private static readonly TimeSpan StatusInterval = TimeSpan.FromMilliseconds(250);

    private readonly SiteHost _host;
    private readonly ChangeFeed _feed;
    private readonly Action<StandbyView?> _publish;

    /// <summary>Creates the service. It serves requests at once, and follows a primary during <see cref="RunAsync"/>.</summary>
    public StandbyService(IBackupCluster cluster, StandbyOptions options)
    {
        (_host, _publish) = (new SiteHost(cluster, options), options.Publish);
        _feed = new ChangeFeed(_host.Calls, _host.Store, _host.Definitions, _host.Clock);
        Commands = new SiteCommands(_host);
    }

    /// <summary>The operator's commands.</summary>
    public SiteCommands Commands { get; }

    /// <summary>The term in which this node leads the system group; null if it doesn't.</summary>
    private ulong? LeadingTerm =>
        _host.Cluster.View is { Id: not null, Partitions.Count: > 0, Self: { } self } view && view.System.Leader == self
            ? view.System.Term
            : null;

    /// <summary>Call it after <see cref="SharedSettings.Site"/> has changed. Waiting work may continue on the caller's thread.</summary>
    public void OnRoleChanged() => _host.OnRoleChanged();

    /// <summary>Works until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        while (!cancellation.IsCancellationRequested)
        {
            using var untilChange = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _host.NextChange);
            SiteRecord site = _host.Store.Record;
            bool hasWork = site.Peer is not null;
            _publish(site.IsStandby ? new StandbyView(StandbyState.Connecting, site.Peer!.ToString()) : null);
            await (hasWork && LeadingTerm is { } term
                ? LeadAsync(term, cancellation)
                : Task.Delay(hasWork ? StatusInterval : Timeout.InfiniteTimeSpan, _host.Clock, untilChange.Token))
                .ConfigureAwait(SiteHost.IgnoresCancellation);
        }
    }

    /// <summary>Describes this site to another.</summary>
    public async Task<SiteInfo> DescribeAsync(CancellationToken cancellation)
    {
        (ClusterView view, SiteRecord site) = (RequireLevel(), _host.Store.Record);
        SiteFork? fork = site.IsStandby ? null : (await _host.Store.ReadStateAsync(cancellation)).Position.Fork;
        ulong revision = (await _host.Calls.ReadPositionsAsync(cancellation)).Max();
        return new SiteInfo(view.Id!, site.Epoch, view.Epoch, revision, site.IsStandby ? site.PeerId : null, fork);
    }

    /// <summary>
    /// Writes the changes that a standby lacks, or a full copy, into <paramref name="files"/>. It is refused with
    /// <see cref="FaultCode.SnapshotGone"/> if the history no longer has them.
    /// </summary>
    public async Task<FeedReply> ReadAsync(FeedRequest request, IFileSink files, CancellationToken cancellation)
    {
        RequireLevel();
        return await _feed.ReadAsync(request, files, cancellation);
    }

    /// <inheritdoc cref="SiteCommands.YieldAsync"/>
    public async Task YieldAsync(YieldRequest request, CancellationToken cancellation)
    {
        // A node that lacks its id would pass for another cluster, and the successor would stop notifying this one.
        RequireLevel();
        await Commands.YieldAsync(request, cancellation);
    }

    private ClusterView RequireLevel() => _host.Cluster.View switch
    {
        { Id: null } or { FeatureLevel: null } => throw SiteErrors.Of(FaultCode.Starting, "the node has not joined its cluster yet"),
        { FeatureLevel.Active: < FeatureLevels.Standby } =>
            throw SiteErrors.Of(FaultCode.Unsupported, "a standby needs Holdfast 0.5 or later on all nodes of both sites"),
        var view => view,
    };

    private async Task LeadAsync(ulong term, CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var follower = new Follower(_host, term);
        Task following = follower.RunAsync(ending.Token);
        try
        {
            while (LeadingTerm == term && !following.IsCompleted && _host.Store.Record is { Peer: not null } site)
            {
                _publish(follower.Status.Describe(site));
                await Task.Delay(StatusInterval, _host.Clock, cancellation);
            }
        }
        finally
        {
#pragma warning disable VSTHRD103 // CancelAsync would leave the simulator's one thread
            ending.Cancel();
#pragma warning restore VSTHRD103
            await Task.WhenAny(following);
        }
    }
}
