using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>A machine: its disk and clocks last, its process comes and goes.</summary>
public sealed class SimHost
{
    private const long TickMicros = 10 * VirtualTime.Millisecond;

    private readonly World _world;
    private readonly SeededRandom _random;
    private readonly Queue<Action<ISimNode>> _held = [];
    private readonly List<Action<SimHost>> _toldOfEnd = [];
    private readonly List<GroupFacts> _groups = [];
    private readonly Action<ISimNode> _tickInput;
    private (int Boot, long Steps) _groupsAsOf;

    // Most events are ticks and flushes, so each process allocates theirs once.
    private Action? _tickEvent;
    private Action? _flushEvent;
    private long _steps;
    private bool _flushScheduled;
    private bool _knewMap;
    private long _pausedUntil;

    internal SimHost(World world, NodeId id, string address, bool joins, SeededRandom random)
    {
        _world = world;
        _random = random;
        Id = id;
        Address = address;
        Joins = joins;
        IsKnown = !joins;
        Clock = new SimClock(world, random, world.Options.MaxClockDrift);
        Exceptions = new ThrownExceptions(world);
        _tickInput = node => node.OnTick(Clock.MonotonicMicros);
        Disk = new SimDisk(world, Index, world.Options.DiskBytes, random.Fork());
        Disk.SyncsLie = world.Options.Bug == PlantedBug.AcknowledgesBeforeSync;
    }

    /// <summary>The node.</summary>
    public NodeId Id { get; }

    /// <summary>The node's place among the world's hosts.</summary>
    public int Index => (int)Id.Value;

    /// <summary>The address that the other nodes know.</summary>
    public string Address { get; }

    /// <summary>It is a spare node, which joins a running cluster.</summary>
    public bool Joins { get; }

    /// <summary>It runs a proxy.</summary>
    public bool IsProxy { get; init; }

    /// <summary>Its disk.</summary>
    public SimDisk Disk { get; }

    /// <summary>The exceptions that its write path throws.</summary>
    public ThrownExceptions Exceptions { get; }

    /// <summary>Its clocks.</summary>
    public SimClock Clock { get; }

    /// <summary>The running process; null while it is down.</summary>
    public ISimNode? Node { get; private set; }

    /// <summary>How many processes there have been: what was meant for an earlier one never reaches a later one.</summary>
    public int Boot { get; private set; }

    /// <summary>The latest process's memory for data in flight; null unless the world has small limits.</summary>
    public BufferBudget? Budget { get; private set; }

    /// <summary>What changed about the running process's replicas.</summary>
    internal GroupChanges Changes { get; } = new();

    /// <summary>The replicas of the running process. They are read once for each step, since stories ask every few µs.</summary>
    internal List<GroupFacts> Groups
    {
        get
        {
            if (_groupsAsOf != (Boot, _steps))
            {
                _groupsAsOf = (Boot, _steps);
                _groups.Clear();
                Node?.ReadGroups(_groups);
            }

            return _groups;
        }
    }

    /// <summary>Is called after each start of a process.</summary>
    internal Action? OnStarted { get; set; }

    /// <summary>It stands still.</summary>
    public bool IsPaused => _world.Now < _pausedUntil;

    /// <summary>It got inputs whose effects it has not given out yet.</summary>
    internal bool IsFlushDue => _flushScheduled;

    /// <summary>Its data was wiped or damaged, and its cluster has not taken it back yet.</summary>
    public bool IsLost => IsReturning || (!IsKnown && Disk.Wipes > 0);

    /// <summary>It is one of those that clients are told of: a new node is only once it knows its cluster, and so is one that lost its disk.</summary>
    public bool IsKnown { get; internal set; }

    /// <summary>Whether its directory was damaged, and it begins anew: it refuses all requests until the others have taken it back, and clients go elsewhere.</summary>
    public bool IsReturning { get; private set; }

    /// <summary>It was removed from its cluster for good.</summary>
    public bool HasLeft { get; private set; }

    /// <summary>It is one of the first nodes, or has joined them since, and it was not removed.</summary>
    public bool IsInUse => !HasLeft && (!Joins || Boot > 0);

    /// <summary>The newest feature level that the program knows which starts next.</summary>
    public uint MaxFeatureLevel { get; internal set; } = FeatureLevels.Newest;

    /// <summary>Starts a process, unless one runs, or the node has left. When its disk refuses, it tries again every half second.</summary>
    public void Start()
    {
        if (Node is not null || HasLeft)
        {
            return;
        }

        int boot = ++Boot;
        _tickEvent = () => Tick(boot);
        _flushEvent = () => Flush(boot);
        Budget = _world.Limits is null ? null : SmallLimits.DrawBudget(_random);
        SimDiskLanes lanes = new(_world, this, _random.Fork());

        // Once the first nodes have left, an operator starts a node without data with those that there are.
        string[] others = [.. _world.Hosts.Where(other => other != this && other is { IsInUse: true, IsProxy: false }).Select(other => other.Address)];
        bool isAlone = !IsKnown && !_world.Founders.Any(others.Contains);
        NodeEnvironment environment = new()
        {
            Id = Id,
            Address = Address,
            Founders = isAlone ? others : _world.Founders,
            Joins = Joins || isAlone,
            IsProxy = IsProxy,
            MaxFeatureLevel = MaxFeatureLevel,
            Partitions = _world.FirstPartitions,
            HasResizes = _world.Options.HasResizes,
            SkipsDrains = _world.SkipsDrains,
            Transport = new SimTransport(_world, this, _random.Fork()),
            HistoryBytes = _world.HistoryBytes,
            Memory = _world.Memory,
            Limits = _world.Limits,
            Budget = Budget,
            Disk = Disk,
            HasOlderCopy = Disk.HasOlderCopy || Disk.IsDamaged,
            Lanes = lanes,
            MoreLanes = () => new SimDiskLanes(_world, this, _random.Fork()),
            Engines = _world.Options.MostEngines == 1 ? 1 : 1 + _random.Next(_world.Options.MostEngines),
            LoadsSlowly = _world.Options.LoadsSlowly,
            HasMixedTiming = _world.Options.HasMixedTiming,
            Later = (micros, input) => _world.After(micros, () => Input(boot, _ => input())),
            Clock = Clock,
            Random = _random.Fork(),
            Bug = _world.Options.Bug,
            Exceptions = Exceptions,
        };
        try
        {
            Node = _world.Factory.Start(environment);
        }
        catch (SimulatedCrashException)
        {
            Crash();
            ScheduleStart();
            return;
        }
        catch (DiskException e)
        {
            _world.Record(TraceKind.StartFailed, Index, note: e.Message);
            Down();
            Disk.CloseAll();
            ScheduleStart();
            return;
        }
        catch (Exception e)
        {
            _world.Fail("a node starts on whatever its disk holds", $"n{Index}: {e}");
            return;
        }

        if (Node.HasBegunAnew)
        {
            Disk.TakesPlace();
            IsKnown = false;
            _world.ClockWasSet();
        }

        _world.Record(TraceKind.Start, Index, Boot);
        _world.After(1, _tickEvent);
        OnStarted?.Invoke();
    }

    /// <summary>The machine loses power: the process ends at once, and with it what its disk had not synced.</summary>
    public void Crash()
    {
        _world.Record(TraceKind.Crash, Index, Boot);
        Down();
        Disk.LosePower();
    }

    /// <summary>The process is killed; what it wrote stays in the machine's cache.</summary>
    public void Kill()
    {
        _world.Record(TraceKind.Stop, Index, Boot);
        Down();
        Disk.CloseAll();
    }

    /// <summary>The machine loses power, and its disk is lost with all that it holds.</summary>
    internal void LoseDisk()
    {
        Crash();
        Disk.Wipe();
        IsKnown = false;
        _world.ClockWasSet();
    }

    /// <summary>Sees to it that a program runs that knows feature levels up to one: another is stopped for it.</summary>
    internal void Run(uint maxFeatureLevel)
    {
        if (MaxFeatureLevel != maxFeatureLevel && Node is not null)
        {
            Kill();
        }

        MaxFeatureLevel = maxFeatureLevel;
        Start();
    }

    /// <summary>Stands still for so many µs; frames, completions and requests wait.</summary>
    internal void Pause(long micros)
    {
        _pausedUntil = Math.Max(_pausedUntil, _world.Now + micros);
        _world.Record(TraceKind.Pause, Index, micros);
        _world.After(_pausedUntil - _world.Now, ResumeIfDue);
    }

    /// <summary>Ends a pause.</summary>
    internal void Resume()
    {
        _pausedUntil = _world.Now;
        ResumeIfDue();
    }

    /// <summary>Starts a process in a while.</summary>
    internal void ScheduleStart() => _world.After(_random.Next(300, 700) * VirtualTime.Millisecond, Start);

    /// <summary>Gives the node an input now, or at the end of a pause; nothing happens when that process is no more.</summary>
    internal void Input(int boot, Action<ISimNode> input)
    {
        if (boot != Boot || Node is null)
        {
            return;
        }

        if (IsPaused)
        {
            _held.Enqueue(input);
            return;
        }

        Step(input);
        ScheduleFlush();
    }

    /// <summary>Tells <paramref name="told"/> whenever the process ends, however it does.</summary>
    internal void OnDown(Action<SimHost> told) => _toldOfEnd.Add(told);

    /// <summary>Opens a session on the running process; null when it is down.</summary>
    internal IRequestSession? OpenSession(IReplySink sink) => Node?.Open(sink);

    /// <summary>Gives the node an input after what happens now.</summary>
    internal void Post(int boot, Action<ISimNode> input) => _world.After(0, () => Input(boot, input));

    /// <summary>Asks the node for an operator's action; false when it is down, stands still or can't.</summary>
    internal bool TryControl(ControlAction action, SeededRandom random)
    {
        bool begun = false;
        if (Node is not null && !IsPaused)
        {
            Step(node => begun = node.TryControl(action, random));
            ScheduleFlush();
        }

        return begun;
    }

    /// <summary>Flips a bit of a key's value in the node's memory; false when it is down or does not have the key.</summary>
    internal bool TrySpoil(GroupId group, string key)
    {
        bool isSpoiled = Node?.TrySpoil(group, key) ?? false;
        if (isSpoiled)
        {
            _world.Spoiled.Add(group);
        }

        return isSpoiled;
    }

    private void Tick(int boot)
    {
        if (boot != Boot || Node is null)
        {
            return;
        }

        // A paused process misses its ticks: it wakes up to one, with a clock that went on.
        if (!IsPaused)
        {
            _world.Record(TraceKind.Tick, Index);
            Input(boot, _tickInput);
        }

        _world.After(Clock.ToWorld(TickMicros) + _random.Next(200), _tickEvent!);
    }

    private void ResumeIfDue()
    {
        if (IsPaused || Node is null)
        {
            return;
        }

        _world.Record(TraceKind.Resume, Index, _held.Count);
        int boot = Boot;
        while (boot == Boot && _held.TryDequeue(out Action<ISimNode>? input))
        {
            Step(input);
        }

        ScheduleFlush();
    }

    // An engine flushes once for all inputs that it finds in its queue, so sometimes the flush waits for more of them.
    private void ScheduleFlush()
    {
        if (_flushScheduled || Node is null)
        {
            return;
        }

        _flushScheduled = true;
        _world.After(_random.Chance(0.5) ? 0 : _random.Next(200), _flushEvent!);
    }

    private void Flush(int boot)
    {
        if (boot != Boot || Node is null)
        {
            return;
        }

        // The end of a pause, which may come early, schedules another.
        _flushScheduled = false;
        if (IsPaused)
        {
            return;
        }

        Step(static node => node.Flush());
        if (Node is { HasWork: true })
        {
            ScheduleFlush();
        }
    }

    private void Step(Action<ISimNode> step)
    {
        if (Node is not { } node || _world.Violation is not null)
        {
            return;
        }

        _steps++;
        try
        {
            step(node);
        }
        catch (SimulatedCrashException)
        {
            Crash();
            ScheduleStart();
            return;
        }
        catch (Exception e) when (ThrownExceptions.IsInjected(e))
        {
            Kill();
            ScheduleStart();
            return;
        }
        catch (Exception e)
        {
            _world.Fail(e.GetBaseException() is InvariantViolationException ? "a node's own invariants" : "a node never throws", $"n{Index}: {e}");
            return;
        }

        _world.AfterStep(this, node);
        bool knowsMap = node.Map is not null;
        IsKnown |= knowsMap;
        _knewMap |= knowsMap;
        IsReturning = _knewMap && !knowsMap;
        HasLeft |= node.HasLeft;
        if (node.HasStopped)
        {
            Kill();
            ScheduleStart();
        }
    }

    private void Down()
    {
        Node?.Dispose();
        Node = null;
        Exceptions.ThrowAfter(0);
        Boot++;
        _held.Clear();
        _flushScheduled = false;
        _pausedUntil = 0;
        _world.Network.Forget(this);
        _toldOfEnd.ForEach(told => told(this));
    }
}
