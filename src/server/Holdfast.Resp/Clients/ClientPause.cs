using System.Text;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.Clients;

/// <summary>A node's state of CLIENT PAUSE, and the clients that wait for its end. Thread-safe.</summary>
internal sealed class ClientPause
{
    private readonly Lock _lock = new();
    private readonly HashSet<RespClient> _waiting = [];
    private volatile bool _isOn;
    private volatile bool _holdsAll;
    private long _untilMs;

    /// <summary>Whether clients are paused.</summary>
    public bool IsOn => _isOn;

    /// <summary>Which commands are held, as INFO names it.</summary>
    public string Actions => !_isOn ? "none" : _holdsAll ? "all" : "write";

    /// <summary>Whether CLIENT PAUSE WRITE holds a command, leaving scripts and EXEC aside.</summary>
    public static bool MayWrite(CommandSpec spec) => spec.IsWrite || spec.Name is "publish" or "spublish" or "pfcount";

    /// <summary>Starts a pause. As in Redis, it never shortens or weakens the current one.</summary>
    public void Begin(long nowMs, long durationMs, bool holdsAll)
    {
        lock (_lock)
        {
            _holdsAll = holdsAll || (_holdsAll && nowMs < _untilMs);
            _untilMs = Math.Max(_untilMs, nowMs + Math.Min(durationMs, long.MaxValue - nowMs));
            _isOn = true;
        }
    }

    /// <summary>Ends the pause.</summary>
    public void End() => EndIfBefore(long.MaxValue);

    /// <summary>Ends the pause if its time is over.</summary>
    public void Expire(IRespClock clock)
    {
        if (_isOn)
        {
            EndIfBefore(clock.MonotonicMs);
        }
    }

    /// <summary>Whether a command must wait. If so, its session is resumed when the pause ends.</summary>
    public bool Holds(RespSession session, CommandSpec? spec, in RespCommand command)
    {
        if (spec is null || !spec.TakesCount(command.Count) || IsExempt(session, spec) || !(_holdsAll || MayWrite(session, spec, command)))
        {
            return false;
        }

        lock (_lock)
        {
            if (session.Context.NowMs >= _untilMs)
            {
                return false;
            }

            _waiting.Add(session.Client);
            return session.Client.IsPaused = true;
        }
    }

    /// <summary>Forgets a client that has disconnected.</summary>
    public void Remove(RespClient client)
    {
        if (client.IsPaused)
        {
            lock (_lock)
            {
                _waiting.Remove(client);
            }
        }
    }

    // Unlike in Redis, a client can always connect and end a pause. Otherwise only restarting every node would end a long one.
    private static bool IsExempt(RespSession session, CommandSpec spec) =>
        session.Context.IsCall || session.Options.Sentinel || session.Client.Monitor != MonitorScope.None
        || (spec.Traits & CommandTraits.NoAuth) != CommandTraits.None || session.Login.IsNobody
        || spec.FullName is "client|unpause" or "client|setinfo" or "client|setname" or "select";

    private static bool MayWrite(RespSession session, CommandSpec spec, in RespCommand command)
    {
        if (!spec.RunsScript)
        {
            return MayWrite(spec) || (spec.Name == "exec" && session.Transaction is { IsOpen: true, MayWrite: true });
        }

        RespServer server = session.Server;
        StoredScript? script = spec.Name switch
        {
            "eval" when command[1].StartsWith("#!"u8) => server.Scripts.Compile(command[1], out _),
            "evalsha" => server.Scripts.Find(command[1]),
            "fcall" => server.Functions.Current.Find(Encoding.Latin1.GetString(command[1])),
            _ => null,
        };
        return !spec.Name.EndsWith("_ro", StringComparison.Ordinal)
            && (script is null || (script.Flags & ScriptFlags.NoWrites) == ScriptFlags.None);
    }

    private void EndIfBefore(long nowMs)
    {
        RespClient[] resumed;
        lock (_lock)
        {
            if (nowMs < _untilMs)
            {
                return;
            }

            (_isOn, _holdsAll, _untilMs) = (false, false, 0);
            resumed = [.. _waiting];
            _waiting.Clear();
        }

        Array.ForEach(resumed, static client => client.Resume());
    }
}
