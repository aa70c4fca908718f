using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>What a key holds. The numbers are on the wire and in snapshots: never change or reuse one, and none is above 31.</summary>
public enum KeyType : byte
{
    /// <summary>Bytes.</summary>
    String = 0,

    /// <summary>Elements in an order that clients decide.</summary>
    List = 1,

    /// <summary>Members, each once.</summary>
    Set = 2,

    /// <summary>Members, each once, in the order of their scores.</summary>
    SortedSet = 3,

    /// <summary>Fields, each with a value.</summary>
    Hash = 4,

    /// <summary>Entries in the order of their IDs, and the groups that consume them.</summary>
    Stream = 5,

    /// <summary>An etcd keyspace: keys with their history, and leases.</summary>
    Space = 6,

    /// <summary>A JSON document.</summary>
    Json = 7,
}

/// <summary>The names of types.</summary>
public static class KeyTypeNames
{
    /// <summary>The name that Redis gives it, and all front ends.</summary>
    public static string Name(this KeyType type) => type switch
    {
        KeyType.String => "string",
        KeyType.List => "list",
        KeyType.Set => "set",
        KeyType.SortedSet => "zset",
        KeyType.Hash => "hash",
        KeyType.Stream => "stream",
        KeyType.Space => "etcd",
        KeyType.Json => "ReJSON-RL",
        _ => throw Invariant.Unreachable("every type has a name"),
    };

    /// <summary>The type of a name, in any letter case; null when there is none.</summary>
    public static KeyType? Find(string name)
    {
        foreach (KeyType type in Enum.GetValues<KeyType>())
        {
            if (string.Equals(type.Name(), name, StringComparison.OrdinalIgnoreCase))
            {
                return type;
            }
        }

        return null;
    }
}
