namespace Holdfast.Lua;

/// <summary>
/// A call of a host function: its arguments, which count from 1 as in Lua's own messages, and its results, which are what it pushes.
/// </summary>
public readonly ref struct LuaCall
{
    private readonly int _base;

    internal LuaCall(LuaThread thread, int @base, int count)
    {
        Thread = thread;
        _base = @base;
        Count = count;
    }

    internal LuaThread Thread { get; }

    public LuaState State => Thread.State;

    /// <summary>The number of arguments.</summary>
    public int Count { get; }

    /// <summary>Whether the call is a statement, so that the script can't see its results.</summary>
    public bool DiscardsResults { get; internal init; }

    /// <summary>The stack register of the first argument.</summary>
    internal int First => _base;

    /// <summary>An argument, or nil if there are fewer.</summary>
    public LuaValue this[int i] => (uint)(i - 1) < (uint)Count ? Thread[_base + i - 1] : default;

    public LuaType Type(int i) => this[i].Type;

    /// <summary>The bytes of an argument that is a string; none for anything else.</summary>
    public ReadOnlySpan<byte> Bytes(int i) => this[i].Bytes;

    /// <summary>As <see cref="Bytes"/>, but a number becomes its text, as in Lua's <c>tostring</c>.</summary>
    public ReadOnlySpan<byte> CoerceToBytes(int i) => this[i].IsNumber ? Text(i).Bytes : Bytes(i);

    /// <summary>An argument that is a number; 0 for anything else.</summary>
    public double Number(int i) => this[i].Number;

    public void Push(LuaValue value) => Thread.Push(State.Adopt(value));

    public void Push(ReadOnlySpan<byte> text) => Thread.Push(State.NewString(text));

    public void Push(double number) => Thread.Push(new LuaValue(number));

    public void Push(bool value) => Thread.Push(new LuaValue(value));

    public void Push(LuaTable table) => Thread.Push(new LuaValue(table));

    public void PushNil() => Thread.Push(default);

    /// <summary>A new table of the script, with room for elements and fields.</summary>
    public LuaTable NewTable(int arraySize = 0, int fields = 0) => State.NewTable(arraySize, fields);

    /// <summary>An error to throw, with the place of the call in front of the message.</summary>
    public LuaException Error(string message) => new(Thread.Where(1) + message);

    /// <summary>An error about an argument, in Lua's words.</summary>
    public LuaException ArgumentError(int i, string message)
    {
        var name = Thread.CalleeName();
        if (name is { Kind: "method" })
        {
            i--;
            if (i == 0)
            {
                return Error($"calling '{name.Value.Name}' on bad self ({message})");
            }
        }

        return Error($"bad argument #{i} to '{name?.Name.ToString() ?? "?"}' ({message})");
    }

    internal LuaException WrongType(int i, string expected) =>
        ArgumentError(i, $"{expected} expected, got {(i > Count ? "no value" : this[i].TypeName)}");

    internal LuaValue Any(int i) => i <= Count ? this[i] : throw ArgumentError(i, "value expected");

    internal LuaTable Table(int i) => this[i].Table ?? throw WrongType(i, "table");

    internal double CheckNumber(int i) => Thread.TryNumber(this[i], out var number) ? number : throw WrongType(i, "number");

    /// <summary>An argument as C casts a double to an integer.</summary>
    internal int Integer(int i) => (int)ToLong(CheckNumber(i));

    internal int IntegerOr(int i, int otherwise) => this[i].IsNil ? otherwise : Integer(i);

    internal static long ToLong(double number) =>
        number is >= -9223372036854775808.0 and < 9223372036854775808.0 ? (long)number : long.MinValue;

    /// <summary>The bytes of a string, or a number's text.</summary>
    internal LuaString Text(int i)
    {
        var value = this[i];
        if (value.Ref is LuaString s)
        {
            return s;
        }

        if (!value.IsNumber)
        {
            throw WrongType(i, "string");
        }

        Span<byte> buffer = stackalloc byte[32];
        return (LuaString)State.NewString(buffer[..NumberText.Format(value.Num, buffer)]).Ref!;
    }
}
