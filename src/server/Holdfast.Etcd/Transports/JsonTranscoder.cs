using System.Globalization;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Holdfast.Etcd;

/// <summary>
/// Converts the fields of a message to JSON, one at a time, so that the caller can send the text in pieces. It reads the message's
/// encoding, which has already left out the zeros, and has the items of each list next to each other.
/// </summary>
internal sealed class JsonTranscoder
{
    private readonly Stack<Level> _outer = new();
    private readonly byte[] _bytes;
    private Level _level;
    private int _offset;

    public JsonTranscoder(IMessage message)
    {
        _bytes = message.ToByteArray();
        _level = new Level(message.Descriptor, _bytes.Length);
    }

    /// <summary>Writes the next value, or the start or end of a nested message. Returns false after the last field.</summary>
    public bool TryWriteNext(Utf8JsonWriter json)
    {
        var fields = new FieldReader(_bytes.AsSpan(_offset.._level.End));
        FieldDescriptor? field = fields.MoveNext() ? _level.Type.FindFieldByNumber(fields.Number) : null;
        if (field != _level.Field)
        {
            ChangeField(json, field);
        }

        _offset = _level.End - fields.Remaining;
        if (field is { FieldType: FieldType.Message })
        {
            json.WriteStartObject();
            _outer.Push(_level);
            _level = new Level(field.MessageType, _offset);
            _offset -= fields.Content.Length;
        }
        else if (field is not null)
        {
            WriteValue(json, field, fields.Value, fields.Content);
        }
        else if (_outer.TryPop(out _level))
        {
            json.WriteEndObject();
        }
        else
        {
            return false;
        }

        return true;
    }

    private static void WriteValue(Utf8JsonWriter json, FieldDescriptor field, ulong number, ReadOnlySpan<byte> content)
    {
        switch (field.FieldType)
        {
            case FieldType.Bytes:
                json.WriteBase64StringValue(content);
                break;
            case FieldType.String:
                json.WriteStringValue(content);
                break;
            case FieldType.Bool:
                json.WriteBooleanValue(number != 0);
                break;
            case FieldType.Enum:
                json.WriteStringValue(field.EnumType.FindValueByNumber((int)number).Name);
                break;
            case FieldType.UInt32:
                json.WriteNumberValue(number);
                break;
            case FieldType.UInt64:
                json.WriteStringValue(number.ToString(CultureInfo.InvariantCulture));
                break;
            default:
                json.WriteStringValue(((long)number).ToString(CultureInfo.InvariantCulture));
                break;
        }
    }

    private void ChangeField(Utf8JsonWriter json, FieldDescriptor? field)
    {
        if (_level.Field is { IsRepeated: true })
        {
            json.WriteEndArray();
        }

        _level = _level with { Field = field };
        if (field is not null)
        {
            json.WritePropertyName(field.Name);
        }

        if (field is { IsRepeated: true })
        {
            json.WriteStartArray();
        }
    }

    /// <summary>A message that is being written, the offset of its end, and its latest field.</summary>
    private readonly record struct Level(MessageDescriptor Type, int End, FieldDescriptor? Field = null);
}
