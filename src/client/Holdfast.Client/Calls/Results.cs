using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Client;

/// <summary>A key's value as it was read.</summary>
/// <param name="Value">The value.</param>
/// <param name="Revision">The key's revision.</param>
/// <param name="TimeToLive">How long until it expires; null when it does not.</param>
public sealed record StoredValue(byte[] Value, Revision Revision, TimeSpan? TimeToLive)
{
    /// <summary>The value as text.</summary>
    /// <exception cref="FormatException">It is not UTF-8.</exception>
    public string GetString() => HoldfastBytes.ToText(Value);

    /// <summary>What the JSON in the value says.</summary>
    /// <exception cref="JsonException">It is not JSON of this type.</exception>
    public T? GetJson<T>(JsonTypeInfo<T> type) => JsonSerializer.Deserialize(Value, type);
}

/// <summary>A pair of a listing.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value; empty in a listing of keys only, and where the key holds no string.</param>
/// <param name="Revision">The key's revision.</param>
/// <param name="TimeToLive">How long until it expires; null when it does not.</param>
public sealed record ListItem(byte[] Key, byte[] Value, Revision Revision, TimeSpan? TimeToLive)
{
    /// <summary>What the key holds.</summary>
    public KeyType Type { get; init; }

    /// <summary>How many elements a list, set, sorted set or hash has, or entries a stream; of a string zero.</summary>
    public long Elements { get; init; }

    /// <summary>Of a part of a collection (<see cref="ListOptions.WithElements"/>): its first element.</summary>
    internal long From { get; init; }

    /// <summary>The first element of the next part; zero in the last.</summary>
    internal long Next { get; init; }

    /// <summary>When its page arrived. <see cref="TimeToLive"/> counts from then, however late the item is consumed.</summary>
    internal DateTimeOffset? Received { get; init; }

    /// <summary>The partition's revision when the page was read; none for a snapshot.</summary>
    internal Revision ReadAt { get; init; }
}

/// <summary>What a put did.</summary>
/// <param name="Revision">The key's revision from now on.</param>
/// <param name="Created">Whether the key was absent before.</param>
public sealed record PutResult(Revision Revision, bool Created);

/// <summary>What an append did.</summary>
/// <param name="Revision">The key's revision from now on.</param>
/// <param name="Length">The value's length in bytes from now on.</param>
/// <param name="Created">Whether the key was absent before.</param>
public sealed record AppendResult(Revision Revision, long Length, bool Created);

/// <summary>What a delete did.</summary>
/// <param name="Deleted">Whether the key was there.</param>
/// <param name="Revision">The revision of the deletion; <see cref="Revision.None"/> when the key was absent.</param>
public sealed record DeleteResult(bool Deleted, Revision Revision);

/// <summary>What an increment did.</summary>
/// <param name="Revision">The key's revision from now on.</param>
/// <param name="Value">The sum.</param>
public sealed record IncrementResult(Revision Revision, long Value);
