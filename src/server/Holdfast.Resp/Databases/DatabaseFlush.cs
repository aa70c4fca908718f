using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Databases;

/// <summary>FLUSHALL and FLUSHDB outside a transaction.</summary>
internal sealed class DatabaseFlush : GatheredReply
{
    // Asked one by one when the nodes can't do it as one change yet; else null.
    private List<int>? _others;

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
    public void StartAsOne(RespSession session, List<int> partitions)
    {
        _others = partitions;
        Outstanding = 1;
        BatchBuilder batch = new();
        batch.Add(new Request { Operation = Operation.Flush, Argument = Database });
        Request request = batch.ToRequest(default);
        request.Id = RequestId.Of(Number, 0);
        session.Send(request);
    }

    /// <inheritdoc/>
    protected override bool IsResult(FaultCode fault) => _others is not null && fault is FaultCode.Unsupported or FaultCode.BadRequest;

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        if (reply.Fault != FaultCode.None)
        {
            // A node of an older version.
            Start(session, _others!);
            _others = null;
            return false;
        }

        Removed += Math.Max(0, reply.Number);
        return true;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => writer.Ok();
}
