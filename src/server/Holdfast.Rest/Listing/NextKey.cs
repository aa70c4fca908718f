using System.Buffers;
using System.Buffers.Text;
using System.Text.Json;
using System.Text.Unicode;
using Holdfast.Api;

namespace Holdfast.Rest.Listing;

/// <summary>
/// The key that a page ends with, as text that the next call gives back in <c>after</c>. Text of up to 4 KiB stands for itself.
/// Any other key is given as longer text: in base64url, filled up with dots.
/// </summary>
internal static class NextKey
{
    private const byte Filler = (byte)'.';

    /// <summary>Writes the key as the value of <c>next</c>; <paramref name="asBase64"/>: for a client that gives its keys in base64.</summary>
    public static void Write(Utf8JsonWriter json, ReadOnlySpan<byte> key, bool asBase64)
    {
        if (asBase64)
        {
            json.WriteBase64String("next"u8, key);
        }
        else if (key.Length <= Limits.MaxShortKeyBytes && Utf8.IsValid(key))
        {
            json.WriteString("next"u8, key);
        }
        else
        {
            string text = Base64Url.EncodeToString(key);
            json.WriteString("next"u8, text.PadRight(Math.Max(Limits.MaxShortKeyBytes, text.Length) + 1, (char)Filler));
        }
    }

    /// <summary>Reads such longer text back as the key that it stands for; false when it stands for none.</summary>
    public static bool TryRead(ReadOnlySpan<byte> text, out byte[] key)
    {
        key = [];
        if (text.Length <= Limits.MaxShortKeyBytes || text[^1] != Filler)
        {
            return false;
        }

        byte[] bytes = new byte[Base64Url.GetMaxDecodedLength(text.Length)];
        bool valid = Base64Url.DecodeFromUtf8(text.TrimEnd(Filler), bytes, out _, out int length) == OperationStatus.Done
            && length is > 0 and <= Limits.MaxKeyBytes;
        key = valid ? bytes[..length] : [];
        return valid;
    }
}
