using Holdfast.Api;
using Holdfast.Lua;

namespace Holdfast.Resp.Scripts;

/// <summary>A script that the node knows, or a function of a library.</summary>
/// <param name="Name">The SHA-1 of a script's text, in hexadecimal digits; a function's name.</param>
/// <param name="Code">What runs: of a function, its whole library.</param>
/// <param name="Flags">What it says of itself.</param>
/// <param name="IsFunction">Whether it is a function.</param>
internal sealed record StoredScript(string Name, LuaScript Code, ScriptFlags Flags, bool IsFunction = false)
{
    /// <summary>The text of a script, for a leader that doesn't know it; empty for a function.</summary>
    public ReadOnlyMemory<byte> Source { get; init; }

    /// <summary>Which of its writes are admitted while memory is full.</summary>
    public FullMemoryRule FullMemoryRule =>
        (Flags & ScriptFlags.AllowOom) != ScriptFlags.None ? FullMemoryRule.AllowsGrowth
        : IsFunction || (Flags & ScriptFlags.Declared) != ScriptFlags.None ? FullMemoryRule.RefusesGrowth
        : FullMemoryRule.JudgesFirstWrite;

    /// <summary>What errors call its text.</summary>
    public string ChunkName => IsFunction ? FunctionChunk : ScriptChunk;

    /// <summary>What errors call the text of a script.</summary>
    public const string ScriptChunk = "user_script";

    /// <summary>What errors call the text of a library.</summary>
    public const string FunctionChunk = "user_function";

    /// <summary>Why it can't be called so; empty when it can.</summary>
    /// <param name="isReadOnlyCall">Whether the caller lets it write nothing.</param>
    /// <param name="isClusterClient">Whether the caller knows where keys lie.</param>
    public string FindRefusal(bool isReadOnlyCall, bool isClusterClient) =>
        isClusterClient && (Flags & ScriptFlags.NoCluster) != ScriptFlags.None ? "ERR Can not run script on cluster, 'no-cluster' flag is set."
        : isReadOnlyCall && (Flags & (ScriptFlags.Declared | ScriptFlags.NoWrites)) == ScriptFlags.Declared ? "ERR Can not execute a script with write flag using *_ro command."
        : "";
}
