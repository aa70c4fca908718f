using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The functions that count different elements, on strings in the form of <see cref="HyperLogLogFormat"/>.</summary>
internal static class HyperLogLogFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        new(Function.PfAdd, PfAdd) { FirstString = 0 },
        new(Function.PfCount, PfCount) { FirstString = 0 },
        new(Function.PfMerge, PfMerge) { FirstString = 0 },
    ];

    /// <summary>PFADD key element...: 1 when the count may have changed.</summary>
    private static ApplyStatus PfAdd(ref CallContext call)
    {
        CallKey key = call.NextKey();
        Span<byte> registers = stackalloc byte[HyperLogLogFormat.Registers];
        registers.Clear();
        if (!TryOpen(call, key, registers, out HyperLogLogEdit edit, out bool hasChanged, out ApplyStatus status))
        {
            return status;
        }

        while (call.ArgumentsLeft > 0)
        {
            hasChanged |= edit.Add(call.Next());
        }

        if (hasChanged && !TryPut(call, key, edit))
        {
            return ApplyStatus.ValueTooLarge;
        }

        call.Result.Integer(hasChanged ? 1 : 0);
        return ApplyStatus.Applied;
    }

    /// <summary>PFCOUNT key...: about how many different elements were added to any of them.</summary>
    private static ApplyStatus PfCount(ref CallContext call)
    {
        Span<byte> registers = stackalloc byte[HyperLogLogFormat.Registers];
        registers.Clear();
        bool isOne = call.KeysLeft == 1;
        while (call.KeysLeft > 0)
        {
            if (!TryMerge(call, call.NextKey(), registers, out ReadOnlySpan<byte> value, out ApplyStatus status))
            {
                return status;
            }

            if (isOne && !value.IsEmpty && HyperLogLogFormat.TryReadCount(value, out long count))
            {
                call.Result.Integer(count);
                return ApplyStatus.Applied;
            }
        }

        call.Result.Integer(CardinalityEstimate.Of(registers));
        return ApplyStatus.Applied;
    }

    /// <summary>PFMERGE destination [source...]: the destination's own elements stay.</summary>
    private static ApplyStatus PfMerge(ref CallContext call)
    {
        CallContext keys = call;
        Span<byte> merged = stackalloc byte[HyperLogLogFormat.Registers];
        merged.Clear();
        bool isDense = false;
        while (call.KeysLeft > 0)
        {
            if (!TryMerge(call, call.NextKey(), merged, out ReadOnlySpan<byte> value, out ApplyStatus status))
            {
                return status;
            }

            isDense |= !value.IsEmpty && !HyperLogLogFormat.IsSparse(value);
        }

        CallKey destination = keys.NextKey();
        Span<byte> registers = stackalloc byte[HyperLogLogFormat.Registers];
        registers.Clear();
        _ = TryOpen(call, destination, registers, out HyperLogLogEdit edit, out _, out _);
        if (isDense)
        {
            edit.WriteDense(merged);
        }

        // The bytes of a sparse value depend on the order of its changes, and must be those of Redis.
        for (int i = 0; !isDense && i < merged.Length; i++)
        {
            if (merged[i] > 0)
            {
                edit.Raise(i, merged[i]);
            }
        }

        if (!TryPut(call, destination, edit))
        {
            return ApplyStatus.ValueTooLarge;
        }

        call.Result.Ok();
        return ApplyStatus.Applied;
    }

    // A copy of what a key has, or an empty one.
    private static bool TryOpen(in CallContext call, in CallKey key, Span<byte> registers, out HyperLogLogEdit edit, out bool isNew, out ApplyStatus status)
    {
        bool isSound = TryMerge(call, key, registers, out ReadOnlySpan<byte> value, out status, onlySparse: true);
        isNew = value.IsEmpty;
        value = isNew ? HyperLogLogFormat.Empty : value;
        edit = isSound ? new HyperLogLogEdit(call.Copy(value, HyperLogLogEdit.BufferBytes(value)), value.Length, registers) : default;
        return isSound;
    }

    private static bool TryPut(in CallContext call, in CallKey key, HyperLogLogEdit edit)
    {
        bool fits = edit.Value.Length <= call.MaxValueBytes;
        if (fits)
        {
            HyperLogLogFormat.ForgetCount(edit.Value);
            Put(call, key, edit.Value);
        }

        return fits;
    }

    // Most writes change a few registers of a dense value, and the history then keeps only those.
    private static void Put(in CallContext call, in CallKey key, ReadOnlySpan<byte> value)
    {
        const int BytesAtOnce = 16;
        if (!call.CanEditInPlace(key) || call.Peek(key, out _).Length != value.Length)
        {
            call.Put(key, value);
            return;
        }

        StringEdit edit = call.Edit(key, value.Length, 2 * BytesAtOnce);
        for (int at = 0; at < value.Length; at += value[at..].CommonPrefixLength(edit.Value[at..]))
        {
            edit.Write(at, value.Slice(at, Math.Min(BytesAtOnce, value.Length - at)));
        }

        edit.Commit();
    }

    // Adds what a key has counted; an absent one has counted nothing, and its value is empty.
    private static bool TryMerge(in CallContext call, in CallKey key, Span<byte> registers, out ReadOnlySpan<byte> value, out ApplyStatus status, bool onlySparse = false)
    {
        value = call.Get(key, out bool found);
        call.CountWork(HyperLogLogFormat.Registers);
        bool merges = HyperLogLogFormat.IsOne(value) && (!onlySparse || HyperLogLogFormat.IsSparse(value));
        call.Meter.Add(merges ? value.Length / 4 : WorkMeter.KeySteps);
        status = !found ? ApplyStatus.Applied
            : !HyperLogLogFormat.IsOne(value) ? call.Refuse("WRONGTYPE Key is not a valid HyperLogLog string value."u8)
            : merges && !HyperLogLogFormat.TryMerge(value, registers) ? call.Refuse("INVALIDOBJ Corrupted HLL object detected"u8)
            : ApplyStatus.Applied;
        return status == ApplyStatus.Applied;
    }
}
