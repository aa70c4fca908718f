namespace Holdfast.Lua;

/// <summary>A function that runs: one of Lua, or one of the host, whose closure is null.</summary>
internal struct Frame
{
    internal LuaClosure? Closure;

    /// <summary>The next instruction. It is up to date whenever other code may run or an error may rise.</summary>
    internal int Next;

    /// <summary>The register that holds the function, and gets the results.</summary>
    internal int Function;

    internal int Base;

    /// <summary>The results that the caller wants, or -1 for all.</summary>
    internal int Results;
}

/// <summary>A stack of registers and one of frames: the main thread of a run, or a coroutine.</summary>
internal sealed partial class LuaThread
{
    private const int MaxFrames = 16384;
    private const int HostRoom = 24;

    // An exception takes as long as this many instructions.
    private const int ErrorSteps = 100;

    internal readonly LuaState State;
    internal readonly int Id;
    internal int Seen;

    private LuaValue[] _stack = new LuaValue[64];
    private Frame[] _frames = new Frame[8];
    private int _depth;
    private int _top;

    internal LuaThread(LuaState state)
    {
        State = state;
        Id = state.NewId();
        state.Allocate(Size);
    }

    internal int Size => 200 + (_stack.Length * 16) + (_frames.Length * 32);

    /// <summary>Shows all values that are in use, and lets go of what calls have left above them.</summary>
    internal void ForEachValue(Action<LuaValue> look)
    {
        look(new LuaValue((object?)_resumer));
        var end = Math.Max(_top, FrameEnd);
        Array.Clear(_stack, end, _stack.Length - end);
        foreach (ref var value in _stack.AsSpan(0, end))
        {
            look(value);
        }

        for (var i = 0; i <= _depth; i++)
        {
            look(new LuaValue((object?)_frames[i].Closure));
        }
    }

    /// <summary>Forgets everything that was on the stacks. What a deep script has made large is given up.</summary>
    internal void Clear()
    {
        if (_stack.Length > 4096)
        {
            _stack = new LuaValue[64];
            _frames = new Frame[8];
        }

        Array.Clear(_stack);
        Array.Clear(_frames);
        _depth = _top = _nesting = 0;
        _yielding = false;
    }

    internal LuaValue Run(LuaValue function, params ReadOnlySpan<LuaTable> arguments)
    {
        _top = 0;
        Push(function);
        foreach (var argument in arguments)
        {
            Push(new LuaValue(argument));
        }

        Call(0, 1);
        return _stack[0];
    }

    /// <summary>The first register above those of the current frame.</summary>
    private int FrameEnd => _frames[_depth] is { Closure: { } closure } frame ? frame.Base + closure.Prototype.StackSize : _top;

    internal int Top
    {
        get => _top;
        set => _top = value;
    }

    internal ref LuaValue this[int register] => ref _stack[register];

    internal void Push(in LuaValue value)
    {
        if (_top == _stack.Length)
        {
            // The value may itself stand on the stack.
            var copy = value;
            Reserve(1);
            _stack[_top++] = copy;
            return;
        }

        _stack[_top++] = value;
    }

    /// <summary>Makes room above the top.</summary>
    internal void Reserve(int count) => ReserveTo(_top + count);

    private void ReserveTo(int size)
    {
        if (size > _stack.Length)
        {
            var length = Math.Max(size, _stack.Length * 2);
            State.Allocate(length * 16L);
            Array.Resize(ref _stack, length);
        }
    }

    private void PushFrame(LuaClosure? closure, int function, int @base, int results)
    {
        if (_depth + 1 == _frames.Length)
        {
            if (_frames.Length >= MaxFrames)
            {
                throw OperationError("stack overflow");
            }

            State.Allocate(_frames.Length * 64L);
            Array.Resize(ref _frames, _frames.Length * 2);
        }

        ref var frame = ref _frames[++_depth];
        frame.Function = function;
        frame.Base = @base;
        frame.Results = results;
        frame.Closure = closure;
        frame.Next = 0;
    }

    /// <summary>
    /// Calls the function in a register with the arguments above it, up to the top. The results take its place, and the top
    /// comes after them.
    /// </summary>
    internal void Call(int function, int results)
    {
        State.EnterHost();
        _nesting++;
        if (Begin(function, results))
        {
            Execute(_depth);
        }

        if (results >= 0)
        {
            _top = function + results;
        }

        _nesting--;
        State.HostCalls--;
    }

    /// <summary>Calls a function with values that needn't be on the stack, and gives its first result.</summary>
    internal LuaValue Call(in LuaValue function, in LuaValue a, in LuaValue b)
    {
        var (top, first) = (_top, FrameEnd);
        ReserveTo(first + 3);
        _stack[first] = function;
        _stack[first + 1] = a;
        _stack[first + 2] = b;
        _top = first + 3;
        Call(first, 1);
        _top = top;
        return _stack[first];
    }

    /// <summary>Starts a call. True if the function is one of Lua, whose frame is then ready; else all is done.</summary>
    private bool Begin(int function, int results)
    {
        var callee = _stack[function].Ref;
        if (callee is LuaClosure closure)
        {
            BeginLua(closure, function, results);
            return true;
        }

        if (callee is HostClosure host)
        {
            CallHost(host, function, results);
            return false;
        }

        var handler = MetamethodOf(_stack[function], Names.Call);
        if (handler.Ref is not LuaFunction)
        {
            throw TypeError(function, "call");
        }

        Reserve(1);
        Array.Copy(_stack, function, _stack, function + 1, _top - function);
        _top++;
        _stack[function] = handler;
        return Begin(function, results);
    }

    private void BeginLua(LuaClosure closure, int function, int results)
    {
        var prototype = closure.Prototype;
        var given = _top - function - 1;
        var first = prototype.IsVararg ? _top : function + 1;
        ReserveTo(first + prototype.StackSize);
        PushFrame(closure, function, first, results);
        if (prototype.IsVararg)
        {
            // The named parameters move up, and the rest stays below them.
            for (var i = 0; i < Math.Min(given, prototype.Parameters); i++)
            {
                _stack[first + i] = _stack[function + 1 + i];
                _stack[function + 1 + i] = default;
            }
        }

        for (var i = given; i < prototype.Parameters; i++)
        {
            _stack[first + i] = default;
        }
    }

    private void CallHost(HostClosure host, int function, int results)
    {
        State.CountHostCall();
        Reserve(HostRoom);
        PushFrame(null, function, function + 1, results);
        var call = new LuaCall(this, function + 1, _top - function - 1) { DiscardsResults = results == 0 };
        host.Function(call);
        if (!_yielding)
        {
            Return(function + 1 + call.Count, _top - function - 1 - call.Count);
        }
    }

    /// <summary>Ends the current frame: puts its results where the caller wants them.</summary>
    private void Return(int first, int count)
    {
        ref var frame = ref _frames[_depth--];
        Place(first, count, frame.Function, frame.Results);
    }

    private void Place(int first, int count, int target, int wanted)
    {
        if (wanted == 1)
        {
            _stack[target] = count > 0 ? _stack[first] : default;
            return;
        }

        if (wanted < 0)
        {
            wanted = count;
            _top = target + count;
        }

        var copied = Math.Min(count, wanted);
        State.Charge(copied / 2);
        Array.Copy(_stack, first, _stack, target, copied);
        if (wanted > copied)
        {
            ReserveTo(target + wanted);
            Array.Clear(_stack, target + copied, wanted - copied);
        }
    }

    /// <summary>
    /// Calls like <see cref="Call(int, int)"/>, and catches errors of Lua. Then the error is in the place of the function, and the
    /// result is false.
    /// </summary>
    internal bool TryCall(int function, int results = -1)
    {
        var (depth, nesting, hostCalls) = (_depth, _nesting, State.HostCalls);
        try
        {
            Call(function, results);
            return true;
        }
        catch (LuaException e)
        {
            (_depth, _nesting, State.HostCalls) = (depth, nesting, hostCalls);
            _stack[function] = State.Adopt(e.Value);
            _top = function + 1;
            State.Work(ErrorSteps);
            return false;
        }
    }
}
