namespace Holdfast.Lua;

/// <summary>
/// A compiled script. Any number of states may run it at once. A run looks like this:
/// <code>
/// var script = LuaScript.Compile("return redis.call('GET', KEYS[1])"u8.ToArray(), "user_script");
/// var state = new LuaState();
/// state.SetGlobalTable("redis", table => table.Set("call", call => call.Push(store.Ask(call.Bytes(1), call.Bytes(2)))));
/// state.SetGlobalStrings("KEYS", ["user:1"u8.ToArray()]);
/// LuaValue result = state.Run(script, new LuaLimits(Steps: 10_000_000, MemoryBytes: 64 &lt;&lt; 20));
/// Reply(result.Bytes);
/// state.Reset();
/// </code>
/// </summary>
public sealed class LuaScript
{
    // About what the syntax tree and the code take while a script is compiled.
    private const int BytesPerToken = 100;

    private LuaScript(Prototype main) => Main = new LuaClosure(main, []);

    /// <summary>About the memory that its code and constants take.</summary>
    public long Bytes => SizeOf(Main.Prototype);

    internal LuaClosure Main { get; }

    /// <summary>Compiles source text. Messages name the place in it as <c>chunkName:line:</c>.</summary>
    /// <exception cref="LuaSyntaxException">The text isn't Lua 5.1, or would take more than <paramref name="maxBytes"/>.</exception>
    public static LuaScript Compile(ReadOnlyMemory<byte> source, string chunkName, long maxBytes = long.MaxValue) =>
        new(FunctionCompiler.Compile(Parser.Parse(source, chunkName, maxBytes / BytesPerToken), chunkName));

    private static long SizeOf(Prototype function) =>
        function.Size + function.Constants.Sum(static constant => (long)constant.Bytes.Length) + function.Functions.Sum(SizeOf);
}
