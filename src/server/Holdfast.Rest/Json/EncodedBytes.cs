using System.Buffers;
using System.Buffers.Text;

namespace Holdfast.Rest.Json;

/// <summary>Bytes that a client gives as text or in base64.</summary>
internal static class EncodedBytes
{
    /// <summary>The name of the encoding in base64.</summary>
    public const string InBase64 = "base64";

    /// <summary>The name of the encoding of text.</summary>
    public const string InUtf8 = "utf8";

    /// <summary>
    /// Reads what a body gives in an encoding by name; false when it is not in it. The short forms call the encodings <c>string</c> and <c>binary</c>;
    /// each name is known everywhere, so that what one answer gives, any call takes.
    /// </summary>
    public static bool TryDecode(string? encoding, byte[] text, out byte[] bytes)
    {
        bytes = text;
        return encoding is null or InUtf8 or "string" || (encoding is InBase64 or "binary" && TryDecodeBase64(text, out bytes));
    }

    /// <summary>
    /// Decodes the base64 of a request's target, in either alphabet (RFC 4648 §4 and §5), padded or not. A plus sign that was not percent-encoded
    /// comes as a space.
    /// </summary>
    public static bool TryDecodeTarget(ReadOnlySpan<byte> text, out byte[] bytes)
    {
        byte[] url = new byte[text.Length];
        text.Replace(url, (byte)'+', (byte)'-');
        url.AsSpan().Replace((byte)' ', (byte)'-');
        url.AsSpan().Replace((byte)'/', (byte)'_');
        byte[] decoded = new byte[Base64Url.GetMaxDecodedLength(url.Length)];
        bool valid = Base64Url.DecodeFromUtf8(url, decoded, out _, out int length) == OperationStatus.Done;
        bytes = valid ? decoded[..length] : [];
        return valid;
    }

    private static bool TryDecodeBase64(byte[] text, out byte[] bytes)
    {
        byte[] decoded = new byte[Base64.GetMaxDecodedFromUtf8Length(text.Length)];
        bool valid = Base64.DecodeFromUtf8(text, decoded, out _, out int length) == OperationStatus.Done;
        bytes = !valid ? [] : length == decoded.Length ? decoded : decoded[..length];
        return valid;
    }
}
