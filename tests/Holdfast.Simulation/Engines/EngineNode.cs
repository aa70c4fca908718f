using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Runtime.Groups;
using Holdfast.Runtime.Recovery;
using Holdfast.Runtime.SystemGroup;
using Holdfast.Storage;
using Holdfast.Wire.Control;
using Replica = Holdfast.Runtime.Groups.Replica;

namespace Holdfast.Simulation;

/// <summary>The real engine as a node of the world.</summary>
public sealed class EngineNode : ISimNode
{
    private const long LookMicros = 500 * VirtualTime.Millisecond;

    /// <summary>As long as a server answers what is under way when it stops.</summary>
    private const long StopMicros = 3_500 * VirtualTime.Millisecond;

    private readonly Engine? _engine;
    private readonly SimClock _clock;
    private readonly IDisk _disk;
    private readonly bool _hasOlderCopy;
    private readonly bool _appliesAlone;
    private readonly SeededRandom _random;
    private long _nextLookMicros;
    private long _leavesByMicros;
    private readonly List<Replica> _candidates = [];
    private readonly MapReader _maps = new();
    private readonly GroupReader _groups = new();

    /// <summary>Starts an engine on what the disk holds. One that refuses to start is a node that has stopped.</summary>
    public EngineNode(NodeEnvironment environment, EngineOptions options, long segmentBytes)
    {
        var arena = new KeyspaceArena();
        _clock = environment.Clock;
        _disk = environment.Disk;
        _hasOlderCopy = environment.HasOlderCopy;
        _appliesAlone = environment.Bug == PlantedBug.AppliesAlone;
        _random = environment.Random;
        try
        {
            RefuseNewer(environment);

            // A wiped node that got its old incarnation back passes for the one that it was: the bug that identity is there to prevent.
            SeededRandom incarnations = environment.Bug == PlantedBug.WipedReplicaVotes ? new SeededRandom(environment.Id.Value + 1) : environment.Random;
            ulong moment = (ulong)environment.Clock.MonotonicMicros;
            var workers = new Tests.Shared.SeededWorkers(count: 1 + (int)(moment % 3), seed: moment);
            RecoveredNode recovered = NodeRecovery.Open(environment.Disk, options, arena, segmentBytes, synced: true, incarnations, workers);
            HasBegunAnew = recovered.Damage is not null;
            if (environment.Bug == PlantedBug.ForgetsVote)
            {
                foreach (RecoveredGroup group in recovered.Groups.Values)
                {
                    group.HardState = group.HardState with { Vote = null };
                }
            }

            _engine = new Engine(options, recovered, arena, TransportOf(environment), environment.Lanes, environment.Random, environment.Clock.MonotonicMicros)
            {
                WhenRemoved = _ => Leave(),
            };
        }
        catch (NodeStoppedException reason)
        {
            arena.Dispose();
            Stop(reason);
        }
    }

    /// <inheritdoc/>
    public bool HasStopped { get; private set; }

    /// <inheritdoc/>
    public bool HasLeft { get; private set; }

    /// <inheritdoc/>
    public bool HasBegunAnew { get; }

    /// <inheritdoc/>
    public MapFacts? Map => HasStopped ? null : _maps.Read(_engine!);

    /// <inheritdoc/>
    public string Explanation => HasStopped ? "" : MapReader.Explain(_engine!.BuildView());

    /// <inheritdoc/>
    public long? UnixMs => HasStopped ? 0 : _engine!.ClusterMs;

    /// <inheritdoc/>
    public ulong Cluster => HasStopped ? 0 : _engine!.ClusterTag;

    /// <inheritdoc/>
    public long UsedBytes => HasStopped ? 0 : _engine!.UsedMemoryBytes;

    /// <inheritdoc/>
    public bool HasWork => !HasStopped && _engine!.HasWork;

    /// <inheritdoc/>
    public void OnTick(long nowMicros) => Run(engine =>
    {
        engine.SetTime(nowMicros);
        engine.SetWallClock(_clock.WallMicros / VirtualTime.Millisecond);
        if (nowMicros >= _nextLookMicros)
        {
            _nextLookMicros = nowMicros + LookMicros;
            engine.ReportDisk(new DiskHealth(_disk.FreeBytes, engine.SettledDiskBytes, 0, false));
        }

        engine.Tick(nowMicros);
        HasStopped = HasLeft && (engine.IsQuiet || nowMicros >= _leavesByMicros);
        foreach (Replica replica in engine.Replicas)
        {
            ApplyAlone(replica);
            Invariant.Require(replica.Raft.Contradiction is null, $"group {replica.Group}: nodes keep what they promised; {replica.Raft.Contradiction}");
        }
    });

    /// <inheritdoc/>
    public void OnFrame(TransportLane lane, ReadOnlySpan<byte> frame)
    {
        if (HasStopped)
        {
            return;
        }

        try
        {
            _engine!.Receive(frame);
        }
        catch (NodeStoppedException reason)
        {
            Stop(reason);
        }
    }

    /// <inheritdoc/>
    public void OnPeerConnection(PeerHandle peer, TransportLane lane, bool isUp) => Run(engine =>
    {
        if (isUp)
        {
            engine.PeerConnected(peer, lane);
        }
        else
        {
            engine.PeerDisconnected(peer, lane);
        }
    });

    /// <inheritdoc/>
    public void OnPeerEnded(PeerHandle peer, TransportLane lane) => Run(engine => engine.PeerEnded(peer, lane));

    /// <inheritdoc/>
    public void OnDiskWorkDone(DiskWork work) => Run(engine => engine.Complete(work));

    /// <inheritdoc/>
    public IRequestSession Open(IReplySink sink) => _engine is { } engine ? engine.Open(sink) : new DeafSession();

    /// <inheritdoc/>
    public void Flush() => Run(engine =>
    {
        engine.SetTime(_clock.MonotonicMicros);
        engine.Flush();
        engine.SubmitLog();
    });

    /// <inheritdoc/>
    public bool TryControl(ControlAction action, SeededRandom random)
    {
        if (HasStopped)
        {
            return false;
        }

        switch (action)
        {
            case ControlAction.MoveReplica:
                return _engine!.TryMoveSome(random);
            case ControlAction.DrainNode:
                return _engine!.TryChangeSome(PlacementChangeKind.DrainNode, random);
            case ControlAction.KeepNode:
                return _engine!.TryChangeSome(PlacementChangeKind.KeepNode, random);
            case ControlAction.RemoveNode:
                return _engine!.TryChangeSome(PlacementChangeKind.RemoveNode, random);
            default:
                break;
        }

        _candidates.Clear();
        _candidates.AddRange(_engine!.Replicas.Where(replica => action == ControlAction.ForceSnapshot || replica.IsLeader));
        if (_candidates.Count == 0)
        {
            return false;
        }

        Replica chosen = _candidates[random.Next(_candidates.Count)];
        switch (action)
        {
            case ControlAction.ForceSnapshot:
                _engine.ForceSnapshot(chosen);
                return true;
            case ControlAction.TransferLeadership:
                ReplicaId[] others = [.. chosen.Raft.Configuration.Voters.Where(voter => voter != chosen.Raft.Id)];
                return others.Length > 0 && _engine.TryTransfer(chosen, others[random.Next(others.Length)]);
            default:
                return TryChangeMembers(chosen, random);
        }
    }

    /// <inheritdoc/>
    public bool TrySpoil(GroupId group, string key)
    {
        byte[] bytes = Encoding.Latin1.GetBytes(key);
        if (HasStopped
            || _engine!.FindReplica(group) is not PartitionReplica { IsSound: true, Machine.State: var state }
            || !state.TryGet(SlotHash.Of(bytes), bytes, out ValueView value))
        {
            return false;
        }

        Unsafe.AsRef(in MemoryMarshal.GetReference(value.Value)) ^= 1;
        return true;
    }

    /// <inheritdoc/>
    public void ReadGroups(List<GroupFacts> groups)
    {
        if (!HasStopped)
        {
            _groups.Read(_engine!, groups);
        }
    }

    /// <inheritdoc/>
    public bool TryReadEntry(GroupId group, LogIndex index, out EntryFacts entry)
    {
        entry = default;
        if (HasStopped || _engine!.FindReplica(group)?.Raft is not { } raft || index < raft.FirstIndex || index > raft.LastIndex)
        {
            return false;
        }

        Entry found = raft.EntriesFrom(index).Span[0];
        CommandKind kind = KindOf(group, found);
        uint level = group.IsSystem && found.Kind == EntryKind.Command ? LevelOf(SystemCommand.Parser.ParseFrom(found.Data.Span)) : LevelOf(kind);
        TransactionId finishes = kind == CommandKind.Finish && StoredNames.TryFindStep(found.Data.Span, out _, out TransactionBody step) ? step.Id : default;
        entry = new EntryFacts(found.Id.Term, Crc32C.Compute(found.Data.Span, (uint)found.Kind), level, kind == CommandKind.Decide, finishes);
        return true;
    }

    /// <inheritdoc/>
    public void Dispose() => _engine?.Dispose();

    /// <summary>
    /// A voter becomes a learner, a learner a voter again, or both at once, which takes a joint configuration: changes among the replicas that
    /// there are. The leader may be the one that loses its vote.
    /// </summary>
    private bool TryChangeMembers(Replica replica, SeededRandom random)
    {
        Configuration configuration = replica.Raft.Configuration;
        bool promotes = configuration.Learners.Count > 0 && (configuration.Voters.Count < 3 || random.Chance(0.7));
        bool demotes = configuration.Voters.Count > 1 && (!promotes || random.Chance(0.5));
        return _engine!.TryConfigure(replica, new ConfigurationChange
        {
            Expected = replica.Raft.ConfigurationIndex,
            AddVoters = promotes ? [random.Pick(configuration.Learners)] : [],
            AddLearners = demotes ? [random.Pick(configuration.Voters)] : [],
        });
    }

    /// <summary>Programs that know an older feature level do not open a directory that is prepared for a newer one. This one can, so it is kept from that.</summary>
    private static void RefuseNewer(NodeEnvironment environment)
    {
        ManifestRead read = ManifestStore.Read(environment.Disk);
        if (read.State == ManifestState.Present
            && Manifest.Parser.ParseFrom(read.Content.Span).Format > NodeRecovery.FormatOfLevelZero + environment.MaxFeatureLevel)
        {
            throw new NodeStoppedException("the data directory is prepared for a feature level that this program does not know");
        }
    }

    private static ITransport TransportOf(NodeEnvironment environment) =>
        environment.Bug == PlantedBug.PreparedTooSoon ? new HastyReports(environment.Transport) : environment.Transport;

    private static CommandKind KindOf(GroupId group, in Entry entry) =>
        !group.IsSystem && entry.Kind == EntryKind.Command && CommandCodec.TryDecode(entry.Data.Span, out Command command, out _) ? command.Kind : default;

    /// <summary>What a program must know to read an entry. Clients make no batches of calls here.</summary>
    private static uint LevelOf(CommandKind kind) => kind switch
    {
        >= CommandKind.Prepare and <= CommandKind.Resolve => FeatureLevels.Transactions,
        >= CommandKind.Call => 1,
        _ => 0,
    };

    private static uint LevelOf(SystemCommand command) => command.CommandCase switch
    {
        SystemCommand.CommandOneofCase.Bootstrap => 0,
        SystemCommand.CommandOneofCase.FeatureLevel => command.FeatureLevel,
        SystemCommand.CommandOneofCase.User => 2,
        SystemCommand.CommandOneofCase.Events => 3,
        _ => 1,
    };

    private void ApplyAlone(Replica replica)
    {
        if (_appliesAlone && replica is PartitionReplica { Machine.State: var state } && _random.Chance(0.001))
        {
            var result = default(ApplyResult);
            state.Apply(Command.Put(new Slot(0), "alone"u8, "alone"u8), ref result);
        }
    }

    private void Run(Action<Engine> input)
    {
        if (HasStopped)
        {
            return;
        }

        try
        {
            input(_engine!);
        }
        catch (NodeStoppedException reason)
        {
            Stop(reason);
        }
    }

    /// <summary>A node that was removed answers what is under way, as when it is stopped.</summary>
    private void Leave()
    {
        HasLeft = true;
        _leavesByMicros = _clock.MonotonicMicros + StopMicros;
        _engine!.PrepareStop();
    }

    private void Stop(NodeStoppedException reason)
    {
        HasStopped = true;
        HasLeft = reason.IsRemoved;
        Invariant.Require(_hasOlderCopy || !reason.IsOlderCopy, $"a node that has its newest directory is not refused: {reason.Message}");
    }

    /// <summary>What a client has of a process that did not start: no answers.</summary>
    private sealed class DeafSession : IRequestSession
    {
        public void Submit(ReadOnlySpan<byte> requests)
        {
            // Nobody is there.
        }

        public void Dispose()
        {
            // Nothing was opened.
        }
    }
}
