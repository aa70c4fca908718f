using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Cli.Hosting;
using Holdfast.Redis;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Shell.RedisMode;

/// <summary>Prints replies in the formats of redis-cli. Errors go to standard error.</summary>
internal sealed class ReplyPrinter(CliHost host, bool isRaw)
{
    private const int FlushBytes = 64 * 1024;

    /// <summary>The format, such as <c>txt:</c>, at the start of a verbatim string.</summary>
    private const int VerbatimPrefix = 4;

    /// <summary>Prints the reply to a command, and returns the exit status.</summary>
    public int Print(byte[][] command, RedisReply reply)
    {
        if (reply.IsError)
        {
            host.Out.Flush();
            host.Error.WriteLine($"(error) {reply.Text}");
            host.Error.Flush();
            return ExitStatus.Failed;
        }

        if (isRaw)
        {
            var buffer = new ArrayBufferWriter<byte>();
            host.Out.Flush();
            WriteRaw(buffer, reply, IsReport(command));
            buffer.Write("\n"u8);
            host.Output.Write(buffer.WrittenSpan);
        }
        else
        {
            WriteFormatted(IsReport(command) && reply.Type == RespType.BulkString ? reply with { Type = RespType.None } : reply, "", "");
        }

        return reply.Items.Any(item => item.IsError) ? ExitStatus.Failed : ExitStatus.Done;
    }

    /// <summary>Whether the reply is text for people, which RESP2 sends as an ordinary string.</summary>
    private static bool IsReport(byte[][] command) => (ConnectionState.Keyword(command, 0), ConnectionState.Keyword(command, 1))
        is ("INFO" or "LOLWUT", _) or ("CLIENT", "LIST" or "INFO") or ("CLUSTER", "NODES" or "INFO")
        or ("MEMORY", "DOCTOR" or "MALLOC-STATS") or ("LATENCY", "DOCTOR" or "GRAPH");

    private static ReadOnlySpan<byte> Content(RedisReply reply) => reply.Type switch
    {
        RespType.VerbatimString when reply.Bytes is { Length: >= VerbatimPrefix } => reply.Bytes.AsSpan(VerbatimPrefix),
        RespType.Boolean => reply.Text == "t" ? "(true)"u8 : "(false)"u8,
        _ => reply.Bytes,
    };

    private static string Scalar(RedisReply reply) => reply.Type switch
    {
        _ when reply.IsNull => "(nil)",
        RespType.Error or RespType.BulkError => $"(error) {reply.Text}",
        RespType.Integer => $"(integer) {reply.Text}",
        RespType.Double => $"(double) {reply.Text}",
        RespType.BigNumber => $"(big number) {reply.Text}",
        RespType.BulkString => Quote(reply.Bytes),
        RespType.Array => "(empty array)",
        RespType.Map => "(empty hash)",
        RespType.Set => "(empty set)",
        RespType.Push => "(empty push)",
        _ => PlainText.Of(Content(reply), keep: "\t\r\n\\").Replace("\r\n", "\n", StringComparison.Ordinal).TrimEnd('\n'),
    };

    private static string Quote(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder("\"", bytes.Length + 2);
        foreach (byte each in bytes)
        {
            _ = "\\\"\n\r\t\a\b"u8.IndexOf(each) is >= 0 and int named ? text.Append('\\').Append("\\\"nrtab"[named])
                : each is >= 0x20 and < 0x7F ? text.Append((char)each)
                : text.Append(CultureInfo.InvariantCulture, $"\\x{each:x2}");
        }

        return text.Append('"').ToString();
    }

    private static bool IsMultiline(RedisReply reply) =>
        reply.Items.Count > (reply.Type == RespType.Map ? 2 : 1) || (reply.Items.Count > 0 && IsMultiline(reply.Items[^1]));

    /// <summary>Prints a value whose first line starts with <paramref name="lead"/>, and its other lines with the indent.</summary>
    private void WriteFormatted(RedisReply reply, string lead, string indent)
    {
        if (reply.Items.Count == 0)
        {
            host.Out.Write($"{lead}{Scalar(reply)}\n");
            return;
        }

        int step = reply.Type == RespType.Map ? 2 : 1;
        int width = (reply.Items.Count / step).ToString(CultureInfo.InvariantCulture).Length;
        char mark = reply.Type switch { RespType.Map => '#', RespType.Set => '~', _ => ')' };
        string inner = indent + new string(' ', width + 2);
        for (int i = 0; i < reply.Items.Count; i += step)
        {
            string label = $"{(i == 0 ? lead : indent)}{((i / step) + 1).ToString(CultureInfo.InvariantCulture).PadLeft(width)}{mark} ";
            if (step == 2)
            {
                label = KeyLabel(reply.Items[i], label, inner) + (IsMultiline(reply.Items[i + 1]) ? $"\n{inner}" : "");
            }

            WriteFormatted(reply.Items[i + step - 1], label, inner);
        }
    }

    private string KeyLabel(RedisReply key, string label, string indent)
    {
        if (key.Items.Count == 0)
        {
            return $"{label}{Scalar(key)} => ";
        }

        WriteFormatted(key, label, indent);
        return $"{indent}=> ";
    }

    private void WriteRaw(ArrayBufferWriter<byte> buffer, RedisReply reply, bool isReport)
    {
        // A terminal would show the carriage returns of a report as escapes.
        buffer.Write(isReport && host.OutputIsTerminal ? [.. Content(reply).ToArray().Where(each => each != '\r')] : Content(reply));
        for (int i = 0; i < reply.Items.Count; i++)
        {
            buffer.Write(i == 0 ? [] : reply.Type == RespType.Map && i % 2 == 1 ? " "u8 : "\n"u8);
            WriteRaw(buffer, reply.Items[i], isReport);
            if (buffer.WrittenCount >= FlushBytes)
            {
                host.Output.Write(buffer.WrittenSpan);
                buffer.ResetWrittenCount();
            }
        }
    }
}
