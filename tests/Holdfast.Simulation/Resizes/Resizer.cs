using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>An operator who keeps splitting and merging the cluster, changes the goal midway, and pauses (docs/adr/0085).</summary>
/// <param name="world">The cluster.</param>
/// <param name="plan">The faults, some of which are timed for moves.</param>
/// <param name="onNewLayout">Called after <see cref="World.Layout"/> has changed.</param>
internal sealed class Resizer(World world, FaultPlan plan, Action onNewLayout) : ISideWork
{
    public const string EndRule = "a resize ends in calm";
    public const string NoErrorRule = "a healthy cluster shows clients no moved slots";

    /// <summary>How often clients learn the layout.</summary>
    public const long LayoutPollMicros = 5 * VirtualTime.Millisecond;

    private const int MaxPartitions = 5;

    /// <summary>Less than some of the clients' keys hold.</summary>
    private const int SmallSlotBytes = 200;

    private const long RetryMicros = 500 * VirtualTime.Millisecond;

    private static readonly TransportLane[] MapLanes = [TransportLane.Liveness, TransportLane.Entries, TransportLane.Bulk];

    private readonly SeededRandom _random = world.Random.Fork();
    private readonly WorkCounts _work = new();
    private int _wanted = world.FirstPartitions;
    private int _reached = world.FirstPartitions;
    private string _lastRefusal = "";
    private bool _isFinishing;

    /// <summary>The newest layout that any engine knows; null if none knows one.</summary>
    public static SlotLayout? NewestLayout(IEnumerable<SimHost> hosts) => LayoutsOf(hosts).OfType<SlotLayout>().MaxBy(AgeOf);

    /// <inheritdoc/>
    public void Start()
    {
        PollLayout();
        world.After(VirtualTime.Second, ChangeGoal);
    }

    /// <summary>Requests a last resize, and lets time pass until it has ended everywhere; false if that takes too long.</summary>
    public bool Finish(long timeoutMicros)
    {
        _isFinishing = true;
        long deadline = world.Now + timeoutMicros;

        // An earlier request may still be queued at a node, and would replace the last one.
        world.Run(world.Now + RetryMicros + RetryMicros);
        return SendUntilAccepted(() => new PlacementChange { Kind = PlacementChangeKind.Resume }, deadline)
            && SendUntilAccepted(() => new PlacementChange { Kind = PlacementChangeKind.Resize, Partitions = _wanted }, deadline)
            && world.RunUntil(IsFinishedEverywhere, deadline);
    }

    /// <inheritdoc/>
    public void End()
    {
        // The resize must end before the cluster's members are checked, which is what Finish is for.
    }

    /// <inheritdoc/>
    public void Check(IReadOnlyList<WatchedPartition> watches) => world.Expect(nameof(SlotOwnership), SlotOwnership.FindLeftOver(world));

    /// <inheritdoc/>
    public void Count(WorkCounts work)
    {
        work.Add(_work);
        work.Add(WorkKind.SlotMove, world.Layout.Version);
    }

    /// <inheritdoc/>
    public override string ToString() =>
        $"{_wanted} partitions are wanted, and after {world.Layout.Version} moves the slots are at "
        + string.Join(", ", world.Layout.Runs.Select(run => $"{run.Slots.First}..{run.Slots.Last}: {run.Owner}"))
        + $"; in progress: {world.Layout.Move}; last refusal: {_lastRefusal}";

    private static IEnumerable<SlotLayout?> LayoutsOf(IEnumerable<SimHost> hosts) =>
        hosts.Where(host => host.Node is { HasStopped: false }).SelectMany(host => host.Node!.Engines).Select(engine => engine.Layout);

    private static (uint Version, bool IsMoving, int Partitions) AgeOf(SlotLayout layout) =>
        (layout.Version, layout.Move is not null, layout.Partitions);

    private static bool HasEvenRanges(SlotLayout layout, int partitions) =>
        layout.Move is null && layout.Runs.Count == partitions && layout.Runs.SequenceEqual(new SlotLayout(partitions).Runs);

    private bool IsFinishedEverywhere() => HasEvenRanges(world.Layout, _wanted)
        && LayoutsOf(UpHosts()).All(layout => layout is not null && AgeOf(layout) == AgeOf(world.Layout));

    private void PollLayout()
    {
        if (NewestLayout(world.Hosts) is { } newest && AgeOf(newest).CompareTo(AgeOf(world.Layout)) > 0)
        {
            world.Layout = newest;
            world.Record(TraceKind.Heal, -1, newest.Version, note: ToString());
            onNewLayout();
            if (newest.Move is not null && _random.Chance(0.5))
            {
                world.After(_random.Next(_random.Chance(0.7) ? 10_000 : 100_000), plan.Inject);
            }
            else if (newest.Move is null && _random.Chance(0.2) && plan.Allows(FaultKind.Clog))
            {
                DelayOneHost();
            }

            if (_reached != _wanted && HasEvenRanges(newest, _wanted))
            {
                _work.Add(_wanted > _reached ? WorkKind.Split : WorkKind.Merge, 1);
                _reached = _wanted;
            }
        }

        world.After(LayoutPollMicros, PollLayout);
    }

    /// <summary>Makes a host miss the next moves while its requests still pass, or delays its requests past these moves.</summary>
    private void DelayOneHost()
    {
        (int host, long delayMicros) = (_random.Next(world.Hosts.Count), _random.Next(20_000, 250_000));
        LinkFault[] faults = _random.Chance(0.6)
            ? [.. MapLanes.Select(lane => new LinkFault((_, to) => to == host, Cuts: false, delayMicros, lane))]
            : [new LinkFault((from, _) => from == host, Cuts: false, delayMicros, TransportLane.Requests)];
        world.Count(FaultKind.Clog);
        Array.ForEach(faults, world.Network.Add);
        world.After(delayMicros, () => Array.ForEach(faults, world.Network.Remove));
    }

    private void ChangeGoal()
    {
        if (_isFinishing)
        {
            return;
        }

        bool hasEnded = HasEvenRanges(world.Layout, _wanted);
        if (hasEnded || _random.Chance(0.2))
        {
            _work.Add(WorkKind.ResizeReplaced, hasEnded ? 0 : 1);
            _wanted = _wanted > 1 && _random.Chance(0.4) ? 1 : 1 + _random.Next(MaxPartitions);
            long? maxSlotBytes = _random.Chance(0.1) ? SmallSlotBytes : null;
            Send(new PlacementChange { Kind = PlacementChangeKind.Resize, Partitions = _wanted, MaxSlotBytes = maxSlotBytes });
        }
        else if (_random.Chance(0.1))
        {
            Send(new PlacementChange { Kind = PlacementChangeKind.Pause });
            world.After(_random.Next(300_000), () => Send(new PlacementChange { Kind = PlacementChangeKind.Resume }));
        }
        else
        {
            // Either request may have been lost.
            Send(new PlacementChange { Kind = PlacementChangeKind.Resume });
            Send(new PlacementChange { Kind = PlacementChangeKind.Resize, Partitions = _wanted });
        }

        world.After(_random.Next(50_000, 1_000_000), ChangeGoal);
    }

    private bool SendUntilAccepted(Func<PlacementChange> change, long deadline)
    {
        bool isAccepted = false;
        while (!isAccepted && world.Now < deadline && world.Violation is null)
        {
            Send(change(), () => isAccepted = true);
            world.RunUntil(() => isAccepted, world.Now + RetryMicros);
        }

        return isAccepted;
    }

    private void Send(PlacementChange change, Action? onAccepted = null)
    {
        if (UpHosts() is not { Length: > 0 } up)
        {
            return;
        }

        var request = new Request
        {
            Operation = Operation.Place,
            Id = 1,
            TimeoutMs = (uint)(RetryMicros / VirtualTime.Millisecond),
            Value = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange),
        };
        SingleRequest.Send(world, _random.Pick(up), latency: 100, request, (in Reply reply) =>
        {
            if (reply.Fault == FaultCode.None)
            {
                onAccepted?.Invoke();
            }
            else
            {
                _lastRefusal = Encoding.UTF8.GetString(reply.Payload);
                if (change.Partitions == _wanted && _lastRefusal.Contains("--max-memory", StringComparison.Ordinal))
                {
                    // A full cache doesn't fit into every layout.
                    _wanted = (_wanted % MaxPartitions) + 1;
                }
            }
        });
    }

    private SimHost[] UpHosts() => [.. world.Hosts.Where(host => host is { Node: not null, IsKnown: true, HasLeft: false })];
}
