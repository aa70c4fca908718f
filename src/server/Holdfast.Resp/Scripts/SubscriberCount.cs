using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Scripts;

/// <summary>The result of PUBLISH in a script. The message goes out after the commit, so the nodes are asked who would get it.</summary>
internal static class SubscriberCount
{
    public static long Of(IKeyCopies copies, ChannelKind kind, ReadOnlySpan<byte> channel)
    {
        long count = Count(copies, new ListenerQuestion(kind, ByName: true, OnlyHere: false), channel, channel);
        return kind == ChannelKind.Shard ? count
            : count + Count(copies, new ListenerQuestion(ChannelKind.Pattern, ByName: false, OnlyHere: false), "*"u8, channel);
    }

    private static long Count(IKeyCopies copies, ListenerQuestion question, ReadOnlySpan<byte> name, ReadOnlySpan<byte> channel)
    {
        ArrayBufferWriter<byte> value = new(), request = new(), replies = new();
        question.Write(value);
        ListenerQuestion.WriteName(value, name);
        new Request { Operation = Operation.Listeners, Value = value.WrittenSpan }.Write(request);
        copies.CarryOut(request.WrittenSpan, replies);
        _ = Reply.TryRead(replies.WrittenSpan, out Reply reply, out _);

        long count = 0;
        var names = new ResultReader(reply.Fault == FaultCode.None ? reply.Payload : default);
        while (names.TryRead(out ResultNode found) && names.TryRead(out ResultNode subscribers))
        {
            count += question.ByName || GlobPattern.Matches(found.Bytes, channel) ? subscribers.Number : 0;
        }

        return count;
    }
}
