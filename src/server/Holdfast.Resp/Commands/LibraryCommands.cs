using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Scripts.Functions;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Commands;

/// <summary>FUNCTION: the libraries of functions that FCALL runs.</summary>
internal static class LibraryCommands
{
    private const string Engine = "LUA";

    public static void Load(RespSession session, in RespCommand command)
    {
        if (RefusesAtMemoryLimit(session))
        {
            return;
        }

        for (int i = 2; i < command.Count - 1; i++)
        {
            if (!Ascii.EqualsIgnoreCase(command[i], "replace"u8))
            {
                session.Writer.Error($"ERR Unknown option given: {Encoding.Latin1.GetString(command[i])}");
                return;
            }
        }

        bool replaces = command.Count > 3;
        byte[] text = command[command.Count - 1].ToArray();
        Change(session, functions => functions.Load(text, replaces), change => change.Put[0].Name);
    }

    public static void Delete(RespSession session, in RespCommand command)
    {
        string name = Encoding.Latin1.GetString(command[2]);
        Change(session, functions => functions.Delete(name));
    }

    public static void Flush(RespSession session, in RespCommand command)
    {
        if (command.Count > 3)
        {
            RefuseForm(session, command);
        }
        else if (command.Count == 3 && !Ascii.EqualsIgnoreCase(command[2], "sync"u8) && !Ascii.EqualsIgnoreCase(command[2], "async"u8))
        {
            session.Writer.Error("ERR FUNCTION FLUSH only supports SYNC|ASYNC option"u8);
        }
        else
        {
            Change(session, static functions => functions.Flush());
        }
    }

    public static void Dump(RespSession session, in RespCommand command) =>
        session.Writer.Bulk(FunctionDump.Write(session.Server.Functions.Current.Source.All.Select(library => library.Text)));

    public static void Restore(RespSession session, in RespCommand command)
    {
        if (RefusesAtMemoryLimit(session))
        {
            return;
        }

        if (command.Count > 4)
        {
            RefuseForm(session, command);
            return;
        }

        var policy = RestorePolicy.Append;
        if (command.Count == 4 && !(Enum.TryParse(Encoding.Latin1.GetString(command[3]), ignoreCase: true, out policy) && char.IsAsciiLetter((char)command[3][0])))
        {
            session.Writer.Error("ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE."u8);
            return;
        }

        switch (FunctionDump.Read(command[2], out IReadOnlyList<byte[]> texts))
        {
            case RdbStatus.Done:
                Change(session, functions => functions.Restore(texts, policy));
                break;
            case RdbStatus.Unsound:
                session.Writer.Error("ERR DUMP payload version or checksum are wrong"u8);
                break;
            case RdbStatus.Unknown:
                session.Writer.Error("ERR given type is not a function"u8);
                break;
            default:
                session.Writer.Error("ERR failed loading the given functions payload"u8);
                break;
        }
    }

    public static void List(RespSession session, in RespCommand command)
    {
        bool withCode = false;
        byte[]? pattern = null;
        for (int i = 2; i < command.Count; i++)
        {
            if (!withCode && Ascii.EqualsIgnoreCase(command[i], "withcode"u8))
            {
                withCode = true;
            }
            else if (pattern is null && Ascii.EqualsIgnoreCase(command[i], "libraryname"u8))
            {
                if (++i == command.Count)
                {
                    session.Writer.Error("ERR library name argument was not given"u8);
                    return;
                }

                pattern = command[i].ToArray();
            }
            else
            {
                session.Writer.Error($"ERR Unknown argument {Encoding.Latin1.GetString(command[i])}");
                return;
            }
        }

        LoadedLibrary[] listed = [.. session.Server.Functions.Current.Libraries.Where(library => pattern is null || GlobPattern.Matches(pattern, Encoding.ASCII.GetBytes(library.Name)))];
        session.Writer.Array(listed.Length);
        foreach (LoadedLibrary library in listed)
        {
            Write(session.Writer, library, withCode);
        }
    }

    /// <summary>Functions end by their bounds, before anybody could ask which one runs.</summary>
    public static void Stats(RespSession session, in RespCommand command)
    {
        FunctionCatalog now = session.Server.Functions.Current;
        RespWriter writer = session.Writer;
        writer.Map(2);
        writer.Bulk("running_script"u8);
        writer.Null();
        writer.Bulk("engines"u8);
        writer.Map(1);
        writer.Bulk(Engine);
        writer.Map(2);
        writer.Bulk("libraries_count"u8);
        writer.Integer(now.Libraries.Count);
        writer.Bulk("functions_count"u8);
        writer.Integer(now.FunctionCount);
    }

    private static void Write(RespWriter writer, LoadedLibrary library, bool withCode)
    {
        writer.Map(withCode ? 4 : 3);
        writer.Bulk("library_name"u8);
        writer.Bulk(library.Name);
        writer.Bulk("engine"u8);
        writer.Bulk(Engine);
        writer.Bulk("functions"u8);
        writer.Array(library.Functions.Count);
        foreach (LoadedFunction function in library.Functions)
        {
            writer.Map(3);
            writer.Bulk("name"u8);
            writer.Bulk(function.Script.Name);
            writer.Bulk("description"u8);
            if (function.Description is { } description)
            {
                writer.Bulk(description);
            }
            else
            {
                writer.Null();
            }

            writer.Bulk("flags"u8);
            IReadOnlyList<string> flags = ScriptFlagNames.Of(function.Script.Flags);
            writer.Set(flags.Count);
            foreach (string flag in flags)
            {
                writer.Simple(flag);
            }
        }

        if (withCode)
        {
            writer.Bulk("library_code"u8);
            writer.Bulk(library.Text.Span);
        }
    }

    // A transaction is checked when it queues the command, because the command can't fail it after the commit.
    private static bool RefusesAtMemoryLimit(RespSession session)
    {
        bool refuses = !session.IsAfterCommit && IsMemoryFull(session.Server);
        if (refuses)
        {
            session.RefuseOverLimit(FaultCode.MemoryFull.Row().RedisText!);
        }

        return refuses;
    }

    // Every node stores the libraries. The cluster view can be a second old, so this node is measured now if it evicts nothing.
    private static bool IsMemoryFull(RespServer server)
    {
        ClusterView view = server.Cluster.Current;
        IMemoryControl? own = server.Identity.Memory is { MemorySettings.Policy: EvictionPolicy.NoEviction } memory ? memory : null;
        return (own is { MemorySettings.MaxBytes: > 0 } && own.UsedMemoryBytes >= own.MemorySettings.MaxBytes)
            || view.Nodes.Any(node => (own is null || node.Id != view.Self)
                && node is { State: not NodeState.Down, MaxMemoryBytes: > 0, MakesRoom: false } && node.MemoryBytes >= node.MaxMemoryBytes);
    }

    private static void Change(RespSession session, Func<FunctionStore, LibraryChange> plan, Func<LibraryChange, string>? name = null)
    {
        if (session.QueuedCode is { } code)
        {
            ChangeQueued(session, code, plan);
            return;
        }

        try
        {
            var reply = new LibraryChangeReply(plan(session.Server.Functions), plan, name) { Number = session.NextNumber, IsWrite = true };
            session.Gather(reply, exclusive: true);
            reply.Start(session);
        }
        catch (FunctionRefusedException refusal)
        {
            session.Writer.Error($"ERR {refusal.Message}");
        }
    }

    private static void ChangeQueued(RespSession session, QueuedCode code, Func<FunctionStore, LibraryChange> plan)
    {
        try
        {
            if (!code.TryChange(plan(code.Functions)))
            {
                session.RefuseOverLimit($"ERR {FunctionLibraries.TooLarge}");
            }
        }
        catch (FunctionRefusedException)
        {
            // The command reports its error when it runs after the commit.
        }
    }

    private static void RefuseForm(RespSession session, in RespCommand command) =>
        session.Writer.Error($"ERR unknown subcommand or wrong number of arguments for '{Encoding.Latin1.GetString(command[1])}'. Try FUNCTION HELP.");
}
