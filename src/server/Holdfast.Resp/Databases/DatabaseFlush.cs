using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Databases;

/// <summary>FLUSHALL and FLUSHDB outside a transaction.</summary>
/// <param name="layout">The layout at its start.</param>
/// <param name="database">The argument of <see cref="Operation.Flush"/>.</param>
internal sealed class DatabaseFlush(SlotLayout layout, int database) : PartitionedReply(layout)
{
    // On the cluster port, the version with which each partition was flushed.
    private readonly Dictionary<PartitionId, uint> _flushed = [];

    /// <summary>How many keys it has deleted.</summary>
    public long Removed { get; private set; }

    private Request Flush => new() { Operation = Operation.Flush, Argument = database };

    /// <summary>Runs the session's current command.</summary>
    public void Start(RespSession session)
    {
        if (session.Router.CoverageOf(Operation.Flush, Layout).Owners.Count == 0)
        {
            Write(session.Writer);
            return;
        }

        session.Gather(this, exclusive: true);
        Repeat(session);
    }

    /// <inheritdoc/>
    protected override void Repeat(RespSession session)
    {
        if (session.IsCluster)
        {
            FlushCovered(session);
            return;
        }

        Outstanding = 1;
        BatchBuilder batch = new();
        batch.Add(Flush);
        session.Send(batch.ToRequest(default) with { Id = RequestId.Of(Number, 0) });
    }

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        var partition = new PartitionId((uint)part);
        _flushed[partition] = Layout.VersionOf(partition);
        Removed += Math.Max(0, reply.Number);
        return true;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => writer.Ok();

    // Watchers may have filed keys under an idle partition, and clients don't send the command to a node that leads only idle ones.
    private void FlushCovered(RespSession session)
    {
        IEnumerable<PartitionId> idle = PartitionId.First(Layout.Partitions).Except(Layout.Owners);
        foreach (PartitionId partition in session.Router.CoverageOf(Operation.Flush, Layout).Owners.Concat(idle))
        {
            if (!_flushed.TryGetValue(partition, out uint version) || version != Layout.VersionOf(partition))
            {
                SendTo(session, partition, Flush);
            }
        }
    }
}
