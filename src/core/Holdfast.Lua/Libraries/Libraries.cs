namespace Holdfast.Lua;

/// <summary>The globals that every script finds, as Redis 7.0 has them.</summary>
internal static class Libraries
{
    internal static void Open(LuaState state)
    {
        var globals = state.Globals;
        BaseLibrary.Fill(state);
        state.SetGlobalTable("math", MathLibrary.Fill);
        state.SetGlobalTable("table", TableLibrary.Fill);
        state.SetGlobalTable("string", StringLibrary.Fill);
        state.SetGlobalTable("coroutine", CoroutineLibrary.Fill);
        state.SetGlobalTable("bit", BitLibrary.Fill);
        state.SetGlobalTable("struct", StructLibrary.Fill);
        state.SetGlobalTable("cjson", library => JsonLibrary.Fill(library, state.Json));
        state.SetGlobalTable("cmsgpack", MessagePackLibrary.Fill);
        globals.Set("_VERSION", "Lua 5.1"u8);
        globals.Set("_G", new LuaValue(globals));

        state.StringMetatable.Set("__index", globals["string"u8]);
        state.StringMetatable.IsReadOnly = true;

        Guard(state, globals);
    }

    /// <summary>Nobody changes a table any more, and who looks for what it doesn't have gets an error.</summary>
    internal static void Guard(LuaState state, LuaTable table)
    {
        var guard = state.NewTable();
        guard.Set("__index", BaseLibrary.MissingGlobal);
        guard.IsReadOnly = true;
        table.Metatable = guard;
        table.IsReadOnly = true;
    }
}
