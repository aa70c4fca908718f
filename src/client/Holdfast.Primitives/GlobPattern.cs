namespace Holdfast.Primitives;

/// <summary>
/// Redis' patterns: <c>*</c>, <c>?</c>, <c>[a-c]</c>, <c>[^x]</c> and <c>\</c> before a character that stands for itself.
/// </summary>
public static class GlobPattern
{
    // Backtracking takes up to the product of the two lengths, but allocates nothing.
    private const long MaxBacktracked = 4096;

    /// <summary>Whether the whole text matches. For many texts use one <see cref="GlobMatcher"/>.</summary>
    public static bool Matches(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> text)
    {
        if ((long)pattern.Length * text.Length > MaxBacktracked && pattern[..^1].Contains((byte)'*'))
        {
            return new GlobMatcher(pattern, text.Length).Matches(text);
        }

        int p = 0;
        int t = 0;
        int star = -1;
        int retry = 0;
        while (t < text.Length)
        {
            if (p < pattern.Length && pattern[p] == '*')
            {
                star = p++;
                retry = t;
            }
            else if (p < pattern.Length && MatchesOne(pattern, ref p, text[t]))
            {
                t++;
            }
            else if (star >= 0)
            {
                p = star + 1;
                t = ++retry;
            }
            else
            {
                return false;
            }
        }

        return pattern[p..].IndexOfAnyExcept((byte)'*') < 0;
    }

    /// <summary>What every match begins with: the pattern up to its first special character.</summary>
    public static ReadOnlySpan<byte> LiteralPrefix(ReadOnlySpan<byte> pattern)
    {
        int end = pattern.IndexOfAny("*?[\\"u8);
        return end < 0 ? pattern : pattern[..end];
    }

    /// <summary>Matches one character against one element of the pattern and, when it does, moves past that.</summary>
    private static bool MatchesOne(ReadOnlySpan<byte> pattern, ref int p, byte c)
    {
        int next = p + 1;
        bool matches;
        switch (pattern[p])
        {
            case (byte)'?':
                matches = true;
                break;
            case (byte)'[':
                matches = ByteSet.Read(pattern, ref next).Has(c);
                break;
            case (byte)'\\' when next < pattern.Length:
                matches = pattern[next++] == c;
                break;
            default:
                matches = pattern[p] == c;
                break;
        }

        p = matches ? next : p;
        return matches;
    }
}
