using System.Text;

namespace Holdfast.Lua.Tests.Running;

/// <summary>Runs source text in a state of its own.</summary>
internal static class Script
{
    internal static readonly LuaLimits Plenty = new(Steps: 50_000_000, MemoryBytes: 64 << 20);

    internal static LuaScript Compile(string source) => LuaScript.Compile(Encoding.UTF8.GetBytes(source), "user_script");

    internal static LuaValue Run(string source, LuaLimits? limits = null) => new LuaState().Run(Compile(source), limits ?? Plenty);

    internal static string Text(this LuaValue value) => Encoding.UTF8.GetString(value.Bytes);
}
