namespace Holdfast.Lua;

internal static class CoroutineLibrary
{
    internal static void Fill(LuaTable library)
    {
        library.Set("create", call => call.Push(Create(call)));
        library.Set("resume", Resume);
        library.Set("running", call =>
            call.Push(call.State.IsMain(call.Thread) ? default : new LuaValue((object)call.Thread)));
        library.Set("status", call => call.Push(new LuaValue(LuaString.From(Coroutine(call).Status))));
        library.Set("wrap", Wrap);
        library.Set("yield", call => call.Thread.Yield());
    }

    private static LuaValue Create(LuaCall call)
    {
        if (call[1].Ref is not LuaClosure)
        {
            throw call.ArgumentError(1, "Lua function expected");
        }

        var thread = new LuaThread(call.State);
        thread.Push(call[1]);
        return new LuaValue((object)thread);
    }

    private static LuaThread Coroutine(LuaCall call) => call[1].Ref as LuaThread ?? throw call.ArgumentError(1, "coroutine expected");

    private static void Resume(LuaCall call)
    {
        var coroutine = Coroutine(call);
        var thread = call.Thread;
        call.Push(true);
        var status = thread.Top - 1;
        if (!coroutine.Resume(thread, call.First + 1, call.Count - 1))
        {
            thread[status] = new LuaValue(false);
        }
    }

    private static void Wrap(LuaCall call)
    {
        var coroutine = (LuaThread)Create(call).Ref!;
        call.Push(call.State.NewFunction(
            inner =>
            {
                if (!coroutine.Resume(inner.Thread, inner.First, inner.Count))
                {
                    var error = inner.Thread[inner.Thread.Top - 1];
                    throw error.Ref is LuaString text ? inner.Error(text.ToString()) : new LuaException(error);
                }
            },
            new LuaValue((object)coroutine)));
    }
}
