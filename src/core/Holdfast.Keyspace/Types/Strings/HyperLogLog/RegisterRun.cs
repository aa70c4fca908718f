using System.Runtime.CompilerServices;

namespace Holdfast.Keyspace;

/// <summary>
/// Equal registers that follow each other in the sparse form of a <see cref="HyperLogLogFormat"/>: <c>00llllll</c> and <c>01llllll llllllll</c>
/// are l + 1 of value 0, <c>1vvvvvll</c> are l + 1 of value v + 1.
/// </summary>
/// <param name="Value">The value of each.</param>
/// <param name="Length">How many there are.</param>
internal readonly record struct RegisterRun(int Value, int Length)
{
    /// <summary>The highest value that a run can have.</summary>
    public const int MaxValue = 32;

    /// <summary>The longest run of a value.</summary>
    public const int MaxLength = 4;

    private const int MaxShortZeros = 64;

    /// <summary>The bytes that it takes where it was read.</summary>
    public int Bytes { get; private init; }

    /// <summary>Reads one; false when it is cut off.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryRead(ReadOnlySpan<byte> source, out RegisterRun run)
    {
        int first = source[0];
        bool isLong = first >> 6 == 1;
        run = first >= 0x80 ? new RegisterRun(((first >> 2) & 31) + 1, (first & 3) + 1) { Bytes = 1 }
            : isLong && source.Length > 1 ? new RegisterRun(0, ((first & 63) << 8 | source[1]) + 1) { Bytes = 2 }
            : new RegisterRun(0, first + 1) { Bytes = 1 };
        return !isLong || source.Length > 1;
    }

    /// <summary>Writes it, if it has any length; how many bytes that took.</summary>
    public int Write(Span<byte> output)
    {
        if (Length == 0)
        {
            return 0;
        }

        if (Value == 0 && Length > MaxShortZeros)
        {
            output[0] = (byte)(0x40 | ((Length - 1) >> 8));
            output[1] = (byte)(Length - 1);
            return 2;
        }

        output[0] = Value == 0 ? (byte)(Length - 1) : (byte)(0x80 | ((Value - 1) << 2) | (Length - 1));
        return 1;
    }
}
