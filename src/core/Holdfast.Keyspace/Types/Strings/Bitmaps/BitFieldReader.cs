using System.Text;

namespace Holdfast.Keyspace;

/// <summary>Reads the operations of BITFIELD one after another; <c>OVERFLOW</c> applies to those that follow it.</summary>
internal ref struct BitFieldReader(CallContext call)
{
    private CallContext _call = call;
    private BitOverflow _overflow;

    /// <summary>Reads the next operation. False at the end, and for a wrong argument: then <paramref name="status"/> is its error.</summary>
    public bool TryRead(out BitField field, out ApplyStatus status)
    {
        field = default;
        status = ApplyStatus.Applied;
        while (status == ApplyStatus.Applied && _call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> word = _call.Next();
            if (!Ascii.EqualsIgnoreCase(word, "overflow"u8) || _call.ArgumentsLeft == 0)
            {
                status = ReadOperation(word, out field);
                return status == ApplyStatus.Applied;
            }

            status = ReadOverflow(_call.Next());
        }

        return false;
    }

    private ApplyStatus ReadOperation(ReadOnlySpan<byte> word, out BitField field)
    {
        field = default;
        BitFieldAction action = Ascii.EqualsIgnoreCase(word, "set"u8) ? BitFieldAction.Set
            : Ascii.EqualsIgnoreCase(word, "incrby"u8) ? BitFieldAction.Increment
            : BitFieldAction.Get;
        bool isKnown = action != BitFieldAction.Get || Ascii.EqualsIgnoreCase(word, "get"u8);
        if (!isKnown || _call.ArgumentsLeft < (action == BitFieldAction.Get ? 2 : 3))
        {
            return _call.RefuseSyntax();
        }

        ReadOnlySpan<byte> type = _call.Next();
        bool isSigned = type.StartsWith("i"u8);
        if ((!isSigned && !type.StartsWith("u"u8)) || !DecimalInteger.TryParse(type[1..], out long bits) || bits < 1 || bits > (isSigned ? 64 : 63))
        {
            return _call.Refuse("Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is."u8);
        }

        if (!TryReadOffset(_call.Next(), (int)bits, out long offset))
        {
            return _call.Refuse(BitFunctions.WrongOffset);
        }

        long argument = 0;
        if (action != BitFieldAction.Get && !DecimalInteger.TryParse(_call.Next(), out argument))
        {
            return ApplyStatus.NotAnInteger;
        }

        field = new BitField { Action = action, Overflow = _overflow, IsSigned = isSigned, Bits = (int)bits, Offset = offset, Argument = argument };
        return ApplyStatus.Applied;
    }

    // After # the offset counts fields of this size.
    private static bool TryReadOffset(ReadOnlySpan<byte> text, int bits, out long offset)
    {
        bool inFields = text.StartsWith("#"u8);
        bool isOffset = BitFunctions.TryReadOffset(inFields ? text[1..] : text, out offset);
        offset *= inFields ? bits : 1;
        return isOffset && offset <= BitFunctions.MaxOffset;
    }

    private ApplyStatus ReadOverflow(ReadOnlySpan<byte> word)
    {
        bool saturates = Ascii.EqualsIgnoreCase(word, "sat"u8);
        bool fails = Ascii.EqualsIgnoreCase(word, "fail"u8);
        _overflow = saturates ? BitOverflow.Saturate : fails ? BitOverflow.Fail : BitOverflow.Wrap;
        return saturates || fails || Ascii.EqualsIgnoreCase(word, "wrap"u8)
            ? ApplyStatus.Applied
            : _call.Refuse("Invalid OVERFLOW type specified"u8);
    }
}
