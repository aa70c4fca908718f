using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Tracking;

namespace Holdfast.Resp.Databases;

/// <summary>The reply to a SWAPDB outside a transaction: the outcome of its last run, once that is committed.</summary>
internal sealed class SwapReply(SwapProgram program, TrackingClient? tracking) : GatheredReply
{
    /// <inheritdoc/>
    protected override byte[] OnFault(in Reply reply)
    {
        if (reply.Outcome != Outcome.NotApplied)
        {
            tracking?.Writes.OnUnknownKeys(Number);
        }

        // The engine words its errors for scripts.
        return Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(base.OnFault(reply)).Replace("script", "command", StringComparison.Ordinal));
    }

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        if (program.Error is { } error)
        {
            Fail(error);
            return false;
        }

        foreach (byte[] name in program.Plan.Names.Where(name => tracking?.Tracks(name) == true))
        {
            tracking!.Writes.OnScriptWrite(Number, KeyDatabase.KeyOf(program.Plan.DatabaseOf(0), name));
            tracking.Writes.OnScriptWrite(Number, KeyDatabase.KeyOf(program.Plan.DatabaseOf(1), name));
        }

        return true;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => writer.Ok();
}
