using System.Diagnostics.CodeAnalysis;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Standby.Link;
using Holdfast.Backup.Standby.Serving;
using Holdfast.Backup.Standby.State;

namespace Holdfast.Backup.Standby.Following;

/// <summary>What the commands and the <see cref="Follower"/> of a node share. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A token source without a timer owns nothing.")]
internal sealed class SiteHost
{
    /// <summary>For a wait that ends early when the role changes.</summary>
    public const ConfigureAwaitOptions IgnoresCancellation =
        ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.ForceYielding;

    private CancellationTokenSource _change = new();

    public SiteHost(IBackupCluster cluster, StandbyOptions options)
    {
        (Cluster, Clock, Log, Connect) = (cluster, options.Clock, options.Log, options.Connect);
        (Storage, DescribeSelf) = (new TableStorage(options.ScratchDirectory), options.DescribeSelf);
        Calls = new ClusterCalls(cluster, Clock);
        Store = new SiteStore(cluster, Clock);
        Definitions = new DefinitionReader(Calls);
    }

    public IBackupCluster Cluster { get; }

    public TimeProvider Clock { get; }

    public Action<BackupNotice> Log { get; }

    public Func<SitePeer, ISiteLink> Connect { get; }

    public Func<SiteAddress> DescribeSelf { get; }

    public TableStorage Storage { get; }

    /// <summary>Reads as a client does.</summary>
    public ClusterCalls Calls { get; }

    public SiteStore Store { get; }

    public DefinitionReader Definitions { get; }

    /// <summary>Is cancelled when the role changes. Take it before reading the role.</summary>
    public CancellationToken NextChange => Volatile.Read(ref _change).Token;

    /// <summary>Ends the waits for <see cref="NextChange"/>.</summary>
    public void OnRoleChanged() => Interlocked.Exchange(ref _change, new CancellationTokenSource()).Cancel();

    public void LogChange(string detail) => Log(new BackupNotice(BackupNoticeKind.StandbyChanged, detail));

    /// <summary>See <see cref="Lineage.FindDivergence"/>. The cluster must refuse writes already.</summary>
    public async Task<string?> FindDivergenceAsync(SiteRecord site, SiteInfo primary, CancellationToken cancellation)
    {
        if (primary.Fork?.Former != Cluster.View.Id || (await Store.ReadStateAsync(cancellation)).IsLoading)
        {
            return Lineage.Unrelated;
        }

        Moment now = await Calls.TakeMomentAsync(countKeys: false, cancellation);
        return Lineage.FindDivergence(site, now.Positions, (await Definitions.ReadAsync(cancellation)).Digests, primary.Fork!);
    }

    /// <summary>The request that makes the peer a standby of this cluster. The users of the link are the same at both sites.</summary>
    public async Task<YieldRequest> CreateYieldAsync(SiteRecord site, ulong epoch, bool isPlanned, CancellationToken cancellation) => new(
        site.PeerId!, Cluster.View.Id!, epoch, (await Calls.ReadPositionsAsync(cancellation)).Max(),
        site.Peer! with { Address = site.Self ?? DescribeSelf() }, site.Peer.Address, isPlanned);
}
