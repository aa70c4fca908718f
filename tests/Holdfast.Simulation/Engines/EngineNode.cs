using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Storage;
using Holdfast.Wire.Control;
using Replica = Holdfast.Runtime.Data.Groups.Replica;

namespace Holdfast.Simulation;

/// <summary>The real engine as a node of the world.</summary>
public sealed class EngineNode : ISimNode
{
    private const long LookMicros = 500 * VirtualTime.Millisecond;

    /// <summary>As long as a server answers what is under way when it stops.</summary>
    private const long StopMicros = 3_500 * VirtualTime.Millisecond;

    private readonly EngineTeam? _team;
    private readonly SimClock _clock;
    private readonly IDisk _disk;
    private readonly bool _hasOlderCopy;
    private readonly bool _appliesAlone;
    private readonly bool _readsByLease;
    private readonly SeededRandom _random;
    private long _nextLookMicros;
    private long _leavesByMicros;
    private readonly List<(Engine Engine, Replica Replica)> _candidates = [];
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
        _readsByLease = options.ReadsByLease;
        _random = environment.Random;
        try
        {
            RefuseNewer(environment);

            // A wiped node that got its old incarnation back passes for the one that it was: the bug that identity is there to prevent.
            SeededRandom incarnations = environment.Bug == PlantedBug.WipedReplicaVotes ? new SeededRandom(environment.Id.Value + 1) : environment.Random;
            ulong moment = (ulong)environment.Clock.MonotonicMicros;
            var workers = new SeededWorkers(count: 1 + (int)(moment % 3), seed: moment);
            RecoveredNode recovered = NodeRecovery.Open(environment.Disk, options, arena, segmentBytes, synced: true, incarnations, workers);
            HasBegunAnew = recovered.Damage is not null;
            if (environment.Bug == PlantedBug.ForgetsVote)
            {
                foreach (RecoveredGroup group in recovered.Groups.Values)
                {
                    group.HardState = group.HardState with { Vote = null };
                }
            }

            _team = new EngineTeam(environment, options, recovered, TransportOf(environment), input => Run(_ => input()));
            _team.First.Requests.Incidents.Log = environment.Exceptions;
            _team.First.WhenRemoved = _ => Leave();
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
    public MapFacts? Map => HasStopped ? null : _maps.Read(_team!.First);

    /// <inheritdoc/>
    public string Explanation => HasStopped ? "" : MapReader.Explain(_team!.First.BuildView());

    /// <inheritdoc/>
    public long? UnixMs => HasStopped ? 0 : _team!.First.ClusterMs;

    /// <inheritdoc/>
    public ulong Cluster => HasStopped ? 0 : _team!.First.ClusterTag;

    /// <inheritdoc/>
    public long UsedBytes => HasStopped ? 0 : _team!.First.UsedMemoryBytes;

    /// <inheritdoc/>
    public IReadOnlyList<IEngine> Engines => _team?.All ?? [];

    /// <inheritdoc/>
    public bool HasWork => !HasStopped && Array.Exists(_team!.All, static engine => engine.HasWork);

    /// <inheritdoc/>
    public void OnTick(long nowMicros) => Run(team =>
    {
        bool looks = nowMicros >= _nextLookMicros;
        _nextLookMicros = looks ? nowMicros + LookMicros : _nextLookMicros;
        foreach (Engine engine in team.All)
        {
            Tick(engine, nowMicros, looks);
        }

        HasStopped = HasLeft && (Array.TrueForAll(team.All, static engine => engine.IsQuiet) || nowMicros >= _leavesByMicros);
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
            _team!.Of(frame).Receive(frame);
        }
        catch (NodeStoppedException reason)
        {
            Stop(reason);
        }
    }

    /// <inheritdoc/>
    public void OnPeerConnection(PeerHandle peer, TransportLane lane, bool isUp) => Run(team =>
    {
        Engine engine = team.Of(peer);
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
    public void OnPeerEnded(PeerHandle peer, TransportLane lane) => Run(team => team.Of(peer).PeerEnded(peer, lane));

    /// <inheritdoc/>
    public void OnDiskWorkDone(DiskWork work) => Run(team => team.Take(work).Complete(work));

    /// <inheritdoc/>
    public IRequestSession Open(IReplySink sink) => _team?.Draw().Open(sink) ?? new DeafSession();

    /// <inheritdoc/>
    public void Flush() => Run(team =>
    {
        foreach (Engine engine in team.All)
        {
            if (_readsByLease)
            {
                // A lease is checked against a time that was read after the requests (docs/adr/0006).
                Tick(engine, _clock.MonotonicMicros, looksAtDisk: false);
            }

            engine.SetTime(_clock.MonotonicMicros);
            engine.Flush();
            engine.SubmitLog();
        }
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
                return _team!.First.TryMoveSome(random);
            case ControlAction.DrainNode:
                return _team!.First.TryChangeSome(PlacementChangeKind.DrainNode, random);
            case ControlAction.KeepNode:
                return _team!.First.TryChangeSome(PlacementChangeKind.KeepNode, random);
            case ControlAction.RemoveNode:
                return _team!.First.TryChangeSome(PlacementChangeKind.RemoveNode, random);
            default:
                break;
        }

        _candidates.Clear();
        _candidates.AddRange(from each in _team!.All from replica in each.Replicas where action == ControlAction.ForceSnapshot || replica.IsLeader select (each, replica));
        if (_candidates.Count == 0)
        {
            return false;
        }

        (Engine engine, Replica chosen) = _candidates[random.Next(_candidates.Count)];
        switch (action)
        {
            case ControlAction.ForceSnapshot:
                engine.ForceSnapshot(chosen);
                return true;
            case ControlAction.TransferLeadership:
                ReplicaId[] others = [.. chosen.Raft.Configuration.Voters.Where(voter => voter != chosen.Raft.Id)];
                return others.Length > 0 && engine.TryTransfer(chosen, others[random.Next(others.Length)]);
            default:
                return TryChangeMembers(engine, chosen, random);
        }
    }

    /// <inheritdoc/>
    public bool TrySpoil(GroupId group, string key)
    {
        byte[] bytes = Encoding.Latin1.GetBytes(key);
        if (HasStopped
            || FindReplica(group) is not PartitionReplica { IsSound: true, Machine.State: var state }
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
            _groups.Read(_team!.All, groups);
        }
    }

    /// <inheritdoc/>
    public bool TryReadEntry(GroupId group, LogIndex index, out EntryFacts entry)
    {
        entry = default;
        if (HasStopped || FindReplica(group)?.Raft is not { } raft || index < raft.FirstIndex || index > raft.LastIndex)
        {
            return false;
        }

        Entry found = raft.EntriesFrom(index).Span[0];
        CommandKind kind = KindOf(group, found);
        uint level = found.Kind == EntryKind.Command ? LevelOf(group, found.Data.Span) : 0;
        TransactionBody step = default;
        bool isStep = kind is CommandKind.Decide or CommandKind.Finish && StoredNames.TryFindStep(found.Data.Span, out _, out step);
        TransactionId finishes = isStep && kind == CommandKind.Finish ? step.Id : default;
        uint checksum = Crc32C.Compute(found.Data.Span, (uint)found.Kind);
        entry = new EntryFacts(found.Id.Term, checksum, level, kind == CommandKind.Decide, finishes, MergedRounds.CountMembers(step));
        return true;
    }

    /// <inheritdoc/>
    public void Dispose() => _team?.Dispose();

    /// <summary>
    /// A voter becomes a learner, a learner a voter again, or both at once, which takes a joint configuration: changes among the replicas that
    /// there are. The leader may be the one that loses its vote.
    /// </summary>
    private static bool TryChangeMembers(Engine engine, Replica replica, SeededRandom random)
    {
        Configuration configuration = replica.Raft.Configuration;
        bool promotes = configuration.Learners.Count > 0 && (configuration.Voters.Count < 3 || random.Chance(0.7));
        bool demotes = configuration.Voters.Count > 1 && (!promotes || random.Chance(0.5));
        return engine.TryConfigure(replica, new ConfigurationChange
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

    /// <summary>The feature level that an entry raises its group to; zero for other entries.</summary>
    private static uint LevelOf(GroupId group, ReadOnlySpan<byte> entry) =>
        group.IsSystem ? SystemCommand.Parser.ParseFrom(entry).FeatureLevel
        : CommandCodec.TryDecode(entry, out Command command, out _) && command.Kind == CommandKind.Level ? command.Limit
        : 0;

    private Replica? FindReplica(GroupId group)
    {
        Replica? found = null;
        for (int i = 0; found is null && i < _team!.All.Length; i++)
        {
            found = _team.All[i].FindReplica(group);
        }

        return found;
    }

    private void Tick(Engine engine, long nowMicros, bool looksAtDisk)
    {
        engine.SetTime(nowMicros);
        engine.SetWallClock(_clock.WallMicros / VirtualTime.Millisecond);
        if (looksAtDisk)
        {
            engine.ReportDisk(new DiskHealth(_disk.FreeBytes, engine.SettledDiskBytes, 0, false));
        }

        engine.Tick(nowMicros);
        foreach (Replica replica in engine.Replicas)
        {
            ApplyAlone(replica);
            Invariant.Require(replica.Raft.Contradiction is null, $"group {replica.Group}: nodes keep what they promised; {replica.Raft.Contradiction}");
        }
    }

    private void ApplyAlone(Replica replica)
    {
        if (_appliesAlone && replica is PartitionReplica { Machine.State: var state } && _random.Chance(0.001))
        {
            var result = default(ApplyResult);
            state.Apply(Command.Put(new Slot(0), "alone"u8, "alone"u8), ref result);
        }
    }

    private void Run(Action<EngineTeam> input)
    {
        if (HasStopped)
        {
            return;
        }

        try
        {
            input(_team!);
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
        Array.ForEach(_team!.All, static engine => engine.PrepareStop());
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
