using System.Buffers;
using System.Text;
using Holdfast.Lua;

namespace Holdfast.Resp.Scripts.Functions;

/// <summary>What a library finds while it is loaded, <c>redis.register_function</c> above all, and the functions that it has registered. One thread.</summary>
internal sealed class FunctionRegister
{
    /// <summary>What is said of a name that no library or function may have.</summary>
    public const string NotAName = "Library names can only contain letters, numbers, or underscores(_) and must be at least one character long";

    private static readonly SearchValues<byte> NameBytes = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"u8);

    private readonly Dictionary<string, DeclaredFunction> _functions = new(StringComparer.Ordinal);

    /// <summary>The register of a state. <paramref name="log"/> implements <c>redis.log</c>.</summary>
    public FunctionRegister(LuaState lua, HostFunction log)
    {
        LuaTable redis = lua.NewGuardedTable(table =>
        {
            table.Set("register_function", Register);
            table.Set("log", log);
            RedisConstants.Fill(table);
        });
        Offered = lua.NewGuardedTable(globals => globals.Set("redis", new LuaValue(redis)));
    }

    /// <summary>The globals that it finds.</summary>
    public LuaTable Offered { get; }

    /// <summary>Whether a library is being loaded.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>What is registered.</summary>
    public IReadOnlyCollection<DeclaredFunction> All => _functions.Values;

    /// <summary>A library is about to be loaded.</summary>
    public void Open()
    {
        _functions.Clear();
        IsOpen = true;
    }

    /// <summary>It is loaded; gives one of its functions.</summary>
    public LuaValue Close(string name)
    {
        IsOpen = false;
        return _functions.TryGetValue(name, out DeclaredFunction? function) ? function.Callback : default;
    }

    /// <summary>Forgets all.</summary>
    public void Clear()
    {
        IsOpen = false;
        _functions.Clear();
    }

    /// <summary>Whether a library or function may have a name.</summary>
    public static bool IsName(ReadOnlySpan<byte> name) => !name.IsEmpty && name.IndexOfAnyExcept(NameBytes) < 0;

    private void Register(LuaCall call)
    {
        if (!IsOpen)
        {
            throw Refusal(call, "redis.register_function can only be called on FUNCTION LOAD command");
        }

        DeclaredFunction function = call.Count switch
        {
            1 => ReadNamed(call),
            2 => ReadPositional(call),
            _ => throw Refusal(call, "wrong number of arguments to redis.register_function"),
        };
        if (!_functions.TryAdd(function.Name, function))
        {
            throw Refusal(call, "Function already exists in the library");
        }
    }

    private static DeclaredFunction ReadPositional(LuaCall call)
    {
        byte[] name = TextOf(call[1]) ?? throw Refusal(call, "first argument to redis.register_function must be a string");
        return call.Type(2) == LuaType.Function ? Declare(call, name, null, ScriptFlags.None, call[2]) : throw Refusal(call, "second argument to redis.register_function must be a function");
    }

    private static DeclaredFunction ReadNamed(LuaCall call)
    {
        if (call[1].Table is not { } arguments)
        {
            throw Refusal(call, "calling redis.register_function with a single argument is only applicable to Lua table (representing named arguments).");
        }

        (byte[]? name, byte[]? description, LuaValue callback) = (null, null, default);
        var flags = ScriptFlags.None;
        int position = 0;
        while (arguments.TryNext(ref position, out LuaValue key, out LuaValue value))
        {
            if (key.Type is not (LuaType.String or LuaType.Number))
            {
                throw Refusal(call, "named argument key given to redis.register_function is not a string");
            }

            switch (key.ToString().ToUpperInvariant())
            {
                case "FUNCTION_NAME":
                    name = TextOf(call, "function_name", value);
                    break;
                case "DESCRIPTION":
                    description = TextOf(call, "description", value);
                    break;
                case "CALLBACK":
                    callback = value.Type == LuaType.Function ? value : throw Refusal(call, "callback argument given to redis.register_function must be a function");
                    break;
                case "FLAGS":
                    flags = FlagsOf(call, value);
                    break;
                default:
                    throw Refusal(call, "unknown argument given to redis.register_function");
            }
        }

        return name is null ? throw Refusal(call, "redis.register_function must get a function name argument")
            : callback.IsNil ? throw Refusal(call, "redis.register_function must get a callback argument")
            : Declare(call, name, description, flags, callback);
    }

    private static byte[] TextOf(LuaCall call, string argument, in LuaValue value) =>
        TextOf(value) ?? throw Refusal(call, $"{argument} argument given to redis.register_function must be a string");

    /// <summary>A string, or a number's digits; null for anything else.</summary>
    private static byte[]? TextOf(in LuaValue value) =>
        value.Type == LuaType.String ? value.Bytes.ToArray() : value.IsNumber ? Encoding.ASCII.GetBytes(value.ToString()) : null;

    private static ScriptFlags FlagsOf(LuaCall call, in LuaValue value)
    {
        if (value.Type != LuaType.Table)
        {
            throw Refusal(call, "flags argument to redis.register_function must be a table representing function flags");
        }

        var flags = ScriptFlags.None;
        for (int i = 1; !value[i].IsNil; i++)
        {
            ScriptFlags flag = ScriptFlagNames.Find(value[i].ToString());
            flags |= flag != ScriptFlags.None ? flag : throw Refusal(call, "unknown flag given");
        }

        return flags;
    }

    private static DeclaredFunction Declare(LuaCall call, ReadOnlySpan<byte> name, byte[]? description, ScriptFlags flags, LuaValue callback) =>
        IsName(name) ? new DeclaredFunction(Encoding.ASCII.GetString(name), description, flags, callback) : throw Refusal(call, NotAName);

    private static LuaException Refusal(LuaCall call, string message) => ScriptErrors.Of(call, message);
}
