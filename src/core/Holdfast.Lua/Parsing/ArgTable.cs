namespace Holdfast.Lua;

/// <summary>
/// Lua 5.1's implicit local variable <c>arg</c> of a vararg function (LUA_COMPAT_VARARG). It holds the extra arguments and their count
/// <c>n</c>, or nil if the function also uses <c>...</c>.
/// </summary>
internal static class ArgTable
{
    internal static readonly LuaString Name = LuaString.From("arg");

    private static readonly LuaValue CountField = new(LuaString.From("n"));

    /// <summary>The statement that initializes the variable at the start of the function.</summary>
    internal static LocalStatement Declaration(Variable arg, FunctionBody body)
    {
        var pack = new Constant(new LuaValue((object)new HostClosure(Pack, [])), body.Line);
        return new LocalStatement(
            [arg], body.UsesVarargs ? [] : [new CallExpression(pack, null, [new Varargs(body.Line)], body.Line)], body.Line);
    }

    private static void Pack(LuaCall call)
    {
        call.State.Work(call.Count / 4);
        var table = call.State.NewTable(call.Count, fields: 1);
        for (var i = 1; i <= call.Count; i++)
        {
            table.Slot(new LuaValue((double)i)) = call[i];
        }

        table.Slot(CountField) = new LuaValue((double)call.Count);
        call.Push(table);
    }
}
