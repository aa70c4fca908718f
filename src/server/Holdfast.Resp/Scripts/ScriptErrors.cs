using System.Text;
using Holdfast.Lua;

namespace Holdfast.Resp.Scripts;

/// <summary>The errors of <c>redis</c>, which are tables and have no place in front, as those of Lua have.</summary>
internal static class ScriptErrors
{
    /// <summary>An error to raise.</summary>
    public static LuaException Of(LuaCall call, string message) => new(new LuaValue(Table(call, Encoding.Latin1.GetBytes($"ERR {message}"))));

    /// <summary>An error as a value.</summary>
    public static LuaTable Table(LuaCall call, ReadOnlySpan<byte> error)
    {
        LuaTable table = call.NewTable(fields: 1);
        table.Set("err", error);
        return table;
    }

    /// <summary>An error that a script makes up: its first word is its code, if there are others.</summary>
    public static byte[] WithCode(ReadOnlySpan<byte> error)
    {
        error = error.StartsWith("-"u8) ? error[1..] : error;
        error = error.TrimEnd("\r\n"u8);
        return error.Contains((byte)' ') ? error.ToArray() : [.. "ERR "u8, .. error];
    }

    /// <summary>What an error that a script raised says to its caller.</summary>
    public static string TextOf(LuaException failure) => failure.Value["err"u8] is { Type: LuaType.String } error
        ? Encoding.Latin1.GetString(error.Bytes)
        : $"ERR {(failure.Value.Type == LuaType.String ? Encoding.Latin1.GetString(failure.Value.Bytes) : failure.Value.ToString())}";
}
