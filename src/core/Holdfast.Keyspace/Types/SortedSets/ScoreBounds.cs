using System.Text;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>The members of a sorted set that a range names, as ranks: by their scores, or by themselves where all scores are the same.</summary>
internal readonly struct ScoreBounds
{
    private readonly double _min;
    private readonly double _max;
    private readonly bool _excludesMin;
    private readonly bool _excludesMax;

    private ScoreBounds(double min, bool excludesMin, double max, bool excludesMax) =>
        (_min, _excludesMin, _max, _excludesMax) = (min, excludesMin, max, excludesMax);

    /// <summary>Reads two scores; each may have a parenthesis before it, and is then left out itself.</summary>
    public static bool TryParse(ReadOnlySpan<byte> min, ReadOnlySpan<byte> max, bool isLegacy, out ScoreBounds bounds)
    {
        bool isRange = TryParse(min, isLegacy, out double from, out bool excludesMin)
            & TryParse(max, isLegacy, out double to, out bool excludesMax);
        bounds = new ScoreBounds(from, excludesMin, to, excludesMax);
        return isRange;
    }

    /// <summary>The ranks.</summary>
    public IndexRange In(SortedSetEdit set)
    {
        long first = set.CountBelow(_min, isIncluded: _excludesMin);
        long end = set.CountBelow(_max, isIncluded: !_excludesMax);
        return first < end ? new IndexRange(first, end - first) : default;
    }

    private static bool TryParse(ReadOnlySpan<byte> text, bool isLegacy, out double score, out bool isExcluded)
    {
        isExcluded = text is [(byte)'(', ..];
        return DoubleText.TryParseBound(isExcluded ? text[1..] : text, isLegacy, out score);
    }
}

/// <summary>As <see cref="ScoreBounds"/>, by the members' bytes.</summary>
internal readonly ref struct MemberBounds
{
    private readonly MemberBound _min;
    private readonly MemberBound _max;

    private MemberBounds(MemberBound min, MemberBound max)
    {
        _min = min;
        _max = max;
    }

    /// <summary>Reads two bounds: <c>-</c>, <c>+</c>, <c>[member</c> or <c>(member</c>.</summary>
    public static bool TryParse(ReadOnlySpan<byte> min, ReadOnlySpan<byte> max, out MemberBounds bounds)
    {
        bounds = new MemberBounds(new MemberBound(min), new MemberBound(max));
        return bounds._min.IsBound && bounds._max.IsBound;
    }

    /// <summary>The ranks, where the members are in the order of their bytes, as those with the same score are.</summary>
    public IndexRange In(SortedSetEdit set)
    {
        long first = _min.CountBefore(set, isEnd: false);
        long end = _max.CountBefore(set, isEnd: true);
        return first < end ? new IndexRange(first, end - first) : default;
    }

    private readonly ref struct MemberBound(ReadOnlySpan<byte> text)
    {
        private readonly ReadOnlySpan<byte> _text = text;

        public bool IsBound => _text is [(byte)'-'] or [(byte)'+'] or [(byte)'[' or (byte)'(', ..];

        public long CountBefore(SortedSetEdit set, bool isEnd)
        {
            if (_text[0] is (byte)'-' or (byte)'+')
            {
                return _text[0] == '-' ? 0 : set.Count;
            }

            bool passes = isEnd == (_text[0] == '[');
            long low = 0;
            long high = set.Count;
            while (low < high)
            {
                long middle = low + ((high - low) / 2);
                int order = set.MemberAt(middle, out _).SequenceCompareTo(_text[1..]);
                (low, high) = order < 0 || (passes && order == 0) ? (middle + 1, high) : (low, middle);
            }

            return low;
        }
    }
}
