using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Resizing;

/// <summary>
/// Moves slots on the leader of group 0, one hand-over at a time (docs/adr/0085). The map is its only memory: its fields merely pace
/// it, and a new leader repeats the steps of the move in the map.
/// </summary>
internal sealed class ResizeDriver(EngineParts parts, ResizeStatus status, IClusterViewSource view, MapAnnouncer announcer)
{
    private const long GoalBytes = 2 << 20;

    /// <summary>After a move, the driver rests twice as long as the move took, up to this. So clients keep half their throughput.</summary>
    private const long MaxRestMicros = 2_000_000;

    /// <summary>The interval of checks while something is in the way, and of proposals that have had no effect.</summary>
    private const long RetryMicros = 100_000;

    /// <summary>The rest after a cancelled move, and after another change of the map has lost a race, so that its retry wins.</summary>
    private const long BackOffMicros = 500_000;

    private ResizePlan? _plan;
    private (uint Id, long SinceMicros)? _move;
    private HandOver? _handOver;
    private int? _width;
    private long _nextMicros;
    private long _lostMaps;

    /// <summary>Whether it needs the engine's ticks.</summary>
    public bool IsActive => _plan is { SlotsLeft: > 0 } && (_move is not null || !_plan.Map.IsPaused);

    private long NowMicros => parts.Clock.Micros;

    private Formation Formation => parts.Node.Manifest.Formation;

    /// <summary>Takes the next step. Each loop iteration calls it, so it reacts to replies, reports and maps without delay.</summary>
    public void Advance()
    {
        _plan = parts.Groups.System is { IsLeader: true, IsCurrent: true } system && parts.Node.Map?.Resize is not null
            ? ResizePlan.Of(ClusterMaps.NewestOf(system.State), _plan)
            : null;
        if (_move?.Id != _plan?.Layout.Move?.Id)
        {
            OnMoveChanged(_plan?.Layout.Move);
        }

        if (_move is var (id, sinceMicros))
        {
            Continue(_plan!, id, sinceMicros);
        }
        else if (_plan?.Next is { } transfer)
        {
            Announce(_plan, transfer);
        }
    }

    private void OnMoveChanged(SlotMove? move)
    {
        if (_move is var (_, sinceMicros) && _handOver?.Result is var (slots, bytes))
        {
            bool wasCancelled = slots == 0 && bytes == 0;
            _nextMicros = NowMicros + (wasCancelled ? 2 * BackOffMicros : Math.Min(2 * (NowMicros - sinceMicros), MaxRestMicros));
            _width = slots > 0 ? WidthFor((double)bytes / slots) : _width;
        }

        if (_plan is not null)
        {
            announcer.SendMap(_plan.Map, parts.Peers.All.Concat(parts.Proxies.All));
        }

        _handOver?.Close();
        _handOver = null;
        _move = move is { } begun ? (begun.Id, NowMicros) : null;
    }

    private void Announce(ResizePlan plan, SlotTransfer transfer)
    {
        if (_lostMaps != parts.Proposer.LostMaps)
        {
            (_lostMaps, _nextMicros) = (parts.Proposer.LostMaps, NowMicros + BackOffMicros);
        }

        if (NowMicros < _nextMicros || parts.Proposer.IsMapInFlight || parts.Node.Map!.Version < plan.Map.Resize.Id)
        {
            return;
        }

        _nextMicros = NowMicros + RetryMicros;
        if (status.WaitingFor(plan, view.Latest.Nodes) is null)
        {
            int width = _width ?? WidthFor(plan.BytesOf(transfer, view.Latest.Partitions) / transfer.Slots.Count);
            var slots = SlotRange.Of(transfer.Slots.First.Value, Math.Min(width, transfer.Slots.Count));
            parts.Proposer.Propose(new SystemCommand { Map = ResizeMaps.Announce(plan, Formation, slots, transfer.Target) });
        }
    }

    private void Continue(ResizePlan plan, uint id, long sinceMicros)
    {
        if (_handOver is null && (IsDrained(id) || NowMicros - sinceMicros >= parts.Options.DrainTimeoutMicros))
        {
            long goalBytes = Math.Min(GoalBytes, Math.Min(plan.Limits.DefaultBytes, plan.Limits.MaxBytes));
            _handOver = new HandOver(plan, goalBytes, parts.Requests.Router, parts.Clock);
        }

        _handOver?.Advance();
        if (_handOver?.Result is { } result && !parts.Proposer.IsMapInFlight)
        {
            parts.Proposer.Propose(new SystemCommand { Map = ResizeMaps.End(plan, Formation, result, parts.WallClock.SettledMs) });
        }
    }

    private bool IsDrained(uint id) =>
        parts.Totals.DrainedMove >= id && parts.Peers.All.Concat(parts.Proxies.All).All(peer => HasDrained(peer, id));

    private bool HasDrained(Peer peer, uint id) => peer.DrainedMove >= id || !parts.Peers.IsUp(peer);

    private int WidthFor(double bytesPerSlot) => (int)Math.Clamp(GoalBytes / Math.Max(1, bytesPerSlot), 1, parts.Options.MaxMoveSlots);
}
