namespace Holdfast.Lua;

/// <summary>Compiles the statements of a function. Expressions are in the other half.</summary>
internal sealed partial class FunctionCompiler
{
    // The compiler recurses, and left-leaning chains such as 1+1+1+... nest without the parser's limit.
    private const int MaxDepth = 1000;

    private readonly Emitter _out;
    private readonly Stack<List<int>> _breaks = [];
    private int _depth;

    private FunctionCompiler(string chunk, int depth)
    {
        _out = new Emitter(chunk);
        _depth = depth;
    }

    internal static Prototype Compile(FunctionBody body, string chunk) => Compile(body, chunk, 0);

    private static Prototype Compile(FunctionBody body, string chunk, int depth)
    {
        var compiler = new FunctionCompiler(chunk, depth);
        foreach (var parameter in body.Parameters)
        {
            compiler.Declare(parameter, compiler.Allocate(body.Line), body.Line);
        }

        compiler.Statements(body.Statements);
        compiler._out.Emit(OpCode.Return, 0, 0, 0, body.LastLine);
        var upvalues = body.Upvalues.Select(u => u.Local is { } local ? local.Register : ~u.Outer);
        return compiler._out.Build(body, [.. upvalues]);
    }

    private int Allocate(int line) => _out.Allocate(1, line);

    /// <summary>Gives a variable the register that holds its first value.</summary>
    private void Declare(Variable variable, int register, int line)
    {
        variable.Register = register;
        if (variable.IsCaptured)
        {
            _out.Emit(OpCode.NewBox, register, 0, 0, line);
        }
    }

    private void Enter(int line)
    {
        if (++_depth > MaxDepth)
        {
            throw new LuaSyntaxException($"{_out.Chunk}:{line}: chunk has too many syntax levels");
        }
    }

    private void Scoped(List<Statement> statements)
    {
        var free = _out.Free;
        Statements(statements);
        _out.Free = free;
    }

    private void Statements(List<Statement> statements)
    {
        foreach (var statement in statements)
        {
            Enter(statement.Line);
            Statement(statement);
            _depth--;
        }
    }

    private void Statement(Statement statement)
    {
        var free = _out.Free;
        switch (statement)
        {
            case LocalStatement s:
                Values(s.Values, s.Variables.Count, s.Line);
                for (var i = 0; i < s.Variables.Count; i++)
                {
                    Declare(s.Variables[i], free + i, s.Line);
                }

                return;
            case LocalFunction s:
                LocalFunction(s);
                return;
            case Assignment { Targets.Count: 1, Values.Count: 1 } s:
                Assign(s.Targets[0], s.Values[0], s.Line);
                break;
            case Assignment s:
                AssignMany(s);
                break;
            case CallStatement s:
                Call(s.Call, 0);
                break;
            case Block s:
                Scoped(s.Statements);
                break;
            case While s:
                Loop(s);
                break;
            case Repeat s:
                Loop(s);
                break;
            case If s:
                Choose(s);
                break;
            case NumericFor s:
                Loop(s);
                break;
            case GenericFor s:
                Loop(s);
                break;
            case Return s:
                Return(s);
                break;
            case BreakStatement s:
                _breaks.Peek().Add(_out.Emit(OpCode.Jump, 0, 0, 0, s.Line));
                break;
        }

        _out.Free = free;
    }

    private void LocalFunction(LocalFunction s)
    {
        var register = Allocate(s.Line);
        if (!s.Variable.IsCaptured)
        {
            s.Variable.Register = register;
            To(s.Function, register);
            return;
        }

        // The box comes first, since the function may refer to itself.
        _out.Emit(OpCode.LoadNil, register, 0, 0, s.Line);
        Declare(s.Variable, register, s.Line);
        var function = Allocate(s.Line);
        To(s.Function, function);
        _out.Emit(OpCode.SetBox, register, 0, function, s.Line);
        _out.Free = register + 1;
    }

    private void Return(Return s)
    {
        if (s.Values is [CallExpression call])
        {
            var first = Call(call, -1, OpCode.TailCall);
            _out.Emit(OpCode.Return, first, -1, 0, s.Line);
        }
        else if (s.Values is [LocalRead { Variable.IsCaptured: false } local])
        {
            _out.Emit(OpCode.Return, local.Variable.Register, 1, 0, s.Line);
        }
        else
        {
            var first = _out.Free;
            var isOpen = OpenValues(s.Values);
            _out.Emit(OpCode.Return, first, isOpen ? -1 : s.Values.Count, 0, s.Line);
        }
    }

    private void Choose(If s)
    {
        var ends = new List<int>();
        for (var i = 0; i < s.Branches.Count; i++)
        {
            var (condition, body) = s.Branches[i];
            var next = new List<int>();
            Branch(condition, when: false, next);
            Scoped(body);
            if (i + 1 < s.Branches.Count || s.Else is not null)
            {
                ends.Add(_out.Emit(OpCode.Jump, 0, 0, 0, s.Line));
            }

            _out.PatchHere(next);
        }

        if (s.Else is not null)
        {
            Scoped(s.Else);
        }

        _out.PatchHere(ends);
    }

    private void LoopBody(List<Statement> body)
    {
        _breaks.Push([]);
        Scoped(body);
    }

    private void EndLoop() => _out.PatchHere(_breaks.Pop());

    private void Loop(While s)
    {
        var start = _out.Here;
        var exits = new List<int>();
        Branch(s.Condition, when: false, exits);
        LoopBody(s.Body);
        _out.Patch(_out.Emit(OpCode.Jump, 0, 0, 0, s.Line), start);
        _out.PatchHere(exits);
        EndLoop();
    }

    private void Loop(Repeat s)
    {
        var start = _out.Here;
        _breaks.Push([]);
        Statements(s.Body);
        var again = new List<int>();
        Branch(s.Condition, when: false, again);
        again.ForEach(jump => _out.Patch(jump, start));
        EndLoop();
    }

    private void Loop(NumericFor s)
    {
        var first = _out.Free;
        To(s.From, Allocate(s.Line));
        To(s.To, Allocate(s.Line));
        To(s.Step ?? new Constant(new LuaValue(1.0), s.Line), Allocate(s.Line));
        var prepare = _out.Emit(OpCode.ForPrepare, first, 0, 0, s.Line);
        Declare(s.Variable, Allocate(s.Line), s.Line);
        LoopBody(s.Body);
        _out.Patch(prepare, _out.Here);
        _out.Patch(_out.Emit(OpCode.ForLoop, first, 0, 0, s.Line), prepare + 1);
        EndLoop();
    }

    private void Loop(GenericFor s)
    {
        var first = _out.Free;
        Values(s.Values, 3, s.Line);
        var prepare = _out.Emit(OpCode.Jump, 0, 0, 0, s.Line);
        var variables = _out.Allocate(Math.Max(s.Variables.Count, 3), s.Line);
        for (var i = 0; i < s.Variables.Count; i++)
        {
            Declare(s.Variables[i], variables + i, s.Line);
        }

        LoopBody(s.Body);
        _out.Patch(prepare, _out.Here);
        _out.Patch(_out.Emit(OpCode.ForEach, first, s.Variables.Count, 0, s.Line), prepare + 1);
        EndLoop();
    }

    private void Assign(Expression target, Expression value, int line)
    {
        switch (target)
        {
            case LocalRead { Variable.IsCaptured: false } local:
                var register = local.Variable.Register;
                if (value is Constant or LocalRead or UpvalueRead or GlobalRead or IndexExpression or UnaryExpression or BinaryExpression)
                {
                    To(value, register);
                    break;
                }

                // These write their register before they have read all of their operands, which may include the variable.
                var result = Allocate(value.Line);
                To(value, result);
                _out.Emit(OpCode.Move, register, result, 0, value.Line);
                break;
            case IndexExpression index:
                var (table, key) = Operands(index.Table, index.Key);
                Store(index, table, key, Operand(value), line);
                break;
            default:
                Store(target, 0, 0, Operand(value), line);
                break;
        }
    }

    private void AssignMany(Assignment s)
    {
        // Tables and keys are read before anything is assigned, also those in variables that are targets themselves.
        var places = new (int Table, int Key)[s.Targets.Count];
        for (var i = 0; i < places.Length; i++)
        {
            if (s.Targets[i] is IndexExpression index)
            {
                var table = Allocate(s.Line);
                To(index.Table, table);
                if (index.Key is Constant)
                {
                    places[i] = (table, Operand(index.Key));
                    continue;
                }

                places[i] = (table, Allocate(s.Line));
                To(index.Key, places[i].Key);
            }
        }

        var first = _out.Free;
        Values(s.Values, places.Length, s.Line);
        for (var i = places.Length - 1; i >= 0; i--)
        {
            Store(s.Targets[i], places[i].Table, places[i].Key, first + i, s.Line);
        }
    }

    private void Store(Expression target, int table, int key, int value, int line)
    {
        switch (target)
        {
            case LocalRead { Variable: { IsCaptured: true } box }:
                _out.Emit(OpCode.SetBox, box.Register, 0, value, line);
                break;
            case LocalRead local:
                _out.Emit(OpCode.Move, local.Variable.Register, value, 0, line);
                break;
            case UpvalueRead upvalue:
                _out.Emit(OpCode.SetUpvalue, 0, upvalue.Index, value, line);
                break;
            case GlobalRead global:
                _out.Emit(OpCode.SetGlobal, 0, value, _out.Constant(new LuaValue(global.Name)), line);
                break;
            case IndexExpression index:
                _out.Name(table, index.Table);
                var isField = index.Key is Constant { Value.Ref: LuaString } && key < 0;
                _out.Emit(isField ? OpCode.SetField : OpCode.SetIndex, table, value, isField ? ~key : key, line);
                break;
        }
    }
}
