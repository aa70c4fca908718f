using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>Encodes replies, and words the refusals that the engine gives, in one place so that they stay alike.</summary>
internal static class Replies
{
    /// <summary>Encodes a reply that has to be kept. A shared payload stays where it is, if there is room for the header.</summary>
    public static ReadOnlyMemory<byte> Encode(in Reply reply)
    {
        if (!SharedArrays.TryClaimHeader(reply.Payload, Reply.HeaderBytes, out ArraySegment<byte> encoded))
        {
            encoded = LargeArrays.Allocate(Reply.HeaderBytes + reply.Payload.Length);
            LargeCopies.Prepare(encoded);
            reply.Payload.CopyTo(encoded[Reply.HeaderBytes..]);
            SharedArrays.Add(encoded);
        }

        reply.WriteHeader(encoded);
        return encoded;
    }

    /// <summary>Refuses a request; of a write, says whether it may have been applied.</summary>
    /// <remarks>Not inlined: its callers would clear room for the reply on each call, also when they refuse nothing.</remarks>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void Refuse(
        this EngineSession session, NodeId self, ulong id, FaultCode fault, Outcome outcome, string detail, uint retryAfterMs = 0,
        ReplyFlags flags = ReplyFlags.None) =>
        session.Reply(new Reply
        {
            Id = id,
            Fault = fault,
            Outcome = outcome,
            Flags = ReplyFlags.AsWhole | flags,
            ServedBy = self,
            RetryAfterMs = retryAfterMs,
            Payload = Encoding.UTF8.GetBytes(detail),
        });

    /// <summary>Refuses a request that was not carried out since another node leads; tells a node that forwarded it which, as far as is known.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void RefuseNotLeader(this EngineSession session, NodeId self, ulong id, NodeId? leader, string detail) =>
        session.Reply(new Reply
        {
            Id = id,
            Fault = FaultCode.NoLeader,
            Outcome = Outcome.NotApplied,
            ServedBy = self,
            Number = session.IsForwarder && leader is { } node ? node.Value + 1L : 0,
            Payload = Encoding.UTF8.GetBytes(detail),
        });

    /// <summary>Answers a request whose deadline passed before there was a leader to carry it out.</summary>
    public static void RefuseNoLeader(this EngineSession session, NodeId self, ulong id, PartitionId partition) => session.Refuse(
        self,
        id,
        FaultCode.NoLeader,
        Outcome.NotApplied,
        string.Create(CultureInfo.InvariantCulture, $"the leader of partition {partition} could not be reached before the timeout"),
        200);

    /// <summary>Answers such a request where this node is still loading the partition.</summary>
    public static void RefuseLoading(this EngineSession session, NodeId self, ulong id, PartitionId partition) => session.Refuse(
        self, id, FaultCode.Starting, Outcome.NotApplied, string.Create(CultureInfo.InvariantCulture,
            $"partition {partition} is still loading from disk"), 200);

    /// <summary>The refusal of a request for slots that are moving, or have moved.</summary>
    public static Reply Moved(NodeId self, ulong id, PartitionId partition = default) => new()
    {
        Id = id,
        Fault = FaultCode.Moved,
        Outcome = Outcome.NotApplied,
        Flags = ReplyFlags.AsWhole,
        ServedBy = self,
        Partition = partition,
        RetryAfterMs = 20,
        Payload = "the cluster is being resized, and the keys are moving to another partition; retry later"u8,
    };

    /// <summary>Sends <see cref="Moved"/>.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void RefuseMoved(this EngineSession session, NodeId self, ulong id) => session.Reply(Moved(self, id));

    /// <summary>Refuses a request that can no longer take effect before a later write of its connection.</summary>
    public static void RefuseOvertaken(this EngineSession session, NodeId self, ulong id, Operation operation) => session.Refuse(
        self,
        id,
        FaultCode.Overloaded,
        Outcome.NotApplied,
        operation.IsWrite()
            ? "the write was rejected; it was not retried, because a retry would run after a later write from this connection"
            : "the reply to the read was lost; the read was not retried, because a retry could see a later write from this connection");

    /// <summary>Answers a request whose deadline passed.</summary>
    public static void RefuseLate(this EngineSession session, NodeId self, ulong id, Operation operation, bool mayBeApplied)
    {
        bool unknown = mayBeApplied && operation.IsWrite();
        session.Refuse(
            self,
            id,
            FaultCode.Timeout,
            unknown ? Outcome.Unknown : Outcome.NotApplied,
            unknown
                ? "the request timed out after the write was proposed; the write may have been applied, or may still be applied later"
                : "the request timed out before it was executed");
    }

    /// <summary>Refuses a read that can neither wait nor get memory for its reply. A node that forwarded it retries it.</summary>
    public static void RefuseLargeRead(this EngineSession session, NodeId self, ulong id)
    {
        const string Detail = "the node's memory for replies is used up; retry later";
        if (session.IsForwarder)
        {
            session.RefuseNotLeader(self, id, self, Detail);
        }
        else
        {
            session.Refuse(self, id, FaultCode.Overloaded, Outcome.NotApplied, Detail, retryAfterMs: 100);
        }
    }
}
