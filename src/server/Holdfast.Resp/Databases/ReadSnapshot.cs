using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Listings;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Databases;

/// <summary>A snapshot that a command reads from. The default is none.</summary>
/// <param name="Id">Its name.</param>
/// <param name="Partitions">How many partitions keep it.</param>
/// <param name="TimeMs">When it was complete, in Unix ms. Each partition's own time may be a little earlier.</param>
internal readonly record struct ReadSnapshot(TransactionId Id, int Partitions, ulong TimeMs)
{
    /// <summary>Reads the reply to an <see cref="Operation.Cut"/>. Nodes of 0.4.0 give no count, but then it is fixed.</summary>
    public static ReadSnapshot Of(in Reply reply, SlotLayout layout) =>
        new(TransactionId.Read(reply.Payload), reply.Number > 0 ? (int)reply.Number : layout.Partitions, reply.TimeToLiveMs);

    /// <summary>The version for a read from a snapshot. Its value doesn't matter: it only shows that the reader handles moves.</summary>
    public static uint? SlotVersionFor(RespSession session) => session.Layout.HasChanged ? 0 : null;

    /// <summary>The partitions to read. Slots may have had other owners at its moment, so this includes idle ones.</summary>
    public PartitionId[] Covered(RespSession session, Operation operation)
    {
        int known = session.Layout.Partitions;
        Coverage coverage = session.Router.CoverageOf(operation, session.Layout);
        return [.. PartitionId.First(Partitions).Where(partition => partition.Value >= known || coverage.Includes(partition))];
    }

    /// <summary>Lets the partitions drop it.</summary>
    public void End(RespSession session)
    {
        foreach (PartitionId partition in PartitionId.First(Partitions))
        {
            session.Send(new Request { Operation = Operation.EndCut, Partition = partition, Cut = Id, Id = RequestId.Unheard });
        }
    }
}
