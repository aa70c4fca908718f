using System.Text;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Scripts.Functions;

namespace Holdfast.Resp.Commands;

/// <summary>EVAL, FCALL and their kin, and what is known of scripts.</summary>
internal static class ScriptCommands
{
    private const int CountAt = 2;

    private static readonly StoredScript CallsArguments =
        new ScriptStore(int.MaxValue).Compile("return redis.pcall(unpack(ARGV))"u8, out _)!;

    public static void Eval(RespSession session, in RespCommand command) => Run(session, command, isHash: false, isReadOnly: false);

    public static void EvalSha(RespSession session, in RespCommand command) => Run(session, command, isHash: true, isReadOnly: false);

    public static void EvalReadOnly(RespSession session, in RespCommand command) => Run(session, command, isHash: false, isReadOnly: true);

    public static void EvalShaReadOnly(RespSession session, in RespCommand command) => Run(session, command, isHash: true, isReadOnly: true);

    public static void Call(RespSession session, in RespCommand command) => Call(session, command, isReadOnly: false);

    public static void CallReadOnly(RespSession session, in RespCommand command) => Call(session, command, isReadOnly: true);

    public static void Load(RespSession session, in RespCommand command)
    {
        if (session.QueuedCode is { } code)
        {
            code.Load(command[2], out _);
        }
        else if (session.Server.Scripts.Load(command[2], isKept: true, out string error) is { } script)
        {
            Tell(session, new ScriptNewsReply(command[2].ToArray(), script.Name) { Number = session.NextNumber });
        }
        else
        {
            session.Writer.Error(error);
        }
    }

    public static void Exists(RespSession session, in RespCommand command)
    {
        RespWriter writer = session.Writer;
        writer.Array(command.Count - 2);
        for (int i = 2; i < command.Count; i++)
        {
            writer.Integer(session.Server.Scripts.Find(command[i]) is null ? 0 : 1);
        }
    }

    public static void Flush(RespSession session, in RespCommand command)
    {
        if (command.Count > 3 || (command.Count == 3 && !Ascii.EqualsIgnoreCase(command[2], "sync"u8) && !Ascii.EqualsIgnoreCase(command[2], "async"u8)))
        {
            session.Writer.Error("ERR SCRIPT FLUSH only support SYNC|ASYNC option"u8);
            return;
        }

        if (session.QueuedCode is { } code)
        {
            code.FlushScripts();
            return;
        }

        session.Server.Scripts.Flush();
        Tell(session, new ScriptNewsReply([], hash: null) { Number = session.NextNumber });
    }

    /// <summary>Scripts end by their bounds, before anybody could ask for it.</summary>
    public static void Kill(RespSession session, in RespCommand command) => session.Writer.Error("NOTBUSY No scripts in execution right now."u8);

    /// <summary>Queues the current command as a script that calls it, for a command that can't be an operation of a batch.</summary>
    public static void QueueAsScript(RespSession session, in RespCommand command, bool isReadOnly)
    {
        byte[][] words = command.Copy(0, command.Count);
        KeyArguments named = session.Replies.Spec!.Keys.In(command);
        byte[][] keys = new byte[named.Count][];
        for (int i = 0; i < keys.Length; i++)
        {
            keys[i] = words[named[i]] = KeyDatabase.NameOf(command[named[i]]).ToArray();
        }

        ScriptRun run = new(ScriptCaller.Of(session), CallsArguments, keys, words, isReadOnly)
        {
            Report = ScriptReport.Of(ScriptReport.PartsFor(session)),
            IsQueuedCommand = true,
            IsQueuedSearch = session.Replies.Spec.Group == SearchRows.Group,
        };
        session.QueuingInto!.Take(run, cache: null);
    }

    private static void Tell(RespSession session, ScriptNewsReply reply)
    {
        session.Gather(reply, exclusive: true);
        reply.Start(session);
    }

    private static void Run(RespSession session, in RespCommand command, bool isHash, bool isReadOnly)
    {
        if (!TryCountKeys(session, command, "value is not an integer or out of range", out int keys))
        {
            return;
        }

        string error = "NOSCRIPT No matching script. Please use EVAL.";
        StoredScript? script = session.QueuedCode is { } code
            ? (isHash ? code.Find(command[1]) : code.Load(command[1], out error))
            : (isHash ? session.Server.Scripts.Find(command[1]) : session.Server.Scripts.Load(command[1], isKept: false, out error));
        if (script is null)
        {
            session.Writer.Error(error);
            return;
        }

        Run(session, command, script, keys, isReadOnly, isEval: !isHash);
    }

    private static void Call(RespSession session, in RespCommand command, bool isReadOnly)
    {
        FunctionStore functions = session.QueuedCode?.Functions ?? session.Server.Functions;
        if (functions.Current.Find(Encoding.Latin1.GetString(command[1])) is not { } function)
        {
            session.Writer.Error("ERR Function not found"u8);
        }
        else if (TryCountKeys(session, command, "Bad number of keys provided", out int keys))
        {
            Run(session, command, function, keys, isReadOnly, isEval: false);
        }
    }

    private static bool TryCountKeys(RespSession session, in RespCommand command, string notANumber, out int keys)
    {
        string? problem = !IntegerText.TryParse(command[CountAt], out long count) ? notANumber
            : count < 0 ? "Number of keys can't be negative"
            : count > command.Count - CountAt - 1 ? "Number of keys can't be greater than number of args"
            : null;
        keys = problem is null ? (int)count : 0;
        if (problem is not null)
        {
            session.Writer.Error($"ERR {problem}");
        }

        return problem is null;
    }

    private static void Run(RespSession session, in RespCommand command, StoredScript script, int keys, bool isReadOnly, bool isEval)
    {
        string refusal = script.FindRefusal(isReadOnly, session.IsCluster);
        if (refusal.Length > 0)
        {
            session.Writer.Error(refusal);
            return;
        }

        int firstArgument = CountAt + 1 + keys;
        byte[][] keyNames = KeysAsGiven(command, keys, session.Database);
        byte[][] arguments = command.Copy(firstArgument, command.Count);
        ReportParts parts = ScriptReport.PartsFor(session) | (session.Server.Monitors.IsOn ? ReportParts.MonitorLines : ReportParts.None);
        ScriptRun run = new(ScriptCaller.Of(session), script, keyNames, arguments, isReadOnly) { Report = ScriptReport.Of(parts) };
        if (session.QueuingInto is { } transaction)
        {
            transaction.Take(run, isEval ? session.Server.Scripts : null);
        }
        else
        {
            session.Scripts.Start(run, command);
        }
    }

    private static byte[][] KeysAsGiven(in RespCommand command, int count, int database)
    {
        int prefixBytes = KeyDatabase.Prefix(database).Length;
        byte[][] keys = new byte[count][];
        for (int i = 0; i < count; i++)
        {
            keys[i] = command[CountAt + 1 + i][prefixBytes..].ToArray();
        }

        return keys;
    }
}
