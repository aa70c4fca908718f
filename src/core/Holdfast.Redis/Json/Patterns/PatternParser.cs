using System.Globalization;
using System.Text.RegularExpressions;

namespace Holdfast.Json;

/// <summary>
/// Parses a pattern in the syntax of .NET. A <see cref="Regex"/> can't be suspended, and both building and running one can take minutes.
/// So it is only used for single characters, whose classes, escapes and cases then need no tables here.
/// </summary>
internal sealed class PatternParser(string text, Budget budget)
{
    // The limit of RegexOptions.NonBacktracking.
    private const int MaxSize = 10_000;
    private const int SizeFactorOfAnchors = 5;

    private const int SetSteps = 20_000;
    private const string OptionLetters = "imnsx";

    private static readonly RegexOptions[] OptionsOfLetters =
    [
        RegexOptions.IgnoreCase, RegexOptions.Multiline, RegexOptions.ExplicitCapture, RegexOptions.Singleline,
        RegexOptions.IgnorePatternWhitespace,
    ];

    private readonly HashSet<string> _groups = ["0"];
    private readonly HashSet<string> _references = [];
    private RegexOptions _options;
    private int _at;
    private int _unnamedGroups;
    private bool _hasAnchors;
    private bool _needsBacktracking;

    private ReadOnlySpan<char> Rest => text.AsSpan(_at);

    /// <summary>As in Redis, an invalid pattern matches nothing.</summary>
    /// <exception cref="DocumentException">The pattern needs backtracking, or is too large.</exception>
    public PatternNode Parse()
    {
        PatternNode root;
        try
        {
            root = ReadChoice();

            // Named groups are numbered after the others.
            _groups.UnionWith(Enumerable.Range(0, _groups.Count).Select(static number => number.ToString(CultureInfo.InvariantCulture)));
            Require(Rest.IsEmpty && _references.IsSubsetOf(_groups));
        }
        catch (Exception invalid) when (invalid is RegexParseException or InvalidDataException)
        {
            return new ChoiceNode([]);
        }

        return _needsBacktracking || _references.Count > 0 || (1 + root.Size) * (_hasAnchors ? SizeFactorOfAnchors : 1) > MaxSize
            ? throw DocumentException.UnsupportedPattern()
            : root;
    }

    private static void Require(bool isValid)
    {
        if (!isValid)
        {
            throw new InvalidDataException();
        }
    }

    private static int CountDigits(ReadOnlySpan<char> span, char highest = '9') =>
        span.IndexOfAnyExceptInRange('0', highest) is >= 0 and var end ? end : span.Length;

    private PatternNode ReadChoice()
    {
        List<PatternNode> options = [];
        do
        {
            List<PatternNode> parts = [];
            for (SkipComments(); Rest is [not ('|' or ')'), ..]; SkipComments())
            {
                if (ReadAtom() is { } atom)
                {
                    parts.Add(ReadRepetition(atom));
                }
            }

            options.Add(parts is [var part] ? part : new SequenceNode(parts));
        }
        while (TryTake("|"));

        return options is [var only] ? only : new ChoiceNode(options);
    }

    private PatternNode ReadRepetition(PatternNode atom)
    {
        SkipComments();
        if (TryReadCounts() is not var (min, max))
        {
            return atom;
        }

        // Whether a repetition is lazy changes only where a match ends.
        SkipComments();
        _ = TryTake("?");
        return atom.Size == 0 ? new RepeatNode(atom, Math.Min(min, 1), 1) : new RepeatNode(atom, min, max);
    }

    // A brace that starts no counts is a literal.
    private (int Min, int? Max)? TryReadCounts()
    {
        if (Rest is ['*' or '+' or '?', ..])
        {
            char symbol = text[_at++];
            return (symbol == '+' ? 1 : 0, symbol == '?' ? 1 : null);
        }

        int start = _at;
        string low = TryTake("{") ? Take(CountDigits(Rest)) : "";
        string high = TryTake(",") ? Take(CountDigits(Rest)) : low;
        if (low == "" || !TryTake("}"))
        {
            _at = start;
            return null;
        }

        Require(int.TryParse(low, CultureInfo.InvariantCulture, out int min));
        int max = int.MaxValue;
        Require(high == "" || (int.TryParse(high, CultureInfo.InvariantCulture, out max) && min <= max));
        return (min, max == int.MaxValue ? null : max);
    }

    // Null for a change of options.
    private PatternNode? ReadAtom()
    {
        Require(TryReadCounts() is null);
        char first = text[_at++];
        return first switch
        {
            '(' => ReadGroup(),
            '[' => ReadClass(),
            '\\' => ReadEscape(),
            '^' => Anchor(_options.HasFlag(RegexOptions.Multiline) ? Anchors.LineStart : Anchors.Start),
            '$' => Anchor(_options.HasFlag(RegexOptions.Multiline) ? Anchors.LineEnd : Anchors.EndOrLastNewline),
            '.' => Set("."),
            _ => _options.HasFlag(RegexOptions.IgnoreCase) ? Set($@"\u{(int)first:x4}") : new CharacterNode(first),
        };
    }

    private PatternNode? ReadGroup()
    {
        RegexOptions outer = _options;
        if (Rest is ['?', ')', ..] || !TryTake("?"))
        {
            _unnamedGroups += _options.HasFlag(RegexOptions.ExplicitCapture) ? 0 : 1;
            _groups.Add(_unnamedGroups.ToString(CultureInfo.InvariantCulture));
        }
        else if (TryTake("=") || TryTake("!") || TryTake("<=") || TryTake("<!") || TryTake(">") || Rest is ['(', ..])
        {
            _needsBacktracking = true;
        }
        else if (Rest is ['<' or '\'', ..])
        {
            string? name = TryReadName();
            Require(name is not (null or "0"));
            _groups.Add(name!);
            _needsBacktracking |= name!.Contains('-');
        }
        else
        {
            ReadOptions();
            if (TryTake(")"))
            {
                return null;
            }

            Require(TryTake(":"));
        }

        PatternNode body = ReadChoice();
        Require(TryTake(")"));
        _options = outer;
        return body;
    }

    private void ReadOptions()
    {
        for (bool isOn = true; Rest is [var next, ..]; _at++)
        {
            if (next is '+' or '-')
            {
                isOn = next == '+';
            }
            else if (OptionLetters.IndexOf((char)(next | ' ')) is >= 0 and var letter)
            {
                _options = isOn ? _options | OptionsOfLetters[letter] : _options & ~OptionsOfLetters[letter];
            }
            else
            {
                return;
            }
        }
    }

    // Reads <name> or 'name'.
    private string? TryReadName()
    {
        int length = Rest is ['<' or '\'', .. var rest] ? rest.IndexOf(Rest[0] == '<' ? '>' : '\'') : 0;
        string name = length > 0 ? text.Substring(_at + 1, length) : "";
        bool isName = name != "" && name.All(static next => char.IsLetterOrDigit(next) || next is '_' or '-')
            && (CountDigits(name) is 0 || CountDigits(name) == name.Length);
        _at += isName ? length + 2 : 0;
        return isName ? name : null;
    }

    // The class ends at the first bracket that makes it complete.
    private CharacterNode ReadClass()
    {
        for (int start = _at - 1; ;)
        {
            Require((_at = text.IndexOf(']', _at) + 1) > 0);
            try
            {
                return Set(text[start.._at]);
            }
            catch (RegexParseException open) when (open.Error == RegexParseError.UnterminatedBracket)
            {
                // That bracket is a member, or ends a subtraction.
            }
        }
    }

    private PatternNode ReadEscape()
    {
        Require(!Rest.IsEmpty);
        if ("AzZbBG".IndexOf(Rest[0]) is >= 0 and var letter)
        {
            _needsBacktracking |= text[_at++] == 'G';
            ReadOnlySpan<Anchors> anchors =
                [Anchors.Start, Anchors.End, Anchors.EndOrLastNewline, Anchors.WordBoundary, Anchors.NoWordBoundary, Anchors.Start];
            return Anchor(anchors[letter]);
        }

        if (TryReadReference() is { } group)
        {
            _references.Add(group);
            return new SequenceNode([]);
        }

        return Set('\\' + Take(Rest[0] switch
        {
            'p' or 'P' => Rest.IndexOf('}') + 1,
            'u' => "u0000".Length,
            'x' => "x00".Length,
            'c' => "cA".Length,
            _ => Math.Clamp(CountDigits(Rest, highest: '7'), 1, "377".Length),
        }));
    }

    private string? TryReadReference()
    {
        if (TryTake("k"))
        {
            return TryReadName() ?? throw new InvalidDataException();
        }

        int digits = Rest[0] == '0' ? 0 : CountDigits(Rest);
        return digits == 1 || (digits > 1 && _groups.Contains(text.Substring(_at, digits))) ? Take(digits) : TryReadName();
    }

    private AnchorNode Anchor(Anchors anchor)
    {
        _hasAnchors = true;
        return new AnchorNode(anchor);
    }

    private CharacterNode Set(string source)
    {
        budget.CountPatternSteps(SetSteps);
        RegexOptions options = RegexOptions.CultureInvariant | (_options & (RegexOptions.IgnoreCase | RegexOptions.Singleline));
        return new CharacterNode(default, new Regex(source, options, Regex.InfiniteMatchTimeout));
    }

    private void SkipComments()
    {
        while (true)
        {
            bool ignoresSpaces = _options.HasFlag(RegexOptions.IgnorePatternWhitespace);
            _at = ignoresSpaces ? text.Length - Rest.TrimStart(" \t\n\f\r").Length : _at;
            if (TryTake("(?#"))
            {
                Require((_at = text.IndexOf(')', _at) + 1) > 0);
            }
            else if (ignoresSpaces && TryTake("#"))
            {
                _at = text.IndexOf('\n', _at) is >= 0 and var end ? end : text.Length;
            }
            else
            {
                return;
            }
        }
    }

    private string Take(int length)
    {
        Require(length <= Rest.Length);
        return text[_at..(_at += length)];
    }

    private bool TryTake(string token)
    {
        bool isNext = Rest.StartsWith(token);
        _at += isNext ? token.Length : 0;
        return isNext;
    }
}
