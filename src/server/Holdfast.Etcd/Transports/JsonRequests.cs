using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Etcd;

/// <summary>
/// Reads a request of the JSON gateway, by translating it to protobuf. The protobuf library's own JSON parser reads numbers as
/// doubles, which would corrupt lease IDs.
/// </summary>
internal ref struct JsonRequests
{
    /// <summary>An operation is two objects.</summary>
    private const int MaxObjects = (2 * SpaceLimits.MaxOperations) + 1;

    /// <summary>Each nested transaction adds an array and two objects.</summary>
    public static readonly JsonReaderOptions Options = new() { MaxDepth = 3 * (SpaceLimits.MaxDepth + 2) };

    private Utf8JsonReader _json;
    private int _objects;

    private JsonRequests(ReadOnlySpan<byte> json) => _json = new Utf8JsonReader(json, Options);

    /// <summary>Reads the first value. Like etcd, it takes an empty text for an empty request, and ignores unknown fields.</summary>
    /// <exception cref="RpcException">The request is malformed or too large.</exception>
    public static T Parse<T>(ReadOnlySpan<byte> json)
        where T : class, IMessage<T>, new()
    {
        try
        {
            json = StrictEncoding.ToUtf8(json, declared: null);
            if (json.Trim(" \t\r\n"u8).IsEmpty)
            {
                return new T();
            }

            var reader = new JsonRequests(json);
            reader._json.Read();
            return RequestParser.Parse<T>(reader.ReadMessage(new T().Descriptor, "the request").Span);
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException or DecoderFallbackException)
        {
            throw NotJson(malformed);
        }
    }

    public static RpcException NotJson(Exception cause) => EtcdErrors.Invalid($"the request is not valid JSON: {cause.Message}");

    private static RpcException Expected(string name, string what) => EtcdErrors.Invalid($"{name} must be {what}");

    private ByteString ReadMessage(MessageDescriptor type, string name)
    {
        if (_json.TokenType != JsonTokenType.StartObject)
        {
            throw Expected(name, "an object");
        }

        if (++_objects > MaxObjects)
        {
            throw EtcdErrors.TooManyOperations;
        }

        using var bytes = new MemoryStream();
        using var output = new CodedOutputStream(bytes, bufferSize: 64, leaveOpen: true);
        while (_json.Read() && _json.TokenType == JsonTokenType.PropertyName)
        {
            FieldDescriptor? field = FindField(type);
            _json.Read();
            if (field is null || _json.TokenType == JsonTokenType.Null)
            {
                _json.Skip();
            }
            else if (field.IsRepeated)
            {
                ReadArray(field, output);
            }
            else
            {
                ReadValue(field, output);
            }
        }

        output.Flush();
        return UnsafeByteOperations.UnsafeWrap(bytes.GetBuffer().AsMemory(0, (int)bytes.Length));
    }

    private readonly FieldDescriptor? FindField(MessageDescriptor type)
    {
        foreach (FieldDescriptor field in type.Fields.InDeclarationOrder())
        {
            if (_json.ValueTextEquals(field.Name) || _json.ValueTextEquals(field.JsonName))
            {
                return field;
            }
        }

        return null;
    }

    private void ReadArray(FieldDescriptor field, CodedOutputStream output)
    {
        if (_json.TokenType != JsonTokenType.StartArray)
        {
            throw Expected($"'{field.Name}'", "an array");
        }

        while (_json.Read() && _json.TokenType != JsonTokenType.EndArray)
        {
            ReadValue(field, output);
        }
    }

    private void ReadValue(FieldDescriptor field, CodedOutputStream output)
    {
        string name = $"'{field.Name}'";
        bool isText = _json.TokenType == JsonTokenType.String;
        if (field.FieldType is FieldType.Message or FieldType.Bytes or FieldType.String)
        {
            output.WriteTag(field.FieldNumber, WireFormat.WireType.LengthDelimited);
            output.WriteBytes(field.FieldType switch
            {
                FieldType.Message => ReadMessage(field.MessageType, name),
                FieldType.Bytes => (isText ? ReadBase64() : null) ?? throw Expected(name, "a base64 string"),
                _ => isText ? ByteString.CopyFromUtf8(_json.GetString()) : throw Expected(name, "a string"),
            });
            return;
        }

        output.WriteTag(field.FieldNumber, WireFormat.WireType.Varint);
        output.WriteInt64(field.FieldType switch
        {
            FieldType.Bool => _json.TokenType switch
            {
                JsonTokenType.True => 1,
                JsonTokenType.False => 0,
                _ => throw Expected(name, "true or false"),
            },
            FieldType.Enum => (isText ? field.EnumType.FindValueByName(_json.GetString())?.Number : null) ?? ReadInteger()
                ?? throw Expected(name, "one of " + string.Join(", ", field.EnumType.Values.Select(static value => value.Name))),
            _ => ReadInteger() ?? throw Expected(name, "a 64-bit integer"),
        });
    }

    private long? ReadInteger() => _json.TokenType switch
    {
        JsonTokenType.Number when _json.TryGetInt64(out long number) => number,
        JsonTokenType.String when long.TryParse(_json.GetString(), CultureInfo.InvariantCulture, out long number) => number,
        _ => null,
    };

    private ByteString? ReadBase64()
    {
        if (_json.TryGetBytesFromBase64(out byte[]? bytes))
        {
            return UnsafeByteOperations.UnsafeWrap(bytes);
        }

        // Protobuf's JSON also allows the URL-safe alphabet, and no padding.
        string text = _json.GetString()!.Replace('+', '-').Replace('/', '_');
        return Base64Url.IsValid(text)
            ? UnsafeByteOperations.UnsafeWrap(Base64Url.DecodeFromChars(text))
            : null;
    }
}
