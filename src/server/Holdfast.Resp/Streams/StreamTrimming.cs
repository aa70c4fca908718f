using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Streams;

/// <summary>The reply to an XTRIM, which takes as many bounded steps as it needs, so that other clients come in between.</summary>
internal sealed class StreamTrimming(CallArguments step) : GatheredReply
{
    private long _removed;
    private bool _hasMore = true;

    /// <summary>Takes the first step.</summary>
    public void Start(RespSession session) => Continue(session);

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        _ = new ResultReader(reply.Payload).TryRead(out ResultNode count);
        _removed += Math.Abs(count.Number);
        _hasMore = count.Number < 0;
        return count.Number != 0;
    }

    /// <inheritdoc/>
    protected override void Continue(RespSession session)
    {
        if (_hasMore)
        {
            Request request = step.ToRequest();
            request.Id = RequestId.Of(Number, 0);
            Outstanding++;
            session.Send(request);
        }
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => writer.Integer(_removed);
}
