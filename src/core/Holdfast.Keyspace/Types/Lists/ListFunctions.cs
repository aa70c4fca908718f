using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The functions on lists.</summary>
internal static class ListFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        new(Function.LPush, (ref call) => Push(ref call, atFirst: true, onlyIfPresent: false)) { Effort = WriteEffort.PerArgument },
        new(Function.RPush, (ref call) => Push(ref call, atFirst: false, onlyIfPresent: false)) { Effort = WriteEffort.PerArgument },
        new(Function.LPushX, (ref call) => Push(ref call, atFirst: true, onlyIfPresent: true)) { Effort = WriteEffort.PerArgument },
        new(Function.RPushX, (ref call) => Push(ref call, atFirst: false, onlyIfPresent: true)) { Effort = WriteEffort.PerArgument },
        new(Function.LPop, (ref call) => Pop(ref call, atFirst: true)) { Effort = WriteEffort.Pop },
        new(Function.RPop, (ref call) => Pop(ref call, atFirst: false)) { Effort = WriteEffort.Pop },
        new(Function.LLen, LLen),
        new(Function.LIndex, LIndex),
        new(Function.LSet, LSet),
        new(Function.LInsert, LInsert) { Effort = new(ListSearch.EstimateInsert) },
        new(Function.LRange, LRange),
        new(Function.LTrim, LTrim) { Effort = WriteEffort.ListTrim },
        new(Function.LRem, LRem) { Effort = new(ListSearch.EstimateRemoval) },
        new(Function.LMove, LocalMoveSteps.LMove),
        new(Function.LMPop, LMPop) { Effort = WriteEffort.Pop },
    ];

    private static ApplyStatus Push(ref CallContext call, bool atFirst, bool onlyIfPresent)
    {
        if (!call.TryOpenList(call.NextKey(), out ListEdit list))
        {
            return ApplyStatus.WrongType;
        }

        while (call.ArgumentsLeft > 0 && (list.Count > 0 || !onlyIfPresent))
        {
            list.Insert(atFirst ? 0 : list.Count, call.Next());
        }

        call.Result.Integer(list.Count);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus Pop(ref CallContext call, bool atFirst)
    {
        CallKey key = call.NextKey();
        bool hasCount = call.ArgumentsLeft > 0;
        long count = 1;
        if (call.ArgumentsLeft > 1)
        {
            return call.Refuse(atFirst ? "wrong number of arguments for 'lpop' command"u8 : "wrong number of arguments for 'rpop' command"u8);
        }

        if (hasCount && (!DecimalInteger.TryParse(call.Next(), out count) || count < 0))
        {
            return call.Refuse("value is out of range, must be positive"u8);
        }

        if (!call.TryOpenList(key, out ListEdit list))
        {
            return ApplyStatus.WrongType;
        }

        if (list.Count == 0)
        {
            WriteNothing(call, hasCount);
            return ApplyStatus.Applied;
        }

        if (!hasCount)
        {
            long index = atFirst ? 0 : list.Count - 1;
            ReadOnlySpan<byte> element = list[index];
            if (call.ExceedsResultLimit(element))
            {
                return call.RefuseLength();
            }

            call.Result.Bytes(element);
            list.RemoveRange(index, 1);
            return ApplyStatus.Applied;
        }

        return PopMany(call, list, atFirst, count) ? ApplyStatus.Applied : call.RefuseLength();
    }

    private static void WriteNothing(in CallContext call, bool ofArray)
    {
        if (ofArray)
        {
            call.Result.NullArray();
        }
        else
        {
            call.Result.Null();
        }
    }

    /// <summary>Writes elements from an end on as an array, and removes them; false when they are too long for that.</summary>
    private static bool PopMany(in CallContext call, ListEdit list, bool atFirst, long count)
    {
        count = Math.Min(count, list.Count);
        call.Result.Array((int)count);
        ItemCursor cursor = atFirst ? list.Items.From(0) : list.Items.From(list.Count - 1, step: -1);
        for (long i = 0; i < count && cursor.MoveNext(); i++)
        {
            call.WriteElement(cursor.Current);
            if (call.HasLongResult)
            {
                return false;
            }
        }

        list.RemoveRange(atFirst ? 0 : list.Count - count, count);
        return true;
    }

    private static ApplyStatus LLen(ref CallContext call)
    {
        if (!call.TryOpenList(call.NextKey(), out ListEdit list))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Integer(list.Count);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus LIndex(ref CallContext call)
    {
        if (!call.TryOpenList(call.NextKey(), out ListEdit list))
        {
            return ApplyStatus.WrongType;
        }

        if (!DecimalInteger.TryParse(call.Next(), out long index) && list.Count > 0)
        {
            return ApplyStatus.NotAnInteger;
        }

        index = index < 0 ? index + list.Count : index;
        if (index >= 0 && index < list.Count)
        {
            call.WriteElement(list[index]);
        }
        else
        {
            call.Result.Null();
        }

        return call.EndReading();
    }

    private static ApplyStatus LSet(ref CallContext call)
    {
        if (!call.TryOpenList(call.NextKey(), out ListEdit list))
        {
            return ApplyStatus.WrongType;
        }

        if (list.Count == 0)
        {
            return call.Refuse("no such key"u8);
        }

        if (!DecimalInteger.TryParse(call.Next(), out long index))
        {
            return ApplyStatus.NotAnInteger;
        }

        index = index < 0 ? index + list.Count : index;
        if (index < 0 || index >= list.Count)
        {
            return call.Refuse("index out of range"u8);
        }

        list.Set(index, call.Next());
        call.Result.Ok();
        return ApplyStatus.Applied;
    }

    private static ApplyStatus LInsert(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> where = call.Next();
        bool isAfter = Ascii.EqualsIgnoreCase(where, "after"u8);
        if (!isAfter && !Ascii.EqualsIgnoreCase(where, "before"u8))
        {
            return call.RefuseSyntax();
        }

        if (!call.TryOpenList(key, out ListEdit list))
        {
            return ApplyStatus.WrongType;
        }

        ReadOnlySpan<byte> pivot = call.Next();
        ItemCursor cursor = list.Items.From(0);
        while (cursor.MoveNext())
        {
            call.CountWork(1);
            if (cursor.Current.SequenceEqual(pivot))
            {
                list.Insert(cursor.Index + (isAfter ? 1 : 0), call.Next());
                call.Result.Integer(list.Count);
                return ApplyStatus.Applied;
            }
        }

        call.Result.Integer(list.Count == 0 ? 0 : -1);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus LRange(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!DecimalInteger.TryParse(call.Next(), out long start) || !DecimalInteger.TryParse(call.Next(), out long end))
        {
            return ApplyStatus.NotAnInteger;
        }

        if (!call.TryOpenList(key, out ListEdit list))
        {
            return ApplyStatus.WrongType;
        }

        IndexRange range = IndexRange.Of(start, end, list.Count);
        call.Result.Array((int)range.Count);
        ItemCursor cursor = list.Items.From(range.First);
        for (long i = 0; i < range.Count && cursor.MoveNext(); i++)
        {
            call.CountWork(cursor.Current.Length);
            call.WriteElement(cursor.Current);
            if (call.HasLongResult)
            {
                return call.RefuseLength();
            }
        }

        return ApplyStatus.Applied;
    }

    private static ApplyStatus LTrim(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!DecimalInteger.TryParse(call.Next(), out long start) || !DecimalInteger.TryParse(call.Next(), out long end))
        {
            return ApplyStatus.NotAnInteger;
        }

        if (!call.TryOpenList(key, out ListEdit list))
        {
            return ApplyStatus.WrongType;
        }

        IndexRange kept = IndexRange.Of(start, end, list.Count);
        list.NotifiesUnchanged = list.Count > 0;
        if (kept.Count == 0)
        {
            list.RemoveRange(0, list.Count);
        }
        else
        {
            list.RemoveRange(kept.First + kept.Count, list.Count - kept.First - kept.Count);
            list.RemoveRange(0, kept.First);
        }

        call.Result.Ok();
        return ApplyStatus.Applied;
    }

    private static ApplyStatus LRem(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!DecimalInteger.TryParse(call.Next(), out long count))
        {
            return ApplyStatus.NotAnInteger;
        }

        if (count == long.MinValue)
        {
            return call.Refuse("value is out of range, value must between -9223372036854775807 and 9223372036854775807"u8);
        }

        if (!call.TryOpenList(key, out ListEdit list))
        {
            return ApplyStatus.WrongType;
        }

        long most = count == 0 ? long.MaxValue : Math.Abs(count);
        var found = new List<long>();
        ReadOnlySpan<byte> element = call.Next();
        ItemCursor cursor = count < 0 ? list.Items.From(list.Count - 1, step: -1) : list.Items.From(0);
        while (found.Count < most && cursor.MoveNext())
        {
            call.CountWork(1);
            if (cursor.Current.SequenceEqual(element))
            {
                found.Add(cursor.Index);
            }
        }

        if (count < 0)
        {
            found.Reverse();
        }

        list.Remove(CollectionsMarshal.AsSpan(found));
        call.Result.Integer(found.Count);
        return ApplyStatus.Applied;
    }

    /// <summary>LMPOP, its keys first, then LEFT|RIGHT [COUNT count].</summary>
    private static ApplyStatus LMPop(ref CallContext call)
    {
        CallContext keys = call;
        while (call.KeysLeft > 0)
        {
            call.NextKey();
        }

        if (!TryReadEnd(call.Next(), out bool atFirst))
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
            if (!call.TryOpenList(key, out ListEdit list))
            {
                return ApplyStatus.WrongType;
            }

            if (list.Count > 0)
            {
                call.Result.Array(2);
                call.Result.Bytes(key.Key);
                list.Notify(atFirst ? KeyEvent.LPop : KeyEvent.RPop);
                return PopMany(call, list, atFirst, count) ? ApplyStatus.Applied : call.RefuseLength();
            }
        }

        call.Result.NullArray();
        return ApplyStatus.Applied;
    }

    /// <summary>Reads LEFT or RIGHT.</summary>
    public static bool TryReadEnd(ReadOnlySpan<byte> word, out bool isFirst)
    {
        isFirst = Ascii.EqualsIgnoreCase(word, "left"u8);
        return isFirst || Ascii.EqualsIgnoreCase(word, "right"u8);
    }
}
