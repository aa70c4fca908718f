using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>The encodings that lists, sets, sorted sets and hashes share. Each element is a string, or a string with a value.</summary>
public abstract class ElementType(KeyType number) : CollectionType(number, FeatureLevels.Collections)
{
    /// <summary>Whether an element has a value or a score, which is the <see cref="EditItem.Value"/> of its step.</summary>
    public bool HasValues { get; protected init; }

    public bool HasScores { get; protected init; }

    /// <summary>Whether a step of a log that builds a value adds an element.</summary>
    public static bool IsElement(in EditItem edit) => edit.Step is EditStep.Insert or EditStep.Put;

    /// <summary>The list element, member or field that a step adds.</summary>
    public static ReadOnlySpan<byte> ElementOf(in EditItem edit) => edit.Step == EditStep.Insert ? edit.Value : edit.Name;

    public override void ReadJson(ref Utf8JsonReader reader, long from, bool isBase64, IBufferWriter<byte> log)
    {
        if (reader.TokenType != (HasValues ? JsonTokenType.StartObject : JsonTokenType.StartArray))
        {
            throw new FormatException($"\"{Name}\" must be a JSON {(HasValues ? "object" : "array")}");
        }

        for (long index = from; reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray); index++)
        {
            byte[] element = JsonElements.ReadBytes(ref reader, isBase64);
            byte[] value = !HasValues || !reader.Read() ? []
                : HasScores ? JsonElements.ReadScore(ref reader)
                : JsonElements.ReadBytes(ref reader, isBase64);
            EditLog.Add(StepOf(index, element, value), log);
        }
    }

    /// <summary>The step that adds an element.</summary>
    internal virtual EditItem StepOf(long index, ReadOnlySpan<byte> element, ReadOnlySpan<byte> value) =>
        new() { Step = EditStep.Put, Name = element, Value = value };

    internal override RdbType RdbTypeOf(bool isNewer) => RdbTypes[0];

    internal override RdbPartWriter BeginRdb(RdbType type, in PageItem first, IBufferWriter<byte> output)
    {
        RdbValueWriter.WriteHead(type, first.Elements, output);
        return (in part, target) => RdbValueWriter.WriteElements(this, type, part.Value, target);
    }

    protected override bool WriteJsonValue(Utf8JsonWriter writer, ReadOnlySpan<byte> log)
    {
        bool isText = true;
        for (var reader = new EditReader(log); isText && reader.TryRead(out EditItem item);)
        {
            isText = Utf8.IsValid(item.Name) && (HasScores || Utf8.IsValid(item.Value));
        }

        (HasValues ? (Action)writer.WriteStartObject : writer.WriteStartArray)();
        for (var reader = new EditReader(log); reader.TryRead(out EditItem item);)
        {
            if (IsElement(item))
            {
                WriteElement(writer, item, isText);
            }
        }

        (HasValues ? (Action)writer.WriteEndObject : writer.WriteEndArray)();
        return isText;
    }

    private void WriteElement(Utf8JsonWriter writer, in EditItem item, bool isText)
    {
        if (HasValues)
        {
            writer.WritePropertyName(isText ? Encoding.UTF8.GetString(item.Name) : Convert.ToBase64String(item.Name));
        }

        if (HasScores)
        {
            JsonElements.WriteScore(writer, item.Value);
        }
        else
        {
            JsonElements.WriteBytes(writer, HasValues ? item.Value : ElementOf(item), isText);
        }
    }
}
