namespace Holdfast.Resp.Scripts;

/// <summary>What a script or function says of itself, in the order in which Redis tells it.</summary>
[Flags]
internal enum ScriptFlags : byte
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>It writes nothing.</summary>
    NoWrites = 1 << 0,

    /// <summary>It may run when memory is short.</summary>
    AllowOom = 1 << 1,

    /// <summary>It may run at a replica that is behind.</summary>
    AllowStale = 1 << 2,

    /// <summary>It doesn't run for clients that know where keys lie.</summary>
    NoCluster = 1 << 3,

    /// <summary>It may use keys of several slots, as all may here.</summary>
    AllowCrossSlotKeys = 1 << 4,

    /// <summary>It says what it is: else it is taken for an old script, which may be called in any way.</summary>
    Declared = 1 << 7,
}

/// <summary>The flags as scripts write them.</summary>
internal static class ScriptFlagNames
{
    private static readonly (string Name, ScriptFlags Flag)[] All =
    [
        ("no-writes", ScriptFlags.NoWrites), ("allow-oom", ScriptFlags.AllowOom), ("allow-stale", ScriptFlags.AllowStale), ("no-cluster", ScriptFlags.NoCluster),
        ("allow-cross-slot-keys", ScriptFlags.AllowCrossSlotKeys),
    ];

    /// <summary>A flag by its name, in any letter case; none when there is none of that name.</summary>
    public static ScriptFlags Find(string name) => Array.Find(All, flag => flag.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Flag;

    /// <summary>The names of flags.</summary>
    public static IReadOnlyList<string> Of(ScriptFlags flags) => [.. All.Where(flag => (flags & flag.Flag) != ScriptFlags.None).Select(flag => flag.Name)];
}
