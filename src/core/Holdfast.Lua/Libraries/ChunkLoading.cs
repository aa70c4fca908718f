namespace Holdfast.Lua;

/// <summary>Functions that compile text while a script runs.</summary>
internal static class ChunkLoading
{
    internal static void LoadString(LuaCall call)
    {
        var source = call.Text(1);
        PushChunk(call, source.Bytes, call[2].IsNil ? source : call.Text(2));
    }

    internal static void Load(LuaCall call)
    {
        if (call[1].Ref is not LuaFunction)
        {
            throw call.WrongType(1, "function");
        }

        var source = new List<byte>();
        var thread = call.Thread;
        while (true)
        {
            var piece = thread.Top;
            call.Push(call[1]);
            if (!thread.TryCall(piece, 1))
            {
                var error = thread[piece];
                thread.Top = piece;
                call.PushNil();
                call.Push(error);
                return;
            }

            thread.Top = piece;
            if (thread[piece].Type is not (LuaType.String or LuaType.Number))
            {
                if (thread[piece].IsNil)
                {
                    break;
                }

                call.PushNil();
                call.Push(call.Error("reader function must return a string").Value);
                return;
            }

            var text = (LuaString)BaseLibrary.ToText(thread, thread[piece]).Ref!;
            if (text.Length == 0)
            {
                break;
            }

            call.State.Allocate(text.Length);
            source.AddRange(text.Bytes);
        }

        PushChunk(call, source.ToArray(), call[2].IsNil ? LuaString.From("=(load)") : call.Text(2));
    }

    private static void PushChunk(LuaCall call, byte[] source, LuaString name)
    {
        call.State.Work(source.Length);
        call.State.Allocate(source.Length * 16L);
        try
        {
            var script = LuaScript.Compile(source, ChunkName(name.ToString()));
            call.Push(new LuaValue((object)new LuaClosure(script.Main.Prototype, []) { Id = call.State.NewId() }));
        }
        catch (LuaSyntaxException e)
        {
            call.PushNil();
            call.Push(new LuaValue(LuaString.From(e.Message)));
        }
    }

    /// <summary>What messages call a chunk: its name if it has one, or else the beginning of its text.</summary>
    private static string ChunkName(string name)
    {
        const int Longest = 60;
        if (name.Length > 0 && name[0] is '=' or '@')
        {
            return name.Length <= Longest ? name[1..] : name[0] == '=' ? name[1..Longest] : "..." + name[^(Longest - 8)..];
        }

        var line = name.Split('\n', '\r')[0];
        const int Room = Longest - 17;
        return line.Length < name.Length || line.Length > Room ? $"[string \"{line[..Math.Min(line.Length, Room)]}...\"]" : $"[string \"{line}\"]";
    }
}
