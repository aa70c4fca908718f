using System.Buffers.Binary;
using System.Globalization;

namespace Holdfast.Api;

/// <summary>
/// One attempt of a transaction over several partitions: random, so that no two are alike. What changed several keys of one partition is told by the
/// partition's number and the revision of its first change.
/// </summary>
public readonly record struct TransactionId(ulong High, ulong Low)
{
    /// <summary>The bytes that it is written in.</summary>
    public const int Size = 2 * sizeof(ulong);

    /// <summary>Writes it, little-endian.</summary>
    public void Write(Span<byte> output)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(output, High);
        BinaryPrimitives.WriteUInt64LittleEndian(output[sizeof(ulong)..], Low);
    }

    /// <summary>Reads one of <see cref="Size"/> bytes.</summary>
    public static TransactionId Read(ReadOnlySpan<byte> input) =>
        new(BinaryPrimitives.ReadUInt64LittleEndian(input), BinaryPrimitives.ReadUInt64LittleEndian(input[sizeof(ulong)..]));

    /// <summary>Whether this is none.</summary>
    public bool IsNone => (High | Low) == 0;

    /// <summary>As users see it, to whom it only says what belongs together.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{High:x}-{Low:x}");
}

/// <summary>
/// When a transaction was first asked for. Of two that are in each other's way the older one goes first, so each ends at last: it keeps its age when it is
/// tried again.
/// </summary>
/// <param name="Ms">The cluster's time, in ms since the Unix epoch.</param>
/// <param name="Tie">Tells those of one ms apart.</param>
public readonly record struct TransactionAge(ulong Ms, ulong Tie) : IComparable<TransactionAge>
{
    /// <inheritdoc/>
    public int CompareTo(TransactionAge other) => (Ms, Tie).CompareTo((other.Ms, other.Tie));

    /// <summary>Whether the left is the older one.</summary>
    public static bool operator <(TransactionAge left, TransactionAge right) => left.CompareTo(right) < 0;

    /// <summary>Whether the left is the younger one.</summary>
    public static bool operator >(TransactionAge left, TransactionAge right) => left.CompareTo(right) > 0;

    /// <summary>Whether the left is not the younger one.</summary>
    public static bool operator <=(TransactionAge left, TransactionAge right) => left.CompareTo(right) <= 0;

    /// <summary>Whether the left is not the older one.</summary>
    public static bool operator >=(TransactionAge left, TransactionAge right) => left.CompareTo(right) >= 0;
}
