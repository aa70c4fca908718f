using System.Text;

namespace Holdfast.Json;

/// <summary>The operator <c>=~</c>, with its limits and the compiled patterns of one path.</summary>
internal sealed class PatternMatcher(Budget budget)
{
    // A read that exceeds one of these limits aborts its transaction, also in a replay of the log: never change them.
    private const int MaxPatternBytes = 256;
    private const int MaxStates = 10_000;
    private const long MaxMatchSteps = 16_000_000;
    private const int MaxKnown = 16;
    private const int VisitedBytesOfNewPattern = 1 << 20;

    private const int MaxCompiledBytes = 512 << 10;

    private readonly Dictionary<string, long> _knownStates = [];
    private readonly Dictionary<string, Automaton> _compiled = [];
    private long _compiledBytes;

    public bool IsMatch(ReadOnlySpan<byte> text, ReadOnlySpan<byte> pattern)
    {
        string source = pattern.Length <= MaxPatternBytes
            ? Encoding.UTF8.GetString(pattern)
            : throw DocumentException.TooLarge("pattern", MaxPatternBytes);
        if (!_knownStates.TryGetValue(source, out long states))
        {
            budget.Visit(VisitedBytesOfNewPattern);
            states = EstimateStates(source);
            _ = _knownStates.Count < MaxKnown && _knownStates.TryAdd(source, states);
        }

        long bytesBefore = _compiled.TryGetValue(source, out Automaton? automaton) ? automaton.Bytes : 0;
        automaton ??= _compiled[source] = new Automaton(new PatternParser(source, budget).Parse(), budget);
        bool isMatch = text.Length * states <= MaxMatchSteps
            ? automaton.IsMatch(text)
            : throw DocumentException.TooLarge("string to match with this pattern", MaxMatchSteps / states);
        if ((_compiledBytes += automaton.Bytes - bytesBefore) > MaxCompiledBytes && _compiled.Count > 1)
        {
            _compiled.Clear();
            _compiledBytes = 0;
        }

        return isMatch;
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
}
