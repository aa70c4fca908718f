using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Cluster;
using Holdfast.Resp.Monitoring;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Settings;

namespace Holdfast.Resp.Commands;

/// <summary>INFO and CONFIG.</summary>
internal static class ServerCommands
{
    /// <summary>INFO [section ...].</summary>
    public static void Info(RespSession session, in RespCommand command)
    {
        List<string> sections = [];
        for (int i = 1; i < command.Count; i++)
        {
            sections.Add(Encoding.Latin1.GetString(command[i]));
        }

        RespServer server = session.Server;
        session.Client.DetectsRoles |= session.Options.Sentinel && sections is ["replication"];
        session.Writer.Text(session.Options.Sentinel
            ? server.Sentinel.Info()
            : ServerInfo.Of(server, session.IsCluster, session.Options.Replica, sections));
    }

    /// <summary>CONFIG GET pattern [pattern ...].</summary>
    public static void ConfigGet(RespSession session, in RespCommand command)
    {
        List<byte[]> patterns = [];
        for (int i = 2; i < command.Count; i++)
        {
            patterns.Add(Encoding.ASCII.GetBytes(Encoding.Latin1.GetString(command[i]).ToLowerInvariant()));
        }

        List<(string Name, string Value)> settings = ConfigValues.Matching(session.Server, session.IsCluster, patterns);
        session.Writer.Map(settings.Count);
        foreach ((string name, string value) in settings)
        {
            session.Writer.Bulk(name);
            session.Writer.Bulk(value);
        }
    }

    /// <summary>CONFIG SET parameter value [parameter value ...]. It checks all values before it changes one.</summary>
    public static void ConfigSet(RespSession session, in RespCommand command)
    {
        if (command.Count % 2 == 1)
        {
            session.Writer.Error("ERR syntax error"u8);
            return;
        }

        HashSet<string> seen = [];
        List<Action> changes = [];
        void Finish() => changes.ForEach(static change => change());
        var reply = new SequentialReply { Number = session.NextNumber, IsWrite = true, Finish = Finish };
        (int Argument, string Why)? refusal = null;
        for (int i = 2; i < command.Count; i += 2)
        {
            if (ConfigValues.Find(session.Server, session.IsCluster, command[i]) is not var (name, value))
            {
                session.Writer.Error([.. "ERR Unknown option or number of arguments for CONFIG SET - '"u8, .. command[i], .. "'"u8]);
                return;
            }

            if (!seen.Add(name))
            {
                refusal = (i, "duplicate parameter");
                break;
            }

            if (name == "requirepass")
            {
                string? denial = AclCommands.AddRequirePass(session, reply, changes, command[i + 1].ToArray());
                refusal ??= denial is null ? null : (i, denial);
                continue;
            }

            if (name == "save" && session.Server.Saver?.PlanRules(Encoding.Latin1.GetString(command[i + 1])) is { } setRules)
            {
                changes.Add(setRules);
                continue;
            }

            name = EncodingLimit.Find(name)?.Name ?? name;
            (string? unfit, string? planned, Action? change) = ConfigValues.Plan(session.Server, name, command[i + 1]);
            if (planned is not null && ConfigValues.IsShared(session.Server, name))
            {
                reply.AddRequest(Operation.SetSetting, () => (Encoding.ASCII.GetBytes(name), Encoding.ASCII.GetBytes(planned)));
                continue;
            }

            if (change is not null)
            {
                changes.Add(change);
                continue;
            }

            refusal ??= unfit is not null ? (i, unfit) : ConfigValues.Means(command[i + 1], value) ? null : (i,
                $"can't set immutable config: it is fixed at '{value}' while the node runs");
        }

        if (refusal is var (argument, why))
        {
            session.Writer.Error([
                .. "ERR CONFIG SET failed (possibly related to argument '"u8, .. command[argument], .. "') - "u8, .. Encoding.ASCII.GetBytes(why)]);
            return;
        }

        reply.Start(session);
    }

    /// <summary>CONFIG REWRITE: saves this node's changed settings in its data directory.</summary>
    public static void ConfigRewrite(RespSession session, in RespCommand command)
    {
        if (session.Server.RuntimeSettings?.PlanRewrite() is not { } save)
        {
            session.Writer.Error("ERR The server is running without a config file"u8);
            return;
        }

        var reply = new SequentialReply { Number = session.NextNumber };
        reply.AddWork(save);
        reply.Start(session);
    }

    /// <summary>CONFIG RESETSTAT.</summary>
    public static void ConfigResetStat(RespSession session, in RespCommand command)
    {
        session.Server.ResetStatistics();
        session.Server.Statistics.EvictedBefore = ServerInfo.Evicted(session.Server);
        session.Writer.Ok();
    }

    /// <summary>WAIT numreplicas timeout.</summary>
    public static void Wait(RespSession session, in RespCommand command)
    {
        if (!IntegerText.TryParse(command[1], out long replicas))
        {
            session.Writer.Error(StringCommands.NotAnInteger);
        }
        else if (IsTimeout(session, command[2], out long timeoutMs))
        {
            ReplicaWait.Start(session, replicas, timeoutMs, isAof: false);
        }
    }

    /// <summary>WAITAOF numlocal numreplicas timeout.</summary>
    public static void WaitAof(RespSession session, in RespCommand command)
    {
        if (!IntegerText.TryParse(command[1], out long local))
        {
            session.Writer.Error(StringCommands.NotAnInteger);
        }
        else if (local is not (0 or 1))
        {
            session.Writer.Error("ERR value is out of range, value must between 0 and 1"u8);
        }
        else if (!IntegerText.TryParse(command[2], out long replicas) || replicas < 0)
        {
            session.Writer.Error("ERR value is out of range, must be positive"u8);
        }
        else if (!session.Server.Identity.SyncsWrites)
        {
            session.Writer.Error("ERR this node runs with --fsync off, so it can't confirm that writes are on disk"u8);
        }
        else if (IsTimeout(session, command[3], out long timeoutMs))
        {
            ReplicaWait.Start(session, replicas, timeoutMs, isAof: true);
        }
    }

    private static bool IsTimeout(RespSession session, ReadOnlySpan<byte> text, out long timeout)
    {
        bool isNumber = IntegerText.TryParse(text, out timeout);
        if (!isNumber || timeout < 0)
        {
            session.Writer.Error(isNumber ? "ERR timeout is negative"u8 : "ERR timeout is not an integer or out of range"u8);
        }

        return isNumber && timeout >= 0;
    }
}
