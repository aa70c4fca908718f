using System.Buffers.Binary;
using System.Text.Json;
using System.Text.Unicode;

namespace Holdfast.Api;

/// <summary>What was done to a collection, as watches show it in JSON.</summary>
public static class EditJson
{
    /// <summary>Writes the members <c>type</c> and <c>done</c> and, when more was done than that, <c>more</c>.</summary>
    public static void Write(Utf8JsonWriter json, ReadOnlySpan<byte> log)
    {
        var reader = new EditReader(log);
        bool hasMore = false;
        json.WriteString("type"u8, reader.Type.Name());
        json.WriteStartArray("done"u8);
        while (reader.TryRead(out EditItem item))
        {
            // The items of later types are their internal layout, which means nothing to a watcher.
            bool isOmitted = item.Step == EditStep.Untold || (reader.Type > KeyType.Space && item.Step != EditStep.Clear);
            hasMore |= isOmitted;
            if (!isOmitted && item.Step != EditStep.Enlarge)
            {
                Write(json, reader.Type, item);
            }
        }

        json.WriteEndArray();
        if (hasMore)
        {
            json.WriteBoolean("more"u8, true);
        }
    }

    private static void Write(Utf8JsonWriter json, KeyType type, in EditItem item)
    {
        json.WriteStartObject();
        json.WriteString("op"u8, item.Step.Word());
        if (type == KeyType.Stream && StreamItem.TryRead(item, out StreamItem part))
        {
            StreamItemJson.Write(json, part, withValue: EditLog.HasValue(item.Step));
        }
        else
        {
            WriteElement(json, type, item);
        }

        json.WriteEndObject();
    }

    private static void WriteElement(Utf8JsonWriter json, KeyType type, in EditItem item)
    {
        if (item.Step is EditStep.Insert or EditStep.Set or EditStep.Remove)
        {
            json.WriteNumber("index"u8, item.Index);
        }

        if (item.Step == EditStep.Remove)
        {
            json.WriteNumber("count"u8, item.Count);
        }

        bool hasScore = type == KeyType.SortedSet && item.Step == EditStep.Put;
        bool isText = Utf8.IsValid(item.Name)
            && (hasScore || item.Step is EditStep.Deadline or EditStep.Persist || Utf8.IsValid(item.Value));
        if (item.Step is EditStep.Put or EditStep.Take or EditStep.Deadline or EditStep.Persist or EditStep.Expire)
        {
            Write(json, type == KeyType.Hash ? "field" : "member", item.Name, isText);
        }

        if (item.Step == EditStep.Deadline)
        {
            json.WriteNumber("deadline_ms"u8, item.DeadlineMs);
        }

        if (hasScore)
        {
            WriteScore(json, BinaryPrimitives.ReadDoubleLittleEndian(item.Value));
        }
        else if (item.Step is EditStep.Insert or EditStep.Set || (item.Step == EditStep.Put && type == KeyType.Hash))
        {
            Write(json, "value", item.Value, isText);
        }

        if (!isText)
        {
            json.WriteString("encoding"u8, "base64"u8);
        }
    }

    private static void Write(Utf8JsonWriter json, string name, ReadOnlySpan<byte> bytes, bool isText)
    {
        if (isText)
        {
            json.WriteString(name, bytes);
        }
        else
        {
            json.WriteBase64String(name, bytes);
        }
    }

    private static void WriteScore(Utf8JsonWriter json, double score)
    {
        if (double.IsFinite(score))
        {
            json.WriteNumber("score"u8, score);
        }
        else
        {
            json.WriteString("score"u8, score > 0 ? "inf"u8 : "-inf"u8);
        }
    }
}
