using System.Buffers;
using System.Buffers.Text;

namespace Holdfast.Redis;

/// <summary>Writes the parts of a command, which is an array of bulk strings.</summary>
public static class RespCommandEncoding
{
    private const int MaxHeaderBytes = 16;

    /// <summary>Writes the line that announces the element count of an array or the length of a bulk string.</summary>
    public static void WriteHeader(this ArrayBufferWriter<byte> output, RespType type, int length) =>
        output.Advance(FormatHeader(output.GetSpan(MaxHeaderBytes), type, length));

    /// <summary>Writes one argument with its header and line ending.</summary>
    public static void WriteBulk(this ArrayBufferWriter<byte> output, ReadOnlySpan<byte> argument)
    {
        Span<byte> span = output.GetSpan(MaxHeaderBytes + argument.Length + 2);
        int start = FormatHeader(span, RespType.BulkString, argument.Length);
        argument.CopyTo(span[start..]);
        output.Advance(EndLine(span, start + argument.Length));
    }

    private static int FormatHeader(Span<byte> span, RespType type, int length)
    {
        span[0] = (byte)type;
        _ = Utf8Formatter.TryFormat(length, span[1..], out int digits);
        return EndLine(span, 1 + digits);
    }

    private static int EndLine(Span<byte> span, int length)
    {
        span[length] = (byte)'\r';
        span[length + 1] = (byte)'\n';
        return length + 2;
    }
}
