using System.Buffers;
using System.Buffers.Binary;

namespace Holdfast.Redis;

/// <summary>Builds the payload of a listing's result: a length (u16) and the bytes of each name, without its database's prefix.</summary>
/// <param name="capacity">The expected length of the payload.</param>
public sealed class ListedNames(int capacity = 0)
{
    private readonly ArrayBufferWriter<byte> _payload = capacity > 0 ? new(capacity) : new();

    /// <summary>How many names it has.</summary>
    public int Count { get; private set; }

    /// <summary>The total length of the names.</summary>
    public long Bytes => _payload.WrittenCount - ((long)Count * sizeof(ushort));

    /// <summary>The encoded names.</summary>
    public ReadOnlySpan<byte> Payload => _payload.WrittenSpan;

    /// <summary>Reads the first name of a payload and moves past it; false at the end.</summary>
    public static bool TryRead(scoped ref ReadOnlySpan<byte> payload, out ReadOnlySpan<byte> name)
    {
        bool hasName = BinaryPrimitives.TryReadUInt16LittleEndian(payload, out ushort length);
        name = hasName ? payload.Slice(sizeof(ushort), length) : default;
        payload = hasName ? payload[(sizeof(ushort) + length)..] : default;
        return hasName;
    }

    /// <summary>Appends a name.</summary>
    public void Add(ReadOnlySpan<byte> name)
    {
        Span<byte> room = _payload.GetSpan(sizeof(ushort) + name.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(room, (ushort)name.Length);
        name.CopyTo(room[sizeof(ushort)..]);
        _payload.Advance(sizeof(ushort) + name.Length);
        Count++;
    }

    /// <summary>Whether the names are more than a KEYS may return.</summary>
    public bool Exceeds(ListingQuery query) => Count > query.MaxKeys || Bytes > query.MaxBytes;
}
