namespace Holdfast.Lua;

internal sealed partial class LuaThread
{
    /// <summary>The line of the innermost function of Lua, or 0 if there is none.</summary>
    internal int CurrentLine
    {
        get
        {
            for (var i = _depth; i > 0; i--)
            {
                if (_frames[i].Closure is not null)
                {
                    return Line(_frames[i]);
                }
            }

            return 0;
        }
    }

    private static int Line(in Frame frame) => frame.Closure!.Prototype.Lines[Math.Max(frame.Next - 1, 0)];

    /// <summary>The place of the function some levels up, as messages begin; nothing if it is one of the host.</summary>
    internal string Where(int level)
    {
        var i = _depth - level;
        return i > 0 && _frames[i].Closure is { } closure ? $"{closure.Prototype.Chunk}:{Line(_frames[i])}: " : "";
    }

    /// <summary>An error of the code that runs: an instruction, or something within a host function.</summary>
    internal LuaException OperationError(string message) => new(Where(0) + message);

    /// <summary>What the caller calls the host function that runs, such as "rep" in <c>string.rep()</c>.</summary>
    internal OperandName? CalleeName()
    {
        ref var caller = ref _frames[_depth - 1];
        return caller.Closure?.Prototype.NameOf(caller.Next - 1, _frames[_depth].Function - caller.Base);
    }

    /// <summary>An operation that the value in a register doesn't have.</summary>
    private LuaException TypeError(int register, string operation)
    {
        ref var frame = ref _frames[_depth];
        return TypeError(_stack[register], register - frame.Base, operation);
    }

    private LuaException TypeError(in LuaValue value, int operand, string operation)
    {
        ref var frame = ref _frames[_depth];
        var name = operand >= 0 ? frame.Closure?.Prototype.NameOf(frame.Next - 1, operand) : null;
        return OperationError(name is { } n
            ? $"attempt to {operation} {n.Kind} '{n.Name}' (a {value.TypeName} value)"
            : $"attempt to {operation} a {value.TypeName} value");
    }
}
