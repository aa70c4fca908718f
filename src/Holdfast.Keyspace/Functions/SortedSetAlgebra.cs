using System.Text;
using Holdfast.Api;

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

    private enum Aggregate : byte
    {
        Sum,
        Lowest,
        Highest,

        /// <summary>The sum of the weights; scores are ignored.</summary>
        Count,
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

        if (!TryReadOptions(ref call, join, sources, shows: true, out Aggregate aggregate, out bool withScores, out ApplyStatus status))
        {
            return status;
        }

        SortedSetEdit result = call.NewUnkept<SortedSetEdit>(KeyType.SortedSet);
        Combine(call, join, sources, aggregate, result);
        if (withScores)
        {
            call.Result.Pairs((int)result.Count);
        }
        else
        {
            call.Result.Array((int)result.Count);
        }

        ItemCursor cursor = result.Items.From(0);
        while (cursor.MoveNext() && !call.HasLongResult)
        {
            call.WriteElement(SortedSetEdit.Split(cursor.Current, out double score));
            if (withScores)
            {
                call.Result.Double(score);
            }
        }

        return call.HasLongResult ? call.RefuseLength() : ApplyStatus.Applied;
    }

    private static ApplyStatus Store(ref CallContext call, Join join)
    {
        CallKey destination = call.NextKey();
        if (!JoinSource.TryOpenAll(ref call, takesSortedSets: true, out JoinSource[] sources))
        {
            return ApplyStatus.WrongType;
        }

        if (!TryReadOptions(ref call, join, sources, shows: false, out Aggregate aggregate, out _, out ApplyStatus status))
        {
            return status;
        }

        SortedSetEdit result = call.Replace<SortedSetEdit>(destination, KeyType.SortedSet);
        Combine(call, join, sources, aggregate, result);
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
            count += TryAddAll(others, walk, Aggregate.Sum, ref score) ? 1 : 0;
        }

        call.Result.Integer(count);
        return ApplyStatus.Applied;
    }

    private static bool TryReadOptions(
        ref CallContext call, Join join, JoinSource[] sources, bool shows, out Aggregate aggregate, out bool withScores,
        out ApplyStatus status)
    {
        (aggregate, withScores, status) = (Aggregate.Sum, false, ApplyStatus.Applied);
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> option = call.Next();
            if (join != Join.Difference && call.ArgumentsLeft >= sources.Length && Ascii.EqualsIgnoreCase(option, "weights"u8))
            {
                foreach (JoinSource source in sources)
                {
                    if (!DoubleText.TryParse(call.Next(), out double weight))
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
                aggregate = Ascii.EqualsIgnoreCase(word, "min"u8) ? Aggregate.Lowest : Ascii.EqualsIgnoreCase(word, "max"u8) ? Aggregate.Highest : Aggregate.Sum;
                aggregate = call.FollowsRedis8 && word.Is("count"u8) ? Aggregate.Count : aggregate;
                status = aggregate == Aggregate.Sum && !Ascii.EqualsIgnoreCase(word, "sum"u8) ? call.RefuseSyntax() : status;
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

        return status == ApplyStatus.Applied;
    }

    private static void Combine(in CallContext call, Join join, JoinSource[] sources, Aggregate aggregate, SortedSetEdit result)
    {
        if (join != Join.Difference)
        {
            // The sums don't depend on the order, but for their rounding: as in Redis, from the smallest set on.
            sources = [.. sources.OrderBy(source => source.WholeCount)];
        }

        using (TreeAppender appender = result.AppendTo(result.Members))
        {
            if (join != Join.Union)
            {
                Filter(call, sources, join == Join.Difference ? new MemberExclusion(call, sources) : null, aggregate, result, appender);
            }
            else if (sources.Sum(source => source.Count) >= MinMerged)
            {
                Merge(call, sources, aggregate, result, appender);
            }
            else
            {
                PutEach(call, sources, aggregate, result);
            }
        }

        result.IndexByScore();
    }

    // Keeps the members of the first source that are not excluded or, without an exclusion, that all sources have.
    private static void Filter(
        in CallContext call, JoinSource[] sources, MemberExclusion? exclusion, Aggregate aggregate, SortedSetEdit result,
        TreeAppender appender)
    {
        for (MemberWalk walk = sources[0].Walk(); walk.MoveNext();)
        {
            call.CountWork(walk.Member.Length * sources.Length);
            double score = exclusion is null ? Weigh(walk.Score, sources[0].Weight, aggregate) : walk.Score;
            if (exclusion?.Has(walk) ?? !TryAddAll(sources.AsSpan(1), walk, aggregate, ref score))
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

    private static void Merge(in CallContext call, JoinSource[] sources, Aggregate aggregate, SortedSetEdit result, TreeAppender appender)
    {
        for (var merge = new MemberMerge(call, sources); !merge.IsAtEnd;)
        {
            ReadOnlySpan<byte> name = merge.Current.Name;
            ReadOnlySpan<byte> member = merge.Current.Member;
            double? total = null;
            do
            {
                call.CountWork(member.Length * sources.Length);
                double score = Weigh(merge.Current.Score, merge.Weight, aggregate);
                total = total is { } present ? Add(present, score, aggregate) : score;
                merge.Advance();
            }
            while (!merge.IsAtEnd && merge.Current.Name.SequenceEqual(name));

            result.AppendByHash(MapEdit.HashOf(name), member, total.Value, appender);
        }
    }

    private static void PutEach(in CallContext call, JoinSource[] sources, Aggregate aggregate, SortedSetEdit result)
    {
        foreach (JoinSource source in sources)
        {
            for (MemberWalk walk = source.WalkAsShown(); walk.MoveNext();)
            {
                call.CountWork(walk.Member.Length * sources.Length);
                double score = Weigh(walk.Score, source.Weight, aggregate);
                result.Put(walk.Member, result.TryGetScore(walk.Member, out double present) ? Add(present, score, aggregate) : score);
            }
        }
    }

    private static bool TryAddAll(ReadOnlySpan<JoinSource> sources, MemberWalk walk, Aggregate aggregate, ref double score)
    {
        foreach (JoinSource source in sources)
        {
            if (!source.Has(walk, out double other))
            {
                return false;
            }

            score = Add(score, Weigh(other, source.Weight, aggregate), aggregate);
        }

        return true;
    }

    // What is no number counts as zero: infinity times nothing, or less infinity.
    private static double Weigh(double score, double weight, Aggregate aggregate) =>
        aggregate == Aggregate.Count ? weight : ZeroIfNone(score * weight);

    private static double Add(double left, double right, Aggregate aggregate) => aggregate switch
    {
        Aggregate.Lowest => Math.Min(left, right),
        Aggregate.Highest => Math.Max(left, right),
        _ => ZeroIfNone(left + right),
    };

    private static double ZeroIfNone(double score) => double.IsNaN(score) ? 0 : score;
}
