using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;

namespace Holdfast.Etcd;

/// <summary>Writes the responses of the JSON gateway as etcd does: 64-bit numbers are strings, and zeros are omitted.</summary>
internal static class JsonResponses
{
    private const int PieceBytes = 32 * 1024;

    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>A line in pieces, because the JSON of small keys has five times their size. A piece is valid until the next one.</summary>
    public static IEnumerable<(ReadOnlyMemory<byte> Bytes, bool IsLast)> Of(IMessage response)
    {
        var output = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(output, Options);
        json.WriteStartObject();
        for (var fields = new JsonTranscoder(response); fields.TryWriteNext(json);)
        {
            if (output.WrittenCount + json.BytesPending >= PieceBytes)
            {
                json.Flush();
                yield return (output.WrittenMemory, false);
                output.ResetWrittenCount();
            }
        }

        json.WriteEndObject();
        json.Flush();
        output.Write("\n"u8);
        yield return (output.WrittenMemory, true);
    }

    public static ReadOnlyMemory<byte> OfStream(IMessage response) => Write(json =>
    {
        json.WriteStartObject("result");
        var fields = new JsonTranscoder(response);
        while (fields.TryWriteNext(json))
        {
        }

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
}
