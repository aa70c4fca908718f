using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime;

namespace Holdfast.Simulation;

/// <summary>Runs one seed from the start of its world to the last check.</summary>
public sealed class SeedRunner : IDisposable
{
    private const int MostWaiting = 3;

    private readonly SimulationOptions _options;
    private readonly World _world;
    private readonly History _history = new();
    private readonly FaultPlan _plan;
    private readonly List<SimClient> _clients = [];
    private readonly List<PartitionWatch> _watches = [];
    private readonly List<ISideWork> _sides = [];
    private readonly MergedRounds _rounds = new();
    private Resizer? _resizer;

    private SeedRunner(ulong seed, SimulationOptions options, ISimNodeFactory factory)
    {
        _options = options;
        _world = new World(seed, options.World, factory);

        // Before an upgrade has finished, a limit doesn't abort a transaction, and there are no indexes. No slot moves either.
        bool mayUpgrade = _world.Limits is null && !options.World.HasSearch && (!options.World.HasResizes || seed % 8 == 0);
        IReadOnlyCollection<FaultKind> faults = mayUpgrade ? options.Faults : [.. options.Faults.Except([FaultKind.Upgrade])];
        _plan = new FaultPlan(_world, faults, _world.Random.Fork());
        WatchAll(_world);
        _world.Invariants.Add(_rounds);
        _world.Invariants.Add(_world.LogReads);
    }

    /// <summary>Runs a seed. The result is a function of the arguments alone.</summary>
    public static SeedResult Run(ulong seed, SimulationOptions options, ISimNodeFactory factory)
    {
        if (options.World.HasStandby)
        {
            return StandbyRunner.Run(seed, options, factory);
        }

        using SeedRunner runner = new(seed, options, factory);
        return runner.Run();
    }

    /// <inheritdoc/>
    public void Dispose() => _world.Dispose();

    /// <summary>Has all invariants of replicas checked after each step of a world.</summary>
    public static void WatchAll(World world)
    {
        world.Invariants.Add(new OneCluster());
        world.Invariants.Add(new ElectionSafety());
        world.Invariants.Add(new NothingGoesBack());
        world.Invariants.Add(new CommittedEntriesStay());
        world.Invariants.Add(new LearnersFollowTheCommit());
        world.Invariants.Add(new EqualStates());
        world.Invariants.Add(new LevelsInOrder());
        world.Invariants.Add(new EndedTransactionsStayOver());
    }

    private bool HasDoneEnough =>
        _history.Operations.Count >= _options.MinOperations && 2 * _history.Acknowledged >= _history.Operations.Count;

    private SeedResult Run()
    {
        _plan.Prepare();
        _world.StartFounders();
        AddClients();
        AddWatches();
        AddSideWork();
        _world.Run(_options.WarmUpMicros);
        _plan.Begin();
        _world.Run(_options.WarmUpMicros + _options.FaultMicros);
        _plan.Calm();
        _world.Run(_world.Now + _options.SettleMicros);
        CheckCalm();
        LinearizabilityResult order = CheckHistory();
        string? wrongTime = DeadlineBound.WrongTime(_world);
        Expect("one wrong clock moves no time", wrongTime is null, () => wrongTime!);
        return Result(order);
    }

    private void AddClients()
    {
        for (int i = 0; i < _options.Clients; i++)
        {
            bool hasCollections = _options.World.HasCollections;
            MixedWorkload workload = new(i, _world.Factory.KeepsDeadlines, Repetitions, hasCollections, _world.Random.Fork())
            {
                SpreadShare = _options.World.HasBursts ? 0.7 : 0,

                // A cut that a fault keeps its client from ending stops all moves for the rest of the run.
                TakesCuts = !_options.World.HasResizes || (_world.Seed % 3 == 0 && i % 2 == 0),
            };
            Add(new SimClient(_world, _history, i, workload, _world.Random.Fork()));
        }
    }

    private void AddWatches()
    {
        for (int i = _watches.Count; i < _world.Layout.Partitions && _world.Factory.TellsChanges; i++)
        {
            PartitionWatch watch = new(_world, new PartitionId((uint)i), _world.Random.Fork());
            _watches.Add(watch);
            watch.Start();
        }
    }

    private void AddSideWork()
    {
        if (_options.World.HasEviction)
        {
            _sides.Add(new CacheTraffic(_world, Repetitions));
        }

        if (_options.World.HasLocks)
        {
            _sides.Add(new LockFight(_world));
        }

        if (_world.Limits is { } limits)
        {
            // These clients delete large lists, so they must end before a cache checks that it is full.
            _sides.Insert(_options.World.HasEviction ? 0 : _sides.Count, new LimitTraffic(_world, limits));
            _sides.Add(new BudgetPressure(_world));
        }

        if (_options.World.HasStreams)
        {
            _sides.Add(new StreamTraffic(_world, Repetitions));
        }

        if (_options.World.HasPipelines)
        {
            _sides.Add(new PipelineTraffic(_world, _plan));
        }

        if (_options.World.HasEtcd)
        {
            _sides.Add(new EtcdTraffic(_world));
        }

        if (_options.World.HasClaims)
        {
            _sides.Add(new ClaimTraffic(_world));
        }

        if (_options.World.HasSearch)
        {
            _sides.Add(new SearchTraffic(_world));
        }

        if (_options.World.HasResizes)
        {
            AddResizes();
        }

        _sides.ForEach(side => side.Start());
    }

    private void AddResizes()
    {
        _world.Invariants.Add(new SlotOwnership());
        _sides.Add(_resizer = new Resizer(_world, _plan, onNewLayout: AddWatches));
        if (_world.KeepsAllHistory)
        {
            _sides.Add(new ClusterWatch(_world));
        }

        if (!_options.World.HasEviction)
        {
            _sides.Add(new Census(_world));
        }
    }

    // A token holds for ten minutes by the time of the partition, which most clocks at once can move by days: then it promises nothing.
    // A session that is forgotten refuses.
    private Repetition[] Repetitions => !_world.Factory.KnowsRepetition ? []
        : _plan.Includes(FaultKind.MajorityClockJump) ? [Repetition.Session]
        : [Repetition.Session, Repetition.Token];

    private void Add(SimClient client)
    {
        _clients.Add(client);
        client.Start();
    }

    /// <summary>Once all is healed and settled, every operation is done, then every replica has the same state, and every key can be read.</summary>
    private void CheckCalm()
    {
        long calm = _world.Now;
        long settled = _options.World.IsHealthy ? _options.WarmUpMicros : calm;
        Expect(
            "clients make progress in calm",
            _world.RunUntil(() => HasDoneEnough && _world.Now > calm + VirtualTime.Second, calm + (20 * VirtualTime.Second)),
            () => $"{_history.Acknowledged} of {_history.Operations.Count} operations acknowledged\n{ExplainNodes()}");
        _clients.ForEach(c => c.Stop());
        _world.RunUntil(() => _clients.TrueForAll(c => c.IsIdle), _world.Now + (8 * VirtualTime.Second));
        Expect(Resizer.EndRule, _resizer?.Finish(_options.MendMicros) != false, () => $"{_resizer}\n{ExplainNodes()}");
        Expect(
            "all nodes and replicas are in their places in calm",
            !_world.Factory.Supports(FaultKind.ReplicaMove) || _world.RunUntil(() => Membership.Missing(_world) is null, _world.Now + _options.MendMicros, every: 100 * VirtualTime.Millisecond),
            () => $"{Membership.Missing(_world)}\n{ExplainNodes()}");

        _sides.ForEach(side => side.End());

        // Until then, a write that its client has given up may still be queued, and would take effect after the last reads.
        Expect(
            "large work ends in calm",
            _world.RunUntil(
                () => !_world.Hosts.Any(PostponesTimeouts), _world.Now + _options.MendMicros, every: 100 * VirtualTime.Millisecond),
            ExplainNodes);
        CheckWaiting();
        string[] keys = _history.Operations.SelectMany(KeysToRead).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToArray();
        SimClient reader = new(_world, _history, _options.Clients, new ReadEach(_options.Clients, keys), _world.Random.Fork());
        Add(reader);
        Expect(
            "every key can be read in calm",
            _world.RunUntil(() => reader.IsIdle, _world.Now + (20 * VirtualTime.Second)),
            () => $"the reader of {keys.Length} keys did not come to its end");
        ClientOperation? failed = _history.Operations.FirstOrDefault(o =>
            o.InvokedAt >= settled && o.Outcome is OperationOutcome.Unknown or OperationOutcome.NotApplied && !EndedWithItsSession(o) && !MayBeRefused(o));
        Expect("every operation is done in calm", failed is null, () => $"{failed}");
        _watches.ForEach(watch => watch.AskForEnd());
        Expect(
            "every change is told in calm",
            _world.RunUntil(() => _watches.TrueForAll(watch => watch.Position >= watch.End), _world.Now + (10 * VirtualTime.Second)),
            () => string.Join(", ", _watches.Select(watch => $"partition {watch.Partition}: {watch.Position} of {watch.End}")));
        _watches.ForEach(watch => watch.Stop());
        Expect(
            "replicas converge in calm",
            _world.RunUntil(() => Convergence.Missing(_world) is null, _world.Now + _options.ConvergeMicros),
            () => Convergence.Missing(_world)!);
    }

    private static bool PostponesTimeouts(SimHost host) =>
        host.Node?.Engines.OfType<Engine>().Any(static engine => engine.PostponesTimeouts) == true;

    private string ExplainNodes() => string.Join('\n', _world.Hosts.Where(host => host.Node is not null).Select(host => $"n{host.Index}: {host.Node!.Explanation}"));

    /// <summary>Whoever waits for an element gets one, though others have gone that were to take some.</summary>
    private void CheckWaiting()
    {
        if (!_options.World.HasCollections)
        {
            return;
        }

        string queue = CollectionKeys.Queues[0];
        int last = _options.Clients + MostWaiting + 1;
        SimClient drain = new(_world, _history, last + 2, new DrainQueue(last + 2, queue), _world.Random.Fork());
        Add(drain);
        _world.RunUntil(() => drain.IsIdle, _world.Now + (20 * VirtualTime.Second));
        Add(new SimClient(_world, _history, last + 1, new LastWait(last + 1, queue) { SkipsItsTurn = true }, _world.Random.Fork()));
        _world.Run(_world.Now + (100 * VirtualTime.Millisecond));
        SimClient[] waiting = [.. Enumerable.Range(_options.Clients + 1, MostWaiting).Select(i => new SimClient(_world, _history, i, new LastWait(i, queue), _world.Random.Fork()))];
        Array.ForEach(waiting, Add);
        _world.Run(_world.Now + (200 * VirtualTime.Millisecond));
        Add(new SimClient(_world, _history, last, new AddLast(last, queue, MostWaiting), _world.Random.Fork()));
        Expect(
            "who waits for an element gets one in calm",
            _world.RunUntil(() => Array.TrueForAll(waiting, client => client.IsIdle), _world.Now + (5 * VirtualTime.Second)),
            () => string.Join('\n', _history.Operations.TakeLast(8)));
    }

    // A bank is read as a whole, by its log.
    private static IEnumerable<string> KeysToRead(ClientOperation operation) =>
        CollectionKeys.Has(operation.Key) ? CollectionKeys.AllLike(operation.Key) :
        SharedKeys.IsBank(operation.Key) ? operation.Operation == Operation.List ? [] : [operation.Key] : operation.TakenApart().Select(part => part.Key);

    /// <summary>
    /// A client that abandoned an attempt can't learn its outcome without the session. Sessions expire when most clocks jump, and some
    /// clients deliberately use a session that they never opened, which the partition must refuse.
    /// A session also stays behind when its keys move.
    /// </summary>
    private bool EndedWithItsSession(ClientOperation operation) =>
        (operation.Fault == FaultCode.SessionExpired && (_world.ClocksLostAt != long.MaxValue || operation.InUnknownSession))
        || operation is { Fault: FaultCode.Moved, Repetition: Repetition.Session, Doubts: > 0 };

    // Not all nodes may know the newest operations, and a batch over partitions waits for a level that is about to begin. A moment is lost when a leader goes back to its place, and who waits there for elements has to ask the next one.
    // So has one who waits at a node that has left the cluster, when its process ends.
    private bool MayBeRefused(ClientOperation operation) =>
        operation.Fault == FaultCode.SnapshotGone
        || (operation.Fault == FaultCode.Moved && _world.SkipsDrains)
        || (_world.Limits is not null && operation.Fault is FaultCode.ValueTooLarge or FaultCode.InvalidArgument)
        || operation is { Operation: Operation.Await, Fault: FaultCode.NoLeader }
        || _clients.Exists(client => client.WaitsAtLeftNodes.Contains(operation))
        || ((operation.Fault is FaultCode.CrossSlot or FaultCode.Unsupported || (CollectionKeys.Has(operation.Key) && operation is { Operation: Operation.Batch, Fault: FaultCode.Timeout })) && _plan.Includes(FaultKind.Upgrade));

    private void Expect(string rule, bool holds, Func<string> explanation)
    {
        if (!holds && _world.Violation is null)
        {
            _world.Fail(rule, explanation());
        }
    }

    private LinearizabilityResult CheckHistory()
    {
        WatchedPartition[] watches = [.. _watches.Select(watch => watch.Told)];
        foreach (ISideWork side in _sides.TakeWhile(_ => _world.Violation is null))
        {
            side.Check(watches);
        }

        if (HistoryCheck.FirstBroken(_history.Operations, watches, !_world.KeepsAllHistory, _options.Clients) is { } broken)
        {
            _world.Fail(broken.Rule, broken.Broken);
        }

        LinearizabilityResult ofCollections = CheckCollections();
        ClientOperation? taken = _history.Operations.FirstOrDefault(o =>
            o.InUnknownSession && o.Outcome is OperationOutcome.Done or OperationOutcome.Refused);
        Expect("a session that never began is not taken for new", taken is null, () => $"{taken}");

        IEnumerable<ClientOperation> registers = _history.Operations.Where(o => SharedKeys.IsRegister(o.Key)).TakenApart();
        LinearizabilityResult result = LinearizabilityChecker.Check(ToSearch(registers));
        if (result.Broken is not null)
        {
            _world.Fail("linearizability", result.Broken);
        }

        return result with { Undecided = [.. result.Undecided, .. ofCollections.Undecided], Ended = result.Ended + ofCollections.Ended };
    }

    private LinearizabilityResult CheckCollections()
    {
        ClientOperation[] history = [.. _history.Operations.Where(o => CollectionKeys.Has(o.Key))];
        foreach (string queue in CollectionKeys.Queues)
        {
            string? lost = QueueOrder.Check(queue, [.. history.Where(o => o.Key == queue)], _options.Clients);
            Expect(nameof(QueueOrder), lost is null, () => lost!);
        }

        string? wentBack = RevisionOrder.Check(history.Where(o => o.Operation == Operation.Query));
        Expect(nameof(RevisionOrder), wentBack is null, () => wentBack!);
        LinearizabilityResult result = LinearizabilityChecker.CheckCollections(ToSearch(history));
        Expect("linearizability of collections", result.Broken is null, () => result.Broken!);
        return result;
    }

    /// <summary>Only the first violation is reported, and the search for an order takes longest in a history that has none.</summary>
    private IEnumerable<ClientOperation> ToSearch(IEnumerable<ClientOperation> history) =>
        _world.Violation is null
            ? DeadlineBound.Apply(history, _world.ClocksLostAt, _world.Hosts.Min(host => host.Clock.EarliestReading))
            : [];

    private SeedResult Result(LinearizabilityResult order) => new()
    {
        Seed = _world.Seed,
        Nodes = _world.Founders.Count,
        Invoked = _history.Operations.Count,
        Acknowledged = _history.Acknowledged,
        NotApplied = _history.Count(OperationOutcome.NotApplied),
        Unknown = _history.Count(OperationOutcome.Unknown),
        Faults = _world.Faults,
        Work = WorkCounts.Of(_history.Operations, _watches, _sides, _rounds, _world.LogReads),
        Ended = order.Ended,
        Undecided = order.Undecided,
        VirtualMicros = _world.Now,
        TraceHash = _world.Trace.Hash,
        Violation = _world.Violation,
        Report = _world.Violation?.Report(_world.Trace) ?? "",
    };
}
