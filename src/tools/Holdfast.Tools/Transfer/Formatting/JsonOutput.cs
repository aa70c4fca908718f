using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;

namespace Holdfast.Transfer.Formatting;

/// <summary>Writes keys and values as JSON, for exported files and the command line.</summary>
internal static class JsonOutput
{
    /// <summary>Text stays readable: only what JSON itself demands is escaped.</summary>
    public static JsonWriterOptions Readable { get; } = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Writes bytes as text, or as base64 when they are not UTF-8. Returns whether they were text.</summary>
    public static bool WriteBytes(Utf8JsonWriter writer, string name, ReadOnlySpan<byte> bytes)
    {
        bool text = Utf8.IsValid(bytes);
        if (text)
        {
            writer.WriteString(name, bytes);
        }
        else
        {
            writer.WriteBase64String(name, bytes);
        }

        return text;
    }
}
