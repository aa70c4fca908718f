using System.Buffers.Text;
using System.Text;

namespace Holdfast.Api;

/// <summary>What SORT asks for, behind its key: <c>[BY pattern] [LIMIT offset count] [GET pattern]... [ASC|DESC] [ALPHA] [STORE destination]</c>.</summary>
public sealed class SortOptions
{
    private const byte Wildcard = (byte)'*';

    private SortOptions()
    {
    }

    /// <summary>The name of the keys by whose values is sorted; null when it is by the elements themselves.</summary>
    public byte[]? By { get; private set; }

    /// <summary>Whether the elements stay in their order, since one pattern names no key for each.</summary>
    public bool KeepsOrder { get; private set; }

    /// <summary>What is shown of each element: a pattern of keys, or <c>#</c> for itself. None stands for that, too.</summary>
    public IReadOnlyList<byte[]> Gets { get; private set; } = [];

    /// <summary>How many are left out at the beginning.</summary>
    public long Offset { get; private set; }

    /// <summary>How many are shown at most; negative: all.</summary>
    public long Count { get; private set; } = -1;

    /// <summary>Whether the last come first.</summary>
    public bool IsReversed { get; private set; }

    /// <summary>Whether it is sorted by bytes, not by numbers.</summary>
    public bool IsAlphabetic { get; private set; }

    /// <summary>The key that gets the result; null when the client does.</summary>
    public byte[]? Destination { get; private set; }

    /// <summary>Whether it takes values of other keys.</summary>
    public bool HasPatterns => (By is not null && !KeepsOrder) || Gets.Any(get => get.Contains(Wildcard));

    /// <summary>Reads the arguments; null when they are wrong, and why.</summary>
    public static SortOptions? Read(IReadOnlyList<byte[]> arguments, bool mayStore, out string error)
    {
        var options = new SortOptions();
        List<byte[]> gets = [];
        error = "";
        for (int i = 0; i < arguments.Count && error.Length == 0; i++)
        {
            int left = arguments.Count - i - 1;
            byte[] word = arguments[i];
            if (Is(word, "asc") || Is(word, "desc"))
            {
                options.IsReversed = Is(word, "desc");
            }
            else if (Is(word, "alpha"))
            {
                options.IsAlphabetic = true;
            }
            else if (Is(word, "limit") && left >= 2)
            {
                bool areNumbers = TryReadInteger(arguments[i + 1], out long offset) & TryReadInteger(arguments[i + 2], out long count);
                (options.Offset, options.Count) = (offset, count);
                error = areNumbers ? "" : "value is not an integer or out of range";
                i += 2;
            }
            else if (Is(word, "store") && left >= 1 && mayStore)
            {
                options.Destination = arguments[++i];
            }
            else if (Is(word, "by") && left >= 1)
            {
                options.By = arguments[++i];
                options.KeepsOrder |= !options.By.Contains(Wildcard);
            }
            else if (Is(word, "get") && left >= 1)
            {
                gets.Add(arguments[++i]);
            }
            else
            {
                error = "syntax error";
            }
        }

        options.Gets = gets;
        return error.Length == 0 ? options : null;
    }

    /// <summary>The key that a pattern names for an element, and the field of a hash if it goes on with <c>-></c>; null when it names none.</summary>
    public static (byte[] Key, byte[]? Field)? KeyOf(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> element)
    {
        int wildcard = pattern.IndexOf(Wildcard);
        if (wildcard < 0)
        {
            return null;
        }

        ReadOnlySpan<byte> after = pattern[(wildcard + 1)..];
        int arrow = after.IndexOf("->"u8);
        bool hasField = arrow >= 0 && arrow + 2 < after.Length;
        return ([.. pattern[..wildcard], .. element, .. hasField ? after[..arrow] : after], hasField ? after[(arrow + 2)..].ToArray() : null);
    }

    private static bool Is(byte[] word, string option) => Ascii.EqualsIgnoreCase(word, option);

    // Without a sign or zeros that say nothing, as Redis reads them.
    private static bool TryReadInteger(byte[] text, out long number)
    {
        Span<byte> digits = stackalloc byte[20];
        return Utf8Parser.TryParse(text, out number, out int read) && read == text.Length
            && Utf8Formatter.TryFormat(number, digits, out int length) && digits[..length].SequenceEqual(text);
    }
}
