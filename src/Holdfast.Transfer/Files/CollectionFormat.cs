using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Holdfast.Api;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files;

/// <summary>
/// A key that holds no string, as an object: <c>{"key":"k","list":["a","b"]}</c>, and so <c>set</c>; <c>"hash":{"field":"value"}</c>, <c>"zset":{"member":1.5}</c>, and
/// <see cref="StreamFormat"/>. A long one has several, of which those after the first say at which element they begin: <c>"from":5000</c>. With <c>"encoding":"base64"</c> all its elements are in base64.
/// Programs that don't know this refuse it, since it has no <c>value</c>.
/// </summary>
internal static class CollectionFormat
{
    /// <summary>The type of a name; null when it is none of those.</summary>
    public static KeyType? TypeOf(string name) => name switch
    {
        "list" => KeyType.List,
        "set" => KeyType.Set,
        "zset" => KeyType.SortedSet,
        "hash" => KeyType.Hash,
        "stream" => KeyType.Stream,
        _ => null,
    };

    /// <summary>Writes a collection, or a part of it, and the end of its line.</summary>
    /// <param name="output">Where to.</param>
    /// <param name="writer">Writes JSON.</param>
    /// <param name="key">The key.</param>
    /// <param name="log">An <see cref="EditLog"/> that builds it.</param>
    /// <param name="from">The first element of the part.</param>
    /// <param name="timeToLive">How long it lives; null for ever, and of all parts but the last.</param>
    /// <param name="nowMs">The time from which the TTLs of hash fields count.</param>
    public static void Write(
        IBufferWriter<byte> output, Utf8JsonWriter writer, ReadOnlySpan<byte> key, ReadOnlySpan<byte> log, long from, TimeSpan? timeToLive,
        long nowMs)
    {
        writer.Reset(output);
        writer.WriteStartObject();
        if (!JsonOutput.WriteBytes(writer, "key", key))
        {
            writer.WriteString("key_encoding", "base64");
        }

        KeyType type = new EditReader(log).Type;
        writer.WritePropertyName(type.Name());
        if (type == KeyType.Stream)
        {
            StreamFormat.Write(writer, log);
        }
        else
        {
            bool isText = IsText(log);
            WriteElements(writer, log, isText);
            FieldTtlFormat.Write(writer, log, isText, nowMs);
        }

        if (from > 0)
        {
            writer.WriteNumber("from", from);
        }

        if (timeToLive is { } left)
        {
            writer.WriteNumber("ttl", (long)left.TotalMilliseconds);
        }

        writer.WriteEndObject();
        writer.Flush();
        output.Write("\n"u8);
    }

    /// <summary>The <see cref="EditLog"/> that makes what an object says.</summary>
    /// <param name="type">What it is.</param>
    /// <param name="json">Its elements, as an array or object.</param>
    /// <param name="from">The first of them; zero when they are all, or the first part.</param>
    /// <param name="isBase64">Whether they are in base64.</param>
    /// <param name="line">The line that they stand on.</param>
    /// <exception cref="BadLineException">They are none; the message says why.</exception>
    public static byte[] Read(KeyType type, ReadOnlySpan<byte> json, long from, bool isBase64, long line)
    {
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(type, log);
        EditLog.Add(from == 0 ? new EditItem { Step = EditStep.Clear } : new EditItem { Step = EditStep.Resume, Index = from }, log);
        var reader = new Utf8JsonReader(json, JsonSource.Options);
        bool hasNames = type is KeyType.Hash or KeyType.SortedSet;
        if (!reader.Read() || reader.TokenType != (hasNames ? JsonTokenType.StartObject : JsonTokenType.StartArray))
        {
            throw new BadLineException(line, $"\"{type.Name()}\" must be a JSON {(hasNames ? "object" : "array")}");
        }

        if (type == KeyType.Stream)
        {
            using JsonDocument items = JsonDocument.ParseValue(ref reader);
            StreamFormat.Read(items.RootElement, from, isBase64, line, log);
            return log.WrittenSpan.ToArray();
        }

        for (long index = from; reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray); index++)
        {
            byte[] first = BytesOf(ref reader, isBase64, line);
            if (hasNames)
            {
                reader.Read();
            }

            EditLog.Add(
                type switch
                {
                    KeyType.List => new EditItem { Step = EditStep.Insert, Index = index, Value = first },
                    KeyType.Set => new EditItem { Step = EditStep.Put, Name = first },
                    KeyType.Hash => new EditItem { Step = EditStep.Put, Name = first, Value = BytesOf(ref reader, isBase64, line) },
                    _ => new EditItem { Step = EditStep.Put, Name = first, Value = ScoreOf(ref reader, line) },
                },
                log);
        }

        return log.WrittenSpan.ToArray();
    }

    private static void WriteElements(Utf8JsonWriter writer, ReadOnlySpan<byte> log, bool isText)
    {
        var reader = new EditReader(log);
        bool hasNames = reader.Type is KeyType.Hash or KeyType.SortedSet;
        if (hasNames)
        {
            writer.WriteStartObject();
        }
        else
        {
            writer.WriteStartArray();
        }

        while (reader.TryRead(out EditItem item))
        {
            if (item.Step is not (EditStep.Insert or EditStep.Put))
            {
                continue;
            }

            if (!hasNames)
            {
                WriteBytes(writer, reader.Type == KeyType.List ? item.Value : item.Name, isText);
                continue;
            }

            writer.WritePropertyName(isText ? Encoding.UTF8.GetString(item.Name) : Convert.ToBase64String(item.Name));
            if (reader.Type == KeyType.Hash)
            {
                WriteBytes(writer, item.Value, isText);
            }
            else
            {
                WriteScore(writer, BinaryPrimitives.ReadDoubleLittleEndian(item.Value));
            }
        }

        if (hasNames)
        {
            writer.WriteEndObject();
        }
        else
        {
            writer.WriteEndArray();
        }

        if (!isText)
        {
            writer.WriteString("encoding", "base64");
        }
    }

    private static void WriteBytes(Utf8JsonWriter writer, ReadOnlySpan<byte> bytes, bool isText)
    {
        if (isText)
        {
            writer.WriteStringValue(bytes);
        }
        else
        {
            writer.WriteBase64StringValue(bytes);
        }
    }

    /// <summary>Writes a score as a number, or as a string if it is infinite.</summary>
    public static void WriteScore(Utf8JsonWriter writer, double score)
    {
        if (double.IsFinite(score))
        {
            writer.WriteNumberValue(score);
        }
        else
        {
            writer.WriteStringValue(score > 0 ? "inf" : "-inf");
        }
    }

    private static bool IsText(ReadOnlySpan<byte> log)
    {
        var reader = new EditReader(log);
        bool isText = true;
        while (isText && reader.TryRead(out EditItem item))
        {
            isText = Utf8.IsValid(item.Name) && (reader.Type == KeyType.SortedSet || Utf8.IsValid(item.Value));
        }

        return isText;
    }

    /// <summary>The bytes of the element that a reader stands at.</summary>
    /// <exception cref="BadLineException">It is none.</exception>
    public static byte[] BytesOf(ref Utf8JsonReader reader, bool isBase64, long line)
    {
        if (reader.TokenType is not (JsonTokenType.String or JsonTokenType.PropertyName))
        {
            return reader.TokenType is JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False
                ? reader.ValueSpan.ToArray()
                : throw new BadLineException(line, "an element is not a string or a number");
        }

        byte[] text = new byte[reader.ValueSpan.Length];
        try
        {
            text = text[..reader.CopyString(text)];
        }
        catch (InvalidOperationException)
        {
            throw new BadLineException(line, RawRecord.NotUtf8);
        }

        if (!isBase64)
        {
            return text;
        }

        byte[] bytes = new byte[Base64.GetMaxDecodedFromUtf8Length(text.Length)];
        return Base64.DecodeFromUtf8(text, bytes, out _, out int written) == OperationStatus.Done
            ? bytes[..written]
            : throw new BadLineException(line, "an element is not base64");
    }

    private static byte[] ScoreOf(ref Utf8JsonReader reader, long line)
    {
        double score = reader.TokenType switch
        {
            JsonTokenType.Number => reader.GetDouble(),
            JsonTokenType.String when reader.ValueTextEquals("inf"u8) => double.PositiveInfinity,
            JsonTokenType.String when reader.ValueTextEquals("-inf"u8) => double.NegativeInfinity,
            JsonTokenType.String when double.TryParse(reader.GetString(), NumberStyles.Float, CultureInfo.InvariantCulture, out double number) && !double.IsNaN(number) => number,
            _ => throw new BadLineException(line, "a score is not a number"),
        };
        byte[] bytes = new byte[sizeof(double)];
        BinaryPrimitives.WriteDoubleLittleEndian(bytes, score);
        return bytes;
    }
}
