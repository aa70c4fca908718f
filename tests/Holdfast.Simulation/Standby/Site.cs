using System.Text;
using Holdfast.Api;
using Holdfast.Backup.Standby.Link;

namespace Holdfast.Simulation;

/// <summary>One of the two clusters of a run with a standby.</summary>
internal sealed class Site
{
    private readonly SiteProcess?[] _processes;

    public Site(int index, World world, IReadOnlyCollection<FaultKind> faults, SiteNetwork network)
    {
        (Index, World) = (index, world);
        Peer = new SitePeer(new SiteAddress([ToString()], Tls: false));
        Plan = new FaultPlan(world, faults, world.Random.Fork());
        _processes = new SiteProcess?[world.Hosts.Count];
        foreach (SimHost host in world.Hosts)
        {
            host.OnStarted = () => _processes[host.Index] = host.Node!.Engines.Count > 0 ? new SiteProcess(this, host, network) : null;
        }

        SeedRunner.WatchAll(world);
        if (world.Options.HasResizes)
        {
            world.Invariants.Add(new SlotOwnership());
            Resizer = new Resizer(world, Plan, onNewLayout: static () => { });
        }
    }

    public int Index { get; }

    public World World { get; }

    public SitePeer Peer { get; }

    public FaultPlan Plan { get; }

    public Resizer? Resizer { get; }

    /// <summary>The processes that run, including those that have yet to join the cluster.</summary>
    public SiteProcess[] Running => [.. _processes.OfType<SiteProcess>().Where(static process => process.Context.IsAlive)];

    /// <summary>The newest role that a running process knows; null if none runs.</summary>
    public SiteRole? Role => Running.MaxBy(static process => process.Settings.Site.Version)?.Settings.Site;

    /// <summary>The status as each node sees it, for the report of a violation.</summary>
    public string Explain() => string.Join('\n', Running.Select(process =>
        $"{this} n{process.Host.Index}: {Encoding.UTF8.GetString(process.Settings.Site.Details.Span)} {process.View.Standby} "
        + process.Host.Node!.Explanation));

    /// <inheritdoc/>
    public override string ToString() => Index == 0 ? "first-site" : "second-site";
}
