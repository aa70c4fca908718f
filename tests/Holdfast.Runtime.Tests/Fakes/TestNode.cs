using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Startup;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>One process of a node: an engine over a directory and the network of a test.</summary>
internal sealed class TestNode : TestMachine, IDiskLanes
{
    public const long WallClockOrigin = 1_700_000_000_000;

    private readonly CrashableDisk _disk;
    private readonly Queue<DiskWork> _work = new();
    private readonly KeyspaceArena _arena = new();
    private readonly Queue<byte[]> _unread = new();
    private readonly Queue<StateLoad> _receivedLoads = new();
    private readonly TestEngines _engines;
    private bool _hasInput;
    private int _steps;
    private int _diskSteps;

    public TestNode(TestNetwork network, CrashableDisk disk, EngineOptions options, ulong seed, long nowMicros, long segmentBytes)
        : base(network, options.Address)
    {
        _disk = disk;
        var random = new SeededRandom(seed);
        RecoveredNode recovered = NodeRecovery.Open(disk, options, _arena, segmentBytes, synced: true, random, new SeededWorkers(count: 2, seed));
        _engines = new TestEngines(this, options, recovered, random, nowMicros);
        Engine = Engines[0];
        Loads = [.. recovered.Loads];
        Engine.StartLoad = _receivedLoads.Enqueue;
        Engine.WhenRemoved = _ => IsRemoved = true;
        ReportDisk();
    }

    /// <summary>Whether the node was told that it has left its cluster.</summary>
    public bool IsRemoved { get; private set; }

    public override Engine Engine { get; }

    /// <summary>The first engine, and any others. Faults of the disk and the network reach only the first.</summary>
    public override Engine[] Engines => _engines.All;

    /// <summary>What the start left to be loaded, and was not yet. Nothing is loaded unless a test says so.</summary>
    public List<StateLoad> Loads { get; }

    /// <summary>While set, received snapshots are not loaded. Otherwise that takes a step.</summary>
    public bool HoldsReceivedLoads { get; set; }

    /// <summary>Whether the engine has started the load of a received snapshot, and it has not run yet.</summary>
    public bool HasReceivedLoad => _receivedLoads.Count > 0;

    /// <summary>The native memory of its keyspaces, without that of loads that are not back yet.</summary>
    public long ArenaBytes => _arena.AllocatedBytes;

    public CrashableDisk Disk => _disk;

    /// <summary>While set, the process stands still; what others send waits for it.</summary>
    public bool IsPaused { get; set; }

    /// <summary>While set, the process read its clock before it stood still, and the network after.</summary>
    public bool StallsBeforeReading { get; set; }

    /// <summary>By how much the wall clock was set forward; back, when negative.</summary>
    public long ClockSetByMs { get; set; }

    /// <summary>While set, disk work waits: the disk hangs.</summary>
    public bool DiskHangs { get; set; }

    /// <summary>How many steps the disk takes for the work that it has.</summary>
    public int StepsPerDiskWork { get; set; } = 1;

    /// <summary>Whether it has something to do now, or asked to be woken by now.</summary>
    public bool IsAwake(long nowMicros) =>
        _hasInput || (_work.Count > 0 && !DiskHangs) || (HasReceivedLoad && !HoldsReceivedLoads) || Engine.NextTickMicros <= nowMicros;

    public override void Receive(ReadOnlySpan<byte> frame, long nowMicros)
    {
        if (IsPaused || _unread.Count > 0)
        {
            _unread.Enqueue(frame.ToArray());
            return;
        }

        _hasInput = true;
        if (!StallsBeforeReading)
        {
            Engine.SetTime(nowMicros);
        }

        Engines[Engine.ReceiverOf(frame, Engines.Length)].Receive(frame);
    }

    public void Submit(DiskLane lane, DiskWork work) => _work.Enqueue(work);

    /// <summary>Loads the next so many shares of its partitions.</summary>
    public void Load(int shares = int.MaxValue)
    {
        foreach (StateLoad load in Loads.Take(shares).ToArray())
        {
            Loads.Remove(load);
            load.Run();
            Engine.Complete(load);
        }
    }

    /// <summary>Tells the engine what is free on the disk.</summary>
    public void ReportDisk() =>
        Array.ForEach(Engines, engine => engine.ReportDisk(new DiskHealth(_disk.FreeBytes, engine.SettledDiskBytes, 0, false)));

    /// <summary>How many steps lie between looks at the disk; none are taken while it is zero.</summary>
    public int StepsALook { get; set; }

    /// <summary>Whether the disk has work that it has not begun.</summary>
    public bool HasDiskWork => _work.Count > 0;

    /// <summary>Runs the disk work that was handed out before the call, then everything that is to be done.</summary>
    public void Step(long nowMicros)
    {
        if (IsPaused)
        {
            return;
        }

        byte[][] unread = [.. _unread];
        _unread.Clear();
        foreach (byte[] frame in unread)
        {
            Receive(frame, nowMicros);
        }

        _hasInput = false;
        _diskSteps = _work.Count == 0 ? 0 : _diskSteps + 1;
        for (int remaining = DiskHangs || _diskSteps % StepsPerDiskWork != 0 ? 0 : _work.Count; remaining > 0; remaining--)
        {
            DiskWork work = _work.Dequeue();
            try
            {
                work.Execute(_disk);
            }
            catch (DiskException failure)
            {
                work.Failure = failure;
            }

            Engine.Complete(work);
        }

        if (!HoldsReceivedLoads && _receivedLoads.TryDequeue(out StateLoad? load))
        {
            load.Run();
            Engine.Complete(load);
        }

        if (StepsALook > 0 && ++_steps % StepsALook == 0)
        {
            ReportDisk();
        }

        long unixMs = WallClockOrigin + ClockSetByMs + (nowMicros / 1_000);
        _engines.StepOthers(nowMicros, unixMs);
        Engine.SetTime(nowMicros);
        Engine.SetWallClock(unixMs);
        Engine.Tick(nowMicros);
        do
        {
            Engine.Flush();
        }
        while (Engine.HasWork && !TakesOneTurn);

        Engine.SubmitLog();
    }

    /// <summary>Whether a step is one turn of the engine, even if that leaves work.</summary>
    public bool TakesOneTurn { get; set; }

    /// <summary>Who leads a partition as this node sees it; null when it knows no leader.</summary>
    public uint? LeaderOf(int partition)
    {
        IReadOnlyList<PartitionView> partitions = Engine.View.Current.Partitions;
        return partition < partitions.Count ? partitions[partition].Leader : null;
    }
}
