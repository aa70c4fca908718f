using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The parts of an MSET or MSETNX that has too many keys for one operation each. A call covers one partition.</summary>
internal static class BulkFunctions
{
    public static FunctionImplementation[] All { get; } = [new(Function.MSet, MSet), new(Function.Absent, Absent)];

    /// <summary>Whether a function reads none of its keys' values, so that their size doesn't limit it.</summary>
    public static bool IgnoresValues(Function function) => function is Function.MSet or Function.Absent;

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
