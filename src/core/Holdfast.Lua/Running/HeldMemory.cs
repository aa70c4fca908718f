namespace Holdfast.Lua;

/// <summary>Counts the bytes of all that a script can reach. Read-only tables belong to the host and all runs, so they don't count.</summary>
internal sealed class HeldMemory(LuaState state)
{
    private const int ValuesPerStep = 8;

    private static int _counts;

    private readonly int _count = Interlocked.Increment(ref _counts);
    private readonly Stack<object> _open = [];
    private int _objects;

    internal long Bytes { get; private set; }

    /// <summary>Takes steps as it goes, so that the script can pause while a large heap is counted.</summary>
    internal void Count(IEnumerable<LuaTable> tables, params ReadOnlySpan<LuaThread> threads)
    {
        foreach (var table in tables)
        {
            Add(new LuaValue(table));
        }

        foreach (var thread in threads)
        {
            Add(new LuaValue((object)thread));
        }

        while (_open.TryPop(out var next))
        {
            switch (next)
            {
                case LuaTable table:
                    Bytes += table.Size;
                    table.ForEachValue(Add);
                    break;
                case LuaThread thread:
                    Bytes += thread.Size;
                    thread.ForEachValue(Add);
                    break;
                case LuaClosure closure:
                    Bytes += 48 + (8 * closure.Upvalues.Length);
                    Add(closure.Prototype);
                    foreach (var box in closure.Upvalues)
                    {
                        Add(new LuaValue((object)box));
                    }

                    break;
                case Prototype prototype:
                    Bytes += prototype.Size;
                    Array.ForEach(prototype.Constants, Add);
                    Array.ForEach(prototype.Functions, Add);
                    break;
                case HostClosure host:
                    Bytes += host.Size;
                    Array.ForEach(host.Held, Add);
                    break;
                case Box box:
                    Bytes += 40;
                    Add(box.Value);
                    break;
            }
        }
    }

    private void Add(Prototype prototype)
    {
        if (prototype.Seen != _count)
        {
            prototype.Seen = _count;
            _open.Push(prototype);
        }
    }

    private void Add(LuaValue value)
    {
        if (++_objects % ValuesPerStep == 0)
        {
            state.Work(1);
        }

        switch (value.Ref)
        {
            case LuaString s when s.Seen != _count:
                s.Seen = _count;
                Bytes += s.Size;
                break;
            case LuaTable { IsReadOnly: false } t when t.Seen != _count:
                t.Seen = _count;
                _open.Push(t);
                break;
            case LuaFunction f when f.Seen != _count:
                f.Seen = _count;
                _open.Push(f);
                break;
            case LuaThread t when t.Seen != _count:
                t.Seen = _count;
                _open.Push(t);
                break;
            case Box b when b.Seen != _count:
                b.Seen = _count;
                _open.Push(b);
                break;
        }
    }
}
