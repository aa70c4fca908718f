namespace Holdfast.Lua;

/// <summary>A script that doesn't compile. The message is Lua's own, with the place in front.</summary>
public sealed class LuaSyntaxException(string message) : Exception(message);

/// <summary>An error of Lua, which <c>pcall</c> catches. Host functions throw it with the value that the script is to get.</summary>
public sealed class LuaException(LuaValue value) : Exception
{
    public LuaException(string message)
        : this(new LuaValue(LuaString.From(message)))
    {
    }

    /// <summary>What the script raised: mostly a string with the place in front, or a table.</summary>
    public LuaValue Value { get; } = value;

    /// <summary>The line that the script was at, or 0 if none is known.</summary>
    public int Line { get; internal set; }

    public override string Message => Value.ToString();
}

public enum LuaLimit
{
    Steps,
    Memory,
    Stopped,
}

/// <summary>A script that went past one of its bounds, or was told to stop. It can't catch that.</summary>
public sealed class LuaLimitException(LuaLimit limit) : Exception(limit switch
{
    LuaLimit.Steps => "the script exceeded its step limit",
    LuaLimit.Memory => "the script exceeded its memory limit",
    _ => "the script was stopped",
})
{
    public LuaLimit Limit { get; } = limit;
}
