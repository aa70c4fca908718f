namespace Holdfast.Lua;

/// <summary>What the interpreter's fast paths leave over: metatables, strings that stand for numbers, and errors.</summary>
internal sealed partial class LuaThread
{
    private const int MaxHandlers = 100;

    internal LuaValue MetamethodOf(in LuaValue value, LuaString name) => value.Ref switch
    {
        LuaTable table => table.Metatable?.Get(name) ?? default,
        LuaString => State.StringMetatable.Get(name),
        _ => default,
    };

    internal LuaValue Index(LuaValue value, LuaValue key, int operand = -1)
    {
        for (var i = 0; i < MaxHandlers; i++)
        {
            LuaValue handler;
            if (value.Ref is LuaTable table)
            {
                var found = table.Get(key);
                handler = found.IsNil ? MetamethodOf(value, Names.Index) : default;
                if (handler.IsNil)
                {
                    return found;
                }
            }
            else
            {
                handler = MetamethodOf(value, Names.Index);
                if (handler.IsNil)
                {
                    throw TypeError(value, i == 0 ? operand : -1, "index");
                }
            }

            if (handler.Ref is LuaFunction)
            {
                return Call(handler, value, key);
            }

            value = handler;
        }

        throw OperationError("loop in gettable");
    }

    internal void SetIndex(LuaValue target, LuaValue key, LuaValue value, int operand = -1)
    {
        for (var i = 0; i < MaxHandlers; i++)
        {
            LuaValue handler;
            if (target.Ref is LuaTable table)
            {
                handler = table.IsPlain || !table.Get(key).IsNil ? default : MetamethodOf(target, Names.NewIndex);
                if (handler.IsNil)
                {
                    SetRaw(table, key, value);
                    return;
                }
            }
            else
            {
                handler = MetamethodOf(target, Names.NewIndex);
                if (handler.IsNil)
                {
                    throw TypeError(target, i == 0 ? operand : -1, "index");
                }
            }

            if (handler.Ref is LuaFunction)
            {
                var (top, first) = (_top, FrameEnd);
                ReserveTo(first + 4);
                _stack[first] = handler;
                _stack[first + 1] = target;
                _stack[first + 2] = key;
                _stack[first + 3] = value;
                _top = first + 4;
                Call(first, 0);
                _top = top;
                return;
            }

            target = handler;
        }

        throw OperationError("loop in settable");
    }

    internal void SetRaw(LuaTable table, in LuaValue key, in LuaValue value)
    {
        if (table.IsReadOnly)
        {
            throw OperationError("Attempt to modify a readonly table");
        }

        if (key.IsNil || (key.IsNumber && double.IsNaN(key.Num)))
        {
            throw OperationError(key.IsNil ? "table index is nil" : "table index is NaN");
        }

        table.Slot(key) = value;
    }

    internal bool TryNumber(in LuaValue value, out double number)
    {
        number = value.Num;
        if (value.Ref is not LuaString text)
        {
            return value.IsNumber;
        }

        State.Work(text.Length / 8);
        return NumberText.TryParse(text.Bytes, out number);
    }

    internal static double Modulo(double a, double b) => a - (Math.Floor(a / b) * b);

    private LuaValue Arithmetic(OpCode op, LuaValue a, LuaValue b, int left, int right)
    {
        if (TryNumber(a, out var x) && TryNumber(b, out var y))
        {
            return new LuaValue(op switch
            {
                OpCode.Add => x + y,
                OpCode.Subtract => x - y,
                OpCode.Multiply => x * y,
                OpCode.Divide => x / y,
                OpCode.Modulo => Modulo(x, y),
                OpCode.Power => Math.Pow(x, y),
                _ => -x,
            });
        }

        var name = op switch
        {
            OpCode.Add => Names.Add,
            OpCode.Subtract => Names.Subtract,
            OpCode.Multiply => Names.Multiply,
            OpCode.Divide => Names.Divide,
            OpCode.Modulo => Names.Modulo,
            OpCode.Power => Names.Power,
            _ => Names.Negate,
        };
        return TryBinary(name, a, b, out var result)
            ? result
            : throw (TryNumber(a, out _) ? TypeError(b, right, "perform arithmetic on") : TypeError(a, left, "perform arithmetic on"));
    }

    private bool TryBinary(LuaString name, in LuaValue a, in LuaValue b, out LuaValue result)
    {
        var handler = MetamethodOf(a, name);
        handler = handler.IsNil ? MetamethodOf(b, name) : handler;
        result = handler.IsNil ? default : Call(handler, a, b);
        return !handler.IsNil;
    }

    private LuaValue Length(in LuaValue value, int operand)
    {
        switch (value.Ref)
        {
            case LuaString s:
                return new LuaValue((double)s.Length);
            case LuaTable t:
                return new LuaValue((double)t.Length);
            default:
                throw TypeError(value, operand, "get length of");
        }
    }

    /// <summary>Joins the values of some registers, the last ones first.</summary>
    private LuaValue Concat(int first, int last)
    {
        var joined = _stack[last];
        var end = last;
        while (end > first)
        {
            // As many strings and numbers as there are in a row become one string at once.
            var start = end;
            while (IsText(joined) && start > first && IsText(_stack[start - 1]))
            {
                start--;
            }

            if (start < end)
            {
                _stack[end] = joined;
                joined = Join(_stack.AsSpan(start, end - start + 1));
                end = start;
                continue;
            }

            var left = _stack[end - 1];
            if (!TryBinary(Names.Concat, left, joined, out var result))
            {
                throw IsText(left)
                    ? TypeError(joined, end - _frames[_depth].Base, "concatenate")
                    : TypeError(left, end - 1 - _frames[_depth].Base, "concatenate");
            }

            joined = result;
            end--;
        }

        return joined;
    }

    private static bool IsText(in LuaValue value) => value.IsNumber || value.Ref is LuaString;

    private LuaValue Join(ReadOnlySpan<LuaValue> parts)
    {
        var buffer = State.Buffer.Start();
        foreach (ref readonly var part in parts)
        {
            if (part.Ref is LuaString s)
            {
                buffer.Add(s.Bytes);
            }
            else
            {
                buffer.Add(part.Num);
            }
        }

        return buffer.ToValue();
    }

    private int Compare(LuaString a, LuaString b)
    {
        State.Work(Math.Min(a.Length, b.Length) / 64);
        return a.Bytes.AsSpan().SequenceCompareTo(b.Bytes);
    }

    internal bool AreEqual(in LuaValue a, in LuaValue b)
    {
        State.Work(a.Bytes.Length / 64);
        if (LuaValue.RawEquals(a, b))
        {
            return true;
        }

        if (a.Ref is not LuaTable { Metatable: not null } || b.Ref is not LuaTable { Metatable: not null })
        {
            return false;
        }

        var handler = MetamethodOf(a, Names.Equal);
        return !handler.IsNil && LuaValue.RawEquals(handler, MetamethodOf(b, Names.Equal)) && Call(handler, a, b).IsTrue;
    }

    internal bool IsLess(in LuaValue a, in LuaValue b)
    {
        if (a.IsNumber && b.IsNumber)
        {
            return a.Num < b.Num;
        }

        if (a.Ref is LuaString s && b.Ref is LuaString t)
        {
            return Compare(s, t) < 0;
        }

        return TryOrder(Names.Less, a, b) ?? throw OrderError(a, b);
    }

    private bool IsLessOrEqual(in LuaValue a, in LuaValue b)
    {
        if (a.IsNumber && b.IsNumber)
        {
            return a.Num <= b.Num;
        }

        if (a.Ref is LuaString s && b.Ref is LuaString t)
        {
            return Compare(s, t) <= 0;
        }

        return TryOrder(Names.LessEqual, a, b) ?? !TryOrder(Names.Less, b, a) ?? throw OrderError(a, b);
    }

    private bool? TryOrder(LuaString name, in LuaValue a, in LuaValue b)
    {
        var handler = MetamethodOf(a, name);
        return a.Ref is LuaTable && !handler.IsNil && LuaValue.RawEquals(handler, MetamethodOf(b, name)) ? Call(handler, a, b).IsTrue : null;
    }

    private LuaException OrderError(in LuaValue a, in LuaValue b)
    {
        var (left, right) = (a.TypeName, b.TypeName);
        return OperationError(left == right ? $"attempt to compare two {left} values" : $"attempt to compare {left} with {right}");
    }
}
