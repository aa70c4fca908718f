using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Drafts.Remote;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.PubSub;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>What the parts of an engine's <see cref="ScriptRunner"/> share.</summary>
internal sealed class ScriptServices
{
    private ulong _lastRound;

    public required EngineOptions Options { get; init; }

    public required RoutingTable Table { get; init; }

    public required ClusterClock Clock { get; init; }

    /// <summary>Shared with the transaction coordinator.</summary>
    public required PartitionAvailability Availability { get; init; }

    /// <summary>Shared with the transaction coordinator.</summary>
    public required RequestAges Ages { get; init; }

    public required SeededRandom Random { get; init; }

    public required RequestCounts Counts { get; init; }

    /// <inheritdoc cref="RequestPathSetup.ScratchLevel"/>
    public required Func<uint> FeatureLevel { get; init; }

    /// <summary>Creates an empty keyspace for copies.</summary>
    public required Func<KeyspaceState> NewScratch { get; init; }

    public required ScriptRequests Requests { get; init; }

    public required CommitPublisher Publisher { get; init; }

    /// <summary>Forwarded scripts to be routed again, because this engine no longer leads their partition.</summary>
    public Queue<PendingRequest> Misplaced { get; } = new();

    /// <summary>Calls into other parts of the engine, which must happen outside the rounds' exception boundary.</summary>
    public Queue<Action> Callbacks { get; } = new();

    public ScratchPool Scratch { get; } = new();

    public LongWorkScheduler Scheduler => Table.Scheduler;

    public StalledCalls Stalled => field ??= new StalledCalls(this);

    public GivenSlots Given => field ??= new GivenSlots(Table);

    public OversizedScripts Oversized => field ??= new OversizedScripts(this);

    public LeaderMemory LeaderMemory => field ??= new LeaderMemory(Options);

    public RoundLimits Limits => field ??= new RoundLimits(Options.Budget);

    /// <summary>The bytes of the commits and results of the rounds that wait for their outcome.</summary>
    public long OutputBytes { get; set; }

    /// <summary>The part of <see cref="OutputBytes"/> whose commits wait in the queue for other nodes.</summary>
    public long QueuedOutputBytes { get; set; }

    /// <summary>The engine's time.</summary>
    public long NowMicros { get; set; }

    public Incidents Incidents => Counts.Incidents;

    public NodeId Self => Options.Self;

    public static ScriptServices Of(
        RequestPathSetup setup, IRequestRouter router, CommitPublisher publisher, PartitionAvailability availability) => new()
        {
            Options = setup.Options,
            Table = setup.Table,
            Clock = setup.WallClock,
            Availability = availability,
            Ages = new RequestAges(setup.WallClock, setup.Options.Self, setup.Outbox?.Sender.Number ?? 0),
            Random = setup.Random,
            Counts = setup.Counts,
            FeatureLevel = () => setup.ScratchLevel,
            NewScratch = setup.NewScratch,
            Requests = new ScriptRequests(router),
            Publisher = publisher,
        };

    /// <summary>The number of a round that starts now.</summary>
    public ulong NextRound() => ++_lastRound;

    public Slot SlotOf(ReadOnlySpan<byte> key) => SlotHash.Of(key, Table.PartitionBy);

    public PartitionId PartitionOf(Slot slot) => Table.Layout!.PartitionOf(slot);

    /// <summary>Has a partition's leader confirm that it still has a quorum.</summary>
    public void ConfirmQuorum(PartitionId partition, long deadlineMicros, ReplyHandler onReply) =>
        Send(new Request { Operation = Operation.ReadIndex, Partition = partition }, deadlineMicros, onReply);

    /// <summary>See <see cref="ScriptRequests.Add"/>.</summary>
    public void Send(
        Request request, long deadlineMicros, ReplyHandler onReply, bool isQueued = false, Action<PooledBuffer>? writeValue = null)
    {
        request.TimeoutMs = (uint)Math.Max(1, (Table.Deadlines.Extend(deadlineMicros, Table.Deadlines.Leaderless) - NowMicros) / 1_000);
        Requests.Add(request, isQueued, onReply, writeValue);
    }
}
