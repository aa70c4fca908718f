using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.Forwarding;

/// <content>Reads that any replica may answer: those of the nodes that are up take turns.</content>
internal sealed partial class Forwarder
{
    /// <summary>A node that is up may still drop a request, as one does that is being taken back after it lost its disk.</summary>
    private const long ReplicaTimeoutMicros = 1_000_000;

    private uint _turn;
    private int _spreadCount;

    /// <summary>Sends a read to a node that has a replica; false when none is up.</summary>
    public bool TryForwardToReplica(PartitionId partition, EngineSession session, ReadOnlySpan<byte> encoded, in Request request, long deadlineMicros)
    {
        IReadOnlyList<NodeId> replicas = table.ReplicasOf(partition);
        for (int i = 0; i < replicas.Count; i++)
        {
            if (peers.Find(replicas[(int)(++_turn % (uint)replicas.Count)]) is { TakesRequests: true } peer && peers.IsUp(peer))
            {
                return TrySend(Track(PendingRequest.Keep(session, encoded, request, deadlineMicros), ForwardKind.Spread, partition), peer.Id);
            }
        }

        return false;
    }

    /// <summary>Sends the leader the reads that a replica has not answered in time, or whose node has gone silent.</summary>
    private void ReturnFromSilent()
    {
        if (_spreadCount == 0)
        {
            return;
        }

        TakeInFlight(forwarded => forwarded.Kind == ForwardKind.Spread
            && (!peers.IsUp(forwarded.To) || _nowMicros - forwarded.SentMicros >= ReplicaTimeoutMicros));
        foreach (Forwarded forwarded in _taken)
        {
            Return(forwarded, atOnce: false);
        }
    }
}
