using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The parts of commands on many keys, such as MGET or a large MSET. A call covers one partition.</summary>
internal static class BulkFunctions
{
    // A lookup takes about as long as copying this many bytes. Counting it lets a node serve others between a large read's partitions.
    private const int LookupWork = 128;
    private const int LongValueBytes = 256 << 10;

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.MSet, MSet), new(Function.Absent, Absent), new(Function.MGet, MGet), new(Function.Del, Del),
        new(Function.Exists, CountExisting), new(Function.Touch, CountExisting),
    ];

    /// <summary>Whether a function is one of these. They read no values besides those in their result, which has its own limit.</summary>
    public static bool Has(Function function) =>
        function is Function.MSet or Function.Absent or Function.MGet or Function.Del or Function.Exists or Function.Touch;

    /// <summary>Whether a function is one of those that only look up each key.</summary>
    public static bool IsRead(Function function) => function is Function.MGet or Function.Exists or Function.Touch;

    private static long ResultBytesOfRest(CallContext call)
    {
        long bytes = 0;
        while (call.KeysLeft > 0)
        {
            bytes += ResultWriter.HeadBytes + call.Peek(call.NextKey(), out _).Length;
        }

        return bytes;
    }

    private static ApplyStatus MGet(ref CallContext call)
    {
        bool hasRoomForAll = false;
        call.Result.Array(call.KeysLeft);
        for (int i = 0; call.KeysLeft > 0; i++)
        {
            CountLookup(call);
            Record record = call.Find(call.NextKey(), i);
            bool isString = record is { IsNone: false, Type: KeyType.String };
            ReadOnlySpan<byte> value = isString ? record.Value : default;
            if (call.ExceedsResultLimit(value))
            {
                return call.RefuseLength();
            }

            if (!hasRoomForAll && (value.Length >= LongValueBytes || call.Output.WrittenCount + value.Length >= LargeCopies.MinBytes))
            {
                // Doubling the result would copy it to new memory twice.
                hasRoomForAll = true;
                long bytes = Math.Min(ResultWriter.HeadBytes + value.Length + ResultBytesOfRest(call), call.MaxReplyBytes);
                call.Output.MakeRoom((int)bytes, meter: null);
            }

            if (isString)
            {
                call.Result.Bytes(value);
            }
            else
            {
                call.Result.Null();
            }

            if (call.HasLongResult)
            {
                return call.RefuseLength();
            }
        }

        return ApplyStatus.Applied;
    }

    private static ApplyStatus CountExisting(ref CallContext call)
    {
        long count = 0;
        for (int i = 0; call.KeysLeft > 0; i++)
        {
            CountLookup(call);
            count += call.Find(call.NextKey(), i).IsNone ? 0 : 1;
        }

        call.Result.Integer(count);
        return ApplyStatus.Applied;
    }

    private static void CountLookup(in CallContext call)
    {
        call.Meter.Add(WorkMeter.TreeSteps);
        call.CountWork(LookupWork);
    }

    private static ApplyStatus Del(ref CallContext call)
    {
        long count = 0;
        while (call.KeysLeft > 0)
        {
            call.Meter.Add(WorkMeter.KeySteps);
            CallKey key = call.NextKey();
            if (call.TypeOf(key) is not null)
            {
                call.Remove(key);
                count++;
            }
        }

        call.Result.Integer(count);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus MSet(ref CallContext call)
    {
        int count = call.KeysLeft;
        if (call.ArgumentsLeft != 2 * count)
        {
            return call.Refuse("wrong number of arguments for 'mset' command"u8);
        }

        CallContext keys = call;
        while (call.KeysLeft > 0)
        {
            call.NextKey();
        }

        CallContext values = call;
        while (call.ArgumentsLeft > 0)
        {
            if (call.Next().Length > call.MaxValueBytes)
            {
                return ApplyStatus.ValueTooLarge;
            }
        }

        for (int i = 0; i < count; i++)
        {
            keys.Meter.Add(WorkMeter.KeySteps);
            keys.PutLasting(keys.NextKey(), values.Next());
        }

        call.Result.Integer(count);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus Absent(ref CallContext call)
    {
        while (call.KeysLeft > 0)
        {
            call.Meter.Add(WorkMeter.TreeSteps);
            call.Peek(call.NextKey(), out bool found);
            if (found)
            {
                return ApplyStatus.ConditionFailed;
            }
        }

        call.Result.Integer(1);
        return ApplyStatus.Applied;
    }
}
