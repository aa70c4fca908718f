using System.Text;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// A cluster, its network, its disks and its time, all of which are functions of one seed. It runs on one thread, and what
/// happens at one moment of virtual time happens in a fixed order, so the same seed gives the same events to the byte.
/// </summary>
public sealed class World : IDisposable
{
    private const int MaxEventsPerMoment = 1_000_000;

    /// <summary>Added to the numbers of the second site's nodes in the trace.</summary>
    private const int SecondSiteNodes = 100;

    private readonly Timeline _time;
    private readonly int _firstTracedNode;
    private readonly List<SimHost> _hosts = [];
    private readonly List<IWorldInvariant> _invariants = [];

    /// <summary>A world in which nothing runs yet.</summary>
    public World(ulong seed, WorldOptions options, ISimNodeFactory factory)
        : this(seed, options, factory, new Timeline(options.TraceCapacity), new SeededRandom(seed))
    {
    }

    /// <summary>A second cluster, which shares the time, the trace and the violation of the first.</summary>
    internal World(World first, WorldOptions options)
        : this(first.Seed, options, first.Factory, first._time, first.Random.Fork()) => _firstTracedNode = SecondSiteNodes;

    private World(ulong seed, WorldOptions options, ISimNodeFactory factory, Timeline time, SeededRandom random)
    {
        _time = time;
        Seed = seed;
        Options = options;
        Factory = factory;
        Random = random.Fork();
        int founders = options.Nodes ?? (random.Chance(0.5) ? 3 : 5);
        Founders = Enumerable.Range(0, founders).Select(AddressOf).ToArray();
        Network = new SimNetwork(this, founders + options.SpareNodes + options.Proxies, random.Fork());
        for (int i = 0; i < founders + options.SpareNodes + options.Proxies; i++)
        {
            bool isProxy = i >= founders + options.SpareNodes;
            SimHost host = new(this, new NodeId((uint)i), AddressOf(i), joins: i >= founders && !isProxy, random.Fork()) { IsProxy = isProxy };
            _hosts.Add(host);
            Network.Register(host);
        }

        // Watches alone know which keys were evicted, and in which order pipelined commands took effect.
        KeepsAllHistory = random.Chance(0.7) || options.HasEviction || options.HasPipelines
            || options.Bug == PlantedBug.PassesMarkersEarly;
        if (random.Chance(0.2))
        {
            // Wrong from the start, which no jump tells anyone.
            random.Pick(_hosts).Clock.JumpWall(NodeFaults.SomeJump(random));
        }

        Memory = options.HasEviction
            ? new MemorySettings(random.Next(64, 128) * 1024, options.Policy ?? (EvictionPolicy)random.Next(1, EvictionPolicies.Names.Count), random.Next(1, 10))
            : new MemorySettings(0, EvictionPolicy.NoEviction, MemorySettings.DefaultSamples);
        Limits = options.HasSmallLimits ? SmallLimits.Draw(random) : null;
        FirstPartitions = options.HasResizes ? 1 + random.Next(options.Partitions) : options.Partitions;
        Layout = new SlotLayout(FirstPartitions);
        SkipsDrains = options is { HasResizes: true, IsHealthy: false }
            && (random.Chance(0.5) || options.Bug == PlantedBug.ReadsGivenSlots);
    }

    /// <summary>Whether moves don't wait for the requests in flight. Clients then get errors, but no wrong results.</summary>
    public bool SkipsDrains { get; }

    /// <summary>The number of partitions that the cluster is formed with.</summary>
    public int FirstPartitions { get; }

    /// <summary>The owners of the slots, as clients know them. During a resize it lags behind the cluster's.</summary>
    public SlotLayout Layout { get; internal set; }

    /// <summary>The times at which a partition first applied a step of a hand-over.</summary>
    internal List<long> HandOverTimes { get; } = [];

    /// <summary>The limits of all processes; null for the real ones.</summary>
    public SmallLimits? Limits { get; }

    /// <summary>The number that all else follows from.</summary>
    public ulong Seed { get; }

    /// <summary>What the world is made of.</summary>
    public WorldOptions Options { get; }

    /// <summary>Whether partitions keep all changes that a run makes, so that no watch sees a gap; else so few that many do.</summary>
    public bool KeepsAllHistory { get; }

    /// <summary>How many bytes of its changes each partition keeps. A standby needs those that are made during a full copy.</summary>
    public long HistoryBytes => KeepsAllHistory ? 1L << 30 : Options.HasStandby ? 12_288 : 2_048;

    /// <summary>How much memory each node gives its keys, and which of them make room.</summary>
    public MemorySettings Memory { get; }

    /// <summary>Virtual time in µs.</summary>
    public long Now { get => _time.Now; private set => _time.Now = value; }

    /// <summary>
    /// The moment in µs from which so many wall clocks were wrong at once that the median of a majority of them may have been, too;
    /// <see cref="long.MaxValue"/> while they never were.
    /// </summary>
    public long ClocksLostAt { get; private set; } = long.MaxValue;

    /// <summary>The groups in which a replica's state was spoiled on purpose. Until it is rebuilt it differs, and may spread that.</summary>
    public ISet<GroupId> Spoiled { get; } = new HashSet<GroupId>();

    /// <summary>What the nodes send frames through.</summary>
    public SimNetwork Network { get; }

    /// <summary>The machines, spare ones after the founders, and proxies last. The index is the node id.</summary>
    public IReadOnlyList<SimHost> Hosts => _hosts;

    /// <summary>The addresses of the nodes that the cluster is formed of.</summary>
    public IReadOnlyList<string> Founders { get; }

    /// <summary>What happened.</summary>
    public Trace Trace => _time.Trace;

    /// <summary>How often each fault occurred.</summary>
    public FaultCounts Faults { get; } = new();

    internal LogReadFaults LogReads { get; } = new();

    /// <summary>The rules that are checked after every step.</summary>
    public IList<IWorldInvariant> Invariants => _invariants;

    /// <summary>The first rule that was broken; the world stands still from then on.</summary>
    public Violation? Violation { get => _time.Violation; private set => _time.Violation = value; }

    internal ISimNodeFactory Factory { get; }

    /// <summary>For whoever drives the world: clients and faults fork theirs from it, in a fixed order.</summary>
    internal SeededRandom Random { get; }

    /// <summary>Schedules an action after a delay in µs, which must not be negative.</summary>
    public void After(long delay, Action action)
    {
        Invariant.Require(delay >= 0, "nothing is scheduled in the past");
        _time.Events.Add(Now + delay, action);
    }

    /// <summary>Lets time pass until a moment, or until a rule is broken.</summary>
    public void Run(long until)
    {
        int eventsOfMoment = 0;
        while (Violation is null && _time.Events.TryTake(until, out long at, out Action action))
        {
            eventsOfMoment = at == Now ? eventsOfMoment + 1 : 0;
            Now = at;
            action();
            if (eventsOfMoment == MaxEventsPerMoment)
            {
                Fail("busy loop", "work keeps posting more work, and no time passes");
            }
        }

        Now = Violation is null ? Math.Max(Now, until) : Now;
    }

    /// <summary>Lets time pass until a condition, looked at every <paramref name="every"/> µs, holds; false when it did not by the deadline.</summary>
    public bool RunUntil(Func<bool> condition, long deadline, long every = 10 * VirtualTime.Millisecond)
    {
        while (Violation is null && Now < deadline && !condition())
        {
            Run(Math.Min(deadline, Now + every));
        }

        return Violation is null && condition();
    }

    /// <summary>Starts the nodes that form the cluster, and the proxies, a few ms apart.</summary>
    public void StartFounders()
    {
        foreach (SimHost host in _hosts.Where(h => !h.Joins))
        {
            After(Random.Next(50_000), host.Start);
        }
    }

    /// <summary>Ends the run: something is wrong.</summary>
    public void Fail(string rule, string explanation)
    {
        if (Violation is null)
        {
            explanation = _firstTracedNode == 0 ? explanation : $"at the second site: {explanation}";
            Violation = new Violation(Seed, Now, rule, explanation, Options.Arguments);
            Record(TraceKind.Violation, -1, note: $"{rule}: {explanation}");
        }
    }

    /// <summary>Ends the run if a checker has found something.</summary>
    internal void Expect(string rule, string? broken)
    {
        if (broken is not null)
        {
            Fail(rule, broken);
        }
    }

    /// <summary>A client got the error <c>moved</c>, which only a node that has missed a move may show.</summary>
    internal void SawMoved(object request) => Expect(Resizer.NoErrorRule, Options.IsHealthy ? $"{request}" : null);

    /// <summary>Gives back the memory of the nodes that still run.</summary>
    public void Dispose() => _hosts.ForEach(host => host.Node?.Dispose());

    /// <summary>The partition that a key lies in, by <see cref="Layout"/>.</summary>
    internal PartitionId PartitionOf(string key) => Layout.PartitionOf(SlotHash.Of(Encoding.Latin1.GetBytes(key)));

    internal void Record(TraceKind kind, int node, long detail = 0, ulong content = 0, object? note = null) =>
        Trace.Record(Now, kind, node < 0 ? node : _firstTracedNode + node, detail, content, note);

    /// <summary>A fault occurred.</summary>
    internal void Count(FaultKind kind) => Faults.Increment(kind);

    /// <summary>Somebody set a wall clock, or a node with a right one may be lost.</summary>
    internal void ClockWasSet()
    {
        // The clock of a proxy has no say. Founders that start may not know yet that others have joined.
        SimHost[] nodes = [.. _hosts.Where(host => !host.IsProxy)];
        if (ClocksLostAt == long.MaxValue && (AreTooManyWrong(nodes) || AreTooManyWrong([.. nodes.Where(node => !node.Joins)])))
        {
            ClocksLostAt = Now;
        }

        // Of two clocks nobody can tell which is the wrong one.
        static bool AreTooManyWrong(SimHost[] nodes)
        {
            int members = nodes.Count(node => node is { IsInUse: true, IsLost: false });
            return nodes.Count(node => node.Clock.IsWrong) > (members < 3 ? 0 : ((members / 2) + 1) / 2);
        }
    }

    internal void AfterStep(SimHost host, ISimNode node)
    {
        if (_invariants.Count == 0)
        {
            return;
        }

        ReadOnlySpan<GroupFacts> changed = host.Changes.Read(host.Boot, node);
        foreach (IWorldInvariant invariant in _invariants)
        {
            if (invariant.Check(this, host, changed) is { } broken)
            {
                Fail(invariant.GetType().Name, broken);
                return;
            }
        }
    }

    private static string AddressOf(int node) => $"n{node}:8000";
}
