using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// Knows whether the source of a move has given its slots, so that scripts must wait for the next layout (docs/adr/0085). They don't wait
/// earlier, because the move may be waiting for them.
/// </summary>
internal sealed class GivenSlots(RoutingTable table)
{
    private uint _refusedMove;

    /// <summary>Takes the reply to a request that was made with this layout.</summary>
    public void Observe(in Reply reply, SlotLayout layout)
    {
        if (reply.Fault == FaultCode.Moved && layout.Move is { } move)
        {
            _refusedMove = Math.Max(_refusedMove, move.Id);
        }
    }

    /// <summary>The move of a layout, if its source is known to have given the slots.</summary>
    public SlotMove? FindIn(SlotLayout layout) =>
        layout.Move is { } move && (move.Id <= _refusedMove || table.LocalReplica(move.Source)?.Machine.State.SlotVersion >= move.Id)
            ? move
            : null;
}
