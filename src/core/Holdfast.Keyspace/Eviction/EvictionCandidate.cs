using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>A key that may be evicted, as it was when it was sampled. It holds no address, so it may be kept while the keyspace changes.</summary>
public readonly struct EvictionCandidate
{
    /// <summary>The lowest goes first. Those of all keyspaces of an arena compare, under one policy.</summary>
    public long Rank { get; internal init; }

    /// <summary>The key's revision, which no other key of its keyspace has.</summary>
    public Revision Revision { get; internal init; }

    /// <summary>About how many bytes of memory go with it.</summary>
    public long Bytes { get; internal init; }

    /// <summary>The length of the key.</summary>
    public int KeyBytes { get; internal init; }

    internal KeyPlace Place { get; init; }

    internal uint Use { get; init; }
}
