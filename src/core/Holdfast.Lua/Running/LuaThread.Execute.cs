using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Holdfast.Lua;

internal sealed partial class LuaThread
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ref LuaValue Operand(ref LuaValue registers, ref LuaValue constants, int operand) =>
        ref operand >= 0 ? ref Unsafe.Add(ref registers, operand) : ref Unsafe.Add(ref constants, ~operand);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool AreNumbers(ref LuaValue registers, ref LuaValue constants, in Instruction i, out double x, out double y)
    {
        ref var left = ref Operand(ref registers, ref constants, i.B);
        ref var right = ref Operand(ref registers, ref constants, i.C);
        x = left.Num;
        y = right.Num;
        return left.IsNumber && right.IsNumber;
    }

    /// <summary>
    /// Runs the current frame, and those that it calls, until the frame at the given depth returns or the thread yields.
    /// <para>
    /// The compiler has seen to it that all operands exist, so they are read without checks. A case that needs no other code ends
    /// with <c>continue</c>. One that may have called something, so that frames and registers may have moved, ends with
    /// <c>break</c>, after which they are looked up again.
    /// </para>
    /// </summary>
    private void Execute(int last)
    {
        var state = State;
        while (true)
        {
            ref var frame = ref _frames[_depth];
            var closure = frame.Closure!;
            var bottom = frame.Base;
            ref var code = ref MemoryMarshal.GetArrayDataReference(closure.Prototype.Code);
            ref var k = ref MemoryMarshal.GetArrayDataReference(closure.Prototype.Constants);
            ref var r = ref _stack[bottom];
            var next = frame.Next;
            while (true)
            {
                if (--state.Fuel < 0)
                {
                    state.Refuel();
                }

                ref readonly var i = ref Unsafe.Add(ref code, next++);
                ref var a = ref Unsafe.Add(ref r, i.A);
                switch (i.Op)
                {
                    case OpCode.Move:
                        a = Unsafe.Add(ref r, i.B);
                        continue;
                    case OpCode.LoadConstant:
                        a = Unsafe.Add(ref k, i.C);
                        continue;
                    case OpCode.LoadNil:
                        for (var n = 0; n <= i.B; n++)
                        {
                            Unsafe.Add(ref a, n) = default;
                        }

                        continue;
                    case OpCode.GetUpvalue:
                        a = closure.Upvalues[i.B].Value;
                        continue;
                    case OpCode.SetUpvalue:
                        closure.Upvalues[i.B].Value = Operand(ref r, ref k, i.C);
                        continue;
                    case OpCode.NewBox:
                        state.Allocate(40);
                        a = new LuaValue((object)new Box(a));
                        continue;
                    case OpCode.GetBox:
                        a = Unsafe.As<Box>(Unsafe.Add(ref r, i.B).Ref!).Value;
                        continue;
                    case OpCode.SetBox:
                        Unsafe.As<Box>(a.Ref!).Value = Operand(ref r, ref k, i.C);
                        continue;
                    case OpCode.GetGlobal:
                        var global = state.Globals.Get(Unsafe.As<LuaString>(Unsafe.Add(ref k, i.C).Ref!));
                        if (!global.IsNil)
                        {
                            a = global;
                            continue;
                        }

                        frame.Next = next;
                        var missing = Index(new LuaValue(state.Globals), Unsafe.Add(ref k, i.C));
                        _stack[bottom + i.A] = missing;
                        break;
                    case OpCode.SetGlobal:
                        frame.Next = next;
                        SetIndex(new LuaValue(state.Globals), Unsafe.Add(ref k, i.C), Operand(ref r, ref k, i.B));
                        break;
                    case OpCode.GetField:
                        ref var owner = ref Unsafe.Add(ref r, i.B);
                        if (owner.Ref is LuaTable fields)
                        {
                            var field = fields.Get(Unsafe.As<LuaString>(Unsafe.Add(ref k, i.C).Ref!));
                            if (!field.IsNil || fields.Metatable is null)
                            {
                                a = field;
                                continue;
                            }
                        }

                        frame.Next = next;
                        var indexed = Index(owner, Unsafe.Add(ref k, i.C), i.B);
                        _stack[bottom + i.A] = indexed;
                        break;
                    case OpCode.GetIndex:
                        ref var list = ref Unsafe.Add(ref r, i.B);
                        ref var key = ref Operand(ref r, ref k, i.C);
                        if (list.Ref is LuaTable elements)
                        {
                            var element = key.IsNumber ? elements.Get(key.Num) : elements.Get(key);
                            if (!element.IsNil || elements.Metatable is null)
                            {
                                a = element;
                                continue;
                            }
                        }

                        frame.Next = next;
                        indexed = Index(list, key, i.B);
                        _stack[bottom + i.A] = indexed;
                        break;
                    case OpCode.SetField:
                        if (a.Ref is LuaTable { IsPlain: true } record)
                        {
                            record.Slot(Unsafe.Add(ref k, i.C)) = Operand(ref r, ref k, i.B);
                            continue;
                        }

                        frame.Next = next;
                        SetIndex(a, Unsafe.Add(ref k, i.C), Operand(ref r, ref k, i.B), i.A);
                        break;
                    case OpCode.SetIndex:
                        key = ref Operand(ref r, ref k, i.C);
                        if (a.Ref is LuaTable { IsPlain: true } array && key.IsNumber && !double.IsNaN(key.Num))
                        {
                            array.Slot(key) = Operand(ref r, ref k, i.B);
                            continue;
                        }

                        frame.Next = next;
                        SetIndex(a, key, Operand(ref r, ref k, i.B), i.A);
                        break;
                    case OpCode.NewTable:
                        a = new LuaValue(state.NewTable(i.B, i.C));
                        continue;
                    case OpCode.SetList:
                        SetList(Unsafe.As<LuaTable>(a.Ref!), bottom + i.A + 1, i.B, i.C);
                        continue;
                    case OpCode.Self:
                        var self = Unsafe.Add(ref r, i.B);
                        frame.Next = next;
                        var method = Index(self, Unsafe.Add(ref k, i.C), i.B);
                        _stack[bottom + i.A] = method;
                        _stack[bottom + i.A + 1] = self;
                        break;
                    case OpCode.Add:
                        if (AreNumbers(ref r, ref k, in i, out var x, out var y))
                        {
                            a = new LuaValue(x + y);
                            continue;
                        }

                        goto SlowArithmetic;
                    case OpCode.Subtract:
                        if (AreNumbers(ref r, ref k, in i, out x, out y))
                        {
                            a = new LuaValue(x - y);
                            continue;
                        }

                        goto SlowArithmetic;
                    case OpCode.Multiply:
                        if (AreNumbers(ref r, ref k, in i, out x, out y))
                        {
                            a = new LuaValue(x * y);
                            continue;
                        }

                        goto SlowArithmetic;
                    case OpCode.Divide:
                        if (AreNumbers(ref r, ref k, in i, out x, out y))
                        {
                            a = new LuaValue(x / y);
                            continue;
                        }

                        goto SlowArithmetic;
                    case OpCode.Modulo:
                        if (AreNumbers(ref r, ref k, in i, out x, out y))
                        {
                            a = new LuaValue(Modulo(x, y));
                            continue;
                        }

                        goto SlowArithmetic;
                    case OpCode.Power or OpCode.Negate:
                    SlowArithmetic:
                        frame.Next = next;
                        var right = i.Op == OpCode.Negate ? i.B : i.C;
                        var result = Arithmetic(i.Op, Operand(ref r, ref k, i.B), Operand(ref r, ref k, right), i.B, right);
                        _stack[bottom + i.A] = result;
                        break;
                    case OpCode.Concat:
                        frame.Next = next;
                        var joined = Concat(bottom + i.B, bottom + i.C);
                        _stack[bottom + i.A] = joined;
                        break;
                    case OpCode.Not:
                        a = new LuaValue(!Unsafe.Add(ref r, i.B).IsTrue);
                        continue;
                    case OpCode.Length:
                        frame.Next = next;
                        a = Length(Unsafe.Add(ref r, i.B), i.B);
                        continue;
                    case OpCode.Jump:
                        next += i.C;
                        continue;
                    case OpCode.Test:
                        next += a.IsTrue == (i.B != 0) ? i.C : 0;
                        continue;
                    case OpCode.Equal:
                        ref var left = ref Operand(ref r, ref k, i.B);
                        if (left.Ref is not (LuaTable or LuaString { Length: > 1024 }))
                        {
                            next += LuaValue.RawEquals(left, Operand(ref r, ref k, i.C)) == (i.A != 0) ? 0 : 1;
                            continue;
                        }

                        frame.Next = next;
                        Skip(AreEqual(left, Operand(ref r, ref k, i.C)) != (i.A != 0));
                        break;
                    case OpCode.Less:
                        if (AreNumbers(ref r, ref k, in i, out x, out y))
                        {
                            next += x < y == (i.A != 0) ? 0 : 1;
                            continue;
                        }

                        frame.Next = next;
                        Skip(IsLess(Operand(ref r, ref k, i.B), Operand(ref r, ref k, i.C)) != (i.A != 0));
                        break;
                    case OpCode.LessEqual:
                        if (AreNumbers(ref r, ref k, in i, out x, out y))
                        {
                            next += x <= y == (i.A != 0) ? 0 : 1;
                            continue;
                        }

                        frame.Next = next;
                        Skip(IsLessOrEqual(Operand(ref r, ref k, i.B), Operand(ref r, ref k, i.C)) != (i.A != 0));
                        break;
                    case OpCode.Call:
                        frame.Next = next;
                        _top = i.B >= 0 ? bottom + i.A + 1 + i.B : _top;
                        Begin(bottom + i.A, i.C);
                        if (_yielding)
                        {
                            return;
                        }

                        break;
                    case OpCode.TailCall:
                        frame.Next = next;
                        _top = i.B >= 0 ? bottom + i.A + 1 + i.B : _top;
                        TailCall(bottom + i.A);
                        if (_yielding)
                        {
                            return;
                        }

                        break;
                    case OpCode.Return:
                        Return(bottom + i.A, i.B >= 0 ? i.B : _top - bottom - i.A);
                        if (_depth < last)
                        {
                            return;
                        }

                        break;
                    case OpCode.ForPrepare:
                        frame.Next = next;
                        PrepareLoop(ref a);
                        next += i.C;
                        continue;
                    case OpCode.ForLoop:
                        var step = Unsafe.Add(ref a, 2).Num;
                        var number = a.Num + step;
                        if (step > 0 ? number <= Unsafe.Add(ref a, 1).Num : Unsafe.Add(ref a, 1).Num <= number)
                        {
                            a = new LuaValue(number);
                            Unsafe.Add(ref a, 3) = new LuaValue(number);
                            next += i.C;
                        }

                        continue;
                    case OpCode.ForEach:
                        frame.Next = next;
                        if (NextElement(bottom + i.A, i.B))
                        {
                            _frames[_depth].Next += i.C;
                        }

                        break;
                    case OpCode.Closure:
                        a = NewClosure(closure, i.C, ref r);
                        continue;
                    case OpCode.Varargs:
                        frame.Next = next;
                        CopyVarargs(bottom + i.A, i.B);
                        break;
                }

                break;
            }
        }
    }

    private void Skip(bool skip) => _frames[_depth].Next += skip ? 1 : 0;
}
