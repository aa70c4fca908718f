namespace Holdfast.Lua;

/// <summary>Coroutines: a thread that was yielded keeps its frames, and goes on with them when it is resumed.</summary>
internal sealed partial class LuaThread
{
    private LuaThread? _resumer;
    private int _nesting;
    private bool _yielding;
    private bool _started;
    private bool _dead;
    private bool _ended;

    internal string Status =>
        ReferenceEquals(State.Current, this) ? "running" : _dead ? "dead" : _resumer is not null ? "normal" : "suspended";

    /// <summary>Gives the values after the first argument to the caller, once this thread's code comes back to its interpreter.</summary>
    internal void Yield()
    {
        // Only the outermost interpreter of a coroutine can leave its frames as they are.
        if (State.IsMain(this) || _nesting != 1 || _frames[_depth - 1].Closure is null)
        {
            throw OperationError("attempt to yield across metamethod/C-call boundary");
        }

        _yielding = true;
    }

    /// <summary>Runs a coroutine with arguments from another thread until it yields or ends. False if it failed; then one value tells why.</summary>
    internal bool Resume(LuaThread from, int first, int count)
    {
        if (Status != "suspended")
        {
            from.Push(new LuaValue(LuaString.From($"cannot resume {Status} coroutine")));
            return false;
        }

        Reserve(count);
        Array.Copy(from._stack, first, _stack, _top, count);
        _top += count;
        _resumer = from;
        State.Current = this;
        var hostCalls = State.HostCalls;
        try
        {
            State.EnterHost();
            Continue(count);
        }
        catch (LuaException e)
        {
            _dead = true;
            _top = 0;
            Push(e.Value);
        }

        State.HostCalls = hostCalls;
        State.Current = from;
        _resumer = null;
        var results = _yielding ? _frames[_depth].Base : 0;
        _nesting = 0;
        from.Reserve(_top - results);
        Array.Copy(_stack, results, from._stack, from._top, _top - results);
        from._top += _top - results;
        _top = results;
        return !_dead || _ended;
    }

    private void Continue(int count)
    {
        _nesting = 1;
        if (!_started)
        {
            _started = true;
            if (Begin(0, -1))
            {
                Execute(1);
            }
        }
        else
        {
            // The call of yield returns now, with the new arguments as its results.
            _yielding = false;
            Return(_top - count, count);
            Execute(1);
        }

        _dead = _ended = !_yielding;
    }
}
