using System.Text.Json;
using System.Text.Unicode;
using Holdfast.Redis;
using Holdfast.Rest.Json;

namespace Holdfast.Rest.Commands;

/// <summary>
/// Writes replies as <c>{"result":…}</c> or <c>{"error":"…"}</c>. In base64 are all strings of a reply or none; only <c>OK</c> is always as it is, which clients that ask for
/// base64 expect.
/// </summary>
internal static class ReplyJson
{
    /// <summary>JSON numbers are exact up to it.</summary>
    private const long MaxExact = (1L << 53) - 1;

    /// <summary>Writes one reply.</summary>
    /// <param name="json">Where to.</param>
    /// <param name="reply">The reply, as RESP2 has it.</param>
    /// <param name="inBase64">Whether the caller asked for base64. Else a reply that is not text is in base64, too, and says so.</param>
    public static void Write(Utf8JsonWriter json, ReadOnlySpan<byte> reply, bool inBase64)
    {
        var reader = new RespReader(reply);
        json.WriteStartObject();
        if (reply[0] == '-')
        {
            WriteError(json, reader.Read().Value);
        }
        else
        {
            bool isText = Utf8.IsValid(reply);
            json.WritePropertyName("result"u8);
            if (reply.SequenceEqual("+OK\r\n"u8))
            {
                json.WriteStringValue("OK"u8);
            }
            else
            {
                WriteValue(json, ref reader, inBase64 || !isText);
            }

            if (!isText && !inBase64)
            {
                json.WriteString("encoding"u8, EncodedBytes.InBase64);
            }
        }

        json.WriteEndObject();
    }

    /// <summary>Writes an error in the place of a reply.</summary>
    public static void WriteFailed(Utf8JsonWriter json, string error)
    {
        json.WriteStartObject();
        json.WriteString("error"u8, error);
        json.WriteEndObject();
    }

    private static void WriteError(Utf8JsonWriter json, ReadOnlySpan<byte> error) => json.WriteString("error"u8, CommandProblem.TextOf(error));

    private static void WriteValue(Utf8JsonWriter json, ref RespReader reader, bool inBase64)
    {
        RespToken token = reader.Read();
        if (token.IsNull)
        {
            json.WriteNullValue();
        }
        else if (token.Type == RespType.Array)
        {
            json.WriteStartArray();
            for (int i = 0; i < token.Length; i++)
            {
                WriteValue(json, ref reader, inBase64);
            }

            json.WriteEndArray();
        }
        else if (token.Type == RespType.Integer && token.ToInteger() is >= -MaxExact and <= MaxExact and var number)
        {
            json.WriteNumberValue(number);
        }
        else
        {
            // Integers that JSON readers would round, and errors among results, become strings too.
            WriteText(json, token.Value, inBase64);
        }
    }

    private static void WriteText(Utf8JsonWriter json, ReadOnlySpan<byte> text, bool inBase64)
    {
        if (inBase64)
        {
            json.WriteBase64StringValue(text);
        }
        else
        {
            json.WriteStringValue(text);
        }
    }
}
