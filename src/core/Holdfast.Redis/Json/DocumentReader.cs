namespace Holdfast.Json;

/// <summary>A parsed path for a <see cref="DocumentReader"/>. Immutable.</summary>
/// <exception cref="DocumentException">The path is invalid.</exception>
public sealed class DocumentPath(ReadOnlySpan<byte> text)
{
    /// <summary>The most memory that a parsed path takes for each byte of its text.</summary>
    public const int MemoryPerByte = 64;

    // In an index, $name means $.name. A JSON command would look for a member named $name.
    internal PathStep[] Steps { get; } =
        JsonPath.Parse(text is [(byte)'$', var next, ..] && IsNameStart(next) ? text[1..] : text, false).Steps;

    private static bool IsNameStart(byte first) => first is >= 0x80 or (byte)'_' || char.IsAsciiLetterOrDigit((char)first);
}

/// <summary>Reads the values of a stored document as canonical text, for indexes and queries.</summary>
public sealed class DocumentReader(IItemReader items, Budget budget)
{
    private const int BytesPerValue = 32;

    private readonly Document _document = new(items, budget);

    /// <summary>The memory of the values that it has returned.</summary>
    public long Bytes => _document.Budget.KeptBytes;

    /// <summary>The values that a path matches.</summary>
    public List<byte[]> Select(DocumentPath path)
    {
        List<byte[]> texts = [];
        new PathMatcher(_document).Match(path.Steps, (value, _) =>
        {
            texts.Add(Keep(_document.TextOf(value)));
            return true;
        });
        return texts;
    }

    public List<byte[]> ElementsOf(ReadOnlySpan<byte> array)
    {
        List<byte[]> texts = [];
        for (Children element = _document.ChildrenOf(array); element.MoveNext();)
        {
            texts.Add(Keep(element.Value.ToArray()));
        }

        return texts;
    }

    /// <summary>The contents of a string, or the text of any other value.</summary>
    public ReadOnlySpan<byte> Unquote(ReadOnlySpan<byte> text) => text[0] == '"' ? JsonString.Unquote(text, _document.Budget) : text;

    private byte[] Keep(byte[] text)
    {
        _document.Budget.Keep(BytesPerValue + text.Length);
        return text;
    }
}
