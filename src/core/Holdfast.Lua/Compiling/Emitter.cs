namespace Holdfast.Lua;

/// <summary>The instructions, constants and registers of a function that is being compiled.</summary>
internal sealed class Emitter(string chunk)
{
    private const int MaxRegisters = 250;

    private static readonly LuaString Unnamed = LuaString.From("?");

    private readonly List<Instruction> _code = [];
    private readonly List<int> _lines = [];
    private readonly List<OperandName> _names = [];
    private readonly List<LuaValue> _constants = [];
    private readonly Dictionary<(object?, double), int> _known = [];
    private readonly List<Prototype> _functions = [];
    private int _size = 2;

    internal string Chunk => chunk;

    /// <summary>The first register that isn't in use.</summary>
    internal int Free { get; set; }

    /// <summary>The place of the next instruction.</summary>
    internal int Here => _code.Count;

    internal int Allocate(int count, int line)
    {
        var first = Free;
        Free += count;
        if (Free > MaxRegisters)
        {
            throw new LuaSyntaxException($"{chunk}:{line}: function or expression too complex");
        }

        _size = Math.Max(_size, Free + 2);
        return first;
    }

    internal int Emit(OpCode op, int a, int b, int c, int line)
    {
        _code.Add(new Instruction(op, a, b, c));
        _lines.Add(line);
        return _code.Count - 1;
    }

    /// <summary>Names an operand of the next instruction.</summary>
    internal void Name(int operand, Expression e)
    {
        var (kind, name) = e switch
        {
            LocalRead local => ("local", local.Variable.Name),
            UpvalueRead upvalue => ("upvalue", upvalue.Name),
            GlobalRead global => ("global", global.Name),
            IndexExpression { Key: Constant { Value.Ref: LuaString key } } => ("field", key),
            IndexExpression => ("field", null),
            _ => ("", null),
        };
        if (kind.Length > 0)
        {
            Name(operand, kind, name);
        }
    }

    internal void Name(int operand, string kind, LuaString? name) =>
        _names.Add(new OperandName(_code.Count, operand, kind, name ?? Unnamed));

    internal int Constant(in LuaValue value)
    {
        // In Lua 5.1, -0 is the constant 0 where a function has both.
        var key = (value.Ref, value.Num);
        if (!_known.TryGetValue(key, out var index))
        {
            index = _constants.Count;
            _constants.Add(value);
            _known.Add(key, index);
        }

        return index;
    }

    internal int Function(Prototype function)
    {
        _functions.Add(function);
        return _functions.Count - 1;
    }

    /// <summary>Lets a jump lead to a place.</summary>
    internal void Patch(int jump, int target)
    {
        var i = _code[jump];
        _code[jump] = new Instruction(i.Op, i.A, i.B, target - jump - 1);
    }

    internal void PatchHere(List<int> jumps)
    {
        foreach (var jump in jumps)
        {
            Patch(jump, Here);
        }
    }

    internal Prototype Build(FunctionBody body, int[] upvalues) => new()
    {
        Code = [.. _code],
        Lines = [.. _lines],
        Names = [.. _names],
        Constants = [.. _constants],
        Functions = [.. _functions],
        Upvalues = upvalues,
        Chunk = chunk,
        Parameters = body.Parameters.Count,
        IsVararg = body.IsVararg,
        StackSize = _size,
    };
}
