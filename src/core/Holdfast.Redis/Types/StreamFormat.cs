using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>The JSON form of a stream: an array of <see cref="StreamItemJson"/>. An item without a <c>part</c> is an entry.</summary>
internal sealed class StreamFormat
{
    private readonly HashSet<byte[]> _groups = new(BytesComparer.Instance);
    private readonly HashSet<(string Group, string Consumer)> _consumers = [];
    private readonly long _from;
    private readonly bool _isAllBase64;
    private StreamPart _reached;
    private StreamId _last;
    private long _entries;

    private StreamFormat(long from, bool isBase64) => (_from, _isAllBase64) = (from, isBase64);

    /// <summary>Writes the items of an <see cref="EditLog"/> that builds a stream, or a part of one.</summary>
    public static void Write(Utf8JsonWriter writer, ReadOnlySpan<byte> log)
    {
        writer.WriteStartArray();
        for (var reader = new EditReader(log); reader.TryRead(out EditItem step);)
        {
            if (StreamItem.TryRead(step, out StreamItem item))
            {
                writer.WriteStartObject();
                StreamItemJson.Write(writer, item, withValue: true);
                writer.WriteEndObject();
            }
        }

        writer.WriteEndArray();
    }

    /// <summary>Adds the steps that make the items of an array.</summary>
    /// <param name="items">The array.</param>
    /// <param name="from">How many items earlier lines had.</param>
    /// <param name="isBase64">Whether the line says that all names and values are in base64.</param>
    /// <param name="log">Where the steps go.</param>
    /// <exception cref="FormatException">They make no stream; the message says why.</exception>
    public static void Read(JsonElement items, long from, bool isBase64, IBufferWriter<byte> log)
    {
        var stream = new StreamFormat(from, isBase64);
        foreach (JsonElement json in items.EnumerateArray())
        {
            StreamItem item = stream.ItemOf(json);
            stream.Reach(item.Part, log);
            stream.Check(item);
            item.AddTo(log);
        }

        stream.Reach(StreamPart.ProducedByAge, log);
    }

    // Where a line has no counters they follow from its entries, so the key is a sound stream after each line.
    private void Reach(StreamPart part, IBufferWriter<byte> log)
    {
        if (part < _reached)
        {
            throw new FormatException("a stream's items must be in this order: entries, counters, groups, consumers, pending entries, "
                + "idempotency, produced messages");
        }

        if (part > StreamPart.Counters && _reached < StreamPart.Counters && (_from == 0 || _entries > 0))
        {
            new StreamItem { Part = StreamPart.Counters, Id = _last, Count = _from + _entries }.AddTo(log, EditStep.Put);
        }

        _reached = part;
    }

    // Groups and consumers of earlier lines are not known here.
    private void Check(in StreamItem item)
    {
        (string, string) consumer = (Convert.ToBase64String(item.Group), Convert.ToBase64String(item.Consumer));
        string? problem = item.Part switch
        {
            _ when Math.Max(item.Group.Length, item.Consumer.Length) > StreamItem.MaxNameBytes => $"the name of a group or consumer is longer than {StreamItem.MaxNameBytes} bytes",
            StreamPart.Entry when !item.HasWholeFields => $"the \"fields\" of the entry {item.Id} are not pairs of names and values",
            StreamPart.Entry when item.Id <= _last => $"the entry {item.Id} must have an ID above {_last}",
            StreamPart.Counters when item.Id < _last || item.Count < _from + _entries =>
                "the stream's counters don't match its entries: the last ID or the entry count is too low",
            StreamPart.Consumer when _from == 0 && !_groups.Contains(item.Group.ToArray()) => "a consumer belongs to an unknown group",
            StreamPart.Pending when _from == 0 && !item.IsReleased && !_consumers.Contains(consumer) =>
                $"the pending entry {item.Id} belongs to an unknown consumer",
            StreamPart.Idempotency when !item.Idempotency.IsValid =>
                "\"duration_seconds\" must be 1 to 86400, and \"max_messages\" 1 to 10000",
            _ => null,
        };
        if (problem is not null)
        {
            throw new FormatException(problem);
        }

        (_last, _entries) = item.Part == StreamPart.Entry ? (item.Id, _entries + 1) : (_last, _entries);
        _ = item.Part == StreamPart.Group ? _groups.Add(item.Group.ToArray()) : item.Part == StreamPart.Consumer && _consumers.Add(consumer);
    }

    private StreamItem ItemOf(JsonElement json)
    {
        if (json.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException("a stream item must be a JSON object");
        }

        StreamPart part = !json.TryGetProperty("part", out JsonElement word) ? StreamPart.Entry
            : Enum.GetValues<StreamPart>().FirstOrDefault(known => word.ValueKind == JsonValueKind.String && word.ValueEquals(known.Word()));
        bool isBase64 = _isAllBase64 || (json.TryGetProperty("encoding", out JsonElement encoding) && encoding.ValueKind == JsonValueKind.String && encoding.ValueEquals("base64"));
        var item = new StreamItem
        {
            Part = part,
            Group = part is >= StreamPart.Group and <= StreamPart.Pending ? BytesOf(Member(json, "group"), isBase64) : default,
            Consumer = part is StreamPart.Consumer or StreamPart.Pending ? BytesOf(Member(json, "consumer"), isBase64) : default,
        };
        return part switch
        {
            StreamPart.Entry => item with { Id = IdOf(json, "id"), Fields = FieldsOf(Member(json, "fields"), isBase64) },
            StreamPart.Counters => item with { Id = IdOf(json, "last_id"), MaxDeletedId = IdOf(json, "max_deleted_id"), Count = NumberOf(json, "entries_added", _from + _entries) },
            StreamPart.Group => item with { Id = IdOf(json, "last_id"), Count = NumberOf(json, "entries_read", StreamItem.UnknownCount) },
            StreamPart.Consumer => item with
            {
                TimeMs = (ulong)NumberOf(json, "seen_ms", 0),
                ActiveMs = json.TryGetProperty("active_ms", out JsonElement active) && active.GetRawText() == "-1" ? StreamItem.NeverActive
                    : NumberOf(json, "active_ms", NumberOf(json, "seen_ms", 0)),
            },
            StreamPart.Idempotency => item with
            {
                Idempotency = new StreamIdempotency(
                    (ulong)NumberOf(json, "duration_seconds", 0), (ulong)NumberOf(json, "max_messages", 0),
                    (ulong)NumberOf(json, "added", 0), (ulong)NumberOf(json, "duplicates", 0)),
            },
            StreamPart.Produced => item with
            {
                Producer = BytesOf(Member(json, "producer"), isBase64),
                Message = BytesOf(Member(json, "message"), isBase64),
                Id = IdOf(json, "id"),
            },
            StreamPart.Pending => item with { Id = IdOf(json, "id"), TimeMs = (ulong)NumberOf(json, "delivered_ms", 0), Count = NumberOf(json, "deliveries", 1) },
            _ => throw new FormatException("\"part\" must be entry, counters, group, consumer, pending, idempotency or produced"),
        };
    }

    private static JsonElement Member(JsonElement json, string name) =>
        json.TryGetProperty(name, out JsonElement member) ? member
        : throw new FormatException($"a stream item is missing its \"{name}\"");

    private static StreamId IdOf(JsonElement json, string name) =>
        StreamId.TryParse(BytesOf(Member(json, name), isBase64: false), out StreamId id) ? id : throw new FormatException(
            $"\"{name}\" must be a stream ID such as 1700000000000-0");

    private static long NumberOf(JsonElement json, string name, long missing) =>
        !json.TryGetProperty(name, out JsonElement member) || member.ValueKind == JsonValueKind.Null ? missing
        : member.ValueKind == JsonValueKind.Number && member.TryGetInt64(out long number) && number >= 0 ? number
        : throw new FormatException($"\"{name}\" must be a non-negative integer");

    private static byte[] FieldsOf(JsonElement fields, bool isBase64) => fields.ValueKind == JsonValueKind.Array
        ? StreamFields.Of([.. fields.EnumerateArray().Select(text => BytesOf(text, isBase64))])
        : throw new FormatException("\"fields\" must be an array of names and values");

    private static byte[] BytesOf(JsonElement text, bool isBase64)
    {
        var reader = new Utf8JsonReader(JsonMarshal.GetRawUtf8Value(text));
        reader.Read();
        return JsonElements.ReadBytes(ref reader, isBase64);
    }
}
