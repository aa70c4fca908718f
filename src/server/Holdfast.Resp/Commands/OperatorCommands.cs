using System.Diagnostics.CodeAnalysis;
using System.Text;
using Holdfast.Access;
using Holdfast.Resp.Monitoring;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Saving;

namespace Holdfast.Resp.Commands;

/// <summary>
/// The commands that consoles, health checks and backup scripts use. A write is on the disks of a majority before it is acknowledged,
/// so the commands that save have nothing left to do, unless the node's directory has an RDB file.
/// </summary>
internal static class OperatorCommands
{
    /// <summary>SAVE.</summary>
    public static void Save(RespSession session, in RespCommand command)
    {
        if (TryStartSave(session, "OK", out Task<string?>? saving))
        {
            var reply = new SequentialReply { Number = session.NextNumber };
            reply.AddWait(saving);
            reply.Start(session);
        }
    }

    /// <summary>BGSAVE [SCHEDULE]. Clients compare the reply with Redis's text.</summary>
    public static void BackgroundSave(RespSession session, in RespCommand command)
    {
        if (command.Count > 2 || (command.Count == 2 && !Ascii.EqualsIgnoreCase(command[1], "schedule"u8)))
        {
            session.Writer.Error("ERR syntax error"u8);
            return;
        }

        string status = $"Background saving {Progress(session)}";
        if (TryStartSave(session, status, out _))
        {
            session.Writer.Simple(status);
        }
    }

    /// <summary>BGREWRITEAOF.</summary>
    public static void RewriteLog(RespSession session, in RespCommand command)
    {
        if (session.Server.Saver is { HasAppendOnlyFile: true })
        {
            session.Writer.Error("ERR the append-only file in this node's directory is from Redis, and is never updated; use BGSAVE"u8);
            return;
        }

        session.Writer.Simple($"Background append only file rewriting {Progress(session)}");
    }

    /// <summary>
    /// SHUTDOWN [NOSAVE|SAVE] [NOW] [FORCE] [ABORT], and Valkey's SAFE and FAILOVER. Every stop is graceful, so only SAVE has an effect.
    /// </summary>
    public static void Shutdown(RespSession session, in RespCommand command)
    {
        HashSet<string> options =
            [.. command.Copy(1, command.Count).Select(static word => Encoding.Latin1.GetString(word).ToUpperInvariant())];
        bool aborts = options.Contains("ABORT");
        if (!options.IsSubsetOf(["NOSAVE", "SAVE", "NOW", "FORCE", "ABORT", "SAFE", "FAILOVER"])
            || options.IsSupersetOf(["NOSAVE", "SAVE"]) || (aborts && options.Count > 1))
        {
            session.Writer.Error("ERR syntax error"u8);
        }
        else if (aborts)
        {
            session.Writer.Error("ERR No shutdown in progress."u8);
        }
        else if (options.Contains("SAVE") && FindSaver(session) is { } saver)
        {
            var reply = new SequentialReply { Number = session.NextNumber, IsSilent = true, Finish = () => Stop(session) };
            reply.AddWait(saver.SaveNextAsync());
            reply.Start(session);
        }
        else
        {
            Stop(session);
        }
    }

    /// <summary>LASTSAVE.</summary>
    public static void LastSave(RespSession session, in RespCommand command) => session.Writer.Integer(ServerInfo.LastSave(session.Server));

    /// <summary>ROLE: every node accepts writes, so it is a master, except on the ports for Sentinel clients.</summary>
    public static void Role(RespSession session, in RespCommand command)
    {
        RespWriter writer = session.Writer;
        if (session.Options.Sentinel)
        {
            writer.Array(2);
            writer.Bulk("sentinel"u8);
            writer.Array(session.Server.Identity.MasterNames.Count);
            foreach (string name in session.Server.Identity.MasterNames)
            {
                writer.Bulk(name);
            }

            return;
        }

        if (Upstream.Of(session.Server, session.Options.Replica) is { } master)
        {
            writer.Array(5);
            writer.Bulk("slave"u8);
            writer.Bulk(master.Host);
            writer.Integer(master.Port);
            writer.Bulk(master.IsUp ? "connected"u8 : master.IsCopying ? "sync"u8 : "connect"u8);
            writer.Integer(0);
            return;
        }

        writer.Array(3);
        writer.Bulk("master"u8);
        writer.Integer(0);
        writer.Array(0);
    }

    /// <summary>DEBUG ERROR message. The other subcommands are about Redis's internals.</summary>
    public static void Debug(RespSession session, in RespCommand command) =>
        session.Writer.Error(command.Count == 3 && Ascii.EqualsIgnoreCase(command[1], "error"u8)
            ? command[2]
            : "ERR unknown subcommand or wrong number of arguments. Holdfast supports only DEBUG ERROR <message>."u8);

    /// <summary>MODULE LIST.</summary>
    public static void ListModules(RespSession session, in RespCommand command) => WriteModules(session.Writer);

    /// <summary>The modules, for MODULE LIST and HELLO.</summary>
    public static void WriteModules(RespWriter writer)
    {
        writer.Array(BuiltInModules.All.Count);
        foreach ((string name, int version, _) in BuiltInModules.All)
        {
            writer.Map(4);
            writer.Bulk("name"u8);
            writer.Bulk(name);
            writer.Bulk("ver"u8);
            writer.Integer(version);
            writer.Bulk("path"u8);
            writer.Bulk(""u8);
            writer.Bulk("args"u8);
            writer.Array(0);
        }
    }

    /// <summary>LOLWUT [VERSION version].</summary>
    public static void Lolwut(RespSession session, in RespCommand command)
    {
        if (command.Count > 2 && Ascii.EqualsIgnoreCase(command[1], "version"u8) && !IntegerText.TryParse(command[2], out _))
        {
            session.Writer.Error(StringCommands.NotAnInteger);
            return;
        }

        RespServer server = session.Server;
        session.Writer.Text($"Holdfast {server.Cluster.Current.Version}, compatible with Redis ver. {ServerInfo.RedisVersion}\n");
    }

    /// <summary>MEMORY STATS.</summary>
    public static void MemoryStatistics(RespSession session, in RespCommand command) =>
        new MemoryReport(session.Server).WriteStatistics(session.Writer);

    /// <summary>MEMORY PURGE.</summary>
    public static void PurgeMemory(RespSession session, in RespCommand command) => session.Writer.Ok();

    /// <summary>MEMORY DOCTOR.</summary>
    public static void MemoryDoctor(RespSession session, in RespCommand command) =>
        session.Writer.Text(new MemoryReport(session.Server).Diagnose());

    /// <summary>MEMORY MALLOC-STATS.</summary>
    public static void AllocatorStatistics(RespSession session, in RespCommand command) =>
        session.Writer.Text(new MemoryReport(session.Server).DescribeAllocators());

    private static void Stop(RespSession session)
    {
        session.Server.Access.Note(new Deed("cluster", "shutdown", "SHUTDOWN was called"), session.Login, AccessEvent.IsDone);
        session.Context.CloseAfterReplies();
        session.Server.Identity.RequestStop();
    }

    private static DumpSaver? FindSaver(RespSession session) => session.Server.Saver?.FindStatus() is null ? null : session.Server.Saver;

    /// <summary>Starts to write the RDB file. If it doesn't, it writes the command's reply.</summary>
    private static bool TryStartSave(RespSession session, string status, [NotNullWhen(true)] out Task<string?>? saving)
    {
        saving = null;
        DumpSaver? saver = FindSaver(session);
        if (saver is not null && saver.TryStart(out saving))
        {
            return true;
        }

        if (saver is not null)
        {
            session.Writer.Error("ERR Background save already in progress"u8);
        }
        else if (session.Server.Identity.SyncsWrites)
        {
            session.Writer.Simple(status);
        }
        else
        {
            session.Writer.Error("ERR this node runs with --fsync off, so it can't confirm that writes are on disk"u8);
        }

        return false;
    }

    private static string Progress(RespSession session) => session.Replies.IsReplyIncomplete ? "scheduled" : "started";
}
