using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Runs one seed with two clusters, which take turns as primary and standby (docs/adr/0087).</summary>
internal sealed class StandbyRunner
{
    private const int MinSwitchovers = 2;

    private readonly SimulationOptions _options;
    private readonly World _world;
    private readonly WorkCounts _work = new();
    private readonly SiteNetwork _network;
    private readonly SiteHistory _history;
    private readonly SiteClients _clients;
    private readonly SiteOperator _operator;
    private readonly long _calmAt;

    private StandbyRunner(SimulationOptions options, World first, World second)
    {
        (_options, _world) = (options, first);
        _calmAt = options.WarmUpMicros + options.FaultMicros;
        _network = new SiteNetwork(first, _work);

        // A standby needs the newest feature level, and deadlines need clocks that agree between the sites.
        FaultKind[] faults = [.. options.Faults.Except([FaultKind.Upgrade, FaultKind.MajorityClockJump])];
        _network.Sites.AddRange(new Site(0, first, faults, _network), new Site(1, second, faults, _network));
        _history = new SiteHistory(first, second);
        _clients = new SiteClients(Sites, _history, _work)
        {
            Flushes = first.Random.Chance(0.4) || options.World.Bug == PlantedBug.ReadsWhileLoading,
        };
        (_network.OnPieces, _network.OnYield) = (OnPieces, OnYield);
        _operator = new SiteOperator(_network, _history, _work, deadline: _calmAt + options.MendMicros);
    }

    private List<Site> Sites => _network.Sites;

    /// <inheritdoc cref="SeedRunner.Run(ulong, SimulationOptions, ISimNodeFactory)"/>
    public static SeedResult Run(ulong seed, SimulationOptions options, ISimNodeFactory factory)
    {
        // The clients read all keys at once, and count on them to stay.
        WorldOptions site = options.World with { HasSmallLimits = false, HasEviction = false };
        using World first = new(seed, site, factory);
        using World second = new(first, site with { Nodes = 3, Partitions = first.Random.Pick([1, 2, 3, 5]) });
        return new StandbyRunner(options, first, second).Run();
    }

    private SeedResult Run()
    {
        foreach (Site site in Sites)
        {
            site.Plan.Prepare();
            site.World.StartFounders();
            site.Resizer?.Start();
            _world.After(_options.WarmUpMicros, site.Plan.Begin);
            _world.After(_calmAt, site.Plan.Calm);
        }

        _clients.Start();
        _world.Run(_options.WarmUpMicros);
        _network.BeginFaults(until: _options.World.IsHealthy ? 0 : _calmAt);
        Operate();
        _world.Run(Math.Max(_calmAt, _world.Now + VirtualTime.Second));
        Sites.ForEach(CheckResize);
        CheckEqualSites();
        _clients.HasStoppedReading = true;
        Sites.ForEach(CheckCluster);
        return Result();
    }

    private void Operate()
    {
        _operator.Follow();
        _clients.UsesBothSites = true;
        _operator.WaitUntilFollowing();

        _network.ForbidsCopies = Sites.TrueForAll(static site => site.World.KeepsAllHistory);
        bool promotes = _world.Random.Chance(0.4);
        long until = _calmAt - (promotes ? _options.FaultMicros / 2 : 0);
        for (int i = 0; _world.Violation is null && (i < (promotes ? 0 : MinSwitchovers) || _world.Now < until); i++)
        {
            _operator.Wait(maxMicros: 1_500_000);
            _operator.SwitchOver();
            _clients.Redirect(_operator.Primary);
        }

        if (promotes)
        {
            _network.ForbidsCopies = false;
            _operator.Wait(maxMicros: 2_000_000);
            _operator.Promote();
            _clients.Redirect(_operator.Primary);
            _operator.Wait(maxMicros: 3_000_000);
            if (_world.Random.Chance(0.7))
            {
                Await(_world, "a former primary learns of the promotion", () =>
                    _operator.Standby.Role is { IsStandby: true } ? null : "it is still a primary");
            }

            _operator.Follow();
        }

        _operator.WaitUntilFollowing();
    }

    private void OnPieces(Site standby)
    {
        _clients.ReadInBurst(standby);
        InjectSoon(standby);

        // The pieces take only moments, so other faults hardly ever fall between them.
        if (_world.Now < _calmAt && !_options.World.IsHealthy && _world.Random.Chance(0.4))
        {
            Array.ForEach(standby.Running, process => process.RequestsUntilRestart = IsLeader(process) ? _world.Random.Next(1, 10) : 0);
        }

        static bool IsLeader(SiteProcess process) => Stage.Of(process.Host, GroupId.System) is { Role: GroupRole.Leader };
    }

    private void OnYield()
    {
        _clients.WriteInBurst();
        Sites.ForEach(InjectSoon);
    }

    private void InjectSoon(Site site)
    {
        if (_world.Random.Chance(0.5))
        {
            _world.After(_world.Random.Next(_world.Random.Chance(0.5) ? 30_000 : 300_000), site.Plan.Inject);
        }
    }

    private void CheckResize(Site site) =>
        site.World.Expect(Resizer.EndRule, site.Resizer?.Finish(_options.MendMicros) == false ? $"{site.Resizer}\n{site.Explain()}" : null);

    /// <summary>Each site has all that it acknowledged, so equal sites have all writes.</summary>
    private void CheckEqualSites()
    {
        long since = _world.Now;
        Await(_world, "the primary accepts writes in calm", () =>
            _history.Writes.Any(write => write.IsAcknowledged && write.BeganAt > since) ? null : "none was acknowledged");
        _clients.HasStoppedWriting = true;
        since = _world.Now + VirtualTime.Second;
        Await(_world, "both sites converge in calm", () =>
            _history.Latest is not [{ } one, { } other] || Math.Min(one.ReadAt, other.ReadAt) < since ? "a site serves no reads"
            : one.HasSameWrites(other) ? null
            : "they have different writes");
    }

    private void CheckCluster(Site site)
    {
        Await(site.World, "all nodes and replicas are in their places in calm", () => Membership.Missing(site.World));
        Await(site.World, "replicas converge in calm", () => Convergence.Missing(site.World));
        site.Resizer?.Check([]);
        site.Resizer?.Count(_work);
    }

    private void Await(World world, string rule, Func<string?> findMissing)
    {
        if (!world.RunUntil(() => findMissing() is null, world.Now + _options.MendMicros, every: 70 * VirtualTime.Millisecond))
        {
            world.Fail(rule, $"{findMissing()}\n{Sites[0].Explain()}\n{Sites[1].Explain()}");
        }
    }

    private SeedResult Result()
    {
        var faults = new FaultCounts();
        Sites.ForEach(site => faults.Add(site.World.Faults));
        _work.Add(WorkKind.SideOperation, _clients.Reads);
        return new SeedResult
        {
            Seed = _world.Seed,
            Nodes = Sites.Sum(static site => site.World.Founders.Count),
            Invoked = _history.Writes.Count,
            Acknowledged = _history.Writes.Count(static write => write.IsAcknowledged),
            NotApplied = _history.Writes.Count(static write => write.IsRefused),
            Unknown = _history.Writes.Count(static write => !write.IsAcknowledged && !write.IsRefused),
            Faults = faults,
            Work = _work,
            Ended = 0,
            Undecided = [],
            VirtualMicros = _world.Now,
            TraceHash = _world.Trace.Hash,
            Violation = _world.Violation,
            Report = _world.Violation?.Report(_world.Trace) ?? "",
        };
    }
}
