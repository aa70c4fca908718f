using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Tracking;

/// <summary>The reply to CLIENT TRACKING ON while the feed is starting: a read that came sooner could be followed by a change from before the feed's beginning.</summary>
internal sealed class TrackingStart : GatheredReply
{
    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply) => throw Invariant.Unreachable("it sends no requests");

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => writer.Ok();
}
