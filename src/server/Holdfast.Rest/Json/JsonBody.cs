using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.Unicode;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Problems;
using Microsoft.Net.Http.Headers;

namespace Holdfast.Rest.Json;

/// <summary>Reads a call's body as JSON.</summary>
internal static class JsonBody
{
    /// <summary>The longest body: room for several values in base64, and less than a batch may hold.</summary>
    public const int MaxBytes = Limits.MaxBatchBytes / 4 * 3;

    /// <summary>Reads the body; a malformed one is refused with the place where it can't be read.</summary>
    public static async ValueTask<(Problem? Problem, T? Value)> ReadAsync<T>(RestCall call, JsonTypeInfo<T> type)
        where T : class
    {
        using var body = new RequestBody();
        if (await body.ReadAsync(call, MaxBytes, "The body") is { } refusal)
        {
            return (refusal, null);
        }

        string charset = MediaTypeHeaderValue.TryParse(call.Http.Request.ContentType, out MediaTypeHeaderValue? media)
            ? HeaderUtilities.RemoveQuotes(media.Charset).ToString() : "";
        if ((charset.Length == 0 ? StrictEncoding.Utf8 : StrictEncoding.Find(charset)) is not { } declared)
        {
            return (Problem.Of(FaultCode.BadRequest, $"The charset '{charset}' in Content-Type is not a known encoding."), null);
        }

        ReadOnlySpan<byte> text = default;
        try
        {
            text = StrictEncoding.ToUtf8(body.Bytes.Span, declared);
            return JsonSerializer.Deserialize(text, type) is { } value
                ? (null, value)
                : (Problem.Of(FaultCode.BadRequest, "The body is null."), null);
        }
        catch (DecoderFallbackException)
        {
            return (Problem.Of(FaultCode.BadRequest, Undecodable(StrictEncoding.Of(body.Bytes.Span, declared).Encoding)), null);
        }
        catch (JsonException malformed)
        {
            return (Problem.Of(FaultCode.BadRequest, $"{Reason(malformed, text)} {Place(malformed)}"), null);
        }
    }

    private static string Undecodable(Encoding encoding) =>
        $"The body is not {encoding.WebName.ToUpperInvariant()} text. Send UTF-8, or name the encoding as the charset in Content-Type.";

    private static string Reason(JsonException malformed, ReadOnlySpan<byte> text)
    {
        if (text.Contains((byte)0) || !Utf8.IsValid(text))
        {
            return Undecodable(Encoding.UTF8);
        }

        if (malformed is BodyException)
        {
            return malformed.Message;
        }

        if (text.IsEmpty)
        {
            return "The body is empty.";
        }

        try
        {
            var reader = new Utf8JsonReader(text);
            while (reader.Read())
            {
            }
        }
        catch (JsonException unreadable)
        {
            string reason = unreadable.Message.Split(" LineNumber:")[0];
            return $"The body is not JSON: {reason.Replace(" Change the reader options.", "", StringComparison.Ordinal)}";
        }

        return Misfit(malformed.Message);
    }

    /// <summary>What of JSON does not fit. The serializer's messages name types of this program, which help nobody: only their properties are told.</summary>
    private static string Misfit(string message)
    {
        const string Missing = "missing required properties including: ";
        string[] quoted = message.Split('\'');
        int missing = message.IndexOf(Missing, StringComparison.Ordinal);
        return missing >= 0 ? $"Missing required field: {message[(missing + Missing.Length)..].Split(". ")[0].TrimEnd('.')}."
            : message.Contains("could not be mapped", StringComparison.Ordinal) ? $"Unknown field '{quoted[1]}'."
            : message.StartsWith("Duplicate property", StringComparison.Ordinal) ? $"Duplicate field '{quoted[1]}'."
            : "A value has the wrong type.";
    }

    private static string Place(JsonException malformed) => string.Create(
        CultureInfo.InvariantCulture,
        $"See {malformed.Path ?? "$"}, line {(malformed.LineNumber ?? 0) + 1}, byte {(malformed.BytePositionInLine ?? 0) + 1}.");
}

/// <summary>What a body says can't be meant; the message is for the client.</summary>
internal sealed class BodyException(string message) : JsonException(message);
