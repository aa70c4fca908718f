using System.Buffers;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The functions that join sets: what all have, what any has, and what the first alone has.</summary>
internal static class SetAlgebra
{
    // Takes the members of a result.
    private delegate bool MemberSink(MemberWalk walk);

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.SInter, SInter),
        new(Function.SInterCard, SInterCard),
        new(Function.SInterStore, SInterStore) { Effort = WriteEffort.AllElements },
        new(Function.SUnion, SUnion),
        new(Function.SUnionStore, SUnionStore) { Effort = WriteEffort.AllElements },
        new(Function.SDiff, SDiff),
        new(Function.SDiffStore, SDiffStore) { Effort = WriteEffort.AllElements },
    ];

    private static ApplyStatus SInter(ref CallContext call) => Show(ref call, Intersect);

    private static ApplyStatus SUnion(ref CallContext call) => Show(ref call, Unite);

    private static ApplyStatus SDiff(ref CallContext call) => Show(ref call, Subtract);

    private static ApplyStatus SInterStore(ref CallContext call) => Store(ref call, Intersect);

    private static ApplyStatus SUnionStore(ref CallContext call) => Store(ref call, join: null);

    private static ApplyStatus SDiffStore(ref CallContext call) => Store(ref call, Subtract);

    /// <summary>SINTERCARD, its keys first, then [LIMIT limit].</summary>
    private static ApplyStatus SInterCard(ref CallContext call)
    {
        CallContext keys = call;
        while (call.KeysLeft > 0)
        {
            call.NextKey();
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

        if (!JoinSource.TryOpenAll(ref keys, takesSortedSets: false, out JoinSource[] sets))
        {
            return ApplyStatus.WrongType;
        }

        long count = 0;
        Intersect(call, sets, _ => ++count != limit);
        call.Result.Integer(count);
        return ApplyStatus.Applied;
    }

    // The order of the members, and the work that is counted, decide what a batch gives. Replicas of all versions must agree on both.
    private delegate void Algebra(in CallContext call, JoinSource[] sets, MemberSink sink);

    private static ApplyStatus Show(ref CallContext call, Algebra join)
    {
        if (!JoinSource.TryOpenAll(ref call, takesSortedSets: false, out JoinSource[] sets))
        {
            return ApplyStatus.WrongType;
        }

        var found = new ArrayBufferWriter<byte>();
        (int count, int maxBytes, bool fits) = (0, call.MaxReplyBytes, true);
        join(call, sets, walk =>
        {
            count++;

            // A member that alone is too long may not fit into the heap.
            if (walk.Member.Length <= maxBytes)
            {
                new ResultWriter(found).Bytes(walk.Member);
            }

            fits = Math.Max(found.WrittenCount, walk.Member.Length) <= maxBytes;
            return fits;
        });
        if (!fits)
        {
            return call.RefuseLength();
        }

        call.Result.Set(count);
        if (!IntegerSets.TryWriteSorted(call, found.WrittenSpan, count))
        {
            call.WriteResult(found.WrittenSpan);
        }

        return ApplyStatus.Applied;
    }

    // Without a join, the union.
    private static ApplyStatus Store(ref CallContext call, Algebra? join)
    {
        CallKey destination = call.NextKey();
        if (!JoinSource.TryOpenAll(ref call, takesSortedSets: false, out JoinSource[] sets))
        {
            return ApplyStatus.WrongType;
        }

        MapEdit result = call.Replace<MapEdit>(destination, KeyType.Set);
        if (join is null)
        {
            StoreUnion(call, sets, result);
        }
        else
        {
            using TreeAppender appender = result.AppendTo(result.Items);
            join(call, sets, walk =>
            {
                if (walk.IsAscending)
                {
                    result.Append(walk.Name, appender);
                }
                else
                {
                    result.Put(walk.Member);
                }

                return true;
            });
        }

        call.Result.Integer(result.Count);
        return ApplyStatus.Applied;
    }

    private static void StoreUnion(in CallContext call, JoinSource[] sets, MapEdit result)
    {
        for (int i = 0; i < sets.Length; i++)
        {
            for (MemberWalk walk = sets[i].Walk(); walk.MoveNext();)
            {
                call.CountWork(walk.Member.Length * (i + 1));
            }
        }

        // A small result has its members in the order in which they came. If one set is too long for that, the order is free.
        JoinSource[] added = [.. sets.DistinctBy(set => set.Set)];
        JoinSource largest = added.MaxBy(set => set.Count)!;
        if (largest.Set!.Head.Bytes > CollectionEdit.MostEmbedded && largest.IsLarge)
        {
            bool isMostOfAll = added.Sum(set => set.Count) - largest.Count <= largest.Count / WorkMeter.TreeSteps;
            if (isMostOfAll)
            {
                result.Share(largest.Set);
            }
            else
            {
                Merge(new MemberMerge(call, added.Where(set => set.IsLarge)), result);
            }

            added = [.. added.Where(set => isMostOfAll ? set != largest : !set.IsLarge)];
        }

        foreach (JoinSource set in added)
        {
            for (MemberWalk walk = set.Walk(); walk.MoveNext();)
            {
                result.Put(walk.Member);
            }
        }
    }

    private static void Merge(MemberMerge merge, MapEdit result)
    {
        using TreeAppender appender = result.AppendTo(result.Items);
        for (ReadOnlySpan<byte> last = default; !merge.IsAtEnd; merge.Advance())
        {
            ReadOnlySpan<byte> name = merge.Current.Name;
            if (!name.SequenceEqual(last))
            {
                result.Append(name, appender);
                last = name;
            }
        }
    }

    // Goes through the smallest one.
    private static void Intersect(in CallContext call, JoinSource[] sets, MemberSink sink)
    {
        JoinSource smallest = sets.MinBy(set => set.Count)!;
        MemberWalk walk = smallest.Walk();
        bool goesOn = true;
        while (goesOn && walk.MoveNext())
        {
            call.CountWork(walk.Member.Length * sets.Length);
            bool isInAll = true;
            for (int i = 0; isInAll && i < sets.Length; i++)
            {
                isInAll = sets[i] == smallest || sets[i].Has(walk, out _);
            }

            goesOn = !isInAll || sink(walk);
        }
    }

    // Of a member that several have, the first one counts.
    private static void Unite(in CallContext call, JoinSource[] sets, MemberSink sink)
    {
        var seen = new SeenMembers();
        bool goesOn = true;
        for (int i = 0; i < sets.Length; i++)
        {
            for (MemberWalk walk = sets[i].Walk(); goesOn && walk.MoveNext();)
            {
                call.CountWork(walk.Member.Length * (i + 1));
                call.Meter.Add(4);
                goesOn = !seen.IsNew(walk.Name, isKept: i + 1 < sets.Length) || sink(walk);
            }
        }
    }

    private static void Subtract(in CallContext call, JoinSource[] sets, MemberSink sink)
    {
        var others = new MemberExclusion(call, sets);
        bool goesOn = true;
        for (MemberWalk walk = sets[0].Walk(); goesOn && walk.MoveNext();)
        {
            call.CountWork(walk.Member.Length * sets.Length);
            goesOn = others.Has(walk) || sink(walk);
        }
    }
}
