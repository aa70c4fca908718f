using System.Runtime.CompilerServices;

namespace Holdfast.Lua;

public enum LuaType
{
    Nil,
    Boolean,
    Number,
    String,
    Table,
    Function,
    Thread,
    UserData,
}

/// <summary>A value of Lua. Numbers stand in the struct itself; all else is told by the object it refers to.</summary>
public readonly struct LuaValue
{
    // Literals are never collected, so the JIT compares them with a constant and stores them without a write barrier.
    internal const string NumberTag = "number";
    internal const string TrueTag = "true";
    internal const string FalseTag = "false";
    internal const string NullTag = "null";

    internal readonly object? Ref;
    internal readonly double Num;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public LuaValue(double number)
    {
        Ref = NumberTag;
        Num = number;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal LuaValue(object? value) => Ref = value;

    public LuaValue(bool value) => Ref = value ? TrueTag : FalseTag;

    /// <summary>A string, whose memory counts once a script gets it.</summary>
    public LuaValue(ReadOnlySpan<byte> text) => Ref = new LuaString(text.ToArray()) { Seen = LuaString.Uncounted };

    public LuaValue(LuaTable table) => Ref = table;

    /// <summary>What cjson decodes null to: a light userdata without an address.</summary>
    internal static LuaValue Null => new((object)NullTag);

    public LuaType Type => Ref switch
    {
        null => LuaType.Nil,
        LuaString => LuaType.String,
        LuaTable => LuaType.Table,
        LuaFunction => LuaType.Function,
        LuaThread => LuaType.Thread,
        _ when IsNumber => LuaType.Number,
        _ when ReferenceEquals(Ref, NullTag) => LuaType.UserData,
        _ => LuaType.Boolean,
    };

    public bool IsNil => Ref is null;

    public bool IsNumber
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => ReferenceEquals(Ref, NumberTag);
    }

    /// <summary>Everything but nil and false counts as true.</summary>
    public bool IsTrue
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => Ref is not null && !ReferenceEquals(Ref, FalseTag);
    }

    /// <summary>The number, or 0 for anything else.</summary>
    public double Number => IsNumber ? Num : 0;

    /// <summary>The bytes of a string, or none for anything else.</summary>
    public ReadOnlySpan<byte> Bytes => Ref is LuaString s ? s.Bytes : default;

    /// <summary>The same, for a host that keeps them. They never change, and outlast the run.</summary>
    public ReadOnlyMemory<byte> Memory => Ref is LuaString s ? s.Bytes : default;

    public LuaTable? Table => Ref as LuaTable;

    /// <summary>An element of a table without asking its metatable; nil for anything else.</summary>
    public LuaValue this[int index] => Ref is LuaTable t ? t[index] : default;

    /// <summary>A field of a table without asking its metatable; nil for anything else.</summary>
    public LuaValue this[ReadOnlySpan<byte> name] => Ref is LuaTable t ? t[name] : default;

    internal static bool RawEquals(in LuaValue a, in LuaValue b)
    {
        if (ReferenceEquals(a.Ref, b.Ref))
        {
            return !a.IsNumber || a.Num == b.Num;
        }

        return a.Ref is LuaString s && b.Ref is LuaString t && s.Equals(t);
    }

    internal string TypeName => NameOf(Type);

    internal static string NameOf(LuaType type) => type switch
    {
        LuaType.Nil => "nil",
        LuaType.Boolean => "boolean",
        LuaType.Number => "number",
        LuaType.String => "string",
        LuaType.Table => "table",
        LuaType.Function => "function",
        LuaType.Thread => "thread",
        _ => "userdata",
    };

    public override string ToString() => Ref switch
    {
        null => "nil",
        LuaString s => s.ToString(),
        _ when IsNumber => NumberText.Format(Num),
        string tag => tag,
        _ => TypeName,
    };
}
