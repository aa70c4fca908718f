using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Clients;

/// <summary>Commands in the format of MONITOR.</summary>
internal sealed class MonitorLines
{
    // Escaping makes a line up to four times as long. Together the limits keep the lines within one message between nodes.
    private const int MaxCommandBytes = 1 << 20;
    private const int MaxBytes = 8 << 20;
    private const int KeptBytes = 64 * 1024;

    private static readonly SearchValues<byte> Plain = SearchValues.Create(
        [.. Enumerable.Range(' ', '~' - ' ' + 1).Where(static c => c is not ('"' or '\\')).Select(static c => (byte)c)]);

    private ArrayBufferWriter<byte> _bytes = new();
    private bool _isTruncated;

    /// <summary>The lines, each a simple string of RESP.</summary>
    public ReadOnlySpan<byte> Written => _bytes.WrittenSpan;

    /// <summary>Adds a command, unless it is administrative. At the limit, one last line says that the rest is truncated.</summary>
    public void Add(long unixMicros, int database, string source, CommandSpec spec, in RespCommand command)
    {
        if ((spec.Traits & CommandTraits.Admin) != CommandTraits.None || _isTruncated)
        {
            return;
        }

        (long seconds, long micros) = Math.DivRem(unixMicros, 1_000_000);
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"+{seconds}.{micros:D6} [{database} {source}]"), _bytes);
        _isTruncated = _bytes.WrittenCount >= MaxBytes;
        if (_isTruncated)
        {
            _bytes.Write(" \"... (truncated)\"\r\n"u8);
            return;
        }

        int room = MaxCommandBytes;
        int secrets = 0;
        for (int i = 0; i < command.Count && room > 0; i++)
        {
            ReadOnlySpan<byte> argument = secrets > 0 ? "(redacted)"u8 : command[i];
            secrets = Math.Max(secrets - 1, SecretsAfter(spec, command[i]));
            _bytes.Write(" \""u8);
            WriteEscaped(argument[..Math.Min(argument.Length, room)]);
            bool isCut = argument.Length > room;
            room -= argument.Length + 1;
            _bytes.Write(isCut || (room <= 0 && i + 1 < command.Count) ? "... (truncated)\""u8 : "\""u8);
        }

        _bytes.Write("\r\n"u8);
    }

    /// <summary>Takes the lines that another node has written, instead of its own.</summary>
    public void Replace(ReadOnlySpan<byte> lines)
    {
        Clear();
        _bytes.Write(lines);
    }

    /// <summary>Removes all lines.</summary>
    public void Clear()
    {
        _bytes = _bytes.Capacity > KeptBytes ? new() : _bytes;
        _bytes.ResetWrittenCount();
        _isTruncated = false;
    }

    private static int SecretsAfter(CommandSpec spec, ReadOnlySpan<byte> argument) =>
        spec.Name == "auth" ? int.MaxValue : spec.Name == "hello" && Ascii.EqualsIgnoreCase(argument, "auth"u8) ? 2 : 0;

    private void WriteEscaped(ReadOnlySpan<byte> text)
    {
        ReadOnlySpan<byte> hex = "0123456789abcdef"u8;
        for (int at; (at = text.IndexOfAnyExcept(Plain)) >= 0; text = text[(at + 1)..])
        {
            _bytes.Write(text[..at]);
            byte special = text[at];
            if ("\\\"\n\r\t\a\b"u8.IndexOf(special) is >= 0 and int named)
            {
                _bytes.Write([(byte)'\\', "\\\"nrtab"u8[named]]);
            }
            else
            {
                _bytes.Write([(byte)'\\', (byte)'x', hex[special >> 4], hex[special & 15]]);
            }
        }

        _bytes.Write(text);
    }
}
