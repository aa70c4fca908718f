using System.Text;

namespace Holdfast.Rest.Json;

/// <summary>The encoding of a JSON text, which its first bytes tell: they stand for ASCII characters, or for a byte order mark.</summary>
internal static class JsonEncoding
{
    private static readonly UnicodeEncoding LittleEndian = new(bigEndian: false, byteOrderMark: false, throwOnInvalidBytes: true);
    private static readonly UnicodeEncoding BigEndian = new(bigEndian: true, byteOrderMark: false, throwOnInvalidBytes: true);

    /// <summary>The text in UTF-8 and without a mark.</summary>
    /// <exception cref="BodyException">It begins as UTF-16 and isn't.</exception>
    public static ReadOnlyMemory<byte> ToUtf8(ReadOnlyMemory<byte> text) => text.Span switch
    {
        [0xEF, 0xBB, 0xBF, ..] => text[3..],
        [0xFF, 0xFE, ..] => Convert(LittleEndian, text.Span[2..]),
        [0xFE, 0xFF, ..] => Convert(BigEndian, text.Span[2..]),
        [not 0, 0, ..] => Convert(LittleEndian, text.Span),
        [0, not 0, ..] => Convert(BigEndian, text.Span),
        _ => text,
    };

    private static byte[] Convert(UnicodeEncoding encoding, ReadOnlySpan<byte> text)
    {
        try
        {
            return Encoding.UTF8.GetBytes(encoding.GetString(text));
        }
        catch (DecoderFallbackException)
        {
            throw new BodyException("The body appears to be encoded as UTF-16, but it contains invalid UTF-16.");
        }
    }
}
