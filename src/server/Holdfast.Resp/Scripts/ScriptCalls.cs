using System.Buffers;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Lua;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Scripts;

/// <summary>Runs the commands that scripts call, one by one, with the handlers that connections use. One thread.</summary>
#pragma warning disable CA1001 // its session and what it asks are this process' own, and go with the front end
internal sealed class ScriptCalls : IRespOutput
#pragma warning restore CA1001
{
    private const int StepsPerCheck = 4096;

    private readonly RespOptions _options;
    private readonly RespServer _server;
    private readonly CopiesGate _gate;
    private readonly ReplyValues _reply;
    private RespSession? _session;
    private bool _isInCommand;
    private long _steps;

    /// <summary>The calls of one front end's scripts.</summary>
    public ScriptCalls(RespOptions options, RespServer server, LuaState lua)
    {
        _reply = new ReplyValues(lua, allowPause: () => CountSteps(StepsPerCheck));
        Writer = new ValueOutput(_reply, CountSteps);
        _options = options.ForCalls();
        _gate = new CopiesGate(server.Gate);
        _server = new RespServer(_gate, server.Cluster, server.Clock, server.Identity)
        {
            Access = server.Access,
            Streams = server.Streams,
            FoundingLevel = server.FoundingLevel,
            SearchDialect = server.SearchDialect,
            Cursors = server.Cursors,
        };
    }

    /// <inheritdoc/>
    public IBufferWriter<byte> Writer { get; }

    /// <inheritdoc/>
    public long UnsentBytes => 0;

    /// <summary>The database of the script's next command.</summary>
    public int Database => _session?.Client.Database ?? 0;

    /// <summary>The size of the last command's reply.</summary>
    public long ReplyBytes => _reply.Bytes;

    /// <summary>Begins a run of a script on copies.</summary>
    public void Begin(ScriptRun run, IKeyCopies copies)
    {
        Login login = run.Login;
        if (_session is null || !(_session.Login == login || CanShare(_session.Login, login)))
        {
            _session?.Dispose();
            _session = new RespSession(_options, _server, this, login.Caller, "", login);
            _session.Access.IsFraming = true;
        }

        (_gate.Copies, _gate.Messages, _gate.Misses, _gate.Seed) = (copies, run.Messages, run.Report?.Misses, run.Seed);
        (_gate.Run, _gate.IsQueuedCommand) = (run, run.IsQueuedCommand);
        _session.Client.Database = run.Database;
    }

    /// <inheritdoc cref="SessionAccess.FindDenial"/>
    public string? FindDenial(CommandSpec spec, in RespCommand command) => _session!.Access.FindDenial(spec, command);

    /// <summary>Runs a command and returns its reply. An error is a table with the field <c>err</c>.</summary>
    /// <exception cref="ScriptLimitException">The command exceeded a limit, or used up the budget.</exception>
    /// <exception cref="RunDiscardedException">The command needs data that the run lacks.</exception>
    public LuaValue Call(in RespCommand command, bool resp3, bool isResultUsed, ScriptBudget budget)
    {
        RespSession session = _session ?? throw Invariant.Unreachable("a script's commands follow its beginning");
        RequireAllowedSize(command);
        budget.BeforeCopy(command.Bytes);
        _reply.Clear();
        session.Client.Resp3 = resp3;
        IKeyCopies copies = _gate.Copies!;
        (long cost, long memoryBytes) = (copies.Cost, copies.MemoryBytes);
        (_gate.MessageBytes, _gate.IsResultUsed, _gate.Budget) = (0, isResultUsed, budget);
        session.Context.HasExceededLimit = false;
        (_isInCommand, _steps) = (true, 0);
        session.Dispatch(command);
        _gate.Deliver();
        _isInCommand = false;
        if (copies.LacksKey)
        {
            throw new RunDiscardedException();
        }

        LuaValue reply = _reply.Value ?? throw Invariant.Unreachable("copies answer at once");
        if (session.Context.HasExceededLimit && reply["err"u8].Bytes is { IsEmpty: false } error)
        {
            throw new ScriptLimitException(Encoding.UTF8.GetString(error.StartsWith("ERR "u8) ? error["ERR "u8.Length..] : error));
        }

        budget.ChargeCommand(command.Bytes + _reply.Bytes, copies.Cost - cost, copies.MemoryBytes - memoryBytes);
        if (_gate.MessageBytes > 0)
        {
            budget.ChargeMessage(_gate.MessageBytes);
        }

        return reply;
    }

    /// <summary>Ends a run.</summary>
    public void End()
    {
        (_gate.Run, _gate.Copies, _gate.Budget, _gate.Messages, _gate.Misses) = (null, null, null, null, null);
        _reply.Clear();
        if (_isInCommand)
        {
            // Building a Lua value or a payload can end the script, which leaves the session in the middle of a reply.
            _session!.Dispose();
            _gate.DropReplies();
            (_session, _isInCommand) = (null, false);
        }
    }

    /// <inheritdoc/>
    public void Changed()
    {
        // The caller looks at the output once the command is carried out.
    }

    /// <inheritdoc/>
    public void RequestClose()
    {
        // Nobody knows it but the scripts.
    }

    // The budget measures the CPU time itself, and pauses the script when its slice is used up.
    private void CountSteps(long steps)
    {
        _steps += steps;
        if (_steps >= StepsPerCheck)
        {
            _steps = 0;
            _gate.Budget!.Charge(0);
        }
    }

    // The same limits as for a connection's commands.
    private void RequireAllowedSize(in RespCommand command)
    {
        int maxArgumentBytes = Math.Max(_gate.MaxValueBytes, RespParser.MaxLineBytes);
        for (int i = 0; i < command.Count; i++)
        {
            if (command[i].Length > maxArgumentBytes)
            {
                throw new ScriptLimitException("string exceeds maximum allowed size (proto-max-bulk-len)");
            }
        }

        long maxBytes = Math.Max(_options.MaxCommandBytes, maxArgumentBytes + (long)RespParser.MaxLineBytes);
        if (command.Bytes > maxBytes)
        {
            throw new ScriptLimitException(FormattableString.Invariant($"command exceeds maximum allowed size of {maxBytes} bytes"));
        }
    }

    // The scripts of many connections alternate, and a session is expensive. One that checks nothing serves any login of its user.
    private bool CanShare(Login open, Login next) => open is { IsUnchecked: true, EndsMs: 0 } && next.IsUnchecked
        && ReferenceEquals(open.User, next.User) && _server.Access.IsCurrent(open) && _server.Access.IsCurrent(next);
}
