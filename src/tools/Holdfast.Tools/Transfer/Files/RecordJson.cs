using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Holdfast.Redis;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Transfer.Files;

/// <summary>
/// A record as an object: <c>{"key":"k","value":"v"}</c>, with <c>"key_encoding":"base64"</c> and <c>"encoding":"base64"</c> for a key and a
/// value that are not UTF-8, and a <c>ttl</c> and an <c>expires_at_ms</c> for one that expires.
/// </summary>
internal static class RecordJson
{
    /// <summary>Writes a record and the end of its line.</summary>
    public static void Write(
        IBufferWriter<byte> output, Utf8JsonWriter writer, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, TimeSpan? timeToLive,
        long nowMs)
    {
        writer.Reset(output);
        writer.WriteStartObject();
        if (!JsonOutput.WriteBytes(writer, "key", key))
        {
            writer.WriteString("key_encoding", "base64");
        }

        if (!JsonOutput.WriteBytes(writer, "value", value))
        {
            writer.WriteString("encoding", "base64");
        }

        End(output, writer, timeToLive, nowMs);
    }

    /// <summary>Writes a record's expiry, and ends its line. Versions before 0.5.0 read only the <c>ttl</c>.</summary>
    public static void End(IBufferWriter<byte> output, Utf8JsonWriter writer, TimeSpan? timeToLive, long nowMs)
    {
        if (timeToLive is { } left)
        {
            writer.WriteNumber("ttl", (long)left.TotalMilliseconds);
            writer.WriteNumber(RecordFields.DeadlineName, nowMs + (long)left.TotalMilliseconds);
        }

        writer.WriteEndObject();
        writer.Flush();
        output.Write("\n"u8);
    }

    /// <summary>Reads an object.</summary>
    /// <param name="json">The object.</param>
    /// <param name="line">The line that it begins on.</param>
    /// <param name="unknown">Counts the members that are left out.</param>
    /// <param name="dialect">Of which other program it is; null for none.</param>
    /// <exception cref="BadLineException">It is no record; the message says why.</exception>
    public static KeyRecord Read(in ReadOnlySequence<byte> json, long line, UnknownFields unknown, JsonDialect? dialect = null)
    {
        var reader = new Utf8JsonReader(json, JsonSource.Options);
        reader.Read();
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            throw new BadLineException(line, "expected a JSON object");
        }

        var record = new RawRecord(line);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            string name = Encoding.UTF8.GetString(TextOf(ref reader, line));
            reader.Read();
            (RecordField field, bool exact) = RecordFields.Of(name);
            if (record.Collection is null && reader.TokenType is JsonTokenType.StartArray or JsonTokenType.StartObject
                && TypeTable.Find(name) is CollectionType type)
            {
                using JsonDocument elements = JsonDocument.ParseValue(ref reader);
                record.Collection = (type, JsonMarshal.GetRawUtf8Value(elements.RootElement).ToArray());
            }
            else if (record.FieldTtls is null && name == FieldTtlFormat.Name && reader.TokenType != JsonTokenType.Null)
            {
                record.FieldTtls = Compact(ref reader, line);
            }
            else if (name == FieldTtlFormat.StartName && reader.TokenType != JsonTokenType.Null)
            {
                record.FieldTtlStart = ValueOf(ref reader, name, line);
            }
            else if (name == InventoryRecord.Member)
            {
                record.Other = ReadOther(ref reader, line);
            }
            else if (record.From is null && name == "from" && reader.TokenType == JsonTokenType.Number)
            {
                record.From = ValueOf(ref reader, name, line);
            }
            else if (field == RecordField.Unknown || (!exact && record.Has(field)))
            {
                if (dialect?.IsLoss(name, reader) != false)
                {
                    unknown.Add(name, dialect == JsonDialect.Etcd && name == "lease" ? InventoryItem.Deadlines : null);
                }

                reader.Skip();
            }
            else if (field == RecordField.Key && reader.TokenType != JsonTokenType.String)
            {
                throw new BadLineException(line, "the \"key\" is not a string");
            }
            else if (field == RecordField.Value && dialect is not null && reader.TokenType == JsonTokenType.Null)
            {
                record.Set(field, []);
            }
            else if (field is RecordField.Key or RecordField.Value || reader.TokenType != JsonTokenType.Null)
            {
                record.Set(field, ValueOf(ref reader, name, line));
            }
        }

        if (record.Has(RecordField.Value) || record.Collection is null)
        {
            // Beside a value they say nothing.
            AddUnknown(record, unknown);
        }

        dialect?.Complete(record);
        return record.ToRecord();
    }

    /// <summary>Reads a member of an object whose names are keys.</summary>
    /// <exception cref="BadLineException">It is no record; the message says why.</exception>
    public static KeyRecord ReadMember(byte[] name, in ReadOnlySequence<byte> json, long line)
    {
        var reader = new Utf8JsonReader(json, JsonSource.Options);
        reader.Read();
        var record = new RawRecord(line);
        record.Set(RecordField.Key, name);
        record.Set(RecordField.Value, ValueOf(ref reader, Encoding.UTF8.GetString(name), line));
        return record.ToRecord();
    }

    private static InventoryRecord ReadOther(ref Utf8JsonReader reader, long line)
    {
        try
        {
            return JsonSerializer.Deserialize(ref reader, InventoryJson.Default.InventoryRecord) is { IsValid: true } other
                ? other
                : throw new JsonException();
        }
        catch (JsonException)
        {
            throw new BadLineException(line, $"the \"{InventoryRecord.Member}\" is damaged, or from a newer version of Holdfast");
        }
    }

    private static void AddUnknown(RawRecord record, UnknownFields unknown)
    {
        if (record.Collection is { } collection)
        {
            unknown.Add(collection.Type.Name);
        }

        if (record.From is not null)
        {
            unknown.Add("from");
        }

        if (record.FieldTtls is not null)
        {
            unknown.Add(FieldTtlFormat.Name);
        }
    }

    /// <summary>Reads the name of a member.</summary>
    /// <exception cref="BadLineException">It is none.</exception>
    public static byte[] ReadName(in ReadOnlySequence<byte> json, long line)
    {
        var reader = new Utf8JsonReader(json, JsonSource.Options);
        reader.Read();
        return reader.TokenType == JsonTokenType.String ? TextOf(ref reader, line) : throw new BadLineException(line,
            "expected a property name in quotes");
    }

    /// <summary>The bytes that a value of JSON stands for: a string's text, and anything else as it is written.</summary>
    private static byte[] ValueOf(ref Utf8JsonReader reader, string name, long line) => reader.TokenType switch
    {
        JsonTokenType.String => TextOf(ref reader, line),
        JsonTokenType.Null => throw new BadLineException(line, $"the \"{name}\" is null; write an empty value as \"\""),
        JsonTokenType.StartObject or JsonTokenType.StartArray => Compact(ref reader, line),
        _ => reader.HasValueSequence ? reader.ValueSequence.ToArray() : reader.ValueSpan.ToArray(),
    };

    private static byte[] TextOf(ref Utf8JsonReader reader, long line)
    {
        byte[] buffer = new byte[reader.HasValueSequence ? checked((int)reader.ValueSequence.Length) : reader.ValueSpan.Length];
        try
        {
            int length = reader.CopyString(buffer);
            return length == buffer.Length ? buffer : buffer[..length];
        }
        catch (InvalidOperationException)
        {
            throw NoText(reader.HasValueSequence ? reader.ValueSequence.ToArray() : reader.ValueSpan, line);
        }
    }

    /// <summary>An object or array without the blanks between its parts, whichever way the file is laid out.</summary>
    private static byte[] Compact(ref Utf8JsonReader reader, long line)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(buffer, JsonOutput.Readable);
        using JsonDocument value = JsonDocument.ParseValue(ref reader);
        ReadOnlySpan<byte> written = JsonMarshal.GetRawUtf8Value(value.RootElement);
        try
        {
            // The writer would put question marks in the place of other bytes.
            if (!Utf8.IsValid(written))
            {
                throw NoText(written, line);
            }

            value.WriteTo(writer);
        }
        catch (InvalidOperationException)
        {
            throw NoText(written, line);
        }

        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Either the bytes are no text, or an escape such as <c>\ud83d</c> stands for half a character, as a text that was cut off has it.</summary>
    private static BadLineException NoText(ReadOnlySpan<byte> written, long line) =>
        new(line, Utf8.IsValid(written)
            ? "an escape such as \\ud83d is half of a surrogate pair; complete it or remove it" : RawRecord.NotUtf8);
}
