using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Peers.InterEngine;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>
/// Sends a request to the engine of this node that owns it. That engine does all the rest: it checks, counts, holds and forwards it.
/// </summary>
internal sealed class EngineDispatcher(
    EngineOptions options, RoutingTable table, SystemRequests system, EngineOutbox outbox, IRequestRouter router, RaftClock clock)
{
    private readonly EngineIndex _self = outbox.Sender;

    public ProxySessions Sessions { get; } = new(outbox, router, outbox.Sender.Count);

    /// <summary>Returns false if the request belongs to this engine.</summary>
    public bool TryDispatch(EngineSession session, ReadOnlySpan<byte> encoded, in Request request)
    {
        int engine = EngineOf(request);
        if (engine == _self.Number)
        {
            return false;
        }

        if (outbox.UnreadBy(engine) < options.MaxHeldBytes)
        {
            Sessions.Submit(engine, session, encoded);
            return true;
        }

        session.Asked(request, clock.Micros);
        session.Refuse(options.Self, request.Id, FaultCode.Overloaded, Outcome.NotApplied, Router.TooManyBytesWaiting, 100);
        return true;
    }

    /// <summary>Whether a partition's requests belong to this engine.</summary>
    public bool Owns(PartitionId partition) => _self.EngineOf(partition.Group, table.FirstLayout!.Partitions) == _self.Number;

    private int EngineOf(in Request request)
    {
        if (request.Operation is (>= Operation.Publish and <= Operation.Listeners) or Operation.Broadcast
            || system.QueueFor(request.Operation) is not null)
        {
            return 0;
        }

        if (table.Layout is not { } ranges)
        {
            return _self.Number;
        }

        PartitionId partition = table.PartitionOf(request);
        return partition.Value < ranges.Partitions ? _self.EngineOf(partition.Group, table.FirstLayout!.Partitions) : _self.Number;
    }
}
