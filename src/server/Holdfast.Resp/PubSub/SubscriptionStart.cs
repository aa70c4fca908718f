using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.PubSub;

/// <summary>The confirmations of subscriptions to keyspace events. They wait for the change feed, which misses earlier writes.</summary>
internal sealed class SubscriptionStart(ChannelKind kind) : GatheredReply
{
    /// <summary>Each name, and the client's number of subscriptions with it.</summary>
    public List<(byte[] Name, int Count)> Names { get; } = [];

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply) => throw Invariant.Unreachable("it sends no requests");

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) =>
        Names.ForEach(subscribed => PushText.Confirm(writer, kind, listens: true, subscribed.Name, subscribed.Count));
}
