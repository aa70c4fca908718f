using System.Buffers;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files;

/// <summary>The member <c>"field_ttl":{"field":30000}</c> of a hash's record. It counts from the import, or from a given time.</summary>
internal static class FieldTtlFormat
{
    public const string Name = "field_ttl";

    /// <summary>The member with the time from which the TTLs count, in ms since the Unix epoch.</summary>
    public const string StartName = "field_ttl_since_ms";

    /// <summary>Writes the member for the deadlines in a log, if it has any.</summary>
    public static void Write(Utf8JsonWriter writer, ReadOnlySpan<byte> log, bool isText, long nowMs)
    {
        if (!EditLog.HasFieldExpiry(log))
        {
            return;
        }

        writer.WriteStartObject(Name);
        for (var reader = new EditReader(log); reader.TryRead(out EditItem item);)
        {
            if (item.Step == EditStep.Deadline)
            {
                string field = isText ? Encoding.UTF8.GetString(item.Name) : Convert.ToBase64String(item.Name);
                writer.WriteNumber(field, Math.Max(1, (long)item.DeadlineMs - nowMs));
            }
        }

        writer.WriteEndObject();
        writer.WriteNumber(StartName, nowMs);
    }

    /// <summary>The log of a hash, followed by steps whose deadlines are the start plus the member's TTLs.</summary>
    /// <exception cref="BadLineException">The member is invalid.</exception>
    public static byte[] AddTo(byte[] log, ReadOnlySpan<byte> json, long startMs, bool isBase64, long line)
    {
        var reader = new Utf8JsonReader(json, JsonSource.Options);
        var steps = new EditReader(log);
        if (steps.Type != KeyType.Hash || !reader.Read() || reader.TokenType != JsonTokenType.StartObject)
        {
            throw new BadLineException(line, $"\"{Name}\" must be a JSON object, and is allowed only in a record that has a \"hash\"");
        }

        var fields = new HashSet<byte[]>(BytesComparer.Instance);
        while (steps.TryRead(out EditItem item))
        {
            if (item.Step == EditStep.Put)
            {
                fields.Add(item.Name.ToArray());
            }
        }

        var deadlines = new ArrayBufferWriter<byte>();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            byte[] field = JsonElements.ReadBytes(ref reader, isBase64);
            if (!fields.Contains(field))
            {
                throw new BadLineException(line, $"\"{Name}\" names the field {PlainText.Of(field)}, which the \"hash\" doesn't have");
            }

            reader.Read();
            if (reader.TokenType != JsonTokenType.Null)
            {
                ulong deadlineMs = Math.Min((ulong)startMs + (ulong)MillisecondsOf(ref reader, line), EditLog.MaxFieldDeadlineMs);
                EditLog.Add(EditItem.OfDeadline(field, deadlineMs, DeadlineCause.Put), deadlines);
            }
        }

        return [.. log, .. deadlines.WrittenSpan];
    }

    private static long MillisecondsOf(ref Utf8JsonReader reader, long line) =>
        reader.TokenType == JsonTokenType.Number && reader.TryGetInt64(out long number) && number > 0 ? number
        : reader.TokenType == JsonTokenType.String
            && Units.TryParseTimeToLive(Encoding.UTF8.GetString(reader.ValueSpan), out TimeSpan time) ? (long)time.TotalMilliseconds
        : throw new BadLineException(line, $"each \"{Name}\" must be a positive number of milliseconds or a duration such as 30s");
}
