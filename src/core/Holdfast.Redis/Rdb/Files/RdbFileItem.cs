using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>What something in an RDB file is.</summary>
public enum RdbItemKind : byte
{
    /// <summary>Nothing that anybody needs.</summary>
    None,

    /// <summary>A key with its value, or with a part of it.</summary>
    Key,

    /// <summary>A key of a type that there is none of here; <see cref="RdbFileItem.Left"/> names the type.</summary>
    UnknownKey,

    /// <summary>A library of functions: its text is <see cref="RdbFileItem.Value"/>.</summary>
    Library,

    /// <summary>A property of the file: its name is <see cref="RdbFileItem.Key"/>, its text <see cref="RdbFileItem.Value"/>.</summary>
    Property,

    /// <summary>The definitions of search indexes, which are not decoded.</summary>
    Indexes,

    /// <summary>Other data that a module keeps outside the values of keys; <see cref="RdbFileItem.Left"/> names its type.</summary>
    ModuleData,

    /// <summary>The end, where the checksum was right.</summary>
    End,
}

/// <summary>Something in an RDB file.</summary>
/// <param name="Kind">What it is.</param>
public sealed record RdbFileItem(RdbItemKind Kind)
{
    /// <summary>The number of the key's database, which may be one that a cluster lacks.</summary>
    public int Database { get; init; }

    /// <summary>The key.</summary>
    public byte[] Key { get; init; } = [];

    /// <summary>What the key holds.</summary>
    public KeyType Type { get; init; }

    /// <summary>Of a string its bytes, of all else an <see cref="EditLog"/> with some of its elements.</summary>
    public byte[] Value { get; init; } = [];

    /// <summary>Whether no part of the value follows.</summary>
    public bool IsLast { get; init; } = true;

    /// <summary>When the key expires, in ms since the Unix epoch; zero for never. Each part of a value has it.</summary>
    public long DeadlineMs { get; init; }

    /// <summary>What of it is left out; empty when nothing is.</summary>
    public string Left { get; init; } = "";
}

/// <summary>A file can't be read as an RDB file.</summary>
/// <param name="offset">Where in it.</param>
/// <param name="why">The reason.</param>
public sealed class RdbFormatException(long offset, string why) : Exception(why)
{
    /// <summary>The byte at which reading stopped, from 0.</summary>
    public long Offset => offset;
}
