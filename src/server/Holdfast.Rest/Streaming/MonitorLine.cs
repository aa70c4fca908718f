using System.Globalization;
using System.Text.Json;
using System.Text.Unicode;
using Holdfast.Rest.Json;

namespace Holdfast.Rest.Streaming;

/// <summary>Converts a line of MONITOR, such as <c>1700000000.000001 [0 10.0.0.1:5000] "GET" "a\xff"</c>, to JSON fields.</summary>
internal static class MonitorLine
{
    /// <summary>Writes the fields into an open object.</summary>
    public static void Write(Utf8JsonWriter json, ReadOnlySpan<byte> line)
    {
        long seconds = long.Parse(TakeUntil(ref line, "."u8), CultureInfo.InvariantCulture);
        long micros = long.Parse(TakeUntil(ref line, " ["u8), CultureInfo.InvariantCulture);
        json.WriteNumber("time_us"u8, (seconds * 1_000_000) + micros);
        json.WriteNumber("database"u8, int.Parse(TakeUntil(ref line, " "u8), CultureInfo.InvariantCulture));

        // An IPv6 address contains brackets too.
        json.WriteString("client"u8, TakeUntil(ref line, "] \""u8));
        byte[] bytes = new byte[line.Length];
        List<Range> arguments = Unescape(line, bytes);
        bool isText = arguments.TrueForAll(argument => Utf8.IsValid(bytes.AsSpan(argument)));
        json.WriteStartArray("command"u8);
        foreach (Range argument in arguments)
        {
            if (isText)
            {
                json.WriteStringValue(bytes.AsSpan(argument));
            }
            else
            {
                json.WriteBase64StringValue(bytes.AsSpan(argument));
            }
        }

        json.WriteEndArray();
        if (!isText)
        {
            json.WriteString("encoding"u8, EncodedBytes.InBase64);
        }
    }

    private static ReadOnlySpan<byte> TakeUntil(scoped ref ReadOnlySpan<byte> line, scoped ReadOnlySpan<byte> separator)
    {
        ReadOnlySpan<byte> taken = line[..line.IndexOf(separator)];
        line = line[(taken.Length + separator.Length)..];
        return taken;
    }

    // The text starts inside the first argument's quotes.
    private static List<Range> Unescape(ReadOnlySpan<byte> text, Span<byte> bytes)
    {
        List<Range> arguments = [];
        for (int at = 0, start = 0, end = 0; at < text.Length;)
        {
            if (text[at] == '"')
            {
                arguments.Add(start..end);
                start = end;
                at += "\" \""u8.Length;
            }
            else if (text[at] != '\\')
            {
                bytes[end++] = text[at++];
            }
            else if (text[at + 1] == 'x')
            {
                bytes[end++] = byte.Parse(text.Slice(at + 2, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
                at += 4;
            }
            else
            {
                bytes[end++] = "\\\"\n\r\t\a\b"u8["\\\"nrtab"u8.IndexOf(text[at + 1])];
                at += 2;
            }
        }

        return arguments;
    }
}
