using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.Forwarding;

/// <summary>
/// Sends and answers <see cref="Operation.Probe"/>. A probe must not pass the requests that it names, and its reply must not pass theirs.
/// Otherwise they would be taken for lost.
/// </summary>
internal static class Probes
{
    /// <summary>The <see cref="ClientKey.Tag"/> in a probe's id. A client may have it too, which only delays its replies.</summary>
    public const ushort Tag = ushort.MaxValue;

    public static void Send(Peer to, ulong id, PartitionId partition, ReadOnlySpan<ulong> requests)
    {
        var probe = new Request { Operation = Operation.Probe, Id = id, Partition = partition, Value = Encode(requests) };
        to.Requests.Flush();
        probe.Write(to.Requests.BeginItem());
        if (to.UnsentPieces > 0)
        {
            to.Requests.EndItemInPieces(rest: default);
        }
        else
        {
            to.Requests.EndItem();
        }
    }

    public static void Answer(NodeId self, EngineSession session, in Request probe)
    {
        if (!session.IsForwarder)
        {
            session.Refuse(self, probe.Id, FaultCode.BadRequest, Outcome.NotApplied, "only nodes can send probes");
            return;
        }

        List<ulong> missing = [];
        for (var ids = new ByteReader(probe.Value); !ids.IsAtEnd && !ids.Failed;)
        {
            ulong id = ids.UInt64();
            if (!session.MayOweReply(id))
            {
                missing.Add(id);
            }
        }

        session.Reply(new Reply { Id = probe.Id, Payload = Encode([.. missing]) });
    }

    private static byte[] Encode(ReadOnlySpan<ulong> ids)
    {
        byte[] bytes = new byte[ids.Length * sizeof(ulong)];
        for (int i = 0; i < ids.Length; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(i * sizeof(ulong)), ids[i]);
        }

        return bytes;
    }
}
