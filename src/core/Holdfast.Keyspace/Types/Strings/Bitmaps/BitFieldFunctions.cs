using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The functions that treat a string as an array of numbers of any width.</summary>
internal static class BitFieldFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        new(Function.BitField, BitField) { FirstString = 0, Reach = ReachOfBitField, Ranges = RangesOfFields },
        new(Function.BitFieldReadOnly, BitFieldReadOnly) { FirstString = 0, Ranges = RangesOfFields },
    ];

    /// <summary>BITFIELD key [GET type offset | [OVERFLOW WRAP|SAT|FAIL] SET type offset value | INCRBY type offset increment ...].</summary>
    private static ApplyStatus BitField(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ApplyStatus status = Check(call, out int count, out long writtenBits);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        ReadOnlySpan<byte> value = call.Peek(key, out _);
        if (writtenBits == 0)
        {
            GetAll(call, value, count);
            return ApplyStatus.Applied;
        }

        long length = Math.Max(value.Length, (writtenBits + 7) >> 3);
        if (length > call.MaxValueBytes)
        {
            return ApplyStatus.ValueTooLarge;
        }

        StringEdit edit = call.Edit(key, (int)length, count * BitSpan.MaxFieldBytes);
        call.Result.Array(count);
        var fields = new BitFieldReader(call);
        while (fields.TryRead(out BitField field, out _))
        {
            if (field.Action == BitFieldAction.Get)
            {
                call.Result.Integer(field.Read(edit.Value));
            }
            else if (field.TryChange(ref edit, out long before, out long after))
            {
                call.Result.Integer(field.Action == BitFieldAction.Set ? before : after);
            }
            else
            {
                call.Result.Null();
            }
        }

        edit.Commit();
        return ApplyStatus.Applied;
    }

    /// <summary>The length that BITFIELD needs.</summary>
    private static long ReachOfBitField(CallContext call)
    {
        call.NextKey();
        return Check(call, out _, out long writtenBits) == ApplyStatus.Applied ? (writtenBits + 7) >> 3 : 0;
    }

    private static void RangesOfFields(CallContext call, List<(long Start, long End)> ranges)
    {
        call.NextKey();
        for (var fields = new BitFieldReader(call); fields.TryRead(out BitField field, out _);)
        {
            ranges.Add((field.Offset >> 3, (field.Offset >> 3) + BitSpan.MaxFieldBytes));
        }
    }

    /// <summary>BITFIELD_RO key [GET type offset ...].</summary>
    private static ApplyStatus BitFieldReadOnly(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ApplyStatus status = Check(call, out int count, out long writtenBits);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        if (writtenBits > 0)
        {
            return call.Refuse("BITFIELD_RO only supports the GET subcommand"u8);
        }

        GetAll(call, call.Peek(key, out _), count);
        return ApplyStatus.Applied;
    }

    // Reads all operations. The value needs room for the bits that they write.
    private static ApplyStatus Check(in CallContext call, out int count, out long writtenBits)
    {
        (count, writtenBits) = (0, 0);
        var fields = new BitFieldReader(call);
        ApplyStatus status;
        while (fields.TryRead(out BitField field, out status))
        {
            count++;
            if (field.Action != BitFieldAction.Get)
            {
                writtenBits = Math.Max(writtenBits, field.Offset + field.Bits);
            }
        }

        return status;
    }

    private static void GetAll(in CallContext call, ReadOnlySpan<byte> value, int count)
    {
        call.Result.Array(count);
        var fields = new BitFieldReader(call);
        while (fields.TryRead(out BitField field, out _))
        {
            call.Result.Integer(field.Read(value));
        }
    }
}
