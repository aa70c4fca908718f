using Holdfast.Lua;

namespace Holdfast.Resp.Scripts.Functions;

/// <summary>Finds out which functions a library has. Thread-safe.</summary>
internal sealed class LibraryLoader(Action<ScriptLogLevel, string>? log)
{
    /// <summary>Each call of a function loads its library, so that takes a small part of what a call may take.</summary>
    private static readonly LuaLimits Limits = new(Steps: 1_000_000, MemoryBytes: 16 << 20);

    /// <summary>Not a setting and not measured, because all nodes and versions must accept the same libraries.</summary>
    private static readonly ScriptLimits EstimatedLimits = new() { CpuTime = TimeSpan.FromMilliseconds(1_500) };

    private readonly Lock _lock = new();
    private LuaState? _lua;
    private FunctionRegister? _register;

    /// <summary>Loads a library. Only a new one has a limit on the memory for compiling it: every node must load the stored ones.</summary>
    /// <exception cref="FunctionRefusedException">It can't be loaded.</exception>
    public LoadedLibrary Load(LibraryHeader header, ReadOnlyMemory<byte> text, long maxCompileBytes = long.MaxValue)
    {
        // The lines of errors are those of the whole text.
        byte[] code = text.ToArray();
        code.AsSpan(0, header.CodeFrom).Fill((byte)' ');
        LuaScript script;
        try
        {
            script = LuaScript.Compile(code, StoredScript.FunctionChunk, maxCompileBytes);
        }
        catch (LuaSyntaxException malformed)
        {
            throw new FunctionRefusedException($"Error compiling function: {malformed.Message}");
        }

        lock (_lock)
        {
            _lua ??= new LuaState();
            _register ??= new FunctionRegister(_lua, call => ScriptLog.Write(call, log));
            try
            {
                _register.Open();
                var budget = new ScriptBudget(EstimatedLimits, clock: null);
                _lua.Run(script, _register.Offered, choose: null, Limits with { Meter = budget });
                return _register.All.Count == 0
                    ? throw new FunctionRefusedException("No functions registered")
                    : new LoadedLibrary(header.Name, text, [.. _register.All.Select(function => new LoadedFunction(
                        new StoredScript(function.Name, script, function.Flags | ScriptFlags.Declared, IsFunction: true), function.Description))]);
            }
            catch (LuaException failure)
            {
                throw new FunctionRefusedException($"Error registering functions: {ScriptErrors.TextOf(failure)}");
            }
            catch (Exception exceeded) when (exceeded is LuaLimitException or ScriptLimitException)
            {
                throw new FunctionRefusedException("FUNCTION LOAD timeout: loading the library takes too much time or memory");
            }
            finally
            {
                _register.Clear();
                _lua.Reset();
            }
        }
    }
}
