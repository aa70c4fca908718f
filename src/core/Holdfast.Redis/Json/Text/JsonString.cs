using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Text;

namespace Holdfast.Json;

/// <summary>Canonical strings escape only quotes, backslashes and control characters. So equal strings have equal bytes.</summary>
internal static class JsonString
{
    public static ReadOnlySpan<byte> EscapeLetters => "\"\\bfnrt"u8;

    public static ReadOnlySpan<byte> EscapedBytes => "\"\\\b\f\n\r\t"u8;

    /// <summary>The position of the next quote, backslash or control character, or else the end.</summary>
    /// <remarks>Most strings are so short that calling <c>IndexOfAny</c> costs more than the search.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int SkipPlain(ReadOnlySpan<byte> text, int at)
    {
        for (; at <= text.Length - Vector128<byte>.Count; at += Vector128<byte>.Count)
        {
            var bytes = Vector128.Create(text.Slice(at, Vector128<byte>.Count));
            uint stops = (Vector128.Equals(bytes, Vector128.Create((byte)'"')) | Vector128.Equals(bytes, Vector128.Create((byte)'\\'))
                | Vector128.LessThan(bytes, Vector128.Create((byte)' '))).ExtractMostSignificantBits();
            if (stops != 0)
            {
                return at + BitOperations.TrailingZeroCount(stops);
            }
        }

        while (at < text.Length && text[at] is >= (byte)' ' and not ((byte)'"' or (byte)'\\'))
        {
            at++;
        }

        return at;
    }

    public static byte[] Quote(ReadOnlySpan<byte> utf8)
    {
        TextBuffer quoted = Budget.Unlimited.NewText(utf8.Length + 2);
        quoted.Add((byte)'"');
        foreach (byte next in utf8)
        {
            Escape(next, quoted);
        }

        quoted.Add((byte)'"');
        return quoted.Finish();
    }

    public static void Escape(Rune character, TextBuffer output)
    {
        Span<byte> utf8 = stackalloc byte[4];
        foreach (byte next in utf8[..character.EncodeToUtf8(utf8)])
        {
            Escape(next, output);
        }
    }

    public static ReadOnlySpan<byte> Unquote(ReadOnlySpan<byte> quoted, Budget budget)
    {
        ReadOnlySpan<byte> rest = quoted[1..^1];
        budget.CountCopy(rest.Length);
        if (!rest.Contains((byte)'\\'))
        {
            return rest;
        }

        TextBuffer plain = budget.NewText(rest.Length);
        for (; rest.IndexOf((byte)'\\') is >= 0 and var at; budget.Meter(1))
        {
            int letter = EscapeLetters.IndexOf(rest[at + 1]);
            plain.Add(rest[..at]);
            plain.Add(letter >= 0 ? EscapedBytes[letter] : byte.Parse(rest.Slice(at + 4, 2), NumberStyles.AllowHexSpecifier));
            rest = rest[(at + (letter >= 0 ? 2 : 6))..];
        }

        plain.Add(rest);
        return plain.Written;
    }

    private static void Escape(byte value, TextBuffer output)
    {
        if (value is >= (byte)' ' and not ((byte)'"' or (byte)'\\'))
        {
            output.Add(value);
        }
        else if (EscapedBytes.IndexOf(value) is >= 0 and var letter)
        {
            output.Add([(byte)'\\', EscapeLetters[letter]]);
        }
        else
        {
            output.Add("\\u00"u8);
            output.Add(["01"u8[value >> 4], "0123456789abcdef"u8[value & 15]]);
        }
    }
}
