using System.Text;
using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>The functions on strings.</summary>
internal static class StringFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        new(Function.GetRange, GetRange) { FirstString = 0, Ranges = RangeOfGetRange },
        new(Function.SetRange, SetRange) { FirstString = 0, Reach = ReachOfSetRange, Ranges = RangeOfSetRange },
        new(Function.IncrByFloat, IncrByFloat) { FirstString = 0 },
        new(Function.MSetNx, MSetNx),
        .. BulkFunctions.All,
        new(Function.DelIfEq, DelIfEq) { FirstString = 0 },
    ];

    /// <summary>GETRANGE key start end: both may count from the end, and the end is included.</summary>
    private static ApplyStatus GetRange(ref CallContext call)
    {
        ReadOnlySpan<byte> value = call.Peek(call.NextKey(), out _);
        if (!DecimalInteger.TryParse(call.Next(), out long start) || !DecimalInteger.TryParse(call.Next(), out long end))
        {
            return ApplyStatus.NotAnInteger;
        }

        bool isBackward = start < 0 && end < start;
        start = Math.Max(start < 0 ? start + value.Length : start, 0);
        end = Math.Min(Math.Max(end < 0 ? end + value.Length : end, 0), value.Length - 1L);
        ReadOnlySpan<byte> range = start <= end && !isBackward ? value[(int)start..((int)end + 1)] : default;
        if (call.ExceedsResultLimit(range))
        {
            return call.RefuseLength();
        }

        call.Result.Bytes(range);
        return ApplyStatus.Applied;
    }

    // A position that counts from the end only moves up when the string grows.
    private static void RangeOfGetRange(CallContext call, List<(long Start, long End)> ranges)
    {
        int length = call.Peek(call.NextKey(), out _).Length;
        if (DecimalInteger.TryParse(call.Next(), out long start) && DecimalInteger.TryParse(call.Next(), out long end))
        {
            ranges.Add((Math.Max(start < 0 ? start + length : start, 0), end < 0 ? length : Math.Min(end, length) + 1));
        }
    }

    private static void RangeOfSetRange(CallContext call, List<(long Start, long End)> ranges)
    {
        call.NextKey();
        if (DecimalInteger.TryParse(call.Next(), out long offset) && offset is >= 0 and <= int.MaxValue)
        {
            ranges.Add((offset, offset + call.Next().Length));
        }
    }

    /// <summary>The length that SETRANGE needs.</summary>
    private static long ReachOfSetRange(CallContext call)
    {
        call.NextKey();
        return DecimalInteger.TryParse(call.Next(), out long offset) && offset <= call.MaxValueBytes ? offset + call.Next().Length : 0;
    }

    /// <summary>SETRANGE key offset value: fills up with zeros to the offset.</summary>
    private static ApplyStatus SetRange(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!DecimalInteger.TryParse(call.Next(), out long offset))
        {
            return ApplyStatus.NotAnInteger;
        }

        if (offset < 0)
        {
            return call.Refuse("offset is out of range"u8);
        }

        ReadOnlySpan<byte> part = call.Next();
        ReadOnlySpan<byte> value = call.Peek(key, out _);
        if (part.IsEmpty)
        {
            call.Result.Integer(value.Length);
            return ApplyStatus.Applied;
        }

        if (offset > call.MaxValueBytes - part.Length)
        {
            return ApplyStatus.ValueTooLarge;
        }

        int length = Math.Max(value.Length, (int)offset + part.Length);
        StringEdit edit = call.Edit(key, length, part.Length);
        edit.Write((int)offset, part);
        edit.Commit();
        call.Result.Integer(length);
        return ApplyStatus.Applied;
    }

    /// <summary>INCRBYFLOAT key increment.</summary>
    private static ApplyStatus IncrByFloat(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> value = call.Get(key, out bool found);
        LongDouble number = default;
        if ((found && !LongDouble.TryParse(value, call.Rules.HasLegacyFloats, out number))
            || !LongDouble.TryParse(call.Next(), call.Rules.HasLegacyFloats, out LongDouble increment))
        {
            return call.Refuse("value is not a valid float"u8);
        }

        if (!LongDouble.TryAdd(number, increment, out LongDouble sum))
        {
            return call.Refuse("increment would produce NaN or Infinity"u8);
        }

        byte[] text = Encoding.ASCII.GetBytes(sum.ToString());
        if (text.Length > call.MaxValueBytes)
        {
            return ApplyStatus.ValueTooLarge;
        }

        call.Put(key, text);
        call.Result.Bytes(text);
        return ApplyStatus.Applied;
    }

    /// <summary>DELIFEQ key value: 1, or 0 and no change when the key is absent or has another value.</summary>
    private static ApplyStatus DelIfEq(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> value = call.Get(key, out bool found);
        bool isEqual = found && value.SequenceEqual(call.Next());
        if (isEqual)
        {
            call.Remove(key);
        }

        call.Result.Integer(isEqual ? 1 : 0);
        return ApplyStatus.Applied;
    }

    /// <summary>MSETNX key value [key value ...]: 1, or 0 and no change when a key is there.</summary>
    private static ApplyStatus MSetNx(ref CallContext call)
    {
        int count = call.KeysLeft;
        if (call.ArgumentsLeft != 2 * count)
        {
            return call.Refuse("wrong number of arguments for 'msetnx' command"u8);
        }

        CallContext keys = call;
        bool anyFound = false;
        for (int i = 0; i < count; i++)
        {
            call.Peek(call.NextKey(), out bool found);
            anyFound |= found;
        }

        CallContext values = call;
        for (int i = 0; i < count; i++)
        {
            if (call.Next().Length > call.MaxValueBytes)
            {
                return ApplyStatus.ValueTooLarge;
            }
        }

        for (int i = 0; i < count && !anyFound; i++)
        {
            keys.Put(keys.NextKey(), values.Next());
        }

        call.Result.Integer(anyFound ? 0 : 1);
        return ApplyStatus.Applied;
    }
}
