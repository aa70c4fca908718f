using System.Text;
using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>The functions that join sorted sets, and sets, whose members all have the score 1.</summary>
internal static class SortedSetAlgebra
{
    // A union of fewer members is not worth a merge.
    private const int MinMerged = 512;

    private enum Join : byte
    {
        Union,
        Intersection,
        Difference,
    }

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.ZUnion, (ref call) => Show(ref call, Join.Union)),
        new(Function.ZInter, (ref call) => Show(ref call, Join.Intersection)),
        new(Function.ZDiff, (ref call) => Show(ref call, Join.Difference)),
        new(Function.ZUnionStore, (ref call) => Store(ref call, Join.Union)) { Effort = WriteEffort.AllElements },
        new(Function.ZInterStore, (ref call) => Store(ref call, Join.Intersection)) { Effort = WriteEffort.AllElements },
        new(Function.ZDiffStore, (ref call) => Store(ref call, Join.Difference)) { Effort = WriteEffort.AllElements },
        new(Function.ZInterCard, ZInterCard),
    ];

    private static ApplyStatus Show(ref CallContext call, Join join)
    {
        if (!JoinSource.TryOpenAll(ref call, takesSortedSets: true, out JoinSource[] sources))
        {
            return ApplyStatus.WrongType;
        }

        if (!TryReadOptions(ref call, join, ref sources, shows: true, out ScoreRule rule, out bool withScores, out ApplyStatus status))
        {
            return status;
        }

        SortedSetEdit result = call.NewUnkept<SortedSetEdit>(KeyType.SortedSet);
        Combine(call, join, sources, rule, result);
        if (withScores)
        {
            call.Result.Pairs((int)result.Count);
        }
        else
        {
            call.Result.Array((int)result.Count);
        }

        // A sorted set doesn't keep the sign of zero, but Redis shows it here. Only a weight can produce -0.
        bool signsZero = !rule.IsLegacy && Array.Exists(sources, static source => source.Weight != 1);
        ItemCursor cursor = result.Items.From(0);
        while (cursor.MoveNext() && !call.HasLongResult)
        {
            ReadOnlySpan<byte> member = SortedSetEdit.Split(cursor.Current, out double score);
            call.WriteElement(member);
            if (withScores)
            {
                call.Result.Double(score == 0 && signsZero ? ScoreOf(member, join, sources, rule) : score);
            }
        }

        return call.HasLongResult ? call.RefuseLength() : ApplyStatus.Applied;
    }

    private static double ScoreOf(ReadOnlySpan<byte> member, Join join, JoinSource[] sources, ScoreRule rule)
    {
        double? total = null;
        foreach (JoinSource source in sources)
        {
            if (source.Has(member, out double score))
            {
                total = total is not { } present ? rule.Weigh(score, source.Weight)
                    : join == Join.Intersection ? rule.Intersect(present, score, source.Weight)
                    : rule.Add(present, rule.Weigh(score, source.Weight));
            }
        }

        return total ?? 0;
    }

    private static ApplyStatus Store(ref CallContext call, Join join)
    {
        CallKey destination = call.NextKey();
        if (!JoinSource.TryOpenAll(ref call, takesSortedSets: true, out JoinSource[] sources))
        {
            return ApplyStatus.WrongType;
        }

        if (!TryReadOptions(ref call, join, ref sources, shows: false, out ScoreRule rule, out _, out ApplyStatus status))
        {
            return status;
        }

        SortedSetEdit result = call.Replace<SortedSetEdit>(destination, KeyType.SortedSet);
        Combine(call, join, sources, rule, result);
        call.Result.Integer(result.Count);
        return ApplyStatus.Applied;
    }

    /// <summary>ZINTERCARD, its keys first, then [LIMIT limit].</summary>
    private static ApplyStatus ZInterCard(ref CallContext call)
    {
        if (!JoinSource.TryOpenAll(ref call, takesSortedSets: true, out JoinSource[] sources))
        {
            return ApplyStatus.WrongType;
        }

        long limit = 0;
        while (call.ArgumentsLeft > 0)
        {
            if (!Ascii.EqualsIgnoreCase(call.Next(), "limit"u8) || call.ArgumentsLeft == 0)
            {
                return call.RefuseSyntax();
            }

            if (!DecimalInteger.TryParse(call.Next(), out limit) || limit < 0)
            {
                return call.Refuse("LIMIT can't be negative"u8);
            }
        }

        long count = 0;
        JoinSource smallest = sources.MinBy(source => source.Count)!;
        JoinSource[] others = [.. sources.Where(source => source != smallest)];

        // With a limit the order decides how much work is counted, which replicas of all versions must agree on.
        for (MemberWalk walk = limit == 0 ? smallest.Walk() : smallest.WalkAsShown(); (limit == 0 || count < limit) && walk.MoveNext();)
        {
            call.CountWork(walk.Member.Length * sources.Length);
            double score = 0;
            count += TryAddAll(others, walk, default, ref score) ? 1 : 0;
        }

        call.Result.Integer(count);
        return ApplyStatus.Applied;
    }

    // Also puts the sources into the order in which they are joined.
    private static bool TryReadOptions(
        ref CallContext call, Join join, ref JoinSource[] sources, bool shows, out ScoreRule rule, out bool withScores,
        out ApplyStatus status)
    {
        (rule, withScores, status) = (new ScoreRule(Aggregate.Sum, call.Rules.HasLegacyFloats), false, ApplyStatus.Applied);
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> option = call.Next();
            if (join != Join.Difference && call.ArgumentsLeft >= sources.Length && Ascii.EqualsIgnoreCase(option, "weights"u8))
            {
                foreach (JoinSource source in sources)
                {
                    if (!DoubleText.TryParse(call.Next(), call.Rules.HasLegacyFloats, out double weight))
                    {
                        status = call.Refuse("weight value is not a float"u8);
                        return false;
                    }

                    source.Weight = weight;
                }
            }
            else if (join != Join.Difference && call.ArgumentsLeft > 0 && Ascii.EqualsIgnoreCase(option, "aggregate"u8))
            {
                ReadOnlySpan<byte> word = call.Next();
                Aggregate aggregate = word.Is("min"u8) ? Aggregate.Lowest : word.Is("max"u8) ? Aggregate.Highest : Aggregate.Sum;
                aggregate = call.Rules.FollowsRedis8 && word.Is("count"u8) ? Aggregate.Count : aggregate;
                status = aggregate == Aggregate.Sum && !Ascii.EqualsIgnoreCase(word, "sum"u8) ? call.RefuseSyntax() : status;
                rule = rule with { Aggregate = aggregate };
            }
            else if (shows && Ascii.EqualsIgnoreCase(option, "withscores"u8))
            {
                withScores = true;
            }
            else
            {
                status = call.RefuseSyntax();
            }
        }

        if (join != Join.Difference)
        {
            // The sums don't depend on the order, but for their rounding: as in Redis, from the smallest set on.
            sources = [.. sources.OrderBy(source => source.WholeCount)];
        }

        return status == ApplyStatus.Applied;
    }

    private static void Combine(in CallContext call, Join join, JoinSource[] sources, ScoreRule rule, SortedSetEdit result)
    {
        using (TreeAppender appender = result.AppendTo(result.Members))
        {
            if (join != Join.Union)
            {
                Filter(call, sources, join == Join.Difference ? new MemberExclusion(call, sources) : null, rule, result, appender);
            }
            else if (sources.Sum(source => source.Count) >= MinMerged)
            {
                Merge(call, sources, rule, result, appender);
            }
            else
            {
                PutEach(call, sources, rule, result);
            }
        }

        result.IndexByScore();
    }

    // Keeps the members of the first source that are not excluded or, without an exclusion, that all sources have.
    private static void Filter(
        in CallContext call, JoinSource[] sources, MemberExclusion? exclusion, ScoreRule rule, SortedSetEdit result,
        TreeAppender appender)
    {
        for (MemberWalk walk = sources[0].Walk(); walk.MoveNext();)
        {
            call.CountWork(walk.Member.Length * sources.Length);
            double score = exclusion is null ? rule.Weigh(walk.Score, sources[0].Weight) : walk.Score;
            if (exclusion?.Has(walk) ?? !TryAddAll(sources.AsSpan(1), walk, rule, ref score))
            {
                continue;
            }

            if (walk.IsAscending)
            {
                result.AppendByHash(MapEdit.HashOf(walk.Name), walk.Member, score, appender);
            }
            else
            {
                result.Put(walk.Member, score);
            }
        }
    }

    private static void Merge(in CallContext call, JoinSource[] sources, ScoreRule rule, SortedSetEdit result, TreeAppender appender)
    {
        for (var merge = new MemberMerge(call, sources); !merge.IsAtEnd;)
        {
            ReadOnlySpan<byte> name = merge.Current.Name;
            ReadOnlySpan<byte> member = merge.Current.Member;
            double? total = null;
            do
            {
                call.CountWork(member.Length * sources.Length);
                double score = rule.Weigh(merge.Current.Score, merge.Weight);
                total = total is { } present ? rule.Add(present, score) : score;
                merge.Advance();
            }
            while (!merge.IsAtEnd && merge.Current.Name.SequenceEqual(name));

            result.AppendByHash(MapEdit.HashOf(name), member, total.Value, appender);
        }
    }

    private static void PutEach(in CallContext call, JoinSource[] sources, ScoreRule rule, SortedSetEdit result)
    {
        foreach (JoinSource source in sources)
        {
            for (MemberWalk walk = source.WalkAsShown(); walk.MoveNext();)
            {
                call.CountWork(walk.Member.Length * sources.Length);
                double score = rule.Weigh(walk.Score, source.Weight);
                result.Put(walk.Member, result.TryGetScore(walk.Member, out double present) ? rule.Add(present, score) : score);
            }
        }
    }

    private static bool TryAddAll(ReadOnlySpan<JoinSource> sources, MemberWalk walk, ScoreRule rule, ref double score)
    {
        foreach (JoinSource source in sources)
        {
            if (!source.Has(walk, out double other))
            {
                return false;
            }

            score = rule.Intersect(score, other, source.Weight);
        }

        return true;
    }
}
