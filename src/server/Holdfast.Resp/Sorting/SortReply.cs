using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Sorting;

/// <summary>The reply to a SORT that runs as a program: the result of its last run, once that is committed.</summary>
internal sealed class SortReply(SortProgram program) : GatheredReply
{
    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        KeyMisses.Publish(session.Server, program.Misses);
        return true;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => program.WriteResult(writer);
}
