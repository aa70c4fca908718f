using System.Buffers.Binary;

namespace Holdfast.Api;

/// <summary>The argument of <see cref="Function.ShiftFieldDeadlines"/>: three little-endian u64.</summary>
/// <param name="ByMs">How much earlier the deadlines become. Only deadlines after this time are moved.</param>
/// <param name="LimitMs">Only deadlines that end up before this time are moved.</param>
/// <param name="MaxFields">The most fields to change in one call. Long values reduce it, down to one.</param>
public readonly record struct FieldDeadlineShift(ulong ByMs, ulong LimitMs, ulong MaxFields)
{
    /// <summary>The encoded length.</summary>
    public const int Size = 3 * sizeof(ulong);

    /// <summary>Decodes <see cref="Size"/> bytes.</summary>
    public static FieldDeadlineShift Read(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadUInt64LittleEndian(bytes),
        BinaryPrimitives.ReadUInt64LittleEndian(bytes[sizeof(ulong)..]),
        BinaryPrimitives.ReadUInt64LittleEndian(bytes[(2 * sizeof(ulong))..]));

    /// <summary>Encodes it.</summary>
    public byte[] ToBytes()
    {
        byte[] bytes = new byte[Size];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, ByMs);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(sizeof(ulong)), LimitMs);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(2 * sizeof(ulong)), MaxFields);
        return bytes;
    }
}
