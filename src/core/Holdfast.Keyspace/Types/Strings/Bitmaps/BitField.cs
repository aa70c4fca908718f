namespace Holdfast.Keyspace;

/// <summary>What happens to a number that doesn't fit into its field.</summary>
internal enum BitOverflow
{
    /// <summary>Its low bits are written.</summary>
    Wrap,

    /// <summary>The nearest number that fits is written.</summary>
    Saturate,

    /// <summary>Nothing is written.</summary>
    Fail,
}

/// <summary>What an operation of BITFIELD does.</summary>
internal enum BitFieldAction
{
    Get,
    Set,
    Increment,
}

/// <summary>One operation of BITFIELD, on a number of up to 64 bits at any offset.</summary>
internal readonly struct BitField
{
    public BitFieldAction Action { get; init; }

    public BitOverflow Overflow { get; init; }

    public bool IsSigned { get; init; }

    public int Bits { get; init; }

    public long Offset { get; init; }

    /// <summary>The number to set or add.</summary>
    public long Argument { get; init; }

    private Int128 Most => (Int128.One << (IsSigned ? Bits - 1 : Bits)) - 1;

    private Int128 Least => IsSigned ? -Most - 1 : 0;

    /// <summary>The field's number.</summary>
    public long Read(ReadOnlySpan<byte> value)
    {
        int unused = 64 - Bits;
        ulong number = BitSpan.Read(value, Offset, Bits);
        return IsSigned ? (long)(number << unused) >> unused : (long)number;
    }

    /// <summary>Sets the field or adds to it; false if the number doesn't fit and <see cref="BitOverflow.Fail"/> applies.</summary>
    public bool TryChange(ref StringEdit edit, out long before, out long after)
    {
        before = after = Read(edit.Value);
        Int128 number = Action == BitFieldAction.Increment ? (Int128)before + Argument : IsSigned ? (Int128)Argument : (ulong)Argument;
        if (number < Least || number > Most)
        {
            if (Overflow == BitOverflow.Fail)
            {
                return false;
            }

            number = Overflow == BitOverflow.Saturate ? Int128.Clamp(number, Least, Most) : number;
        }

        int at = (int)(Offset >> 3);
        Span<byte> bytes = stackalloc byte[((int)(Offset & 7) + Bits + 7) >> 3];
        edit.Value.Slice(at, bytes.Length).CopyTo(bytes);
        BitSpan.Write(bytes, Offset & 7, Bits, (ulong)number);
        after = (this with { Offset = Offset & 7 }).Read(bytes);
        if (after != before)
        {
            edit.Write(at, bytes);
        }

        return true;
    }
}
