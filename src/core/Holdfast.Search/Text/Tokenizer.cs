using System.Buffers;
using System.Text;

namespace Holdfast.Search;

/// <summary>Splits text into words, and normalizes words and tags. Indexes and queries must both use it.</summary>
internal static class Tokenizer
{
    private const int DottedCapitalI = 0x130;

    public static ReadOnlySpan<byte> WhiteSpace => " \t\r\n\v\f"u8;

    // A zero byte ends a term in the index, so it gets the overlong encoding that valid UTF-8 never uses.
    private static ReadOnlySpan<byte> EncodedZero => [0xC0, 0x80];

    public static bool IsWordByte(int value) => value is >= 0x80 or '_' || (value > 0 && char.IsAsciiLetterOrDigit((char)value));

    /// <summary>The length of the word at the start of a text. A backslash makes punctuation or a space part of it.</summary>
    public static int WordLength(ReadOnlySpan<byte> text)
    {
        int length = 0;
        while (length < text.Length && (IsWordByte(text[length]) || IsEscape(text[length..])))
        {
            length += text[length] == '\\' ? 2 : 1;
        }

        return length;
    }

    /// <summary>Takes the next word from a text, and appends it in its normal form. False at the end.</summary>
    public static bool TryTakeWord(ref ReadOnlySpan<byte> text, ByteBuffer output) => TryTakeWord(ref text, output, out _);

    /// <summary>Also gives the length that the word had in the text.</summary>
    public static bool TryTakeWord(ref ReadOnlySpan<byte> text, ByteBuffer output, out int length)
    {
        for (length = 0; !text.IsEmpty; text = text[1..])
        {
            if ((length = WordLength(text)) > 0)
            {
                Normalize(Unescape(text[..length]), keepsCase: false, output);
                text = text[length..];
                return true;
            }
        }

        return false;
    }

    /// <summary>Removes the backslashes, except those before ASCII letters and digits.</summary>
    public static ReadOnlySpan<byte> Unescape(ReadOnlySpan<byte> text) => Unescape(text, onlyAscii: false);

    /// <summary>Removes only the backslashes before ASCII punctuation and spaces, since a parameter need not be escaped.</summary>
    public static ReadOnlySpan<byte> UnescapeParameter(ReadOnlySpan<byte> text) => Unescape(text, onlyAscii: true);

    /// <summary>Appends the form in which a <c>SORTABLE</c> text is compared: lower case, with one spelling for ß and for sigma.</summary>
    public static void Fold(ReadOnlySpan<byte> text, ByteBuffer output)
    {
        int start = output.Length;
        Normalize(text, keepsCase: false, output);
        Replace(output.Written[start..], "ß"u8, "ss"u8);
        Replace(output.Written[start..], "ς"u8, "σ"u8);
    }

    public static byte[] Normalize(ReadOnlySpan<byte> text, bool keepsCase = false)
    {
        var output = new ByteBuffer();
        Normalize(text, keepsCase, output);
        return output.Written.ToArray();
    }

    /// <summary>Appends a term. Bytes that are not UTF-8 stay as they are.</summary>
    public static void Normalize(ReadOnlySpan<byte> text, bool keepsCase, ByteBuffer output)
    {
        if (!keepsCase && !text.ContainsAnyExceptInRange((byte)1, (byte)0x7F))
        {
            _ = Ascii.ToLower(text, output.Extend(text.Length), out _);
            return;
        }

        for (int length; !text.IsEmpty; text = text[length..])
        {
            if (Rune.DecodeFromUtf8(text, out Rune character, out length) != OperationStatus.Done || keepsCase || text[0] == 0)
            {
                output.Add(text[0] == 0 ? EncodedZero : text[..length]);
            }
            else if (character.Value == DottedCapitalI)
            {
                // The only letter whose lower case is two characters.
                output.Add("i\u0307"u8);
            }
            else
            {
                character = Rune.ToLowerInvariant(character);
                character.EncodeToUtf8(output.Extend(character.Utf8SequenceLength));
            }
        }
    }

    /// <summary>Gives a term its zero bytes back.</summary>
    public static ArraySegment<byte> RestoreZeros(ArraySegment<byte> term)
    {
        ReadOnlySpan<byte> rest = term;
        ByteBuffer? restored = null;
        for (; rest.IndexOf(EncodedZero) is >= 0 and var at; rest = rest[(at + EncodedZero.Length)..])
        {
            (restored ??= new()).Add(rest[..at]);
            restored.Add(0);
        }

        restored?.Add(rest);
        return restored?.Segment ?? term;
    }

    private static bool IsEscape(ReadOnlySpan<byte> text) => text is [(byte)'\\', var next, ..] && !char.IsAsciiLetterOrDigit((char)next);

    private static void Replace(Span<byte> text, ReadOnlySpan<byte> old, ReadOnlySpan<byte> sameLength)
    {
        for (; text.IndexOf(old) is >= 0 and var at; text = text[(at + old.Length)..])
        {
            sameLength.CopyTo(text[at..]);
        }
    }

    private static ReadOnlySpan<byte> Unescape(ReadOnlySpan<byte> text, bool onlyAscii)
    {
        if (!text.Contains((byte)'\\'))
        {
            return text;
        }

        var plain = new ByteBuffer();
        for (int i = 0; i < text.Length; i++)
        {
            bool isEscape = IsEscape(text[i..]) && (!onlyAscii || Ascii.IsValid(text[i + 1]));
            plain.Add(text[isEscape ? ++i : i]);
        }

        return plain.Written;
    }
}
