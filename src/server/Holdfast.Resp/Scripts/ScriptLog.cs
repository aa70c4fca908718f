using System.Text;
using Holdfast.Lua;

namespace Holdfast.Resp.Scripts;

/// <summary>The levels of <c>redis.log</c>, with Redis's numbers.</summary>
public enum ScriptLogLevel
{
    /// <summary><c>redis.LOG_DEBUG</c>.</summary>
    Debug,

    /// <summary><c>redis.LOG_VERBOSE</c>.</summary>
    Verbose,

    /// <summary><c>redis.LOG_NOTICE</c>.</summary>
    Notice,

    /// <summary><c>redis.LOG_WARNING</c>.</summary>
    Warning,
}

/// <summary>Implements <c>redis.log</c>.</summary>
internal static class ScriptLog
{
    private const int MaxBytes = 1024;

    /// <summary>Logs the arguments that are strings or numbers, separated by spaces. A long message is cut, and ends in "...".</summary>
    /// <remarks>Unlike in Redis, a call without a valid level is no error, because stored libraries may have one.</remarks>
    public static void Write(LuaCall call, Action<ScriptLogLevel, string>? log)
    {
        if (log is null)
        {
            return;
        }

        bool hasLevel = call.Type(1) == LuaType.Number && call.Number(1) is 0 or 1 or 2 or 3;
        Span<byte> text = stackalloc byte[MaxBytes + 1];
        int length = 0;
        for (int i = hasLevel ? 2 : 1; i <= call.Count && length <= MaxBytes; i++)
        {
            if (call.Type(i) is LuaType.String or LuaType.Number)
            {
                length += Append(length > 0 ? " "u8 : [], text[length..]);
                length += Append(call.CoerceToBytes(i), text[length..]);
            }
        }

        string message = Encoding.UTF8.GetString(text[..Math.Min(length, MaxBytes)]) + (length > MaxBytes ? "..." : "");
        log(hasLevel ? (ScriptLogLevel)(int)call.Number(1) : ScriptLogLevel.Notice, message);
    }

    private static int Append(ReadOnlySpan<byte> part, Span<byte> room)
    {
        int bytes = Math.Min(part.Length, room.Length);
        part[..bytes].CopyTo(room);
        return bytes;
    }
}
