using System.Text.Unicode;
using Holdfast.Redis;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files.Commands;

/// <summary>Splits a line of a file with <see cref="InlineSplitter"/>, and turns its errors into messages.</summary>
internal static class InlineWords
{
    /// <exception cref="BadLineException">The line is not UTF-8, or its quotes are wrong.</exception>
    public static byte[][] Split(ReadOnlySpan<byte> text, long line)
    {
        if (!Utf8.IsValid(text))
        {
            throw new BadLineException(line, $"{RawRecord.NotUtf8}; write non-text bytes as escapes inside quotes, as in \\xff");
        }

        return TrySplit(text, out byte[][] words) is { } error ? throw new BadLineException(line, error) : words;
    }

    /// <summary>Returns why the line can't be split, or null.</summary>
    public static string? TrySplit(ReadOnlySpan<byte> text, out byte[][] words)
    {
        byte[] output = new byte[text.Length];
        var splitter = new InlineSplitter(text, output, isTextFile: true);
        var found = new List<byte[]>();
        while (splitter.TryNext(out int offset, out int length))
        {
            found.Add(output[offset..(offset + length)]);
        }

        words = [.. found];
        return splitter.Error == InlineError.None ? null : Describe(splitter.Error);
    }

    private static string Describe(InlineError error) => error switch
    {
        InlineError.UnclosedQuote => "a quote is not closed",
        InlineError.TextAfterQuote => "a closing quote must be followed by a space; inside a quoted word, write a quote as \\\"",
        _ => "the line has a no-break space, as is common in text from a web page: replace it with a space, or put the word in quotes",
    };
}
