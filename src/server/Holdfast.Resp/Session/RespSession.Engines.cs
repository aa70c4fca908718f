using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp;

// On a node with several engines a session is served by one of them at a time, and moves when a command belongs on another (docs/adr/0048).
public sealed partial class RespSession
{
    private bool _staysAtFirst;
    private bool _hasMovedForCommand;

    /// <summary>The engine that the session is to go to before it takes more input; null while it stays. The host calls <see cref="Leave"/> and <see cref="Arrive"/>.</summary>
    public int? NextEngine { get; set; }

    /// <summary>The last call on this engine's thread.</summary>
    public void Leave()
    {
        Context.LeaveEngine();
        _requests.Gate.Dispose();
    }

    /// <summary>The first call on the thread of <see cref="NextEngine"/>.</summary>
    public void Arrive()
    {
        Context.EnterEngine(NextEngine!.Value);
        NextEngine = null;
        _requests.Gate = Server.Gate.Open(this);
    }

    /// <summary>Whether the command at hand has to wait until the session has moved.</summary>
    private bool MovesFirst(CommandSpec spec, in RespCommand command)
    {
        if (Server.Engines.Count == 1 || Context.IsCall)
        {
            return false;
        }

        _staysAtFirst |= spec.RunsAt == RunsAt.FirstEngine;

        // During a resize, two engines with different layouts may each name the other. So a command moves only once.
        int engine = _staysAtFirst ? 0 : _hasMovedForCommand ? Server.Engine : EngineOfKey(spec, command);
        _hasMovedForCommand = false;
        if (engine == Server.Engine)
        {
            return false;
        }

        _waitsForPending = Replies.Count > 0;
        _hasMovedForCommand = !_waitsForPending;
        NextEngine = _waitsForPending ? null : engine;
        return true;
    }

    /// <summary>
    /// Scripts borrow large collections from their own engine, and those on the same keys run together there. One may run anywhere, though, so none waits to be moved.
    /// Clients that wait for a key use their turns in order only if one thread serves them.
    /// </summary>
    private int EngineOfKey(CommandSpec spec, in RespCommand command) =>
        Replies.Count == 0 && Server.Gate.PartitionCount > 0 && spec.TakesCount(command.Count)
        && spec.Keys.In(command) is { Count: > 0 } keys && Server.Routes is { } routes
            ? routes.EngineOf(routes.PartitionOf(routes.SlotOf(command[keys.First])))
            : Server.Engine;
}
