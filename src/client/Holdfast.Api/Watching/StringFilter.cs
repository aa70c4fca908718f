using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// Limits the strings in a page of changes, where a short write to a long string otherwise comes with the whole value. In the request's
/// value it follows the three bytes that <see cref="ChangeItem"/> describes, as an i32 and a u64. Older nodes ignore it and send all.
/// </summary>
/// <param name="MaxValueBytes">Longer values are left out of their puts (<see cref="ChangeItem.LacksValue"/>).</param>
/// <param name="LastOnlyUntil">A put may be left out if its key has a later one up to this revision.</param>
public readonly record struct StringFilter(int MaxValueBytes = int.MaxValue, Revision LastOnlyUntil = default)
{
    /// <summary>Where the filter ends in the request's value.</summary>
    internal const int End = UntilAt + sizeof(ulong);

    private const int MaxValueAt = 3;
    private const int UntilAt = MaxValueAt + sizeof(int);

    /// <summary>For readers that only need to know which strings have changed.</summary>
    public static StringFilter NoValues => new(MaxValueBytes: 0);

    /// <summary>The filter in the value of a request; one that passes everything if there is none.</summary>
    public static StringFilter Of(ReadOnlySpan<byte> request) => request.Length < End
        ? new(int.MaxValue)
        : new(
            BinaryPrimitives.ReadInt32LittleEndian(request[MaxValueAt..]),
            new Revision(BinaryPrimitives.ReadUInt64LittleEndian(request[UntilAt..])));

    /// <summary>The value of a request with this filter added.</summary>
    public byte[] AddTo(ReadOnlySpan<byte> request)
    {
        byte[] value = new byte[End];
        request.CopyTo(value);
        BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(MaxValueAt), MaxValueBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(UntilAt), LastOnlyUntil.Value);
        return value;
    }
}
