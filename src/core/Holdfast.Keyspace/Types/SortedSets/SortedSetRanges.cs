using System.Text;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The functions on ranges of a sorted set: by ranks, by scores, or by the members themselves.</summary>
internal static class SortedSetRanges
{
    private enum By : byte
    {
        Rank,
        Score,
        Member,
    }

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.ZRange, (ref call) => Show(ref call, new Range { TakesAll = true })),
        new(Function.ZRevRange, (ref call) => Show(ref call, new Range { IsReversed = true })),
        new(Function.ZRangeByScore, (ref call) => Show(ref call, new Range { By = By.Score })),
        new(Function.ZRevRangeByScore, (ref call) => Show(ref call, new Range { By = By.Score, IsReversed = true })),
        new(Function.ZRangeByLex, (ref call) => Show(ref call, new Range { By = By.Member })),
        new(Function.ZRevRangeByLex, (ref call) => Show(ref call, new Range { By = By.Member, IsReversed = true })),
        new(Function.ZRangeStore, ZRangeStore) { Effort = WriteEffort.AllElements },
        new(Function.ZCount, (ref call) => Count(ref call, By.Score)),
        new(Function.ZLexCount, (ref call) => Count(ref call, By.Member)),
        new(Function.ZRemRangeByRank, (ref call) => Remove(ref call, By.Rank)) { Effort = new(call => SizeOfRange(call, By.Rank)) },
        new(Function.ZRemRangeByScore, (ref call) => Remove(ref call, By.Score)) { Effort = new(call => SizeOfRange(call, By.Score)) },
        new(Function.ZRemRangeByLex, (ref call) => Remove(ref call, By.Member)) { Effort = new(call => SizeOfRange(call, By.Member)) },
    ];

    private static long SizeOfRange(CallContext call, By by)
    {
        if (!call.TryOpenSortedSet(call.NextKey(), out SortedSetEdit set) || !set.IsLarge || call.FitsOneSlice(set))
        {
            return 0;
        }

        var range = new Range { By = by };
        return range.TryRead(ref call, stores: false, out _) ? range.In(set).Count : 0;
    }

    private static ApplyStatus Show(ref CallContext call, Range range)
    {
        CallKey key = call.NextKey();
        if (!range.TryRead(ref call, stores: false, out ApplyStatus status))
        {
            return status;
        }

        if (!call.TryOpenSortedSet(key, out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        IndexRange found = range.In(set);
        if (range.WithScores)
        {
            call.Result.Pairs((int)found.Count);
        }
        else
        {
            call.Result.Array((int)found.Count);
        }

        ItemCursor cursor = range.IsReversed ? set.Items.From(found.First + found.Count - 1, step: -1) : set.Items.From(found.First);
        for (long i = 0; i < found.Count && cursor.MoveNext(); i++)
        {
            call.CountWork(cursor.Current.Length);
            call.WriteElement(SortedSetEdit.Split(cursor.Current, out double score));
            if (range.WithScores)
            {
                call.Result.Double(score);
            }

            if (call.HasLongResult)
            {
                return call.RefuseLength();
            }
        }

        return ApplyStatus.Applied;
    }

    /// <summary>ZRANGESTORE destination source and then as ZRANGE.</summary>
    private static ApplyStatus ZRangeStore(ref CallContext call)
    {
        CallKey destination = call.NextKey();
        CallKey source = call.NextKey();
        var range = new Range { TakesAll = true };
        if (!range.TryRead(ref call, stores: true, out ApplyStatus status))
        {
            return status;
        }

        if (!call.TryOpenSortedSet(source, out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        IndexRange found = range.In(set);
        SortedSetEdit result = call.Replace<SortedSetEdit>(destination, KeyType.SortedSet);
        ItemCursor cursor = set.Items.From(found.First);
        using (TreeAppender appender = result.AppendTo(result.Items))
        {
            for (long i = 0; i < found.Count && cursor.MoveNext(); i++)
            {
                call.CountWork(cursor.Current.Length);
                result.AppendByScore(cursor.Current, appender);
            }
        }

        result.IndexByHash();
        call.Result.Integer(result.Count);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus Count(ref CallContext call, By by)
    {
        CallKey key = call.NextKey();
        var range = new Range { By = by };
        if (!range.TryRead(ref call, stores: false, out ApplyStatus status))
        {
            return status;
        }

        if (!call.TryOpenSortedSet(key, out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Integer(range.In(set).Count);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus Remove(ref CallContext call, By by)
    {
        CallKey key = call.NextKey();
        var range = new Range { By = by };
        if (!range.TryRead(ref call, stores: false, out ApplyStatus status))
        {
            return status;
        }

        if (!call.TryOpenSortedSet(key, out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        IndexRange found = range.In(set);
        set.RemoveRange(found.First, found.Count);
        call.Result.Integer(found.Count);
        return ApplyStatus.Applied;
    }

    /// <summary>A range, and how it is to be shown.</summary>
    private sealed class Range
    {
        private ScoreBounds _scores;
        private byte[] _min = [];
        private byte[] _max = [];
        private long _start;
        private long _end;
        private long _offset;
        private long _limit = -1;

        /// <summary>Whether it is ZRANGE, whose options say all else.</summary>
        public bool TakesAll { get; init; }

        public By By { get; set; }

        public bool IsReversed { get; set; }

        public bool WithScores { get; private set; }

        /// <summary>Reads both ends, and the options.</summary>
        public bool TryRead(ref CallContext call, bool stores, out ApplyStatus status)
        {
            ReadOnlySpan<byte> min = call.Next();
            ReadOnlySpan<byte> max = call.Next();
            status = ReadOptions(ref call, stores);
            if (status != ApplyStatus.Applied)
            {
                return false;
            }

            if (IsReversed && By != By.Rank)
            {
                ReadOnlySpan<byte> first = min;
                min = max;
                max = first;
            }

            status = By switch
            {
                By.Rank => DecimalInteger.TryParse(min, out _start) && DecimalInteger.TryParse(max, out _end) ? ApplyStatus.Applied : ApplyStatus.NotAnInteger,
                By.Score => ScoreBounds.TryParse(min, max, call.Rules.HasLegacyFloats, out _scores)
                    ? ApplyStatus.Applied
                    : call.Refuse("min or max is not a float"u8),
                _ => MemberBounds.TryParse(min, max, out _) ? ApplyStatus.Applied : call.Refuse("min or max not valid string range item"u8),
            };
            (_min, _max) = By == By.Member ? (min.ToArray(), max.ToArray()) : ([], []);
            return status == ApplyStatus.Applied;
        }

        /// <summary>The ranks that it names.</summary>
        public IndexRange In(SortedSetEdit set)
        {
            if (By == By.Rank)
            {
                IndexRange range = IndexRange.Of(_start, _end, set.Count);
                return IsReversed && range.Count > 0 ? range with { First = set.Count - range.First - range.Count } : range;
            }

            _ = MemberBounds.TryParse(_min, _max, out MemberBounds members);
            IndexRange all = By == By.Score ? _scores.In(set) : members.In(set);
            if (_offset < 0 || _offset >= all.Count)
            {
                return _offset == 0 ? all : default;
            }

            long count = _limit < 0 ? all.Count - _offset : Math.Min(_limit, all.Count - _offset);
            return new IndexRange(IsReversed ? all.First + all.Count - _offset - count : all.First + _offset, count);
        }

        private ApplyStatus ReadOptions(ref CallContext call, bool stores)
        {
            bool hasLimit = false;
            while (call.ArgumentsLeft > 0)
            {
                ReadOnlySpan<byte> option = call.Next();
                if (!stores && Ascii.EqualsIgnoreCase(option, "withscores"u8))
                {
                    WithScores = true;
                }
                else if (call.ArgumentsLeft > 1 && Ascii.EqualsIgnoreCase(option, "limit"u8))
                {
                    hasLimit = true;
                    if (!DecimalInteger.TryParse(call.Next(), out _offset) || !DecimalInteger.TryParse(call.Next(), out _limit))
                    {
                        return ApplyStatus.NotAnInteger;
                    }
                }
                else if (TakesAll && Ascii.EqualsIgnoreCase(option, "rev"u8))
                {
                    IsReversed = true;
                }
                else if (TakesAll && Ascii.EqualsIgnoreCase(option, "bylex"u8))
                {
                    By = By.Member;
                }
                else if (TakesAll && Ascii.EqualsIgnoreCase(option, "byscore"u8))
                {
                    By = By.Score;
                }
                else
                {
                    return call.RefuseSyntax();
                }
            }

            return hasLimit && By == By.Rank ? call.Refuse("syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX"u8)
                : WithScores && By == By.Member ? call.Refuse("syntax error, WITHSCORES not supported in combination with BYLEX"u8)
                : ApplyStatus.Applied;
        }
    }
}
