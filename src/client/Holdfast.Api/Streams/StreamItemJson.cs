using System.Text.Json;
using System.Text.Unicode;

namespace Holdfast.Api;

/// <summary>A <see cref="StreamItem"/> as watches and exported files show it in JSON.</summary>
public static class StreamItemJson
{
    /// <summary>The name of a part, as the member <c>part</c> has it.</summary>
    public static string Word(this StreamPart part) => part.ToString().ToLowerInvariant();

    /// <summary>Writes an item's members into an open object. If any of its names or values is not UTF-8, all are in base64.</summary>
    /// <param name="json">Where to.</param>
    /// <param name="item">The item.</param>
    /// <param name="withValue">False writes only what names the item, which is all that a removal has.</param>
    public static void Write(Utf8JsonWriter json, in StreamItem item, bool withValue)
    {
        bool isText = IsText(item);
        json.WriteString("part"u8, item.Part.Word());
        if (item.Part == StreamPart.Produced)
        {
            json.WritePropertyName("producer"u8);
            Write(json, item.Producer, isText);
            json.WritePropertyName("message"u8);
            Write(json, item.Message, isText);
        }
        else if (item.Part is >= StreamPart.Group and <= StreamPart.Pending)
        {
            json.WritePropertyName("group"u8);
            Write(json, item.Group, isText);
        }

        if (item.Part is StreamPart.Entry or StreamPart.Pending)
        {
            json.WriteString("id"u8, item.Id.ToString());
        }

        if (item.Part == StreamPart.Consumer || (item.Part == StreamPart.Pending && withValue))
        {
            json.WritePropertyName("consumer"u8);
            Write(json, item.Consumer, isText);
        }

        if (withValue)
        {
            WriteValue(json, item, isText);
        }

        if (!isText)
        {
            json.WriteString("encoding"u8, "base64"u8);
        }
    }

    private static void WriteValue(Utf8JsonWriter json, in StreamItem item, bool isText)
    {
        switch (item.Part)
        {
            case StreamPart.Entry:
                json.WriteStartArray("fields"u8);
                for (var fields = new StreamFields(item.Fields); fields.TryRead(out ReadOnlySpan<byte> text);)
                {
                    Write(json, text, isText);
                }

                json.WriteEndArray();
                break;
            case StreamPart.Counters:
                json.WriteString("last_id"u8, item.Id.ToString());
                json.WriteString("max_deleted_id"u8, item.MaxDeletedId.ToString());
                json.WriteNumber("entries_added"u8, item.Count);
                break;
            case StreamPart.Group when item.Count == StreamItem.UnknownCount:
                json.WriteString("last_id"u8, item.Id.ToString());
                json.WriteNull("entries_read"u8);
                break;
            case StreamPart.Group:
                json.WriteString("last_id"u8, item.Id.ToString());
                json.WriteNumber("entries_read"u8, item.Count);
                break;
            case StreamPart.Consumer:
                json.WriteNumber("seen_ms"u8, item.TimeMs);
                if (item.ActiveMs != (long)item.TimeMs)
                {
                    json.WriteNumber("active_ms"u8, item.ActiveMs);
                }

                break;
            case StreamPart.Idempotency:
                json.WriteNumber("duration_seconds"u8, item.Idempotency.DurationSeconds);
                json.WriteNumber("max_messages"u8, item.Idempotency.MaxMessages);
                json.WriteNumber("added"u8, item.Idempotency.Added);
                json.WriteNumber("duplicates"u8, item.Idempotency.Duplicates);
                break;
            case StreamPart.Produced:
                json.WriteString("id"u8, item.Id.ToString());
                break;
            default:
                json.WriteNumber("delivered_ms"u8, item.TimeMs);
                json.WriteNumber("deliveries"u8, item.Count);
                break;
        }
    }

    private static void Write(Utf8JsonWriter json, ReadOnlySpan<byte> bytes, bool isText)
    {
        if (isText)
        {
            json.WriteStringValue(bytes);
        }
        else
        {
            json.WriteBase64StringValue(bytes);
        }
    }

    private static bool IsText(in StreamItem item)
    {
        bool isText = Utf8.IsValid(item.Group) && Utf8.IsValid(item.Consumer);
        for (var fields = new StreamFields(item.Fields); isText && fields.TryRead(out ReadOnlySpan<byte> text);)
        {
            isText = Utf8.IsValid(text);
        }

        return isText;
    }
}
