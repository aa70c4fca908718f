using System.Text;
using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>The functions on the members of one sorted set.</summary>
internal static class SortedSetFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        new(Function.ZAdd, ZAdd) { Effort = WriteEffort.PerArgument },
        new(Function.ZIncrBy, ZIncrBy),
        new(Function.ZRem, ZRem) { Effort = WriteEffort.PerArgument },
        new(Function.ZCard, ZCard),
        new(Function.ZScore, ZScore),
        new(Function.ZMScore, ZMScore),
        new(Function.ZRank, (ref call) => Rank(ref call, isReversed: false)),
        new(Function.ZRevRank, (ref call) => Rank(ref call, isReversed: true)),
        new(Function.ZRankWithScore, (ref call) => RankWithScore(ref call, isReversed: false)),
        new(Function.ZRevRankWithScore, (ref call) => RankWithScore(ref call, isReversed: true)),
        new(Function.ZPopMin, (ref call) => Pop(ref call, takesLowest: true)) { Effort = WriteEffort.Pop },
        new(Function.ZPopMax, (ref call) => Pop(ref call, takesLowest: false)) { Effort = WriteEffort.Pop },
        new(Function.ZMPop, ZMPop) { Effort = WriteEffort.Pop },
        new(Function.ZRandMember, ZRandMember),
        new(Function.ZScan, ZScan),
    ];

    private static ApplyStatus ZAdd(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!ScoreUpdate.TryReadOptions(ref call, out ScoreUpdate update, out ApplyStatus status))
        {
            return status;
        }

        CallContext pairs = call;
        while (pairs.ArgumentsLeft > 0)
        {
            if (!DoubleText.TryParse(pairs.Next(), call.Rules.HasLegacyFloats, out _))
            {
                return call.RefuseFloat();
            }

            pairs.Next();
        }

        if (!call.TryOpenSortedSet(key, out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        set.Notify(update.IsIncrement ? KeyEvent.ZIncr : KeyEvent.ZAdd);
        while (call.ArgumentsLeft > 0)
        {
            _ = DoubleText.TryParse(call.Next(), call.Rules.HasLegacyFloats, out double score);
            if (!update.Apply(set, call.Next(), score))
            {
                return call.Refuse("resulting score is not a number (NaN)"u8);
            }
        }

        update.WriteResult(call);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus ZIncrBy(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!DoubleText.TryParse(call.Next(), call.Rules.HasLegacyFloats, out double by))
        {
            return call.RefuseFloat();
        }

        if (!call.TryOpenSortedSet(key, out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        var update = new ScoreUpdate { IsIncrement = true };
        if (!update.Apply(set, call.Next(), by))
        {
            return call.Refuse("resulting score is not a number (NaN)"u8);
        }

        update.WriteResult(call);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus ZRem(ref CallContext call)
    {
        if (!call.TryOpenSortedSet(call.NextKey(), out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        long removed = 0;
        while (call.ArgumentsLeft > 0)
        {
            removed += set.Remove(call.Next()) ? 1 : 0;
        }

        call.Result.Integer(removed);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus ZCard(ref CallContext call)
    {
        if (!call.TryOpenSortedSet(call.NextKey(), out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Integer(set.Count);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus ZScore(ref CallContext call)
    {
        if (!call.TryOpenSortedSet(call.NextKey(), out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        WriteScore(call, set, call.Next());
        return ApplyStatus.Applied;
    }

    private static ApplyStatus ZMScore(ref CallContext call)
    {
        if (!call.TryOpenSortedSet(call.NextKey(), out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Array(call.ArgumentsLeft);
        while (call.ArgumentsLeft > 0)
        {
            WriteScore(call, set, call.Next());
        }

        return ApplyStatus.Applied;
    }

    private static void WriteScore(in CallContext call, SortedSetEdit set, ReadOnlySpan<byte> member)
    {
        if (set.TryGetScore(member, out double score))
        {
            call.Result.Double(score);
        }
        else
        {
            call.Result.Null();
        }
    }

    private static ApplyStatus Rank(ref CallContext call, bool isReversed)
    {
        if (!call.TryOpenSortedSet(call.NextKey(), out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        ReadOnlySpan<byte> member = call.Next();
        if (set.TryGetScore(member, out double score))
        {
            long rank = set.RankOf(member, score);
            call.Result.Integer(isReversed ? set.Count - 1 - rank : rank);
        }
        else
        {
            call.Result.Null();
        }

        return ApplyStatus.Applied;
    }

    private static ApplyStatus RankWithScore(ref CallContext call, bool isReversed)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> member = call.Next();
        if (!call.Next().Is("withscore"u8))
        {
            return call.RefuseSyntax();
        }

        if (!call.TryOpenSortedSet(key, out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        if (set.TryGetScore(member, out double score))
        {
            long rank = set.RankOf(member, score);
            call.Result.Array(2);
            call.Result.Integer(isReversed ? set.Count - 1 - rank : rank);
            call.Result.Double(score);
        }
        else
        {
            call.Result.NullArray();
        }

        return ApplyStatus.Applied;
    }

    private static ApplyStatus Pop(ref CallContext call, bool takesLowest)
    {
        CallKey key = call.NextKey();
        bool hasCount = call.ArgumentsLeft > 0;
        long count = 1;
        if (call.ArgumentsLeft > 1)
        {
            return call.RefuseSyntax();
        }

        if (hasCount && (!DecimalInteger.TryParse(call.Next(), out count) || count < 0))
        {
            return call.Refuse("value is out of range, must be positive"u8);
        }

        if (!call.TryOpenSortedSet(key, out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        count = Math.Min(count, set.Count);
        if (hasCount)
        {
            call.Result.Pairs((int)count);
        }
        else
        {
            call.Result.Array((int)count * 2);
        }

        return PopMany(call, set, takesLowest, count, inArrays: false) ? ApplyStatus.Applied : call.RefuseLength();
    }

    // Writes members with their scores, and removes them; false when they are too long for a reply.
    private static bool PopMany(in CallContext call, SortedSetEdit set, bool takesLowest, long count, bool inArrays)
    {
        ItemCursor cursor = takesLowest ? set.Items.From(0) : set.Items.From(set.Count - 1, step: -1);
        for (long i = 0; i < count && cursor.MoveNext(); i++)
        {
            if (inArrays)
            {
                call.Result.Array(2);
            }

            call.WriteElement(SortedSetEdit.Split(cursor.Current, out double score));
            call.Result.Double(score);
            if (call.HasLongResult)
            {
                return false;
            }
        }

        // A few are logged in the order in which they are popped.
        const int MaxOneByOne = 1000;
        long inBulk = count > MaxOneByOne ? count : 0;
        set.RemoveRange(takesLowest ? 0 : set.Count - inBulk, inBulk);
        for (long i = inBulk; i < count; i++)
        {
            set.RemoveAt(takesLowest ? 0 : set.Count - 1);
        }

        return true;
    }

    /// <summary>ZMPOP, its keys first, then MIN|MAX [COUNT count].</summary>
    private static ApplyStatus ZMPop(ref CallContext call)
    {
        CallContext keys = call;
        while (call.KeysLeft > 0)
        {
            call.NextKey();
        }

        ReadOnlySpan<byte> end = call.Next();
        bool takesLowest = Ascii.EqualsIgnoreCase(end, "min"u8);
        if (!takesLowest && !Ascii.EqualsIgnoreCase(end, "max"u8))
        {
            return call.RefuseSyntax();
        }

        if (!CountOption.TryRead(ref call, out long count, out ApplyStatus status))
        {
            return status;
        }

        while (keys.KeysLeft > 0)
        {
            CallKey key = keys.NextKey();
            if (!call.TryOpenSortedSet(key, out SortedSetEdit set))
            {
                return ApplyStatus.WrongType;
            }

            if (set.Count > 0)
            {
                count = Math.Min(count, set.Count);
                call.Result.Array(2);
                call.Result.Bytes(key.Key);
                set.Notify(takesLowest ? KeyEvent.ZPopMin : KeyEvent.ZPopMax);
                call.Result.Array((int)count);
                return PopMany(call, set, takesLowest, count, inArrays: true) ? ApplyStatus.Applied : call.RefuseLength();
            }
        }

        call.Result.NullArray();
        return ApplyStatus.Applied;
    }

    private static ApplyStatus ZRandMember(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!RandomPick.TryRead(ref call, "WITHSCORES"u8, out RandomPick pick, out ApplyStatus status))
        {
            return status;
        }

        if (!call.TryOpenSortedSet(key, out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        return pick.Write(call, set.Count, set, static (call, set, rank, withScore) =>
        {
            call.WriteElement(set.MemberAt(rank, out double score));
            if (withScore)
            {
                call.Result.Double(score);
            }
        });
    }

    private static ApplyStatus ZScan(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!CollectionScan.TryReadCursor(ref call, out uint cursor))
        {
            return call.Refuse("invalid cursor"u8);
        }

        if (!call.TryOpenSortedSet(key, out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        // Redis still writes 17 digits when it scans a large set. Results may be stored, so lower levels keep them for small sets too.
        return set is { IsLarge: true, IsCompact: false }
            ? CollectionScan.Run(ref call, KeyType.SortedSet, cursor, set.Members, isLarge: true, MapEdit.FieldOf, static (call, item) =>
            {
                SortedSetEdit.SplitMember(item, out double score);
                call.Result.Bytes(RedisDouble.Format17Digits(score, stackalloc byte[RedisDouble.MaxBytes]));
            })
            : CollectionScan.Run(ref call, KeyType.SortedSet, cursor, set.Items, isLarge: false,
                static item => SortedSetEdit.Split(item, out _), static (call, item) =>
            {
                SortedSetEdit.Split(item, out double score);
                Span<byte> text = stackalloc byte[RedisDouble.MaxBytes];
                call.Result.Bytes(
                    !call.Rules.HasLegacyFloats ? RedisDouble.Format(score, text) : RedisDouble.Format17Digits(score, text));
            });
    }
}
