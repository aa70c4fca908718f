using System.Text;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The functions on the bits of strings; see <see cref="BitFieldFunctions"/> for those on numbers.</summary>
internal static class BitFunctions
{
    /// <summary>The last bit of the longest string in Redis, 512 MiB.</summary>
    public const long MaxOffset = (1L << 32) - 1;

    /// <summary>The error for an invalid offset.</summary>
    public static ReadOnlySpan<byte> WrongOffset => "bit offset is not an integer or out of range"u8;

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.GetBit, GetBit) { FirstString = 0, Ranges = RangeOfBit },
        new(Function.SetBit, SetBit) { FirstString = 0, Reach = ReachOfSetBit, Ranges = RangeOfBit },
        new(Function.BitCount, BitCount) { FirstString = 0, ChecksArgumentsFirst = true },
        new(Function.BitPos, BitPos) { FirstString = 0, ChecksArgumentsFirst = true },
        new(Function.BitOp, BitOp) { FirstString = 1 },
    ];

    /// <summary>GETBIT key offset: bits after the end are 0.</summary>
    private static ApplyStatus GetBit(ref CallContext call)
    {
        ReadOnlySpan<byte> value = call.Peek(call.NextKey(), out _);
        if (!TryReadOffset(call.Next(), out long offset))
        {
            return call.Refuse(WrongOffset);
        }

        call.Result.Integer((long)BitSpan.Read(value, offset, bits: 1));
        return ApplyStatus.Applied;
    }

    private static void RangeOfBit(CallContext call, List<(long Start, long End)> ranges)
    {
        call.NextKey();
        if (TryReadOffset(call.Next(), out long offset))
        {
            ranges.Add((offset >> 3, (offset >> 3) + 1));
        }
    }

    /// <summary>The length that SETBIT needs.</summary>
    private static long ReachOfSetBit(CallContext call)
    {
        call.NextKey();
        return TryReadOffset(call.Next(), out long offset) ? (offset >> 3) + 1 : 0;
    }

    /// <summary>SETBIT key offset 0|1: pads the value with zeros up to the offset.</summary>
    private static ApplyStatus SetBit(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!TryReadOffset(call.Next(), out long offset))
        {
            return call.Refuse(WrongOffset);
        }

        if (!DecimalInteger.TryParse(call.Next(), out long bit) || bit is not (0 or 1))
        {
            return call.Refuse("bit is not an integer or out of range"u8);
        }

        ReadOnlySpan<byte> value = call.Peek(key, out _);
        int at = (int)(offset >> 3);
        if (at >= call.MaxValueBytes)
        {
            return ApplyStatus.ValueTooLarge;
        }

        long before = (long)BitSpan.Read(value, offset, bits: 1);
        if (before != bit || at >= value.Length)
        {
            StringEdit edit = call.Edit(key, Math.Max(value.Length, at + 1), overwrittenBytes: 1);
            Span<byte> changed = [edit.Value[at]];
            BitSpan.Write(changed, offset & 7, bits: 1, (ulong)bit);
            edit.Write(at, changed);
            edit.Commit();
        }

        call.Result.Integer(before);
        return ApplyStatus.Applied;
    }

    /// <summary>BITCOUNT key [start end [BYTE|BIT]].</summary>
    private static ApplyStatus BitCount(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> value = call.Peek(key, out bool found);
        int arguments = call.ArgumentsLeft;
        BitRange range = BitRange.All(value.Length);
        if ((found || call.Rules.FollowsRedis8) && arguments > 0)
        {
            if (arguments is 1 or > 3)
            {
                return call.RefuseSyntax();
            }

            if (!DecimalInteger.TryParse(call.Next(), out long start) || !DecimalInteger.TryParse(call.Next(), out long end))
            {
                return ApplyStatus.NotAnInteger;
            }

            // Such a range is empty whatever the unit, and Redis 7.0 answers without reading it.
            bool isBackward = start < 0 && end < start;
            bool inBits = false;
            if ((!isBackward || call.Rules.FollowsRedis8) && arguments == 3 && !TryReadUnit(call.Next(), out inBits))
            {
                return call.RefuseSyntax();
            }

            range = isBackward ? BitRange.None : BitRange.Of(start, end, inBits, value.Length);
        }

        if (found && call.TypeOf(key) != KeyType.String)
        {
            return ApplyStatus.WrongType;
        }

        call.CountWork(range.Length >> 3);
        call.Result.Integer(BitSpan.Count(value, range));
        return ApplyStatus.Applied;
    }

    /// <summary>BITPOS key bit [start [end [BYTE|BIT]]]: without an end, the value counts as followed by zeros.</summary>
    private static ApplyStatus BitPos(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> value = call.Peek(key, out bool found);
        if (!DecimalInteger.TryParse(call.Next(), out long bit))
        {
            return ApplyStatus.NotAnInteger;
        }

        if (bit is not (0 or 1))
        {
            return call.Refuse("The bit argument must be 1 or 0."u8);
        }

        if (!found && !call.Rules.FollowsRedis8)
        {
            call.Result.Integer(-bit);
            return ApplyStatus.Applied;
        }

        int arguments = call.ArgumentsLeft;
        if (arguments > 3)
        {
            return call.RefuseSyntax();
        }

        long start = 0;
        if (arguments > 0 && !DecimalInteger.TryParse(call.Next(), out start))
        {
            return ApplyStatus.NotAnInteger;
        }

        ReadOnlySpan<byte> endText = arguments > 1 ? call.Next() : "-1"u8;
        bool inBits = false;
        if (arguments == 3 && !TryReadUnit(call.Next(), out inBits))
        {
            return call.RefuseSyntax();
        }

        if (!DecimalInteger.TryParse(endText, out long end))
        {
            return ApplyStatus.NotAnInteger;
        }

        if (found && call.TypeOf(key) != KeyType.String)
        {
            return ApplyStatus.WrongType;
        }

        BitRange range = BitRange.Of(start, end, inBits, value.Length);
        long position = BitSpan.Find(value, bit == 1, range);
        call.CountWork((position < 0 ? range.Length : position - range.First) >> 3);
        bool isAfterEnd = position < 0 && bit == 0 && arguments < 2 && !range.IsEmpty;
        call.Result.Integer(!found ? -bit : isAfterEnd ? value.Length * 8L : position);
        return ApplyStatus.Applied;
    }

    /// <summary>BITOP, with arguments in the order destination, sources, operation: shorter values count as padded with zeros.</summary>
    private static ApplyStatus BitOp(ref CallContext call)
    {
        CallKey destination = call.NextKey();
        CallContext sources = call;
        int keys = call.KeysLeft;
        int length = 0;
        while (call.KeysLeft > 0)
        {
            length = Math.Max(length, call.Peek(call.NextKey(), out _).Length);
        }

        ReadOnlySpan<byte> name = call.Next();
        if (!TryReadOperation(name, out BitOperation operation))
        {
            return call.Rules.FollowsRedis8 ? CompareSources(sources, destination, name, length) : call.RefuseSyntax();
        }

        if (operation == BitOperation.Not && keys != 1)
        {
            return call.Refuse("BITOP NOT must be called with a single source key."u8);
        }

        Span<byte> combined = call.Copy(sources.Get(sources.NextKey(), out _), length);
        if (operation == BitOperation.Not)
        {
            BitSpan.Combine(operation, combined, combined);
        }

        // AND clears what follows a shorter value. That is done once, and not for each further key.
        for (Span<byte> open = combined; sources.KeysLeft > 0;)
        {
            ReadOnlySpan<byte> source = sources.Get(sources.NextKey(), out _);
            source = source[..Math.Min(source.Length, open.Length)];
            BitSpan.Combine(operation, open, source);
            open = operation == BitOperation.And ? open[..source.Length] : open;
        }

        return StoreBits(call, destination, combined);
    }

    // DIFF, DIFF1 and ANDOR compare the first source with the union of the others. ONE keeps the bits that exactly one source has.
    private static ApplyStatus CompareSources(CallContext call, scoped in CallKey destination, scoped ReadOnlySpan<byte> name, int length)
    {
        bool isOne = name.Is("one"u8);
        if (!isOne && !name.Is("diff"u8) && !name.Is("diff1"u8) && !name.Is("andor"u8))
        {
            return call.RefuseSyntax();
        }

        if (!isOne && call.KeysLeft < 2)
        {
            byte[] shown = name.ToArray();
            Ascii.ToUpperInPlace(shown, out _);
            return call.Refuse([.. "BITOP "u8, .. shown, .. " must be called with at least two source keys."u8]);
        }

        Span<byte> both = call.Copy(call.Get(call.NextKey(), out _), 2 * length);
        Span<byte> result = both[..length];
        Span<byte> others = both[length..];
        while (call.KeysLeft > 0)
        {
            ReadOnlySpan<byte> source = call.Get(call.NextKey(), out _);
            if (isOne)
            {
                BitSpan.AddCounting(seen: result, seenTwice: others, source);
            }
            else
            {
                BitSpan.Combine(BitOperation.Or, others, source);
            }
        }

        BitOperation last = name.Is("andor"u8) ? BitOperation.And : name.Is("diff1"u8) ? BitOperation.OnlySecond : BitOperation.OnlyFirst;
        BitSpan.Combine(last, result, others);
        return StoreBits(call, destination, result);
    }

    private static ApplyStatus StoreBits(in CallContext call, in CallKey destination, ReadOnlySpan<byte> combined)
    {
        if (!combined.IsEmpty)
        {
            call.PutLasting(destination, combined);
        }
        else
        {
            call.Remove(destination);
        }

        call.Result.Integer(combined.Length);
        return ApplyStatus.Applied;
    }

    /// <summary>Reads the offset of a bit.</summary>
    public static bool TryReadOffset(ReadOnlySpan<byte> text, out long offset) =>
        DecimalInteger.TryParse(text, out offset) && offset is >= 0 and <= MaxOffset;

    private static bool TryReadOperation(ReadOnlySpan<byte> text, out BitOperation operation)
    {
        bool isKnown = true;
        operation = Ascii.EqualsIgnoreCase(text, "and"u8) ? BitOperation.And
            : Ascii.EqualsIgnoreCase(text, "or"u8) ? BitOperation.Or
            : Ascii.EqualsIgnoreCase(text, "xor"u8) ? BitOperation.Xor
            : (isKnown = Ascii.EqualsIgnoreCase(text, "not"u8)) ? BitOperation.Not : default;
        return isKnown;
    }

    private static bool TryReadUnit(ReadOnlySpan<byte> text, out bool inBits)
    {
        inBits = Ascii.EqualsIgnoreCase(text, "bit"u8);
        return inBits || Ascii.EqualsIgnoreCase(text, "byte"u8);
    }
}
