using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Holdfast.Primitives;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Logging;

/// <summary>One log entry. In either format it is one line without control characters, whatever its texts contain.</summary>
internal sealed record LogRecord(DateTimeOffset Time, LogLevel Level, EventId Event, string Source, string Message)
{
    /// <summary>The longest message, field or exception, in characters. It leaves room for a deep stack trace.</summary>
    public const int MaxTextLength = 16 * 1024;

    private const string TemplateField = "{OriginalFormat}";

    private static readonly JsonWriterOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The library that logged it; null for Holdfast's own events.</summary>
    public string? Category { get; init; }

    /// <summary>The values of the message's placeholders.</summary>
    public IEnumerable<KeyValuePair<string, object?>> Fields { get; init; } = [];

    public Exception? Exception { get; init; }

    private string Timestamp => Time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);

    /// <summary>The name of a placeholder in JSON.</summary>
    public static string FieldName(string placeholder) => JsonNamingPolicy.SnakeCaseLower.ConvertName(placeholder);

    /// <summary>The text line without time, level and event ID.</summary>
    public string ToBareText()
    {
        string category = Category is null ? "" : $"{Category}: ";
        string exception = Exception is null ? "" : $": {Truncate(Exception.ToString())}";
        return SafeText.Escape($"holdfast {Source}: {category}{Truncate(Message)}{exception}");
    }

    public string ToText() =>
        string.Create(CultureInfo.InvariantCulture, $"{Timestamp} {LogOptions.NameOf(Level),-7} {Event.Id,4} {ToBareText()}");

    public string ToJson()
    {
        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line, Readable))
        {
            json.WriteStartObject();
            json.WriteString("time", Timestamp);
            json.WriteString("level", LogOptions.NameOf(Level));
            json.WriteNumber("event_id", Event.Id);
            WriteText(json, "event", Event.Name);
            WriteText(json, "source", Source);
            WriteText(json, "category", Category ?? "Holdfast");
            WriteText(json, "message", Message);
            json.WriteStartObject("fields");
            foreach ((string name, object? value) in Fields.Where(static pair => pair.Key != TemplateField))
            {
                WriteField(json, FieldName(name), value);
            }

            json.WriteEndObject();
            if (Exception is not null)
            {
                WriteText(json, "exception", Exception.ToString());
            }

            json.WriteEndObject();
        }

        // JSON itself leaves bidirectional overrides as they are.
        return SafeText.Escape(Encoding.UTF8.GetString(line.WrittenSpan));
    }

    private static void WriteField(Utf8JsonWriter json, string name, object? value)
    {
        if (value is int or uint or long or ulong)
        {
            json.WriteNumber(name, Convert.ToDecimal(value, CultureInfo.InvariantCulture));
        }
        else
        {
            WriteText(json, name, value is null ? null : Convert.ToString(value, CultureInfo.InvariantCulture));
        }
    }

    private static void WriteText(Utf8JsonWriter json, string name, string? text)
    {
        if (text is null)
        {
            json.WriteNull(name);
        }
        else
        {
            // Encoding replaces unpaired surrogates, which many JSON parsers reject.
            json.WriteString(name, Encoding.UTF8.GetBytes(Truncate(text)));
        }
    }

    private static string Truncate(string text) => text.Length <= MaxTextLength ? text : text[..MaxTextLength] + "… (truncated)";
}
