namespace Holdfast.Api;

/// <summary>Which keys make room when memory is full. Nodes tell each other the numbers: never change or reuse one.</summary>
public enum EvictionPolicy : byte
{
    /// <summary>None: writes are refused.</summary>
    NoEviction = 0,

    /// <summary>The least recently used.</summary>
    AllKeysLru = 1,

    /// <summary>The least frequently used.</summary>
    AllKeysLfu = 2,

    /// <summary>Any.</summary>
    AllKeysRandom = 3,

    /// <summary>The least recently used of those that expire.</summary>
    VolatileLru = 4,

    /// <summary>The least frequently used of those that expire.</summary>
    VolatileLfu = 5,

    /// <summary>Any of those that expire.</summary>
    VolatileRandom = 6,

    /// <summary>Those that expire first.</summary>
    VolatileTtl = 7,

    /// <summary>The least recently modified.</summary>
    AllKeysLrm = 8,

    /// <summary>The least recently modified of those that expire.</summary>
    VolatileLrm = 9,
}

/// <summary>The names that Redis has for policies, and what the policies have in common.</summary>
public static class EvictionPolicies
{
    /// <summary>All names, in the order of the policies' numbers.</summary>
    public static IReadOnlyList<string> Names { get; } =
    [
        "noeviction", "allkeys-lru", "allkeys-lfu", "allkeys-random", "volatile-lru", "volatile-lfu", "volatile-random", "volatile-ttl",
        "allkeys-lrm", "volatile-lrm",
    ];

    /// <summary>What Redis calls it.</summary>
    public static string Name(this EvictionPolicy policy) => Names[(int)policy];

    /// <summary>Reads a name in any letter case.</summary>
    public static bool TryParse(string text, out EvictionPolicy policy)
    {
        int number = Names.ToList().FindIndex(name => name.Equals(text, StringComparison.OrdinalIgnoreCase));
        policy = OfNumber((uint)number);
        return number >= 0;
    }

    /// <summary>The policy of a number. One that only a newer version knows allows nothing.</summary>
    public static EvictionPolicy OfNumber(uint number) => number < Names.Count ? (EvictionPolicy)number : EvictionPolicy.NoEviction;

    /// <summary>Whether it evicts only keys that have a deadline.</summary>
    public static bool IsVolatile(this EvictionPolicy policy) =>
        policy is (>= EvictionPolicy.VolatileLru and <= EvictionPolicy.VolatileTtl) or EvictionPolicy.VolatileLrm;

    /// <summary>Whether it goes by how often keys are used.</summary>
    public static bool IsByFrequency(this EvictionPolicy policy) => policy is EvictionPolicy.AllKeysLfu or EvictionPolicy.VolatileLfu;

    /// <summary>Whether it goes by when keys were last modified.</summary>
    public static bool IsByChange(this EvictionPolicy policy) => policy is EvictionPolicy.AllKeysLrm or EvictionPolicy.VolatileLrm;

    /// <summary>A policy, narrowed to the keys that another one allows to be evicted.</summary>
    public static EvictionPolicy Within(this EvictionPolicy policy, EvictionPolicy other) => policy switch
    {
        _ when other == EvictionPolicy.NoEviction => other,
        EvictionPolicy.AllKeysLru when other.IsVolatile() => EvictionPolicy.VolatileLru,
        EvictionPolicy.AllKeysLfu when other.IsVolatile() => EvictionPolicy.VolatileLfu,
        EvictionPolicy.AllKeysRandom when other.IsVolatile() => EvictionPolicy.VolatileRandom,
        EvictionPolicy.AllKeysLrm when other.IsVolatile() => EvictionPolicy.VolatileLrm,
        _ => policy,
    };
}
