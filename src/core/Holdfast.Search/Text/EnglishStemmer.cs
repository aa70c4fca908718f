using System.Buffers;
using System.Numerics;
using System.Text;

namespace Holdfast.Search;

/// <summary>Martin Porter's English (Porter2) algorithm, as described at snowballstem.org. A stem is never longer than its word.</summary>
internal ref struct EnglishStemmer
{
    private const int MaxWordBytes = 64;

    private static readonly SearchValues<byte> Vowels = SearchValues.Create("aeiouy"u8);

    private static readonly Rule[][] Irregular = ByLastLetter(
        "skis>ski skies>sky dying>die lying>lie tying>tie idly>idl gently>gentl ugly>ugli early>earli only>onli singly>singl sky>sky "
        + "news>news howe>howe atlas>atlas cosmos>cosmos bias>bias andes>andes");

    private static readonly Rule[][] Uninflected = ByLastLetter("inning outing canning herring earring proceed exceed succeed");
    private static readonly Rule[][] Plurals = ByLastLetter("sses>ss ied>i ies>i us>us ss>ss s");
    private static readonly Rule[][] Tenses = ByLastLetter("eed>ee eedly>ee ed edly ing ingly");

    private static readonly Rule[][] Compounds = ByLastLetter(
        "tional>tion enci>ence anci>ance abli>able entli>ent izer>ize ization>ize ational>ate ation>ate ator>ate alism>al aliti>al alli>al "
        + "fulness>ful ousli>ous ousness>ous iveness>ive iviti>ive biliti>ble bli>ble ogi>og>l fulli>ful lessli>less li>>cdeghkmnrt");

    private static readonly Rule[][] Derivations =
        ByLastLetter("tional>tion ational>ate alize>al icate>ic iciti>ic ical>ic ful ness ative");

    private static readonly Rule[][] Endings =
        ByLastLetter("al ance ence er ic able ible ant ement ment ent ism ate iti ous ive ize ion>>st");

    private readonly Span<byte> _letters;
    private readonly int _firstRegion;
    private readonly int _secondRegion;
    private int _length;

    private EnglishStemmer(Span<byte> word)
    {
        _letters = word;
        _length = word.Length;
        ulong vowels = 0;
        for (int i = 0; i < word.Length; i++)
        {
            // A capital marks a y that is a consonant.
            word[i] = word[i] == 'y' && (i == 0 || IsVowel(i - 1)) ? (byte)'Y' : word[i];
            vowels |= (IsVowel(i) ? 1UL : 0) << i;
        }

        _firstRegion = word.StartsWith("gener"u8) || word.StartsWith("arsen"u8) ? 5
            : word.StartsWith("commun"u8) ? 6
            : RegionAfter(0, vowels);
        _secondRegion = RegionAfter(_firstRegion, vowels);
    }

    private readonly Span<byte> Word => _letters[.._length];

    /// <summary>Overwrites a word in lower case with its stem, and returns the stem's length.</summary>
    public static int Stem(Span<byte> word)
    {
        if (word.Length is <= 2 or > MaxWordBytes || !char.IsAsciiLetterLower((char)word[^1]))
        {
            return word.Length;
        }

        if (Find(Irregular, word, out int start) is { Replacement: var stem } && start == 0)
        {
            stem.CopyTo(word);
            return stem.Length;
        }

        var stemmer = new EnglishStemmer(word);
        stemmer.RemovePlural();
        if (Find(Uninflected, stemmer.Word, out start) is null || start > 0)
        {
            stemmer.RemoveTense();
            stemmer.RemoveSuffixes();
        }

        word.Replace((byte)'Y', (byte)'y');
        return stemmer._length;
    }

    // A rule is written as suffix>replacement>letters, one of which must precede the suffix.
    private static IEnumerable<Rule> Parse(string rules) => rules.Split(' ')
        .Select(static rule => Array.ConvertAll($"{rule}>>".Split('>'), Encoding.ASCII.GetBytes))
        .Select(static parts => new Rule(parts[0], parts[1], parts[2]));

    private static Rule[][] ByLastLetter(string rules)
    {
        Rule[] longestFirst = [.. Parse(rules).OrderByDescending(static rule => rule.Suffix.Length)];
        return [.. Enumerable.Range(0, 256).Select(last => Array.FindAll(longestFirst, rule => rule.Suffix[^1] == last))];
    }

    private static Rule? Find(Rule[][] rules, ReadOnlySpan<byte> word, out int start)
    {
        foreach (Rule rule in rules[word[^1]])
        {
            if (word.EndsWith(rule.Suffix))
            {
                start = word.Length - rule.Suffix.Length;
                return rule;
            }
        }

        start = 0;
        return null;
    }

    private void RemovePlural()
    {
        if (Find(Plurals, Word, out int start) is { } rule && (rule.Suffix.Length > 1 || HasVowelBefore(start - 1)))
        {
            Replace(start, rule.Suffix[0] == 'i' && start < 2 ? "ie"u8 : rule.Replacement);
        }
    }

    private void RemoveTense()
    {
        if (Find(Tenses, Word, out int start) is not { Replacement: [] })
        {
            Apply(Tenses, _firstRegion);
        }
        else if (HasVowelBefore(start))
        {
            _length = start;
            if (Word is [.., var before, var last] && before == last && "bdfgmnprt"u8.Contains(last))
            {
                _length--;
            }
            else if (Word.EndsWith("at"u8) || Word.EndsWith("bl"u8) || Word.EndsWith("iz"u8)
                || (start == _firstRegion && IsShortSyllableBefore(start)))
            {
                Replace(start, "e"u8);
            }
        }
    }

    private void RemoveSuffixes()
    {
        if (Word is [_, _, .., (byte)'y' or (byte)'Y'] && !IsVowel(_length - 2))
        {
            Replace(_length - 1, "i"u8);
        }

        Apply(Compounds, _firstRegion);
        Apply(Derivations, Word.EndsWith("ative"u8) ? _secondRegion : _firstRegion);
        Apply(Endings, _secondRegion);
        int last = _length - 1;
        bool isSilent = Word[last] == 'e'
            ? last >= _secondRegion || (last >= _firstRegion && !IsShortSyllableBefore(last))
            : last >= _secondRegion && Word.EndsWith("ll"u8);
        _length -= isSilent ? 1 : 0;
    }

    private void Apply(Rule[][] rules, int region)
    {
        if (Find(rules, Word, out int start) is { } rule && start >= region && (rule.After is [] || rule.After.Contains(Word[start - 1])))
        {
            Replace(start, rule.Replacement);
        }
    }

    private void Replace(int start, ReadOnlySpan<byte> ending)
    {
        ending.CopyTo(_letters[start..]);
        _length = start + ending.Length;
    }

    private readonly bool IsVowel(int at) => Vowels.Contains(_letters[at]);

    private readonly bool HasVowelBefore(int end) => _letters[..end].ContainsAny(Vowels);

    private readonly bool IsShortSyllableBefore(int end) =>
        end >= 2 && IsVowel(end - 2) && !IsVowel(end - 1) && (end == 2 || (!IsVowel(end - 3) && !"wxY"u8.Contains(_letters[end - 1])));

    // A region starts after the first consonant that follows a vowel.
    private readonly int RegionAfter(int start, ulong vowelBits) =>
        Math.Min(start + BitOperations.TrailingZeroCount((vowelBits & ~(vowelBits >> 1)) >> start) + 2, _length);

    private sealed record Rule(byte[] Suffix, byte[] Replacement, byte[] After);
}
