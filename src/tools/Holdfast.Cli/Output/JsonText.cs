using System.Buffers;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Output;

/// <summary>Answers in the JSON of the HTTP API.</summary>
internal static class JsonText
{
    /// <summary>An object of plain values: null, a boolean, or an integer.</summary>
    public static string Object(params ReadOnlySpan<(string Name, object? Value)> members)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, JsonOutput.Readable))
        {
            writer.WriteStartObject();
            foreach ((string name, object? value) in members)
            {
                switch (value)
                {
                    case null: writer.WriteNull(name); break;
                    case bool flag: writer.WriteBoolean(name, flag); break;
                    case ulong number: writer.WriteNumber(name, number); break;
                    default: writer.WriteNumber(name, Convert.ToInt64(value)); break;
                }
            }

            writer.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    /// <summary>A pair with what is known of it.</summary>
    public static string Item(ListItem item, bool keysOnly = false)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, JsonOutput.Readable))
        {
            writer.WriteStartObject();
            if (!JsonOutput.WriteBytes(writer, "key", item.Key))
            {
                writer.WriteString("key_encoding", "base64");
            }

            if (item.Type != KeyType.String)
            {
                writer.WriteString("type", item.Type.Name());
                if (item.Type != KeyType.Json)
                {
                    writer.WriteNumber("elements", item.Elements);
                }
            }
            else if (!keysOnly)
            {
                writer.WriteString("encoding", JsonOutput.WriteBytes(writer, "value", item.Value) ? "utf8" : "base64");
            }

            writer.WriteNumber("revision", item.Revision.Value);
            WriteTimeToLive(writer, item.TimeToLive);
            writer.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    /// <summary>An event of a watch: what <c>/v1/watch</c> says, with the event's name and token.</summary>
    public static string Event(WatchEvent told)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, JsonOutput.Readable))
        {
            writer.WriteStartObject();
            writer.WriteString("event", told.Kind.ToString().ToLowerInvariant());
            if (told.Kind is WatchEventKind.Put or WatchEventKind.Delete or WatchEventKind.Expire or WatchEventKind.Edit)
            {
                WriteKey(writer, told);
            }

            if (told.Gap is { } gap)
            {
                writer.WriteNumber("partition", told.Partition.Value);
                writer.WriteNumber("from", gap.From.Value);
                writer.WriteNumber("to", told.Revision.Value);
                writer.WriteString("reason", gap.Reason.ToString().ToLowerInvariant());
            }
            else if (told.Kind != WatchEventKind.Progress)
            {
                writer.WriteNumber("revision", told.Revision.Value);
                writer.WriteNumber("partition", told.Partition.Value);
            }

            if (told.IsEvicted)
            {
                writer.WriteBoolean("evicted", true);
            }

            if (told.Transaction is { } transaction)
            {
                writer.WriteString("transaction", transaction);
            }

            writer.WriteString("id", told.Token);
            writer.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static void WriteKey(Utf8JsonWriter writer, WatchEvent told)
    {
        if (!JsonOutput.WriteBytes(writer, "key", told.Key.Span))
        {
            writer.WriteString("key_encoding", "base64");
        }

        if (told.Kind == WatchEventKind.Edit)
        {
            EditText.Write(writer, told);
            WriteTimeToLive(writer, told.TimeToLive);
        }
        else if (told.Kind == WatchEventKind.Put)
        {
            writer.WriteString("encoding", JsonOutput.WriteBytes(writer, "value", told.Value.Span) ? "utf8" : "base64");
            WriteTimeToLive(writer, told.TimeToLive);
        }
    }

    /// <summary>Writes the <c>ttl</c> field.</summary>
    public static void WriteTimeToLive(Utf8JsonWriter writer, TimeSpan? timeToLive)
    {
        if (timeToLive is { } left)
        {
            writer.WriteNumber("ttl", (long)left.TotalMilliseconds);
        }
        else
        {
            writer.WriteNull("ttl");
        }
    }
}
