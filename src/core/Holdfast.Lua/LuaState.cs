namespace Holdfast.Lua;

/// <summary>What a run may use. Steps are instructions, and library functions count more for more work.</summary>
/// <param name="Steps">The most steps.</param>
/// <param name="MemoryBytes">The most memory, together with <see cref="ILuaMeter.HeldBytes"/>.</param>
/// <param name="Meter">Gets the cost of the run.</param>
/// <param name="FirstMeasuredBytes">When live memory is first measured. It is measured again each time it may have doubled.</param>
public readonly record struct LuaLimits(long Steps, long MemoryBytes, ILuaMeter? Meter = null, long FirstMeasuredBytes = long.MaxValue);

/// <summary>Adds up the cost of a run with whatever else the host counts. It is called often, so it may also watch a clock.</summary>
public interface ILuaMeter
{
    /// <summary>The memory that the host holds for the run. See <see cref="LuaState.CountHostMemory"/>.</summary>
    long HeldBytes => 0;

    /// <summary>Adds a cost, in estimated nanoseconds. An exception that is no <see cref="LuaException"/> ends the script.</summary>
    void Charge(long cost);
}

/// <summary>
/// Runs scripts, one at a time. What scripts share (the globals and all libraries) is read-only, so a run leaves nothing behind but
/// garbage, which <see cref="Reset"/> lets go of.
/// </summary>
public sealed partial class LuaState
{
    // Objects of a run have ids from here on, so that tables with such keys are in the same order each time.
    private const int FirstOfRun = 1 << 20;

    private readonly LuaThread _main;
    private readonly Dictionary<string, LuaTable> _runTables = [];
    private readonly Dictionary<string, LuaValue> _globalNames = [];
    private volatile bool _stopped;
    private int _ids;

    public LuaState()
    {
        Buffer = new ByteBuffer(this);
        Globals = NewTable();
        StringMetatable = NewTable();
        _main = Current = new LuaThread(this);
        Libraries.Open(this);
    }

    /// <summary>What code finds that runs now.</summary>
    internal LuaTable Globals { get; private set; }

    internal LuaTable StringMetatable { get; }

    internal LuaThread Current { get; set; }

    internal bool IsMain(LuaThread thread) => ReferenceEquals(thread, _main);

    internal ScriptRandom Random;

    internal JsonSettings Json { get; } = new();

    /// <summary>Where library functions put strings together. Nothing that may call back uses it.</summary>
    internal ByteBuffer Buffer { get; }

    /// <summary>Makes a table of the host's functions and constants, which scripts can't change.</summary>
    public void SetGlobalTable(string name, Action<LuaTable> fill)
    {
        var table = NewTable();
        fill(table);
        table.IsReadOnly = true;
        SetGlobal(name, new LuaValue(table));
    }

    /// <summary>Makes a read-only table in which scripts look for nothing in vain: a name that isn't there is an error.</summary>
    public LuaTable NewGuardedTable(Action<LuaTable> fill)
    {
        var table = NewTable();
        fill(table);
        Libraries.Guard(this, table);
        return table;
    }

    /// <summary>Gives the next run a table of strings under a global name. Scripts may change the table, but not the name.</summary>
    public void SetGlobalStrings(string name, ReadOnlySpan<ReadOnlyMemory<byte>> values) => SetGlobal(name, new LuaValue(NewStrings(name, values)));

    /// <summary>A table of strings for the next run, which scripts may change. There is one of each name at a time.</summary>
    public LuaTable NewStrings(string name, ReadOnlySpan<ReadOnlyMemory<byte>> values)
    {
        if (!_runTables.TryGetValue(name, out var table))
        {
            table = NewTable();
            _runTables.Add(name, table);
        }

        table.Renew(values.Length);
        for (var i = 0; i < values.Length; i++)
        {
            table.Set(i + 1, values[i].Span);
        }

        return table;
    }

    public void SetGlobal(string name, LuaValue value)
    {
        if (!_globalNames.TryGetValue(name, out var key))
        {
            key = new LuaValue(LuaString.From(name));
            _globalNames.Add(name, key);
        }

        Globals.Set(key, value);
    }

    public LuaTable NewTable(int arraySize = 0, int fields = 0) => new(this, ++_ids, arraySize, fields);

    internal int NewId() => ++_ids;

    internal LuaValue NewFunction(HostFunction function, params LuaValue[] held)
    {
        var closure = new HostClosure(function, held) { Id = ++_ids };
        Allocate(closure.Size);
        return new LuaValue((object)closure);
    }

    internal LuaValue NewString(ReadOnlySpan<byte> text)
    {
        if (text.Length > 1)
        {
            Allocate(text.Length + LuaString.Overhead);
        }

        return new LuaValue(LuaString.From(text));
    }

    /// <summary>Runs a script and gives its first result, which is good until <see cref="Reset"/>.</summary>
    /// <exception cref="LuaException">The script raised an error and didn't catch it.</exception>
    /// <exception cref="LuaLimitException">The script went past a limit, or was stopped.</exception>
    public LuaValue Run(LuaScript script, LuaLimits limits) => Run(script, null, null, limits);

    /// <summary>
    /// Runs a library: first its text, which finds nothing but some globals of its own and gives functions to the host through them, then the function that the host chooses, if it
    /// does. That one finds the usual globals. So each run begins with a fresh library.
    /// </summary>
    /// <param name="library">The library.</param>
    /// <param name="offered">The globals for its text.</param>
    /// <param name="choose">Gives the function, once the text has run.</param>
    /// <param name="limits">What both may use together.</param>
    /// <param name="arguments">The function's arguments.</param>
    /// <exception cref="LuaException">The library raised an error and didn't catch it.</exception>
    /// <exception cref="LuaLimitException">The library went past a limit, or was stopped.</exception>
    public LuaValue Run(LuaScript library, LuaTable? offered, Func<LuaValue>? choose, LuaLimits limits, params ReadOnlySpan<LuaTable> arguments)
    {
        Current = _main;
        _main.Clear();
        var (hostIds, usual) = (_ids, Globals);
        _ids = FirstOfRun;
        Random.Seed(RandomSeed);
        Json.Restore();
        StartCounting(limits);
        Globals = offered ?? usual;
        try
        {
            var result = _main.Run(new LuaValue((object)library.Main));
            Globals = usual;
            return choose is null ? result : _main.Run(choose(), arguments);
        }
        catch (LuaException e)
        {
            e.Line = _main.CurrentLine;
            throw;
        }
        finally
        {
            StopCounting();
            (_ids, Globals) = (hostIds, usual);
        }
    }

    /// <summary>What the numbers of <c>math.random</c> follow from in each run, unless the script sets a seed.</summary>
    public int RandomSeed { get; set; }

    /// <summary>Ends the script that runs, from any thread, and any other until <see cref="Reset"/>.</summary>
    public void Stop() => _stopped = true;

    /// <summary>Lets go of what the last run held, and makes the state ready for another one.</summary>
    public void Reset()
    {
        _main.Clear();
        Buffer.Trim();
        foreach (var table in _runTables.Values)
        {
            table.Renew(0);
        }

        _stopped = false;
    }
}
