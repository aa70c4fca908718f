using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Tracking;

namespace Holdfast.Resp.Scripts;

/// <summary>The reply to a command that runs a script: what the last run gave, once its changes are made.</summary>
internal sealed class ScriptReply(ScriptRun run, RequestSender requests, OwnWrites? ownWrites) : GatheredReply
{
    /// <inheritdoc/>
    protected override byte[] OnFault(in Reply reply)
    {
        if (reply.Outcome != Outcome.NotApplied && IsWrite)
        {
            ownWrites?.OnUnknownKeys(Number);
        }

        return base.OnFault(reply);
    }

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        run.OnCommitted(session, requests, Number);
        return true;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        if (run.HasFailed)
        {
            writer.Error(run.Error);
        }
        else
        {
            writer.Encoded(run.Result);
        }
    }
}
