using System.Globalization;
using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Control.Events;

/// <summary>
/// Collects the events that this node observes and has group 0 record them, so that any node can show them even after the observer
/// is gone (docs/adr/0032). An event stays queued, and is sent again, until it is recorded.
/// </summary>
internal sealed class EventRecorder(
    LocalNode node,
    GroupSet groups,
    PeerTable peers,
    SystemProposer proposer,
    HostBindings host,
    string? directoryDamage,
    ClusterClock wallClock,
    SeededRandom random,
    RaftClock clock)
{
    /// <summary>The minimum time between two batches, whether they are proposed here or sent to the leader.</summary>
    private const long BatchIntervalMicros = 1_000_000;

    private const int MaxBatchEvents = 64;

    /// <summary>An event that is further in the future came from a wrong clock, and would stay at the top of the list until then.</summary>
    private const long MaxFutureMs = 60_000;

    private static readonly EventState NoEvents = new();

    /// <summary>Events that only this node knows of. It sends them to the leader.</summary>
    private readonly WaitingEvents _local = new();

    /// <summary>Events that all nodes observe. The leader proposes them; the others keep them in case they become leader first.</summary>
    private readonly WaitingEvents _shared = new();

    /// <summary>Shared events that have no timestamp yet.</summary>
    private readonly List<(Occurrence Event, long AtMicros)> _unstamped = [];

    private readonly ProblemWatch _problems = new(node.Id.Value);
    private readonly MapEvents _mapEvents = new();
    private bool _owesRestartEvent = node.Manifest.Map is not null;
    private string? _unreportedDamage = directoryDamage;
    private uint _notedLevel;
    private EntryId _lastProposed;
    private long _lastBatchMicros;
    private (ulong Recorded, int Local, int Shared) _listedVersions;

    /// <summary>The recorded events and the queued ones, which may wait for long while group 0 has no leader.</summary>
    public IReadOnlyList<ClusterEvent> All { get; private set; } = [];

    /// <summary>Called once the node knows its cluster. The feature level that it starts with is no event.</summary>
    public void Start() => _notedLevel = node.FeatureLevel;

    public void Tick(ClusterView view, bool isSecond)
    {
        // Events need the cluster's time.
        if (groups.System is not { State.Map: not null } system || !wallClock.IsSettled)
        {
            return;
        }

        EventState recorded = system.State.Events ?? NoEvents;
        Collect(system, recorded);
        HashSet<string> open = [.. recorded.Open];
        _local.Settle(recorded, open);
        _shared.Settle(recorded, open);
        bool leads = system is { IsLeader: true, IsCurrent: true };
        if (isSecond)
        {
            NoteLevel();
            Add(_shared, node.Map is null ? null : _mapEvents.SumUp(node.Map, clock.Micros));
            foreach (Occurrence problem in _problems.Look(view, open, leads, clock.Micros))
            {
                Add(_local, problem);
            }
        }

        SendBatch(system, leads);
        if (_listedVersions != (recorded.Version, _local.Changes, _shared.Changes))
        {
            _listedVersions = (recorded.Version, _local.Changes, _shared.Changes);
            All = EventRecords.Read([.. recorded.Events, .. _local.All, .. _shared.All]);
        }
    }

    /// <summary>The node has adopted a new map. Its first one is an event only if it is the cluster's first, too.</summary>
    public void NoteNewMap(ClusterMap? previous)
    {
        long nowMicros = clock.Micros;
        if (previous is not null)
        {
            IEnumerable<Occurrence> changes = _mapEvents.Follow(previous, node.Map!, node.Manifest.Formation, nowMicros);
            _unstamped.AddRange(changes.Select(seen => (seen, nowMicros)));
        }
        else if (node.Map is { Version: 0 } && !node.Manifest.HasJoined)
        {
            _unstamped.Add((new Occurrence("formed", $"The cluster was formed by {Plural.Of(peers.All.Count + 1, "node")}"), nowMicros));
        }
    }

    /// <summary>Queues the events that another node or a proxy sent, if any.</summary>
    public void Receive(EventBatch? batch)
    {
        if (batch is null || !wallClock.IsSettled)
        {
            return;
        }

        foreach (EventRecord received in batch.Events)
        {
            if (EventRecords.TimeOf(received.Id) <= wallClock.SettledMs + MaxFutureMs)
            {
                _local.Add(received);
            }
        }
    }

    /// <summary>Sends a proxy the recorded events after the version that it has.</summary>
    public void SendNewer(Peer proxy, ulong version)
    {
        if (groups.System?.State.Events is { } recorded && recorded.Version > version)
        {
            proxy.SendReport(node.Frame(FrameKind.Events, EventRecords.After(recorded, version, MaxBatchEvents)));
        }
    }

    private void Collect(SystemReplica system, EventState recorded)
    {
        foreach ((Occurrence occurrence, long atMicros) in _unstamped)
        {
            Add(_shared, occurrence with { AgoMicros = clock.Micros - atMicros });
        }

        _unstamped.Clear();
        if (_owesRestartEvent && system.IsCurrent)
        {
            _owesRestartEvent = false;
            _local.Add(RestartEvents.Of(recorded, node.Options, NewId((clock.Micros - node.StartedMicros) / 1_000)));
        }

        if (_unreportedDamage is { } damage && system.IsCurrent)
        {
            _unreportedDamage = null;
            string key = string.Create(CultureInfo.InvariantCulture, $"damaged/{node.Id}/{node.Incarnation.Value:x}");
            string text = $"Node {node.Id} found damage in its data directory and is copying its data from the other nodes: {damage}";
            Add(_local, new Occurrence(key, text, EventLevel.Warn));
        }

        foreach (SeenEvent seen in host.EventSource?.Take() ?? [])
        {
            seen.Id = seen.Id > 0 ? seen.Id : NewId(seen.AgoMs);
            _local.Add(EventRecords.Of(seen));
        }
    }

    private void NoteLevel()
    {
        if (node.FeatureLevel > _notedLevel)
        {
            _notedLevel = node.FeatureLevel;
            string text = $"The cluster is at feature level {_notedLevel}, now that all nodes support this level";
            Add(_shared, new Occurrence($"level/{_notedLevel}", text));
        }
    }

    private void Add(WaitingEvents queue, Occurrence? occurrence)
    {
        if (occurrence is { } seen)
        {
            queue.Add(EventRecords.Of(seen, NewId(seen.AgoMicros / 1_000)));
        }
    }

    private ulong NewId(long agoMs) => EventRecords.IdOf(wallClock.UnixMs - (ulong)Math.Max(0, agoMs), random.NextUInt64());

    private void SendBatch(SystemReplica system, bool leads)
    {
        if (!node.IsOpen || clock.Micros - _lastBatchMicros < BatchIntervalMicros)
        {
            return;
        }

        EventRecord[] queued = [.. _local.All.Concat(leads ? _shared.All : []).Take(MaxBatchEvents)];
        if (queued.Length == 0)
        {
            return;
        }

        var command = new SystemCommand { Events = new EventBatch { Events = { queued } } };
        if (leads)
        {
            EntryId previous = _lastProposed;
            _lastProposed = groups.ProposeOnce(system, previous, command.ToByteArray());
            _lastBatchMicros = _lastProposed == previous ? _lastBatchMicros : clock.Micros;
        }
        else if (proposer.Leader is { } leader)
        {
            leader.SendReport(node.Frame(FrameKind.SystemCommand, command));
            _lastBatchMicros = clock.Micros;
        }
    }
}
