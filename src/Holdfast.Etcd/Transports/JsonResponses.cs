using System.Buffers;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;

namespace Holdfast.Etcd;

/// <summary>Writes the responses of the JSON gateway as etcd does: 64-bit numbers are strings, and zeros are omitted.</summary>
internal static class JsonResponses
{
    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static ReadOnlyMemory<byte> Of(IMessage response) =>
        Write(json => WriteFields(json, response.Descriptor, response.ToByteArray()));

    public static ReadOnlyMemory<byte> OfStream(IMessage response) => Write(json =>
    {
        json.WriteStartObject("result");
        WriteFields(json, response.Descriptor, response.ToByteArray());
        json.WriteEndObject();
    });

    /// <summary>It has the fields of both etcd 3.5 and 3.6.</summary>
    public static ReadOnlyMemory<byte> Of(Status error) => Write(json =>
    {
        json.WriteString("error", error.Detail);
        json.WriteNumber("code", (int)error.StatusCode);
        json.WriteString("message", error.Detail);
    });

    /// <inheritdoc cref="Of(Status)"/>
    public static ReadOnlyMemory<byte> OfStream(Status error) => Write(json =>
    {
        json.WriteStartObject("error");
        json.WriteNumber("code", (int)error.StatusCode);
        json.WriteNumber("grpc_code", (int)error.StatusCode);
        json.WriteNumber("http_code", HttpStatusOf(error));
        json.WriteString("message", error.Detail);
        json.WriteEndObject();
    });

    public static int HttpStatusOf(Status error) => error.StatusCode switch
    {
        StatusCode.InvalidArgument or StatusCode.OutOfRange or StatusCode.FailedPrecondition => 400,
        StatusCode.Unauthenticated => 401,
        StatusCode.PermissionDenied => 403,
        StatusCode.NotFound => 404,
        StatusCode.Cancelled => 408,
        StatusCode.ResourceExhausted => 429,
        StatusCode.Unimplemented => 501,
        StatusCode.Unavailable => 503,
        _ => 500,
    };

    /// <summary>An object on a line of its own.</summary>
    public static ReadOnlyMemory<byte> Write(Action<Utf8JsonWriter> writeFields)
    {
        var output = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(output, Options))
        {
            json.WriteStartObject();
            writeFields(json);
            json.WriteEndObject();
        }

        output.Write("\n"u8);
        return output.WrittenMemory;
    }

    // The encoding has already left out the zeros, and has the items of each list next to each other.
    private static void WriteFields(Utf8JsonWriter json, MessageDescriptor type, ReadOnlySpan<byte> message)
    {
        var fields = new FieldReader(message);
        for (bool hasNext = fields.MoveNext(); hasNext;)
        {
            FieldDescriptor field = type.FindFieldByNumber(fields.Number);
            json.WritePropertyName(field.Name);
            if (field.IsRepeated)
            {
                json.WriteStartArray();
            }

            for (; hasNext && fields.Number == field.FieldNumber; hasNext = fields.MoveNext())
            {
                WriteValue(json, field, fields.Value, fields.Content);
            }

            if (field.IsRepeated)
            {
                json.WriteEndArray();
            }
        }
    }

    private static void WriteValue(Utf8JsonWriter json, FieldDescriptor field, ulong number, ReadOnlySpan<byte> content)
    {
        switch (field.FieldType)
        {
            case FieldType.Message:
                json.WriteStartObject();
                WriteFields(json, field.MessageType, content);
                json.WriteEndObject();
                break;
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
}
