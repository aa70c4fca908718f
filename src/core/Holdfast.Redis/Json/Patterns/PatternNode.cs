using System.Text.RegularExpressions;

namespace Holdfast.Json;

/// <summary>A part of a parsed pattern.</summary>
internal abstract class PatternNode
{
    /// <summary>The characters that it has once its repetitions are written out, up to <see cref="int.MaxValue"/>.</summary>
    public abstract long Size { get; }
}

/// <summary>One UTF-16 unit: the literal, or any that the set matches.</summary>
internal sealed class CharacterNode(char literal, Regex? set = null) : PatternNode
{
    private (int Unit, bool IsAccepted) _last = (-1, false);

    public override long Size => 1;

    public bool Accepts(char unit)
    {
        if (_last.Unit != unit)
        {
            _last = (unit, set?.IsMatch([unit]) ?? unit == literal);
        }

        return _last.IsAccepted;
    }
}

/// <summary>The properties of a position between two characters.</summary>
[Flags]
internal enum Anchors
{
    None = 0,
    Start = 1 << 0,
    LineStart = 1 << 1,
    End = 1 << 2,
    EndOrLastNewline = 1 << 3,
    LineEnd = 1 << 4,
    WordBoundary = 1 << 5,
    NoWordBoundary = 1 << 6,
}

internal sealed class AnchorNode(Anchors anchor) : PatternNode
{
    public Anchors Anchor => anchor;

    public override long Size => 0;
}

internal sealed class SequenceNode(List<PatternNode> parts) : PatternNode
{
    public List<PatternNode> Parts => parts;

    public override long Size { get; } = Math.Min(int.MaxValue, parts.Sum(static part => part.Size));
}

/// <summary>Without options, it matches nothing.</summary>
internal sealed class ChoiceNode(List<PatternNode> options) : PatternNode
{
    public List<PatternNode> Options => options;

    // As in .NET, options of one character count as one set.
    public override long Size { get; } = Math.Min(
        int.MaxValue,
        options.Sum(static option => option.Size) - Math.Max(0, options.Count(static option => option is CharacterNode) - 1));
}

internal sealed class RepeatNode(PatternNode body, int min, int? max) : PatternNode
{
    public PatternNode Body => body;

    public int Min => min;

    /// <summary>Null for no limit.</summary>
    public int? Max => max;

    public override long Size { get; } = Math.Min(int.MaxValue, body.Size * (max ?? (min + 1L)));
}
