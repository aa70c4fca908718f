using System.Buffers;
using System.Buffers.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.PubSub;

/// <summary>What a client that listens is told: pushes in RESP3, arrays in RESP2.</summary>
internal static class PushText
{
    private const int MaxShortTextBytes = 4096;

    /// <summary>Enough for the start of a message, and the lengths and line ends of three strings.</summary>
    private const int FramingBytes = 64;

    /// <summary>Writes a message. This runs once for each subscriber, so a short message takes only one write.</summary>
    public static void Write(IBufferWriter<byte> output, bool resp3, in PublishedMessage message)
    {
        ReadOnlySpan<byte> start = message.Kind switch
        {
            ChannelKind.Channel => "3\r\n$7\r\nmessage\r\n"u8,
            ChannelKind.Pattern => "4\r\n$8\r\npmessage\r\n"u8,
            ChannelKind.Shard => "3\r\n$8\r\nsmessage\r\n"u8,
            _ => throw Invariant.Unreachable("every kind of message is written"),
        };
        bool isShort = message.Text.Length <= MaxShortTextBytes;
        Span<byte> span =
            output.GetSpan(FramingBytes + message.Pattern.Length + message.Channel.Length + (isShort ? message.Text.Length : 0));
        span[0] = resp3 ? (byte)'>' : (byte)'*';
        start.CopyTo(span[1..]);
        int length = 1 + start.Length;
        length += message.Kind == ChannelKind.Pattern ? FormatBulk(span[length..], message.Pattern) : 0;
        length += FormatBulk(span[length..], message.Channel);
        length += isShort ? FormatBulk(span[length..], message.Text) : 0;
        output.Advance(length);
        if (!isShort)
        {
            new RespWriter(output, resp3).Bulk(message.Text);
        }
    }

    /// <summary>Confirms that the client listens to a name, or does no more.</summary>
    public static void Confirm(RespWriter writer, ChannelKind kind, bool listens, ReadOnlySpan<byte> name, int count)
    {
        BeginConfirmation(writer, kind, listens);
        writer.Bulk(name);
        writer.Integer(count);
    }

    /// <summary>Answers who wants to leave everything, and listened to nothing.</summary>
    public static void ConfirmNothing(RespWriter writer, ChannelKind kind, int count)
    {
        BeginConfirmation(writer, kind, listens: false);
        writer.Null();
        writer.Integer(count);
    }

    private static int FormatBulk(Span<byte> span, ReadOnlySpan<byte> value)
    {
        span[0] = (byte)'$';
        _ = Utf8Formatter.TryFormat(value.Length, span[1..], out int digits);
        "\r\n"u8.CopyTo(span[(1 + digits)..]);
        value.CopyTo(span[(3 + digits)..]);
        "\r\n"u8.CopyTo(span[(3 + digits + value.Length)..]);
        return 5 + digits + value.Length;
    }

    private static void BeginConfirmation(RespWriter writer, ChannelKind kind, bool listens)
    {
        writer.Push(3);
        writer.Bulk((kind, listens) switch
        {
            (ChannelKind.Channel, true) => "subscribe"u8,
            (ChannelKind.Channel, false) => "unsubscribe"u8,
            (ChannelKind.Pattern, true) => "psubscribe"u8,
            (ChannelKind.Pattern, false) => "punsubscribe"u8,
            (_, true) => "ssubscribe"u8,
            (_, false) => "sunsubscribe"u8,
        });
    }
}
