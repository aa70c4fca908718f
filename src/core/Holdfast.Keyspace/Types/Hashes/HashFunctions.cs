using System.Text;
using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>The functions on hashes.</summary>
internal static class HashFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        new(Function.HSet, HSet) { Effort = WriteEffort.PerArgument },
        new(Function.HMSet, HMSet) { Effort = WriteEffort.PerArgument },
        new(Function.HSetNx, HSetNx),
        new(Function.HGet, HGet),
        new(Function.HMGet, HMGet),
        new(Function.HGetAll, HGetAll),
        new(Function.HKeys, HKeys),
        new(Function.HVals, HVals),
        new(Function.HLen, HLen),
        new(Function.HExists, HExists),
        new(Function.HStrLen, HStrLen),
        new(Function.HDel, HDel) { Effort = WriteEffort.PerArgument },
        new(Function.HIncrBy, HIncrBy),
        new(Function.HIncrByFloat, HIncrByFloat),
        new(Function.HRandField, HRandField),
        new(Function.HScan, HScan),
    ];

    private static ApplyStatus HSet(ref CallContext call)
    {
        if (call.ArgumentsLeft % 2 == 0)
        {
            return call.Refuse("wrong number of arguments for 'hset' command"u8);
        }

        if (!TrySet(ref call, out long added))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Integer(added);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus HMSet(ref CallContext call)
    {
        if (call.ArgumentsLeft % 2 == 0)
        {
            return call.Refuse("wrong number of arguments for 'hmset' command"u8);
        }

        if (!TrySet(ref call, out _))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Ok();
        return ApplyStatus.Applied;
    }

    private static bool TrySet(ref CallContext call, out long added)
    {
        added = 0;
        if (!call.TryOpenHash(call.NextKey(), out HashEdit hash))
        {
            return false;
        }

        while (call.ArgumentsLeft > 0)
        {
            added += hash.Put(call.Next(), call.Next()) ? 1 : 0;
        }

        return true;
    }

    private static ApplyStatus HSetNx(ref CallContext call)
    {
        if (!call.TryOpenHash(call.NextKey(), out HashEdit hash))
        {
            return ApplyStatus.WrongType;
        }

        ReadOnlySpan<byte> field = call.Next();
        bool isNew = !hash.Contains(field);
        if (isNew)
        {
            hash.Put(field, call.Next());
        }

        call.Result.Integer(isNew ? 1 : 0);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus HGet(ref CallContext call)
    {
        if (!call.TryOpenHash(call.NextKey(), out HashEdit hash))
        {
            return ApplyStatus.WrongType;
        }

        WriteValue(call, hash, call.Next());
        return call.EndReading();
    }

    private static ApplyStatus HMGet(ref CallContext call)
    {
        if (!call.TryOpenHash(call.NextKey(), out HashEdit hash))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Array(call.ArgumentsLeft);
        while (call.ArgumentsLeft > 0 && !call.HasLongResult)
        {
            WriteValue(call, hash, call.Next());
        }

        return call.HasLongResult ? call.RefuseLength() : ApplyStatus.Applied;
    }

    /// <summary>Writes a field's value, or null and returns false.</summary>
    public static bool WriteValue(in CallContext call, HashEdit hash, ReadOnlySpan<byte> field)
    {
        if (hash.TryGet(field, out ReadOnlySpan<byte> value))
        {
            call.CountWork(value.Length);
            call.WriteElement(value);
            return true;
        }

        call.Result.Null();
        return false;
    }

    private static ApplyStatus HGetAll(ref CallContext call) => WriteAll(ref call, fields: true, values: true);

    private static ApplyStatus HKeys(ref CallContext call) => WriteAll(ref call, fields: true, values: false);

    private static ApplyStatus HVals(ref CallContext call) => WriteAll(ref call, fields: false, values: true);

    private static ApplyStatus WriteAll(ref CallContext call, bool fields, bool values)
    {
        if (!call.TryOpenHash(call.NextKey(), out HashEdit hash))
        {
            return ApplyStatus.WrongType;
        }

        if (fields && values)
        {
            call.Result.Map((int)hash.LiveCount);
        }
        else
        {
            call.Result.Array((int)hash.LiveCount);
        }

        ItemCursor cursor = hash.Items.From(0);
        while (!call.HasLongResult && cursor.MoveNext())
        {
            MapEdit.Split(cursor.Current, out ReadOnlySpan<byte> field, out ReadOnlySpan<byte> value);
            call.CountWork(cursor.Current.Length);
            if (hash.HasExpired(field))
            {
                continue;
            }

            if (fields)
            {
                call.WriteElement(field);
            }

            if (values)
            {
                call.WriteElement(value);
            }
        }

        return call.HasLongResult ? call.RefuseLength() : ApplyStatus.Applied;
    }

    private static ApplyStatus HLen(ref CallContext call)
    {
        if (!call.TryOpenHash(call.NextKey(), out HashEdit hash))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Integer(hash.LiveCount);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus HExists(ref CallContext call)
    {
        if (!call.TryOpenHash(call.NextKey(), out HashEdit hash))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Integer(hash.Contains(call.Next()) ? 1 : 0);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus HStrLen(ref CallContext call)
    {
        if (!call.TryOpenHash(call.NextKey(), out HashEdit hash))
        {
            return ApplyStatus.WrongType;
        }

        hash.TryGet(call.Next(), out ReadOnlySpan<byte> value);
        call.Result.Integer(value.Length);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus HDel(ref CallContext call)
    {
        if (!call.TryOpenHash(call.NextKey(), out HashEdit hash))
        {
            return ApplyStatus.WrongType;
        }

        long removed = 0;
        while (call.ArgumentsLeft > 0)
        {
            removed += hash.Remove(call.Next()) ? 1 : 0;
        }

        call.Result.Integer(removed);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus HIncrBy(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> field = call.Next();
        if (!DecimalInteger.TryParse(call.Next(), out long by))
        {
            return ApplyStatus.NotAnInteger;
        }

        if (!call.TryOpenHash(key, out HashEdit hash))
        {
            return ApplyStatus.WrongType;
        }

        long number = 0;
        if (hash.TryGet(field, out ReadOnlySpan<byte> value) && !DecimalInteger.TryParse(value, out number))
        {
            return call.Refuse("hash value is not an integer"u8);
        }

        if (by > 0 ? number > long.MaxValue - by : number < long.MinValue - by)
        {
            return ApplyStatus.Overflow;
        }

        Span<byte> text = stackalloc byte[DecimalInteger.MaxLength];
        hash.Update(field, text[..DecimalInteger.Format(number + by, text)]);
        call.Result.Integer(number + by);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus HIncrByFloat(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> field = call.Next();
        if (!LongDouble.TryParse(call.Next(), call.Rules.HasLegacyFloats, out LongDouble by))
        {
            return call.RefuseFloat();
        }

        if (by.IsInfinite)
        {
            return call.Refuse("value is NaN or Infinity"u8);
        }

        if (!call.TryOpenHash(key, out HashEdit hash))
        {
            return ApplyStatus.WrongType;
        }

        LongDouble number = default;
        if (hash.TryGet(field, out ReadOnlySpan<byte> value) && !LongDouble.TryParse(value, call.Rules.HasLegacyFloats, out number))
        {
            return call.Refuse("hash value is not a float"u8);
        }

        if (!LongDouble.TryAdd(number, by, out LongDouble sum))
        {
            return call.Refuse("increment would produce NaN or Infinity"u8);
        }

        byte[] text = Encoding.ASCII.GetBytes(sum.ToString());
        hash.Update(field, text);
        call.Result.Bytes(text);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus HRandField(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!RandomPick.TryRead(ref call, "WITHVALUES"u8, out RandomPick pick, out ApplyStatus status))
        {
            return status;
        }

        if (!call.TryOpenHash(key, out HashEdit hash))
        {
            return ApplyStatus.WrongType;
        }

        return pick.Write(call, hash.LiveCount, hash, static (call, hash, index, withValue) =>
        {
            ReadOnlySpan<byte> field = hash.LiveFieldAt(index, out ReadOnlySpan<byte> value);
            call.WriteElement(field);
            if (withValue)
            {
                call.WriteElement(value);
            }
        });
    }

    private static ApplyStatus HScan(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!CollectionScan.TryReadCursor(ref call, out uint cursor))
        {
            return call.Refuse("invalid cursor"u8);
        }

        if (!call.TryOpenHash(key, out HashEdit hash))
        {
            return ApplyStatus.WrongType;
        }

        return CollectionScan.Run(ref call, KeyType.Hash, cursor, hash.Items, hash.IsSorted, MapEdit.FieldOf, static (call, item) =>
        {
            MapEdit.Split(item, out _, out ReadOnlySpan<byte> value);
            call.WriteElement(value);
        }, hash);
    }
}
