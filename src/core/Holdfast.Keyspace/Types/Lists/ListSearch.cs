using System.Text;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Finding elements of lists.</summary>
internal static class ListSearch
{
    // How far from an end an estimate looks for an element.
    private const int NearElements = 256;

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.LPos, LPos),
    ];

    /// <summary>The <see cref="WriteEffort.Estimate"/> of LINSERT.</summary>
    public static long EstimateInsert(CallContext call)
    {
        CallKey key = call.NextKey();
        _ = call.Next();
        return EstimateSearch(call, key, call.Next(), count: 1);
    }

    /// <summary>The <see cref="WriteEffort.Estimate"/> of LREM.</summary>
    public static long EstimateRemoval(CallContext call)
    {
        CallKey key = call.NextKey();
        return DecimalInteger.TryParse(call.Next(), out long count) ? EstimateSearch(call, key, call.Next(), count) : 0;
    }

    // A job queue removes elements near an end of a long list, and that search ends early.
    private static long EstimateSearch(in CallContext call, in CallKey key, ReadOnlySpan<byte> element, long count)
    {
        long size = call.ItemsOf(key);
        if (count != 0 && call.TryOpenList(key, out ListEdit list) && !call.FitsOneSlice(list))
        {
            ItemCursor cursor = count < 0 ? list.Items.From(list.Count - 1, step: -1) : list.Items.From(0);
            for (int seen = 1, step = Math.Sign(count); seen <= NearElements && cursor.MoveNext(); seen++)
            {
                if (cursor.Current.SequenceEqual(element) && (count -= step) == 0)
                {
                    return seen / WriteEffort.ScanDiscount;
                }
            }
        }

        return size / WriteEffort.ScanDiscount;
    }

    /// <summary>LPOS key element [RANK rank] [COUNT count] [MAXLEN length].</summary>
    private static ApplyStatus LPos(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> element = call.Next();
        long rank = 1;
        long count = -1;
        long most = 0;
        while (call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> option = call.Next();
            if (call.ArgumentsLeft > 0 && Ascii.EqualsIgnoreCase(option, "rank"u8))
            {
                if (!DecimalInteger.TryParse(call.Next(), out rank))
                {
                    return ApplyStatus.NotAnInteger;
                }

                if (rank is 0 or long.MinValue)
                {
                    return call.Refuse(rank == 0
                        ? "RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list"u8
                        : "value is out of range, value must between -9223372036854775807 and 9223372036854775807"u8);
                }
            }
            else if (call.ArgumentsLeft > 0 && Ascii.EqualsIgnoreCase(option, "count"u8))
            {
                if (!DecimalInteger.TryParse(call.Next(), out count) || count < 0)
                {
                    return call.Refuse("COUNT can't be negative"u8);
                }
            }
            else if (call.ArgumentsLeft > 0 && Ascii.EqualsIgnoreCase(option, "maxlen"u8))
            {
                if (!DecimalInteger.TryParse(call.Next(), out most) || most < 0)
                {
                    return call.Refuse("MAXLEN can't be negative"u8);
                }
            }
            else
            {
                return call.RefuseSyntax();
            }
        }

        if (!call.TryOpenList(key, out ListEdit list))
        {
            return ApplyStatus.WrongType;
        }

        WriteFound(call, Find(call, list, element, rank, count, most), count);
        return ApplyStatus.Applied;
    }

    private static List<long> Find(in CallContext call, ListEdit list, ReadOnlySpan<byte> element, long rank, long count, long most)
    {
        var found = new List<long>();
        long wanted = count switch
        {
            < 0 => 1,
            0 => long.MaxValue,
            _ => count,
        };
        long passed = Math.Abs(rank) - 1;
        ItemCursor cursor = rank < 0 ? list.Items.From(list.Count - 1, step: -1) : list.Items.From(0);
        for (long seen = 0; found.Count < wanted && (most == 0 || seen < most) && cursor.MoveNext(); seen++)
        {
            call.CountWork(1);
            if (cursor.Current.SequenceEqual(element) && passed-- <= 0)
            {
                found.Add(cursor.Index);
            }
        }

        return found;
    }

    private static void WriteFound(in CallContext call, List<long> found, long count)
    {
        if (count >= 0)
        {
            call.Result.Array(found.Count);
        }
        else if (found.Count == 0)
        {
            call.Result.Null();
        }

        foreach (long index in found)
        {
            call.Result.Integer(index);
        }
    }
}
