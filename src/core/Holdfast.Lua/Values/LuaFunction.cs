namespace Holdfast.Lua;

/// <summary>A function of the host: it reads its arguments from the call and pushes its results there.</summary>
public delegate void HostFunction(LuaCall call);

internal abstract class LuaFunction
{
    internal int Id;
    internal int Seen;
}

internal sealed class HostClosure(HostFunction function, LuaValue[] held) : LuaFunction
{
    internal readonly HostFunction Function = function;

    /// <summary>The values of the script that the function keeps, which count as its memory.</summary>
    internal readonly LuaValue[] Held = held;

    internal int Size => 160 + (Held.Length * 16);
}

internal sealed class LuaClosure(Prototype prototype, Box[] upvalues) : LuaFunction
{
    internal readonly Prototype Prototype = prototype;
    internal readonly Box[] Upvalues = upvalues;
}

/// <summary>A variable that closures share. Its register refers to it.</summary>
internal sealed class Box(LuaValue value)
{
    internal LuaValue Value = value;
    internal int Seen;
}
