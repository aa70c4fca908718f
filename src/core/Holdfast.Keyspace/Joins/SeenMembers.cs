using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Holdfast.Keyspace;

/// <summary>
/// The members that a union has given so far. It refers to their names where they lie in the sets, which must not change.
/// </summary>
internal sealed unsafe class SeenMembers
{
    // Growing one large table would be a long step.
    private const int Tables = 64;

    private readonly HashSet<Name>?[] _tables = new HashSet<Name>?[Tables];

    /// <summary>Whether a name is new; it is remembered if <paramref name="isKept"/>.</summary>
    public bool IsNew(ReadOnlySpan<byte> name, bool isKept)
    {
        var key = new Name((byte*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(name)), name.Length);
        ref HashSet<Name>? table = ref _tables[name[0] * Tables / 256];
        return isKept ? (table ??= []).Add(key) : table?.Contains(key) != true;
    }

    private readonly struct Name(byte* start, int length) : IEquatable<Name>
    {
        private ReadOnlySpan<byte> Bytes => new(start, length);

        public bool Equals(Name other) => Bytes.SequenceEqual(other.Bytes);

        public override bool Equals(object? obj) => obj is Name other && Equals(other);

        public override int GetHashCode() => BinaryPrimitives.ReadInt32BigEndian(Bytes);
    }
}
