using System.Buffers.Text;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Scripts;

/// <summary>Passes a reply that a command has already encoded to a script.</summary>
internal static class EncodedReply
{
    public static void Replay(ReadOnlySpan<byte> reply, IReplyBuilder builder)
    {
        while (!reply.IsEmpty)
        {
            byte type = reply[0];
            ReadOnlySpan<byte> line = reply[1..reply.IndexOf("\r\n"u8)];
            reply = reply[(line.Length + "?\r\n".Length)..];
            if ((char)type is '+' or '-' or ',')
            {
                builder.Add(type, line);
            }
            else if (NumberOf(type, line) is >= 0 and long length && type == '$')
            {
                builder.Add(type, reply[..(int)length]);
                reply = reply[((int)length + "\r\n".Length)..];
            }
            else
            {
                builder.Add(type, NumberOf(type, line));
            }
        }
    }

    private static long NumberOf(byte type, ReadOnlySpan<byte> line) =>
        type == '_' ? -1
        : Utf8Parser.TryParse(line, out long number, out _) ? number
        : throw Invariant.Unreachable("a search reply has only strings, numbers, nulls and aggregates");
}
