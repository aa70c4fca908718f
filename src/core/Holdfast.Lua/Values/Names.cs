namespace Holdfast.Lua;

/// <summary>The names of metamethods.</summary>
internal static class Names
{
    internal static readonly LuaString Index = LuaString.From("__index");
    internal static readonly LuaString NewIndex = LuaString.From("__newindex");
    internal static readonly LuaString Call = LuaString.From("__call");
    internal static readonly LuaString Add = LuaString.From("__add");
    internal static readonly LuaString Subtract = LuaString.From("__sub");
    internal static readonly LuaString Multiply = LuaString.From("__mul");
    internal static readonly LuaString Divide = LuaString.From("__div");
    internal static readonly LuaString Modulo = LuaString.From("__mod");
    internal static readonly LuaString Power = LuaString.From("__pow");
    internal static readonly LuaString Negate = LuaString.From("__unm");
    internal static readonly LuaString Length = LuaString.From("__len");
    internal static readonly LuaString Concat = LuaString.From("__concat");
    internal static readonly LuaString Equal = LuaString.From("__eq");
    internal static readonly LuaString Less = LuaString.From("__lt");
    internal static readonly LuaString LessEqual = LuaString.From("__le");
    internal static readonly LuaString ToText = LuaString.From("__tostring");
    internal static readonly LuaString Metatable = LuaString.From("__metatable");
}
