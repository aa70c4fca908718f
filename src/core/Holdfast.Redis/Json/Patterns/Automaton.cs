using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;

namespace Holdfast.Json;

/// <summary>
/// Finds a pattern anywhere in a text. It follows all states of the program at once, so a character takes at most one step for each.
/// It remembers the transitions between sets of states, so most characters take only a lookup.
/// </summary>
internal sealed class Automaton
{
    private const int MaxCacheBytes = 256 << 10;
    private const int BytesPerEntry = 64;
    private const int BytesPerInstruction = 24;
    private const int TransitionSteps = 64;

    // The symbols that follow the UTF-16 units.
    private const int LastNewline = char.MaxValue + 1;
    private const int End = char.MaxValue + 2;

    private const int Matched = -1;

    private readonly PatternProgram _program;
    private readonly Budget _budget;
    private readonly Regex? _wordBoundary;

    // A set is the kind of the previous character, followed by states. As a string, it is compact and can be a key.
    private readonly List<string> _sets = [];
    private readonly Dictionary<string, int> _numbers = [];
    private readonly Dictionary<long, int> _transitions = [];
    private readonly List<char> _nextSet = [];
    private readonly Stack<ushort> _pending = new();
    private readonly int[] _visitedInRound;
    private int _round;
    private int _cacheBytes;

    public Automaton(PatternNode pattern, Budget budget)
    {
        (_program, _budget) = (new PatternProgram(pattern, budget), budget);
        _visitedInRound = new int[_program.Instructions.Count];
        bool hasBoundaries = (_program.Anchors & (Anchors.WordBoundary | Anchors.NoWordBoundary)) != Anchors.None;
        _wordBoundary = hasBoundaries ? new Regex(@"\b", RegexOptions.CultureInvariant, Regex.InfiniteMatchTimeout) : null;
        ClearCache();
    }

    private enum Kind
    {
        None,
        Newline,
        Word,
        Other,
    }

    /// <summary>About how much memory it holds.</summary>
    public long Bytes => _cacheBytes + (BytesPerInstruction * _program.Instructions.Count);

    /// <exception cref="DocumentException">The patterns of the command have taken too many steps.</exception>
    public bool IsMatch(ReadOnlySpan<byte> text)
    {
        Span<char> units = stackalloc char[2];
        int set = 0;
        for (int length; !text.IsEmpty && set != Matched; text = text[length..])
        {
            _ = Rune.DecodeFromUtf8(text, out Rune character, out length);
            foreach (char unit in units[..character.EncodeToUtf16(units)])
            {
                set = set == Matched ? Matched : Follow(set, text is [(byte)'\n'] ? LastNewline : unit);
            }
        }

        return set == Matched || Follow(set, End) == Matched;
    }

    private static Anchors AnchorsBetween(Kind before, Kind after, int symbol) =>
        (before == Kind.None ? Anchors.Start : Anchors.None)
        | (before <= Kind.Newline ? Anchors.LineStart : Anchors.None)
        | (after == Kind.None ? Anchors.End : Anchors.None)
        | (after <= Kind.Newline ? Anchors.LineEnd : Anchors.None)
        | (symbol >= LastNewline ? Anchors.EndOrLastNewline : Anchors.None)
        | ((before == Kind.Word) == (after == Kind.Word) ? Anchors.NoWordBoundary : Anchors.WordBoundary);

    private int Follow(int set, int symbol)
    {
        _budget.CountPatternSteps(1);
        long key = ((long)set * (End + 1)) + symbol;
        if (_transitions.TryGetValue(key, out int next))
        {
            return next;
        }

        if (!TryAdvance(_sets[set], symbol))
        {
            return _transitions[key] = Matched;
        }

        if (_cacheBytes > MaxCacheBytes)
        {
            ClearCache();
            return NumberOf(CollectionsMarshal.AsSpan(_nextSet));
        }

        return _transitions[key] = NumberOf(CollectionsMarshal.AsSpan(_nextSet));
    }

    // Computes the next set; false if the pattern matches before the symbol.
    private bool TryAdvance(string set, int symbol)
    {
        char unit = symbol == LastNewline ? '\n' : (char)symbol;
        Kind kind = symbol == End ? Kind.None
            : unit == '\n' ? Kind.Newline
            : _wordBoundary?.IsMatch([unit]) == true ? Kind.Word
            : Kind.Other;
        Anchors anchors = AnchorsBetween((Kind)set[0], kind, symbol);
        (_round, _cacheBytes) = (_round + 1, _cacheBytes + BytesPerEntry);
        _nextSet.Clear();
        _nextSet.Add((char)kind);
        foreach (char state in set.AsSpan(1))
        {
            Reach(state);
        }

        // A match may start at any position.
        Reach(_program.Start);
        int steps = TransitionSteps + set.Length;
        for (; _pending.TryPop(out ushort state); steps++)
        {
            Instruction instruction = _program.Instructions[state];
            switch (instruction.Test)
            {
                case null:
                    Reach(instruction.Next);
                    Reach(instruction.Other);
                    break;
                case AnchorNode anchor when (anchors & anchor.Anchor) != Anchors.None:
                    Reach(instruction.Next);
                    break;
                case CharacterNode character when symbol != End && character.Accepts(unit):
                    _nextSet.Add((char)instruction.Next);
                    break;
                default:
                    break;
            }
        }

        _budget.CountPatternSteps(steps);
        return _visitedInRound[PatternProgram.Accept] != _round;
    }

    private void Reach(ushort state)
    {
        if (_visitedInRound[state] != _round)
        {
            _visitedInRound[state] = _round;
            _pending.Push(state);
        }
    }

    private int NumberOf(ReadOnlySpan<char> set)
    {
        if (!_numbers.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(set, out int number))
        {
            _sets.Add(new string(set));
            _numbers.Add(_sets[^1], number = _sets.Count - 1);
            _cacheBytes += BytesPerEntry + (set.Length * sizeof(char));
        }

        return number;
    }

    // The set at the start of a text always has the number zero.
    private void ClearCache()
    {
        _sets.Clear();
        _numbers.Clear();
        _transitions.Clear();
        _cacheBytes = 0;
        _ = NumberOf([(char)Kind.None]);
    }
}
