using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The functions on a set.</summary>
internal static class SetFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        new(Function.SAdd, SAdd) { Effort = WriteEffort.PerArgument },
        new(Function.SRem, SRem) { Effort = WriteEffort.PerArgument },
        new(Function.SCard, SCard),
        new(Function.SIsMember, SIsMember),
        new(Function.SMIsMember, SMIsMember),
        new(Function.SMembers, SMembers),
        new(Function.SMove, LocalMoveSteps.SMove),
        new(Function.SPop, SPop) { Effort = WriteEffort.Pop },
        new(Function.SRandMember, SRandMember),
        new(Function.SScan, SScan),
    ];

    private static ApplyStatus SAdd(ref CallContext call)
    {
        if (!call.TryOpenSet(call.NextKey(), out MapEdit set))
        {
            return ApplyStatus.WrongType;
        }

        long added = 0;
        while (call.ArgumentsLeft > 0)
        {
            added += set.Put(call.Next()) ? 1 : 0;
        }

        call.Result.Integer(added);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus SRem(ref CallContext call)
    {
        if (!call.TryOpenSet(call.NextKey(), out MapEdit set))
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

    private static ApplyStatus SCard(ref CallContext call)
    {
        if (!call.TryOpenSet(call.NextKey(), out MapEdit set))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Integer(set.Count);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus SIsMember(ref CallContext call)
    {
        if (!call.TryOpenSet(call.NextKey(), out MapEdit set))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Integer(set.Contains(call.Next()) ? 1 : 0);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus SMIsMember(ref CallContext call)
    {
        if (!call.TryOpenSet(call.NextKey(), out MapEdit set))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Array(call.ArgumentsLeft);
        while (call.ArgumentsLeft > 0)
        {
            call.Result.Integer(set.Contains(call.Next()) ? 1 : 0);
        }

        return ApplyStatus.Applied;
    }

    private static ApplyStatus SMembers(ref CallContext call)
    {
        if (!call.TryOpenSet(call.NextKey(), out MapEdit set))
        {
            return ApplyStatus.WrongType;
        }

        return Write(call, set) ? ApplyStatus.Applied : call.RefuseLength();
    }

    private static bool Write(in CallContext call, MapEdit set)
    {
        call.Result.Set((int)set.Count);
        int[]? order = IntegerSets.OrderOf(call, set);
        ItemCursor cursor = set.Items.From(0);
        while (!call.HasLongResult && cursor.MoveNext())
        {
            call.CountWork(cursor.Current.Length);
            call.WriteElement(MapEdit.FieldOf(order is null ? cursor.Current : set.Items[order[cursor.Index]]));
        }

        return !call.HasLongResult;
    }

    /// <summary>SPOP key, a seed, [count].</summary>
    private static ApplyStatus SPop(ref CallContext call)
    {
        CallKey key = call.NextKey();
        SeededRandom random = call.NextRandom();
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

        if (!call.TryOpenSet(key, out MapEdit set))
        {
            return ApplyStatus.WrongType;
        }

        count = Math.Min(count, set.Count);
        if (!hasCount && count == 0)
        {
            call.Result.Null();
            return ApplyStatus.Applied;
        }

        if (hasCount)
        {
            call.Result.Set((int)count);
        }

        List<long> indexes = [];
        foreach (long index in RandomPick.Different(random, set.Count, count, call.Meter))
        {
            indexes.Add(index);
            call.WriteElement(set.FieldAt(index, out _));
            if (call.HasLongResult)
            {
                return call.RefuseLength();
            }
        }

        set.RemoveAt(CollectionsMarshal.AsSpan(indexes));
        return ApplyStatus.Applied;
    }

    private static ApplyStatus SRandMember(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!RandomPick.TryRead(ref call, default, out RandomPick pick, out ApplyStatus status))
        {
            return status;
        }

        return call.TryOpenSet(key, out MapEdit set)
            ? pick.Write(call, set.Count, set, static (call, set, index, withValue) => call.WriteElement(set.FieldAt(index, out _)))
            : ApplyStatus.WrongType;
    }

    private static ApplyStatus SScan(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!CollectionScan.TryReadCursor(ref call, out uint cursor))
        {
            return call.Refuse("invalid cursor"u8);
        }

        return call.TryOpenSet(key, out MapEdit set)
            ? CollectionScan.Run(
                ref call, KeyType.Set, cursor, set.Items, set is { IsLarge: true, IsCompact: false }, MapEdit.FieldOf, writeValue: null,
                order: IntegerSets.OrderOf(call, set))
            : ApplyStatus.WrongType;
    }
}
