using System.Text;
using Holdfast.Redis;

namespace Holdfast.Resp.Scripts.Functions;

/// <summary>The first line of a library, such as <c>#!lua name=mylib</c>.</summary>
/// <param name="Name">The library's name.</param>
/// <param name="CodeFrom">Where its code begins.</param>
internal readonly record struct LibraryHeader(string Name, int CodeFrom)
{
    private const string NameOption = "name=";

    /// <summary>Reads it.</summary>
    /// <exception cref="FunctionRefusedException">It is none, or names another language.</exception>
    public static LibraryHeader Read(ReadOnlySpan<byte> text)
    {
        int end = text.IndexOf((byte)'\n');
        if (!text.StartsWith("#!"u8))
        {
            throw new FunctionRefusedException("Missing library metadata");
        }

        List<string>? words = end < 0 ? null : Split(text[..end]);
        if (words is not { Count: > 0 })
        {
            throw new FunctionRefusedException("Invalid library metadata");
        }

        string? name = null;
        foreach (string word in words.Skip(1))
        {
            if (!word.StartsWith(NameOption, StringComparison.OrdinalIgnoreCase))
            {
                throw new FunctionRefusedException($"Invalid metadata value given: {word}");
            }

            name = name is null ? word[NameOption.Length..] : throw new FunctionRefusedException("Invalid metadata value, name argument was given multiple times");
        }

        string engine = words[0][2..];
        return name is null ? throw new FunctionRefusedException("Library name was not given")
            : !FunctionRegister.IsName(Encoding.Latin1.GetBytes(name)) ? throw new FunctionRefusedException(FunctionRegister.NotAName)
            : !engine.Equals("lua", StringComparison.OrdinalIgnoreCase) ? throw new FunctionRefusedException($"Engine '{engine}' not found")
            : new LibraryHeader(name, end);
    }

    private static List<string>? Split(ReadOnlySpan<byte> line)
    {
        byte[] output = new byte[line.Length];
        var splitter = new InlineSplitter(line, output);
        List<string> words = [];
        while (splitter.TryNext(out int offset, out int length))
        {
            words.Add(Encoding.Latin1.GetString(output, offset, length));
        }

        return splitter.Error == InlineError.None ? words : null;
    }
}
