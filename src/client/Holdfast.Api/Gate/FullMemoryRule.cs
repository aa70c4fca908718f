namespace Holdfast.Api;

/// <summary>Whether an <see cref="IKeyProgram"/> may run commands that add data while memory is full.</summary>
public enum FullMemoryRule : byte
{
    /// <summary>It may not, like any client.</summary>
    RefusesGrowth,

    /// <summary>It may, unless its first write is such a command. Redis uses this rule for scripts that declare no flags.</summary>
    JudgesFirstWrite,

    /// <summary>It may, like a script with the flag <c>allow-oom</c>.</summary>
    AllowsGrowth,
}
