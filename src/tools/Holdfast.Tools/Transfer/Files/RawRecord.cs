using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Redis;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Transfer.Files;

/// <summary>The fields of one record as they appear in a file, before they are validated and decoded.</summary>
internal sealed class RawRecord(long line)
{
    public const string NotUtf8 = JsonElements.NotUtf8;

    private readonly byte[]?[] _fields = new byte[]?[(int)RecordField.Revision + 1];

    /// <summary>What stands in the place of a value where the key is to hold no string, with its name.</summary>
    public (CollectionType Type, byte[] Json)? Collection { get; set; }

    /// <summary>At which element a later part of a collection begins, as it stands there.</summary>
    public byte[]? From { get; set; }

    /// <summary>The JSON of <see cref="FieldTtlFormat"/>.</summary>
    public byte[]? FieldTtls { get; set; }

    /// <summary>The time from which <see cref="FieldTtls"/> count, as it stands there.</summary>
    public byte[]? FieldTtlStart { get; set; }

    public InventoryRecord? Other { get; set; }

    public bool Has(RecordField field) => _fields[(int)field] is not null;

    public void Set(RecordField field, byte[] text) => _fields[(int)field] = text;

    /// <summary>The record.</summary>
    /// <exception cref="BadLineException">It makes no sense; the message says why.</exception>
    public KeyRecord ToRecord()
    {
        if (Other is not null && !Has(RecordField.Key))
        {
            return new KeyRecord([], [], null, line) { Other = Other };
        }

        byte[] key = Decoded(RecordField.Key, "key", RecordField.KeyEncoding, "key_encoding");
        if (key.Length is 0 or > Limits.MaxKeyBytes)
        {
            throw Bad($"the key has {key.Length} bytes; keys must be 1 to {Limits.MaxKeyBytes} bytes long");
        }

        KeyRecord record = !Has(RecordField.Value) && Collection is { } collection
            ? ToCollection(key, collection.Type, collection.Json)
            : new KeyRecord(key, Decoded(RecordField.Value, "value", RecordField.Encoding, "encoding"), TimeToLive(), line);
        long deadlineMs = TimeOf(WordOf(RecordField.Deadline), RecordFields.DeadlineName);
        return record with { TimeToLive = deadlineMs > 0 ? null : record.TimeToLive, DeadlineMs = deadlineMs, Other = Other };
    }

    private KeyRecord ToCollection(byte[] key, CollectionType type, byte[] json)
    {
        bool isBase64 = IsBase64(RecordField.Encoding, "encoding");
        try
        {
            byte[] log = CollectionFormat.Read(type, json, FirstElement(), isBase64);
            long startMs = TimeOf(FieldTtlStart is null ? null : Encoding.UTF8.GetString(FieldTtlStart), FieldTtlFormat.StartName);
            log = FieldTtls is null ? log : FieldTtlFormat.AddTo(log, FieldTtls, startMs, isBase64, line);
            return new KeyRecord(key, log, TimeToLive(), line)
            {
                Type = type.Number,
                HasFieldTtls = FieldTtls is not null && startMs == 0,
            };
        }
        catch (FormatException invalid)
        {
            throw Bad(invalid.Message);
        }
    }

    private byte[] Decoded(RecordField field, string name, RecordField encoding, string encodingName)
    {
        byte[] text = _fields[(int)field] ?? throw Bad($"the \"{name}\" is missing");
        return IsBase64(encoding, encodingName) ? FromBase64(text, name) : text;
    }

    private bool IsBase64(RecordField encoding, string name) => WordOf(encoding)?.ToLowerInvariant() switch
    {
        null or "utf8" or "utf-8" => false,
        "base64" => true,
        _ => throw Bad($"the \"{name}\" is neither \"utf8\" nor \"base64\""),
    };

    /// <summary>Zero if the field is absent. A spreadsheet's 1.8E+12 has lost its precision, and is refused.</summary>
    private long TimeOf(string? text, string name) => text is null ? 0
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long time) && time > 0 ? time
        : throw Bad($"the \"{name}\" is '{text}', but it must be a positive whole number of milliseconds since 1970");

    private long FirstElement() => From is null ? 0
        : long.TryParse(From, NumberStyles.None, CultureInfo.InvariantCulture, out long from) ? from
        : throw Bad("\"from\" must be a non-negative integer, the index of the first element");

    private byte[] FromBase64(byte[] text, string name)
    {
        byte[] bytes = new byte[Base64.GetMaxDecodedFromUtf8Length(text.Length)];
        OperationStatus status = Base64.DecodeFromUtf8(text, bytes, out _, out int written);
        return status == OperationStatus.Done ? bytes[..written] : throw Bad($"the \"{name}\" is not base64");
    }

    /// <summary>
    /// Milliseconds as a whole number, or a length of time. Spreadsheets write 30000 as 3.0000E+04 too; 30.000 may mean either of two.
    /// </summary>
    private TimeSpan? TimeToLive()
    {
        if (WordOf(RecordField.TimeToLive) is not { } text)
        {
            return null;
        }

        bool plain = !text.Contains('.') || text.Contains('e', StringComparison.OrdinalIgnoreCase) || text.EndsWith(".0", StringComparison.Ordinal);
        if (plain && decimal.TryParse(text, NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent, CultureInfo.InvariantCulture, out decimal number)
            && decimal.IsInteger(number) && number > 0 && number <= (long)TimeSpan.MaxValue.TotalMilliseconds)
        {
            return TimeSpan.FromMilliseconds((long)number);
        }

        return Units.TryParseTimeToLive(text, out TimeSpan time) ? time : throw Bad(
            $"the \"ttl\" is '{text}', but it must be a positive number of milliseconds or a duration such as 30s");
    }

    /// <summary>A field whose emptiness means that it isn't there.</summary>
    private string? WordOf(RecordField field) =>
        _fields[(int)field] is { } bytes && Encoding.UTF8.GetString(bytes).Trim() is { Length: > 0 } text ? text : null;

    private BadLineException Bad(string why) => new(line, why);
}
