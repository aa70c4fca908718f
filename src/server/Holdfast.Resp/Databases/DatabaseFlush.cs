using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Databases;

/// <summary>FLUSHALL and FLUSHDB outside a transaction.</summary>
internal sealed class DatabaseFlush : GatheredReply
{
    /// <summary>Which numbered database it is about, as the operation says it.</summary>
    public int Database { get; init; }

    /// <summary>How many keys it has deleted.</summary>
    public long Removed { get; private set; }

    /// <summary>Asks each of the partitions.</summary>
    public void Start(RespSession session, List<int> partitions)
    {
        Outstanding = partitions.Count;
        foreach (int p in partitions)
        {
            var flush = new Request { Operation = Operation.Flush, Argument = Database, Partition = new PartitionId((uint)p) };
            session.Send(flush with { Id = RequestId.Of(Number, p) });
        }
    }

    /// <summary>Asks for one change of all partitions.</summary>
    public void StartAsOne(RespSession session)
    {
        Outstanding = 1;
        BatchBuilder batch = new();
        batch.Add(new Request { Operation = Operation.Flush, Argument = Database });
        Request request = batch.ToRequest(default);
        request.Id = RequestId.Of(Number, 0);
        session.Send(request);
    }

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        Removed += Math.Max(0, reply.Number);
        return true;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => writer.Ok();
}
