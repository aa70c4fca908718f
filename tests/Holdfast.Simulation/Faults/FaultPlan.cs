using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// What goes wrong in a world and when. Each seed draws some of the kinds and how often they come (swarm testing: a run that leaves
/// kinds out reaches states that a run of everything does not), and ends with a time of calm in which all is healed.
/// </summary>
public sealed class FaultPlan
{
    private const int MostAtOnce = 3;

    private readonly World _world;
    private readonly SeededRandom _random;
    private readonly List<FaultAction> _actions;
    private readonly List<Running> _running = [];
    private readonly int _pauseMs;
    private bool _hasBegun;
    private bool _calm;

    internal FaultPlan(World world, IReadOnlyCollection<FaultKind> kinds, SeededRandom random)
    {
        _world = world;
        _random = random;
        FaultAction[] possible = Actions.Where(a => kinds.Contains(a.Kind) && world.Factory.Supports(a.Kind)).ToArray();
        _actions = possible.Where(_ => random.Chance(0.6)).ToList();
        if (_actions.Count == 0 && possible.Length > 0)
        {
            _actions.Add(random.Pick(possible));
        }

        // A move or a switchover begins only in a sound cluster, so it gets its own faults (see Inject) and fewer others.
        _pauseMs = (int)random.Spread(80, 3) * (world.Options.HasResizes || world.Options.HasStandby ? 4 : 1);
    }

    /// <summary>The kinds that plans choose only when told to: damage and loss beyond what replication promises to bear.</summary>
    public static IReadOnlyCollection<FaultKind> SpecialKinds { get; } =
    [
        FaultKind.WipedVoter, FaultKind.LostFounder, FaultKind.MislaidDisk, FaultKind.RestoredCopy, FaultKind.SpoiledState,
        FaultKind.StrandedTransaction, FaultKind.ThrownException,
    ];

    /// <summary>Every other kind.</summary>
    public static IReadOnlyCollection<FaultKind> DefaultKinds { get; } = Actions.Select(a => a.Kind).Except(SpecialKinds).ToArray();

    private static IEnumerable<FaultAction> Actions => [.. NetworkFaults.All, .. NodeFaults.All, .. MemberFaults.All, .. DiskFaults.All, .. Story.All];

    /// <summary>Whether the plan has faults of a kind.</summary>
    public bool Includes(FaultKind kind) => _actions.Exists(action => action.Kind == kind);

    /// <summary>Whether a fault of a kind may happen now. Clients use it to time one for the moment when their requests are in flight.</summary>
    internal bool Allows(FaultKind kind) => _hasBegun && !_calm && Includes(kind);

    /// <summary>Chooses the programs that the nodes start with, and what goes wrong from the start.</summary>
    public void Prepare()
    {
        uint level = Includes(FaultKind.Upgrade) ? FeatureLevels.Oldest : FeatureLevels.Newest;
        foreach (SimHost host in _world.Hosts)
        {
            host.MaxFeatureLevel = host.Joins ? FeatureLevels.Newest : level;
        }

        if (Includes(FaultKind.LostFounder))
        {
            LostFounder.Begin(_world, _random);
        }
    }

    /// <summary>Begins to make things go wrong.</summary>
    public void Begin()
    {
        _hasBegun = true;
        if (_actions.Count > 0)
        {
            ScheduleNext();
        }
    }

    /// <summary>Ends everything that is wrong, and lets nothing go wrong any more.</summary>
    public void Calm()
    {
        _calm = true;
        foreach (Running running in _running.ToArray())
        {
            End(running);
        }

        _world.Network.Heal();
        _world.LogReads.Heal();
        foreach (SimHost host in _world.Hosts)
        {
            host.Disk.Heal();
            host.Exceptions.ThrowAfter(0);
            host.Resume();
            if (host.IsInUse)
            {
                host.Run(FeatureLevels.Newest);
            }
        }

        _world.Record(TraceKind.Heal, -1, note: "all");
    }

    /// <summary>Injects one of the plan's faults now, if the run is in its fault phase.</summary>
    internal void Inject()
    {
        if (!_hasBegun || _calm || _actions.Count == 0)
        {
            return;
        }

        FaultAction action = _random.Pick(_actions);
        if (_running.Count < MostAtOnce && _running.TrueForAll(r => r.Kind != action.Kind) && action.Inject(_world, _random) is { } end)
        {
            _world.Record(TraceKind.Fault, -1, (long)action.Kind, note: action.Kind.ToString());
            Running running = new(action.Kind, end);
            _running.Add(running);
            _world.After(action.LastsMicros ?? _random.Spread(50_000, 5), () => End(running));
        }
    }

    private void ScheduleNext() => _world.After(_random.Next(1, 2 * _pauseMs) * VirtualTime.Millisecond, Next);

    private void Next()
    {
        if (!_calm)
        {
            Inject();
            ScheduleNext();
        }
    }

    private void End(Running running)
    {
        if (_running.Remove(running))
        {
            _world.Record(TraceKind.Heal, -1, (long)running.Kind, note: running.Kind.ToString());
            running.End();
        }
    }

    /// <summary>A class, not a record: two faults of a kind are two.</summary>
    private sealed class Running(FaultKind kind, Action end)
    {
        public FaultKind Kind => kind;

        public void End() => end();
    }
}
