namespace Holdfast.Lua;

internal sealed partial class FunctionCompiler
{
    /// <summary>Puts a list of values into new registers, as many as are wanted.</summary>
    private void Values(List<Expression> values, int wanted, int line)
    {
        var first = _out.Free;
        for (var i = 0; i < values.Count; i++)
        {
            if (i == values.Count - 1 && wanted > i && values[i] is CallExpression or Varargs)
            {
                Open(values[i], wanted - i);
                _out.Free = first;
                _out.Allocate(wanted, line);
                return;
            }

            To(values[i], Allocate(line));
        }

        if (wanted > values.Count)
        {
            var missing = _out.Allocate(wanted - values.Count, line);
            _out.Emit(OpCode.LoadNil, missing, wanted - values.Count - 1, 0, line);
        }

        _out.Free = first + wanted;
    }

    /// <summary>Puts a list of values into new registers. True if the last one gives any number of them, up to the top.</summary>
    private bool OpenValues(List<Expression> values)
    {
        for (var i = 0; i < values.Count; i++)
        {
            if (i == values.Count - 1 && values[i] is CallExpression or Varargs)
            {
                Open(values[i], -1);
                return true;
            }

            To(values[i], Allocate(values[i].Line));
        }

        return false;
    }

    /// <summary>Puts the values of a call or of <c>...</c> into the first free registers.</summary>
    private void Open(Expression e, int wanted)
    {
        if (e is CallExpression call)
        {
            Call(call, wanted);
            return;
        }

        var free = _out.Free;
        _out.Allocate(Math.Max(wanted, 1), e.Line);
        _out.Emit(OpCode.Varargs, free, wanted, 0, e.Line);
        _out.Free = free;
    }

    /// <summary>Calls, and leaves the results in the first free registers. Gives the first one.</summary>
    private int Call(CallExpression e, int results, OpCode op = OpCode.Call)
    {
        Enter(e.Line);
        var function = Allocate(e.Line);
        if (e.Method is { } method)
        {
            var self = Register(e.Function);
            _out.Free = function + 1;
            Allocate(e.Line);
            _out.Name(self, e.Function);
            _out.Emit(OpCode.Self, function, self, _out.Constant(new LuaValue(method)), e.Line);
        }
        else
        {
            To(e.Function, function);
        }

        var isOpen = OpenValues(e.Arguments);
        var count = e.Arguments.Count + (e.Method is null ? 0 : 1);
        if (e.Method is not null)
        {
            _out.Name(function, "method", e.Method);
        }
        else
        {
            _out.Name(function, e.Function);
        }

        _out.Emit(op, function, isOpen ? -1 : count, results, e.Line);
        _out.Free = function;
        if (results > 0)
        {
            _out.Allocate(results, e.Line);
            _out.Free = function;
        }

        _depth--;
        return function;
    }

    /// <summary>A register that holds the value: the variable's own, or a new one.</summary>
    private int Register(Expression e)
    {
        if (e is LocalRead { Variable.IsCaptured: false } local)
        {
            return local.Variable.Register;
        }

        var register = Allocate(e.Line);
        To(e, register);
        return register;
    }

    /// <summary>A register that holds the value, or a constant as a negative number.</summary>
    private int Operand(Expression e)
    {
        if (e is Constant constant && _out.Constant(constant.Value) is <= short.MaxValue and var index)
        {
            return ~index;
        }

        return Register(e);
    }

    /// <summary>Two operands. A variable on the left is read last, so that it shows what a call on the right made of it.</summary>
    private (int Left, int Right) Operands(Expression left, Expression right)
    {
        if (left is not LocalRead { Variable.IsCaptured: true })
        {
            return (Operand(left), Operand(right));
        }

        var register = Allocate(left.Line);
        var other = Operand(right);
        To(left, register);
        return (register, other);
    }

    /// <summary>
    /// Puts the value into a register. It is a new one at the top, which may be written early, or that of a variable; then the
    /// expression is of a kind that writes its result last.
    /// </summary>
    private void To(Expression e, int target)
    {
        Enter(e.Line);
        var free = _out.Free;
        switch (e)
        {
            case Constant { Value.IsNil: true }:
                _out.Emit(OpCode.LoadNil, target, 0, 0, e.Line);
                break;
            case Constant constant:
                _out.Emit(OpCode.LoadConstant, target, 0, _out.Constant(constant.Value), e.Line);
                break;
            case LocalRead { Variable: var variable }:
                if (variable.IsCaptured || variable.Register != target)
                {
                    _out.Emit(variable.IsCaptured ? OpCode.GetBox : OpCode.Move, target, variable.Register, 0, e.Line);
                }

                break;
            case UpvalueRead upvalue:
                _out.Emit(OpCode.GetUpvalue, target, upvalue.Index, 0, e.Line);
                break;
            case GlobalRead global:
                _out.Emit(OpCode.GetGlobal, target, 0, _out.Constant(new LuaValue(global.Name)), e.Line);
                break;
            case IndexExpression index:
                Index(index, target);
                break;
            case Parenthesized { Inner: var inner }:
                To(inner, target);
                break;
            case FunctionExpression function:
                var compiled = Compile(function.Body, _out.Chunk, _depth);
                _out.Emit(OpCode.Closure, target, 0, _out.Function(compiled), e.Line);
                break;
            case CallExpression or Varargs:
                _out.Free = target;
                Open(e, 1);
                break;
            case BinaryExpression { Operator: OpCode.Concat } concat:
                Concat(concat, target);
                break;
            case BinaryExpression binary:
                var (left, right) = Operands(binary.Left, binary.Right);
                _out.Name(left, binary.Left);
                _out.Name(right, binary.Right);
                _out.Emit(binary.Operator, target, left, right, e.Line);
                break;
            case UnaryExpression unary:
                var operand = Register(unary.Operand);
                _out.Name(operand, unary.Operand);
                _out.Emit(unary.Operator, target, operand, 0, e.Line);
                break;
            case CompareExpression:
                Compare(e, target);
                break;
            case AndExpression and:
                Either(and.Left, and.Right, target, stopWhen: false);
                break;
            case OrExpression or:
                Either(or.Left, or.Right, target, stopWhen: true);
                break;
            case TableExpression table:
                Table(table, target);
                break;
        }

        _out.Free = free;
        _depth--;
    }

    private void Index(IndexExpression e, int target)
    {
        if (e.Key is Constant { Value.Ref: LuaString } name)
        {
            var owner = Register(e.Table);
            _out.Name(owner, e.Table);
            _out.Emit(OpCode.GetField, target, owner, _out.Constant(name.Value), e.Line);
            return;
        }

        var (table, key) = Operands(e.Table, e.Key);
        _out.Name(table, e.Table);
        _out.Emit(OpCode.GetIndex, target, table, key, e.Line);
    }

    private void Concat(BinaryExpression e, int target)
    {
        var first = _out.Free;
        var operands = new List<Expression>();
        Expression rest = e;
        while (rest is BinaryExpression { Operator: OpCode.Concat } more)
        {
            operands.Add(more.Left);
            rest = more.Right;
        }

        operands.Add(rest);
        foreach (var operand in operands)
        {
            To(operand, Allocate(operand.Line));
        }

        for (var i = 0; i < operands.Count; i++)
        {
            _out.Name(first + i, operands[i]);
        }

        _out.Emit(OpCode.Concat, target, first, first + operands.Count - 1, e.Line);
    }

    private void Either(Expression left, Expression right, int target, bool stopWhen)
    {
        To(left, target);
        var end = _out.Emit(OpCode.Test, target, stopWhen ? 1 : 0, 0, left.Line);
        To(right, target);
        _out.Patch(end, _out.Here);
    }

    private void Compare(Expression e, int target)
    {
        var whenTrue = new List<int>();
        Branch(e, when: true, whenTrue);
        _out.Emit(OpCode.LoadConstant, target, 0, _out.Constant(new LuaValue(false)), e.Line);
        var end = _out.Emit(OpCode.Jump, 0, 0, 0, e.Line);
        _out.PatchHere(whenTrue);
        _out.Emit(OpCode.LoadConstant, target, 0, _out.Constant(new LuaValue(true)), e.Line);
        _out.Patch(end, _out.Here);
    }

    /// <summary>Jumps if the expression is as true as wanted, and goes on otherwise.</summary>
    private void Branch(Expression e, bool when, List<int> jumps)
    {
        Enter(e.Line);
        var free = _out.Free;
        switch (e)
        {
            case Constant constant:
                if (constant.Value.IsTrue == when)
                {
                    jumps.Add(_out.Emit(OpCode.Jump, 0, 0, 0, e.Line));
                }

                break;
            case UnaryExpression { Operator: OpCode.Not } not:
                Branch(not.Operand, !when, jumps);
                break;
            case Parenthesized { Inner: var inner }:
                Branch(inner, when, jumps);
                break;
            case AndExpression and:
                BranchBoth(and.Left, and.Right, stopWhen: false, when, jumps);
                break;
            case OrExpression or:
                BranchBoth(or.Left, or.Right, stopWhen: true, when, jumps);
                break;
            case CompareExpression compare:
                BranchIf(compare, when, jumps);
                break;
            default:
                var register = Register(e);
                jumps.Add(_out.Emit(OpCode.Test, register, when ? 1 : 0, 0, e.Line));
                break;
        }

        _out.Free = free;
        _depth--;
    }

    private void BranchBoth(Expression left, Expression right, bool stopWhen, bool when, List<int> jumps)
    {
        if (when == stopWhen)
        {
            Branch(left, when, jumps);
            Branch(right, when, jumps);
            return;
        }

        var skip = new List<int>();
        Branch(left, stopWhen, skip);
        Branch(right, when, jumps);
        _out.PatchHere(skip);
    }

    private void BranchIf(CompareExpression e, bool when, List<int> jumps)
    {
        var (left, right) = Operands(e.Left, e.Right);
        if (e.Operator is Comparison.Greater or Comparison.GreaterEqual)
        {
            (left, right) = (right, left);
        }

        var op = e.Operator switch
        {
            Comparison.Equal or Comparison.NotEqual => OpCode.Equal,
            Comparison.Less or Comparison.Greater => OpCode.Less,
            _ => OpCode.LessEqual,
        };
        _out.Emit(op, when != (e.Operator == Comparison.NotEqual) ? 1 : 0, left, right, e.Line);
        jumps.Add(_out.Emit(OpCode.Jump, 0, 0, 0, e.Line));
    }

    private void Table(TableExpression e, int target)
    {
        const int Batch = 50;
        var elements = e.Items.Count(i => i.Key is null);
        var hasOpenEnd = e.Items is [.., (null, CallExpression or Varargs)];
        _out.Emit(OpCode.NewTable, target, Math.Min(elements - (hasOpenEnd ? 1 : 0), short.MaxValue), e.Items.Count - elements, e.Line);
        var first = _out.Free;
        var stored = 0;
        for (var i = 0; i < e.Items.Count; i++)
        {
            var (key, value) = e.Items[i];
            if (key is null && i == e.Items.Count - 1 && hasOpenEnd)
            {
                Open(value, -1);
                _out.Emit(OpCode.SetList, target, -1, stored, e.Line);
                return;
            }

            if (key is null)
            {
                To(value, Allocate(value.Line));
                if (_out.Free - first == Batch)
                {
                    Flush();
                }

                continue;
            }

            var free = _out.Free;
            var name = Operand(key);
            Store(new IndexExpression(e, key, e.Line), target, name, Operand(value), value.Line);
            _out.Free = free;
        }

        Flush();

        void Flush()
        {
            if (_out.Free > first)
            {
                _out.Emit(OpCode.SetList, target, _out.Free - first, stored, e.Line);
                stored += _out.Free - first;
                _out.Free = first;
            }
        }
    }
}
