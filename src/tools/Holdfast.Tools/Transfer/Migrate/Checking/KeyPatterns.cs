using System.Text.RegularExpressions;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Transfer.Migrate.Checking;

/// <summary>
/// Finds out how keys are named. Numbers, ids and the like become stars at once. Of other words those do that have many others in their
/// place, and few keys of their own: users' names, but not the word <c>user</c> before them.
/// </summary>
internal sealed partial class KeyPatterns
{
    private const string Star = "*";

    /// <summary>So many words may stand in one place, and be the words of a program.</summary>
    private const int MostWords = 16;

    /// <summary>A word that this share of the keys in its place has is the program's in any case.</summary>
    private const double OwnShare = 0.1;

    private const int MostNameBytes = 200;
    private const int MostParts = 16;

    private readonly Dictionary<string, KeyPattern> _found = new(StringComparer.Ordinal);

    public void Add(SampledKey key)
    {
        string name = Ids().Replace(PlainText.Of(key.Name.AsSpan(0, Math.Min(key.Name.Length, MostNameBytes))), Star);
        string pattern = StarsInRow().Replace(Words().Replace(name, word => WithoutNumber(word.Value)), Star);
        var one = KeyPattern.Of(pattern, key);
        _found[pattern] = _found.TryGetValue(pattern, out KeyPattern? known) ? known.With(one) : one;
    }

    /// <summary>The patterns, those of most keys first.</summary>
    public IReadOnlyList<KeyPattern> All()
    {
        var all = new Dictionary<string, KeyPattern>(StringComparer.Ordinal);
        Refine([.. _found.Values.Select(pattern => (Separators().Split(pattern.Pattern, MostParts), pattern))], 0, all);
        return [.. all.Values.OrderByDescending(pattern => pattern.Keys).ThenBy(pattern => pattern.Pattern, StringComparer.Ordinal)];
    }

    /// <summary>Puts stars into one place of names that are the same before it, and goes on with the next place.</summary>
    private static void Refine(List<(string[] Parts, KeyPattern Pattern)> names, int at, Dictionary<string, KeyPattern> into)
    {
        foreach ((string[] parts, KeyPattern pattern) in names.Where(name => name.Parts.Length <= at))
        {
            string text = StarsInRow().Replace(string.Concat(parts), Star);
            into[text] = into.TryGetValue(text, out KeyPattern? known) ? known.With(pattern) : pattern with { Pattern = text };
        }

        List<(string[] Parts, KeyPattern Pattern)> longer = [.. names.Where(name => name.Parts.Length > at)];
        long enough = (long)(longer.Sum(name => name.Pattern.Keys) * OwnShare) + 1;
        IGrouping<string, (string[] Parts, KeyPattern Pattern)>[] words = [.. longer.GroupBy(name => name.Parts[at], StringComparer.Ordinal)];
        if (words.Length > MostWords)
        {
            foreach ((string[] parts, _) in words.Where(word => word.Sum(name => name.Pattern.Keys) < enough).SelectMany(word => word))
            {
                parts[at] = Star;
            }
        }

        foreach (IGrouping<string, (string[] Parts, KeyPattern Pattern)> word in longer.GroupBy(name => name.Parts[at], StringComparer.Ordinal))
        {
            Refine([.. word], at + 1, into);
        }
    }

    /// <summary>A word without what counts in it: <c>item17</c> is <c>item*</c>, <c>8f3a</c> a star.</summary>
    private static string WithoutNumber(string word)
    {
        int digits = word.Count(char.IsAsciiDigit);
        int letters = word.TakeWhile(char.IsAsciiLetter).Count();
        return digits == 0 ? word
            : letters + digits == word.Length && letters > 0 && !word.All(char.IsAsciiHexDigit) ? $"{word[..letters]}{Star}"
            : Star;
    }

    [GeneratedRegex("[0-9A-Fa-f]{8}-([0-9A-Fa-f]{4}-){3}[0-9A-Fa-f]{12}", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Ids();

    [GeneratedRegex("[0-9A-Za-z]+", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Words();

    [GeneratedRegex(@"\*([-_.+=]*\*)+", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex StarsInRow();

    // Each separator is a part, too, so that the parts make up the name.
    [GeneratedRegex("(?<separator>[:/|.])", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Separators();
}
