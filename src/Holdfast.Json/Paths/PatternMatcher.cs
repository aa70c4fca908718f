using System.Text;
using System.Text.RegularExpressions;

namespace Holdfast.Json;

/// <summary>The operator <c>=~</c>. A match can't be suspended, so its worst case is limited beforehand.</summary>
internal sealed class PatternMatcher(Budget budget)
{
    private const int MaxPatternBytes = 256;
    private const int MaxStates = 10_000;
    private const long MaxMatchSteps = 16_000_000;
    private const int MaxCached = 16;

    // Building a pattern takes as long as reading so many bytes.
    private const int BuildBytes = 1 << 20;

    private readonly Dictionary<string, (Regex? Regex, long States)> _built = [];

    public bool IsMatch(ReadOnlySpan<byte> text, ReadOnlySpan<byte> pattern)
    {
        string source = pattern.Length <= MaxPatternBytes
            ? Encoding.UTF8.GetString(pattern)
            : throw DocumentException.TooLarge("pattern", MaxPatternBytes);
        if (!_built.TryGetValue(source, out (Regex? Regex, long States) built))
        {
            budget.Visit(BuildBytes);
            built = (Build(source), EstimateStates(source));
            _ = _built.Count < MaxCached && _built.TryAdd(source, built);
        }

        if (text.Length * built.States > MaxMatchSteps)
        {
            throw DocumentException.TooLarge("string to match with this pattern", MaxMatchSteps / built.States);
        }

        budget.CountCopy((int)(text.Length * built.States));
        return built.Regex?.IsMatch(Encoding.UTF8.GetString(text)) == true;
    }

    // Counted repetitions multiply the states where they are nested, which needs a group.
    private static long EstimateStates(string pattern)
    {
        (long states, long longest) = (1 + pattern.Length, 1);
        for (int at = 0; (at = pattern.IndexOf('{', at) + 1) > 0;)
        {
            string counts = pattern[at..].Split('}')[0];
            long count = counts.Split(',').Max(static digits => int.TryParse(digits, out int number) ? Math.Max(1, number) : 1);
            bool isOfGroup = at > 1 && pattern[at - 2] == ')';
            (states, longest) = isOfGroup ? (Math.Min(states * count, MaxStates), longest) : (states, Math.Max(longest, count));
        }

        return Math.Min(states * longest, MaxStates);
    }

    private static Regex? Build(string pattern)
    {
        try
        {
            return new Regex(pattern, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant, Regex.InfiniteMatchTimeout);
        }
        catch (RegexParseException)
        {
            // As in Redis, an invalid pattern matches nothing.
            return null;
        }
        catch (NotSupportedException)
        {
            throw new DocumentException("the pattern in the JSON path has a backreference or a lookaround, or is too complex");
        }
    }
}
