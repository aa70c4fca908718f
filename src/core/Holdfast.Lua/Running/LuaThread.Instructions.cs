using System.Runtime.CompilerServices;

namespace Holdfast.Lua;

/// <summary>The longer instructions.</summary>
internal sealed partial class LuaThread
{
    private void SetList(LuaTable table, int first, int count, int stored)
    {
        count = count >= 0 ? count : _top - first;
        State.Work(count / 8);
        table.GrowArray(stored + count);
        for (var n = 1; n <= count; n++)
        {
            table.Slot(new LuaValue((double)(stored + n))) = _stack[first + n - 1];
        }
    }

    private LuaValue NewClosure(LuaClosure outer, int index, ref LuaValue registers)
    {
        var prototype = outer.Prototype.Functions[index];
        var sources = prototype.Upvalues;
        State.Allocate(64 + (8 * sources.Length));
        var boxes = sources.Length == 0 ? [] : new Box[sources.Length];
        for (var i = 0; i < boxes.Length; i++)
        {
            boxes[i] = sources[i] >= 0 ? Unsafe.As<Box>(Unsafe.Add(ref registers, sources[i]).Ref!) : outer.Upvalues[~sources[i]];
        }

        return new LuaValue((object)new LuaClosure(prototype, boxes) { Id = State.NewId() });
    }

    private void CopyVarargs(int target, int wanted)
    {
        ref var frame = ref _frames[_depth];
        var first = frame.Function + 1 + frame.Closure!.Prototype.Parameters;
        var count = Math.Max(frame.Base - first, 0);
        if (wanted < 0)
        {
            wanted = count;
            ReserveTo(target + count);
            _top = target + count;
        }

        var copied = Math.Min(count, wanted);
        State.Charge(copied / 2);
        Array.Copy(_stack, first, _stack, target, copied);
        Array.Clear(_stack, target + copied, wanted - copied);
    }

    /// <summary>Calls a function in the place of the current frame, which ends. Host functions return first, as they have no code.</summary>
    private void TailCall(int function)
    {
        if (_stack[function].Ref is not LuaClosure)
        {
            Begin(function, -1);
            return;
        }

        ref var frame = ref _frames[_depth];
        var (target, results) = (frame.Function, frame.Results);
        var count = _top - function;
        Array.Copy(_stack, function, _stack, target, count);
        _top = target + count;
        _depth--;
        BeginLua(Unsafe.As<LuaClosure>(_stack[target].Ref!), target, results);
    }

    private void PrepareLoop(ref LuaValue start)
    {
        ref var limit = ref Unsafe.Add(ref start, 1);
        ref var step = ref Unsafe.Add(ref start, 2);
        var from = LoopNumber(start, "initial");
        limit = new LuaValue(LoopNumber(limit, "limit"));
        step = new LuaValue(LoopNumber(step, "step"));
        start = new LuaValue(from - step.Num);
    }

    private double LoopNumber(in LuaValue value, string what) => TryNumber(value, out var number)
        ? number
        : throw OperationError(what == "initial" ? "'for' initial value must be a number" : $"'for' {what} must be a number");

    /// <summary>Puts the next values of an iterator after its three registers. False at the end.</summary>
    private bool NextElement(int iterator, int count)
    {
        ref var control = ref _stack[iterator + 2];
        if (_stack[iterator].Ref is HostClosure { Function: var function } && _stack[iterator + 1].Ref is LuaTable table)
        {
            if (ReferenceEquals(function, BaseLibrary.Next) && table.Next(ref control, out var value) is { } isThere)
            {
                _stack[iterator + 3] = control;
                _stack[iterator + 4] = value;
                Array.Clear(_stack, iterator + 5, Math.Max(count - 2, 0));
                return isThere;
            }

            if (ReferenceEquals(function, BaseLibrary.NextIndex) && control.IsNumber)
            {
                value = table.Get(control.Num + 1);
                control = new LuaValue(control.Num + 1);
                _stack[iterator + 3] = value.IsNil ? default : control;
                _stack[iterator + 4] = value;
                Array.Clear(_stack, iterator + 5, Math.Max(count - 2, 0));
                return !value.IsNil;
            }
        }

        Array.Copy(_stack, iterator, _stack, iterator + 3, 3);
        var top = _top;
        _top = iterator + 6;
        Call(iterator + 3, count);
        _top = top;
        _stack[iterator + 2] = _stack[iterator + 3];
        return !_stack[iterator + 3].IsNil;
    }
}
