using System.Text;

namespace Holdfast.Primitives;

/// <summary>
/// Chooses the encoding of a file or an HTTP body. A <see cref="StreamReader"/> can't do that for us: once it has seen a byte order mark,
/// it replaces invalid bytes instead of throwing.
/// </summary>
public static class StrictEncoding
{
    /// <summary>UTF-8 that throws on invalid bytes.</summary>
    public static Encoding Utf8 { get; } = Strict(Encoding.UTF8);

    // UTF-32 comes before UTF-16, whose mark is a prefix of its own.
    private static readonly Encoding[] Marked =
    [
        Utf8, Strict(Encoding.UTF32), Strict(Encoding.GetEncoding("utf-32BE")), Strict(Encoding.Unicode), Strict(Encoding.BigEndianUnicode),
    ];

    /// <summary>The encoding with a name such as <c>windows-1252</c>; null if there is none.</summary>
    public static Encoding? Find(string name)
    {
        try
        {
            return name.Equals("utf8", StringComparison.OrdinalIgnoreCase)
                ? Utf8 : CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        }
        catch (Exception unknown) when (unknown is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    /// <summary>The encoding that a byte order mark names, or else the declared one, or else UTF-8. It throws on invalid bytes.</summary>
    public static (Encoding Encoding, int MarkBytes) Of(ReadOnlySpan<byte> start, Encoding? declared)
    {
        foreach (Encoding encoding in Marked)
        {
            if (start.StartsWith(encoding.Preamble))
            {
                return (encoding, encoding.Preamble.Length);
            }
        }

        return (declared is null or UTF8Encoding ? Utf8 : Strict(declared), 0);
    }

    /// <summary>Converts a whole text to UTF-8 without a mark. UTF-8 is not copied, and its reader must validate it.</summary>
    /// <exception cref="DecoderFallbackException">The text is not valid in its encoding.</exception>
    public static ReadOnlySpan<byte> ToUtf8(ReadOnlySpan<byte> text, Encoding? declared)
    {
        (Encoding encoding, int mark) = Of(text, declared);
        return encoding is UTF8Encoding ? text[mark..] : Utf8.GetBytes(encoding.GetString(text[mark..]));
    }

    private static Encoding Strict(Encoding encoding)
    {
        var strict = (Encoding)encoding.Clone();
        strict.DecoderFallback = DecoderFallback.ExceptionFallback;
        return strict;
    }
}
