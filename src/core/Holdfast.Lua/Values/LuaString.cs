using System.Text;

namespace Holdfast.Lua;

/// <summary>Bytes that never change, with their hash.</summary>
internal sealed class LuaString(byte[] bytes) : IEquatable<LuaString>
{
    /// <summary>The headers of two objects, with their length and hash.</summary>
    internal const int Overhead = 56;

    /// <summary>What <see cref="Seen"/> is of a string that a host made and no state has counted yet.</summary>
    internal const int Uncounted = -1;

    internal static readonly LuaString Empty = new([]);

    private static readonly LuaString[] SingleBytes = [.. Enumerable.Range(0, 256).Select(b => new LuaString([(byte)b]))];

    internal readonly byte[] Bytes = bytes;
    private int _hash;

    /// <summary>The count of held memory that saw this string last.</summary>
    internal int Seen;

    internal static LuaString From(string text) => new(Encoding.UTF8.GetBytes(text));

    internal static LuaString From(ReadOnlySpan<byte> bytes) => bytes.Length switch
    {
        0 => Empty,
        1 => SingleBytes[bytes[0]],
        _ => new LuaString(bytes.ToArray()),
    };

    internal int Length => Bytes.Length;

    internal int Size => Overhead + Bytes.Length;

    internal int Hash => _hash != 0 ? _hash : _hash = HashOf(Bytes);

    /// <summary>The hash that Redis' Lua has, on which the order of <c>pairs</c> depends.</summary>
    internal static int HashOf(ReadOnlySpan<byte> bytes)
    {
        var hash = (uint)bytes.Length;
        for (var i = bytes.Length - 1; i >= 0; i--)
        {
            hash ^= (hash << 5) + (hash >> 2) + bytes[i];
        }

        return (int)hash;
    }

    public bool Equals(LuaString? other) =>
        ReferenceEquals(this, other) || (other is not null && Hash == other.Hash && Bytes.AsSpan().SequenceEqual(other.Bytes));

    public override bool Equals(object? obj) => Equals(obj as LuaString);

    public override int GetHashCode() => Hash;

    public override string ToString() => Encoding.UTF8.GetString(Bytes);
}
