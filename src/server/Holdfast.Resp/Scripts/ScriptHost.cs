using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Lua;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Rights;
using Holdfast.Resp.Scripts.Functions;
using Holdfast.Resp.Settings;

namespace Holdfast.Resp.Scripts;

/// <summary>Runs scripts, with what Redis offers them as <c>redis</c>. One thread.</summary>
internal sealed class ScriptHost
{
    /// <summary>Garbage counts in the node's budget until it is measured, and would make other scripts wait.</summary>
    private const long MaxGarbageBytes = 64 << 20;

    /// <summary>The work of formatting the longest message of <c>redis.log</c>.</summary>
    private const int LogCost = 500;

    private readonly RespOptions _options;
    private readonly RespServer _server;
    private readonly CommandText _command = new();
    private LuaState _lua;
    private FunctionRegister _register;
    private ScriptCalls _calls;
    private ScriptHost? _spare;
    private ScriptRun? _run;
    private ScriptBudget? _budget;
    private bool _repliesInResp3;
    private bool _usesLegacyNumbers;

    /// <summary>A host for the scripts of one front end.</summary>
    public ScriptHost(RespOptions options, RespServer server)
    {
        (_options, _server, Limits) = (options, server, server.ScriptLimits.Within(server.Budget));
        Renew();
    }

    /// <summary>The limits of a run on this node.</summary>
    public ScriptLimits Limits { get; }

    /// <summary>Runs a script on copies, and writes what it gives as a reply. When it lacks a key, what is written means nothing.</summary>
    public void Run(ScriptRun run, IKeyCopies copies, ScriptBudget budget, ChunkedBuffer result)
    {
        if (_run is not null)
        {
            // A long script is paused in this interpreter.
            (_spare ??= new ScriptHost(_options, _server)).Run(run, copies, budget, result);
            return;
        }

        _usesLegacyNumbers = LuaNumberSetting.ValueOf(_server) == SharedSettings.LegacyNumbers;
        (_run, _budget, _repliesInResp3) = (run, budget, run.IsQueuedSearch && run.Resp3);
        var writer = new RespWriter(result, run.Resp3);
        try
        {
            _calls.Begin(run, copies);
            _lua.RandomSeed = (int)(run.Seed & int.MaxValue);
            budget.Lua = _lua;
            budget.BeforeCopy(run.Bytes);
            long garbageBytes = Math.Min(MaxGarbageBytes, Math.Min(Limits.MemoryBytes / 4, _server.Budget.Scripts.LimitBytes / 8));
            var limits = new LuaLimits(Steps: long.MaxValue, Limits.MemoryBytes, budget, garbageBytes);
            LuaValue value = run.Script.IsFunction ? RunFunction(run, limits) : RunScript(run, limits);
            if (run.IsQueuedSearch && result.Length > 0)
            {
                budget.ChargeOutput(result.Length);
                return;
            }

            new LuaReply(writer, _repliesInResp3, result, budget).Write(value);
        }
        catch (LuaException failure)
        {
            writer.Error($"{ScriptErrors.TextOf(failure)} script: {run.Script.Name}, on @{run.Script.ChunkName}:{Text(failure.Line)}.");
        }
        catch (Exception exceeded) when (exceeded is LuaLimitException or ScriptLimitException)
        {
            if (budget.TryRestartWithSmallerReads())
            {
                return;
            }

            copies.GiveUp();
            result.Clear();
            string cause = exceeded is LuaLimitException { Limit: LuaLimit.Memory } ? Limits.MemoryError : exceeded.Message;
            writer.Error($"ERR {cause}; none of its changes were applied");
        }
        catch (RunDiscardedException)
        {
            // The engine runs it again, or has already replied.
        }
        catch (Exception fault) when (fault is not EngineFailedException)
        {
            copies.GiveUp();
            result.Clear();
            writer.Error("ERR the script failed because of an internal error, and none of its changes were applied: "
                + $"{fault.GetType().Name}: {fault.Message.ReplaceLineEndings(" ")}");
            _server.Incidents.InternalError("a script", fault);
            Renew();
        }
        finally
        {
            _lua.Reset();
            _register.Clear();
            _calls.End();
            _command.End();
            (_run, _budget, budget.Lua) = (null, null, null);
        }
    }

    [MemberNotNull(nameof(_lua), nameof(_register), nameof(_calls))]
    private void Renew()
    {
        _lua = new LuaState();
        _calls = new ScriptCalls(_options, _server, _lua);
        _lua.SetGlobalTable("redis", Offer);
        _lua.SetGlobalTable("os", os => os.Set("clock", call => call.Push(_server.Clock.ThreadCpuMicros / 1e6)));
        _register = new FunctionRegister(_lua, Log);
    }

    private LuaValue RunScript(ScriptRun run, LuaLimits limits)
    {
        _lua.SetGlobalStrings("KEYS", Memories(run.Keys));
        _lua.SetGlobalStrings("ARGV", Memories(run.Arguments));
        return _lua.Run(run.Script.Code, limits);
    }

    // Its library is loaded each time, so that no call depends on an earlier one at this node.
    private LuaValue RunFunction(ScriptRun run, LuaLimits limits)
    {
        _lua.SetGlobal("KEYS", default);
        _lua.SetGlobal("ARGV", default);
        _register.Open();
        return _lua.Run(run.Script.Code, _register.Offered, () => _register.Close(run.Script.Name), limits, _lua.NewStrings("KEYS", Memories(run.Keys)), _lua.NewStrings("ARGV", Memories(run.Arguments)));
    }

    private static ReadOnlyMemory<byte>[] Memories(byte[][] values) =>
        Array.ConvertAll(values, static value => (ReadOnlyMemory<byte>)value);

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private void Offer(LuaTable redis)
    {
        redis.Set("call", call => Call(call, raises: true));
        redis.Set("pcall", call => Call(call, raises: false));
        redis.Set("error_reply", call => PushField(call, "err"));
        redis.Set("status_reply", call => PushField(call, "ok"));
        redis.Set("sha1hex", Hash);
        redis.Set("setresp", SetReplies);
        redis.Set("replicate_commands", static call => call.Push(true));
        redis.Set("set_repl", static call => { });
        redis.Set("breakpoint", static call => call.Push(false));
        redis.Set("debug", static call => { });
        redis.Set("acl_check_cmd", MayCall);
        redis.Set("log", Log);
        RedisConstants.Fill(redis);
        (string Name, double Value)[] constants = [("REPL_NONE", 0), ("REPL_AOF", 1), ("REPL_SLAVE", 2), ("REPL_REPLICA", 2), ("REPL_ALL", 3)];
        foreach ((string name, double value) in constants)
        {
            redis.Set(name, new LuaValue(value));
        }
    }

    // Each call of a function loads its library again, which must not repeat the messages of FUNCTION LOAD.
    private void Log(LuaCall call)
    {
        _budget!.Charge(LogCost + call.Count);
        ScriptLog.Write(call, _register.IsOpen ? null : _server.ScriptLog);
    }

    private void Hash(LuaCall call)
    {
        ReadOnlySpan<byte> text = call.Count == 1 ? call.CoerceToBytes(1) : throw call.Error("wrong number of arguments");
        _budget!.Charge(text.Length / 2);
        call.Push(Encoding.ASCII.GetBytes(ScriptStore.HashOf(text)));
    }

    private void Call(LuaCall call, bool raises)
    {
        CommandSpec? spec = null;
        ReadOnlySpan<byte> refusal = Write(call)
            ? FindRefusal(out spec)
            : "ERR Lua redis lib command arguments must be strings or integers"u8;
        refusal = call.Count == 0 ? "ERR Please specify at least one argument for this redis lib call"u8 : refusal;
        if (!refusal.IsEmpty)
        {
            Fail(call, refusal, raises);
            return;
        }

        if (_run!.Report is { } report)
        {
            report.AddCommand(_run, _server.Clock, _calls.Database, spec!, _command.Command);

            // A command that fails early opens no key, so nothing else counts its names.
            _budget!.RequireOutputFits(report.KeyBytes);
        }

        LuaValue reply = _calls.Call(_command.Command, _repliesInResp3, isResultUsed: !call.DiscardsResults, _budget!);
        _run.Report?.AddTraffic(_command.Command.Bytes + _calls.ReplyBytes);
        if (reply["err"u8] is { Type: LuaType.String } error)
        {
            Fail(call, error.Bytes, raises);
            return;
        }

        if (spec!.Name == "time")
        {
            _run.Times.Repeat(reply.Table!);
        }

        call.Push(reply);
        _lua.CountHostMemory(temporaryBytes: 0);
    }

    private bool Write(LuaCall call)
    {
        // Thousands of arguments may all be the same long string.
        long bytes = 0;
        for (int i = 1; i <= call.Count; i++)
        {
            bytes += call.Bytes(i).Length;
        }

        _lua.CountHostMemory(ScriptBudget.CopiesInTransit * bytes);
        _budget!.BeforeCopy(bytes);
        Span<byte> number = stackalloc byte[RedisDouble.MaxBytes];
        _command.Begin(call.Count, (int)Math.Min(bytes + ((long)call.Count * number.Length), Array.MaxLength));
        for (int i = 1; i <= call.Count; i++)
        {
            switch (call.Type(i))
            {
                case LuaType.String:
                    _command.Add(call.Bytes(i));
                    break;
                case LuaType.Number:
                    _command.Add(LuaNumberSetting.Format(call.Number(i), _usesLegacyNumbers, number));
                    break;
                default:
                    return false;
            }
        }

        return true;
    }

    /// <summary>Why a script can't call a command, in the words of Redis; empty when it can.</summary>
    private ReadOnlySpan<byte> FindRefusal(out CommandSpec? spec)
    {
        spec = null;
        if (_command.Count == 0)
        {
            return default;
        }

        RespCommand command = _command.Command;
        spec = _server.Commands.Find(command);
        return spec is null ? "ERR Unknown Redis command called from script"u8
            : !spec.TakesCount(command.Count) ? "ERR Wrong number of args calling Redis command from script"u8
            : (spec.Traits & CommandTraits.NoScript) != CommandTraits.None ? "ERR This Redis command is not allowed from script"u8
            : _calls.FindDenial(spec, command) is { } denial ? Deny(denial)
            : spec.IsWrite && _run!.IsReadOnly ? "ERR Write commands are not allowed from read-only scripts."u8
            : spec is { OverPartitions: true, Keys.First: 0, Name: not ("keys" or "scan"), Group: not SearchRows.Group }
                ? "ERR scripts can't use commands that operate on all keys"u8
            : default;
    }

    private byte[] Deny(string reason)
    {
        _run!.WasDenied = true;
        return Encoding.UTF8.GetBytes($"ERR ACL failure in script: {reason}");
    }

    private static void Fail(LuaCall call, ReadOnlySpan<byte> error, bool raises)
    {
        LuaTable table = ScriptErrors.Table(call, error);
        if (raises)
        {
            throw new LuaException(new LuaValue(table));
        }

        call.Push(table);
    }

    private static void PushField(LuaCall call, string name)
    {
        if (call.Count != 1 || call.Type(1) != LuaType.String)
        {
            call.Push(ScriptErrors.Table(call, "ERR wrong number or type of arguments"u8));
            return;
        }

        LuaTable table = call.NewTable(fields: 1);
        table.Set(name, name == "err" ? ScriptErrors.WithCode(call.Bytes(1)) : call.Bytes(1));
        call.Push(table);
    }

    private void SetReplies(LuaCall call)
    {
        if (call.Count != 1)
        {
            throw ScriptErrors.Of(call, "redis.setresp() requires one argument.");
        }

        if (call.Number(1) is not (2 or 3))
        {
            throw ScriptErrors.Of(call, "RESP version must be 2 or 3.");
        }

        _repliesInResp3 = call.Number(1) == 3;
    }

    private void MayCall(LuaCall call)
    {
        if (call.Count == 0 || !Write(call))
        {
            throw ScriptErrors.Of(call, "Please specify at least one argument for this redis.acl_check_cmd() call");
        }

        if (_server.Commands.Find(_command.Command) is not { } spec)
        {
            throw ScriptErrors.Of(call, "Invalid command passed to redis.acl_check_cmd()");
        }

        call.Push(_run!.Login.IsUnchecked || CommandRights.Of(_run.Login.User).FindDenial(spec, _command.Command) is null);
    }
}
