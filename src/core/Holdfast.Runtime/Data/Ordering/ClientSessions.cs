using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>
/// Takes an engine's client sessions through each move (docs/adr/0085). When a move is announced, they finish their requests in flight,
/// which may need its slots. When it ends, they send the requests that they have held.
/// </summary>
internal sealed class ClientSessions(RoutingTable table)
{
    /// <summary>A request can be in flight for longer, as when its partition has no leader. It then risks the error <c>moved</c>.</summary>
    private const long MaxDrainMicros = 1_500_000;

    /// <summary>After this time, sessions take back the requests that wait for their clients to read.</summary>
    private const long WithdrawMicros = 50_000;

    private readonly HashSet<PipelinedSession> _all = [];
    private readonly List<PipelinedSession> _draining = [];
    private SlotLayout? _layout;
    private long _sinceMicros;

    /// <summary>Whether the layout has changed since the last <see cref="Update"/>.</summary>
    public bool HasWork => _layout != table.Layout;

    public void Add(PipelinedSession session) => _all.Add(session);

    public void Remove(PipelinedSession session) => _all.Remove(session);

    /// <summary>Follows the layout, and sets <see cref="RoutingTable.DrainedMove"/>. Called after replies were delivered.</summary>
    public void Update(long nowMicros, ScriptRunner scripts)
    {
        if (HasWork)
        {
            (_layout, _sinceMicros) = (table.Layout, nowMicros);
            _draining.Clear();
            foreach (PipelinedSession session in _all.ToArray())
            {
                session.FollowLayout();
            }

            _draining.AddRange(_all.Where(static session => session.IsDraining));
        }

        if (_layout?.Move is { } move && table.DrainedMove != move.Id)
        {
            if (nowMicros - _sinceMicros >= WithdrawMicros)
            {
                _draining.ForEach(static session => session.Withdraw());
            }

            _draining.RemoveAll(static session => !session.IsDraining);
            if ((_draining.Count == 0 && !scripts.DelaysMove(move.Id)) || nowMicros - _sinceMicros >= MaxDrainMicros)
            {
                table.DrainedMove = move.Id;
                _draining.ForEach(static session => session.StopDraining());
                _draining.Clear();
            }
        }
    }

    /// <summary>Fails the requests that have waited for a move until their deadline.</summary>
    public void ExpireLate()
    {
        foreach (PipelinedSession session in _layout?.Move is null ? [] : _all.ToArray())
        {
            session.SendHeld();
        }
    }
}
