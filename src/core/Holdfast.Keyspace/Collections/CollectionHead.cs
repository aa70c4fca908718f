using System.Runtime.InteropServices;

namespace Holdfast.Keyspace;

/// <summary>What the record of a large collection has in the place of a value: where its items are, and what they add up to.</summary>
[StructLayout(LayoutKind.Sequential, Size = Size, Pack = 1)]
internal unsafe struct CollectionHead
{
    public const int Size = 40;

    /// <summary>The root of the items: a list's elements, a hash's fields, a set's members, a sorted set's in the order of scores.</summary>
    public byte* Items;

    /// <summary>Of a sorted set, the root of the members, in the order of their hashes and with their scores.</summary>
    /// <remarks>Of a hash, the root of its <see cref="FieldDeadlines"/>. A space stores <see cref="HistoryBytes"/> here.</remarks>
    public byte* Members;

    public long Count;

    /// <summary>The bytes that the items take in a snapshot.</summary>
    public long Bytes;

    /// <summary>What the items add up to, however they are laid out.</summary>
    public ulong Sum;

    /// <summary>Of a space, the part of <see cref="Bytes"/> that is replaced versions. It is derived, and in no snapshot.</summary>
    public long HistoryBytes
    {
        readonly get => (long)Members;
        set => Members = (byte*)value;
    }
}
