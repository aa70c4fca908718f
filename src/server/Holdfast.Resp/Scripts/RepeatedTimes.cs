using System.Globalization;
using System.Text;
using Holdfast.Lua;

namespace Holdfast.Resp.Scripts;

/// <summary>
/// Gives a script that runs again the same replies to TIME, so that it names the same keys. That holds only while it sees the same data:
/// newer data may hold timestamps, which must not lie in its future.
/// </summary>
internal sealed class RepeatedTimes
{
    private const int MaxReplies = 10_000;

    private readonly List<(byte[] Seconds, byte[] Micros)> _replies = [];
    private ulong _version;
    private ulong _scheduledMicros;
    private int _next;

    /// <summary>A run begins on data of a version. Its time is not before the moment for which it is scheduled, if any.</summary>
    public void Begin(ulong version, ulong scheduledMicros)
    {
        if (version != _version)
        {
            _replies.Clear();
        }

        (_version, _scheduledMicros, _next) = (version, scheduledMicros, 0);
    }

    /// <summary>Changes a reply to TIME into the one that the same call got in the run before, if there was one.</summary>
    public void Repeat(LuaTable reply)
    {
        if (_scheduledMicros > 0 && (NumberOf(reply[1]) * 1_000_000) + NumberOf(reply[2]) < _scheduledMicros)
        {
            reply.Set(1, TextOf(_scheduledMicros / 1_000_000));
            reply.Set(2, TextOf(_scheduledMicros % 1_000_000));
        }

        if (_next == _replies.Count && _next < MaxReplies)
        {
            _replies.Add((reply[1].Bytes.ToArray(), reply[2].Bytes.ToArray()));
        }

        if (_next < _replies.Count)
        {
            (byte[] seconds, byte[] micros) = _replies[_next++];
            reply.Set(1, seconds);
            reply.Set(2, micros);
        }
    }

    private static ulong NumberOf(LuaValue text) => ulong.Parse(text.Bytes, CultureInfo.InvariantCulture);

    private static byte[] TextOf(ulong number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));
}
