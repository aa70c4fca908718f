using System.Globalization;
using System.Text;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Sentinel;

namespace Holdfast.Resp.Commands;

/// <summary>SENTINEL: the commands with which clients discover a master. Every master name stands for the whole cluster.</summary>
internal static class SentinelCommands
{
    private const string NoLeader =
        "NOQUORUM The cluster has no leader: either a majority of the nodes is unreachable, or an election is in progress";

    /// <summary>SENTINEL GET-MASTER-ADDR-BY-NAME name. Never null: clients take that for an unknown name, and some give up.</summary>
    public static void MasterAddress(RespSession session, in RespCommand command)
    {
        ReadName(session, command);
        if (DescribeOrRefuse(session) is { Master: var master })
        {
            session.Writer.Array(2);
            session.Writer.Bulk(master.Node.Host);
            session.Writer.Bulk(Text(master.Port));
        }
    }

    /// <summary>SENTINEL MASTERS.</summary>
    public static void Masters(RespSession session, in RespCommand command)
    {
        SentinelService sentinel = session.Server.Sentinel;
        SentinelView view = sentinel.Describe();

        // Not refused, because StackExchange.Redis sends it to every server that it connects to.
        IReadOnlyList<string> names = view.HasJoined ? sentinel.Names : [];
        session.Writer.Array(names.Count);
        foreach (string name in names)
        {
            Write(session, view, name, view.Master);
        }
    }

    /// <summary>SENTINEL MASTER name.</summary>
    public static void Master(RespSession session, in RespCommand command)
    {
        string name = ReadName(session, command);
        if (DescribeOrRefuse(session) is { } view)
        {
            Write(session, view, name, view.Master);
        }
    }

    /// <summary>SENTINEL REPLICAS name.</summary>
    public static void Replicas(RespSession session, in RespCommand command)
    {
        SentinelView view = session.Server.Sentinel.Describe();

        // StackExchange.Redis fails over immediately to a master that it is connected to, but takes many seconds for a new address.
        IReadOnlyList<SentinelInstance> replicas =
            session.Client.DetectsRoles ? [.. view.Replicas.Select(static replica => replica.AtMainPort())] : view.Replicas;
        WriteAll(session, view, ReadName(session, command), replicas);
    }

    /// <summary>SENTINEL SENTINELS name.</summary>
    public static void Sentinels(RespSession session, in RespCommand command)
    {
        SentinelView view = session.Server.Sentinel.Describe();
        WriteAll(session, view, ReadName(session, command), view.OtherSentinels(session.Options.Sentinel));
    }

    /// <summary>SENTINEL MYID.</summary>
    public static void MyId(RespSession session, in RespCommand command) =>
        session.Writer.Bulk(session.Server.Nodes.Self?.Name ?? session.Server.Identity.RunId);

    /// <summary>SENTINEL CKQUORUM name.</summary>
    public static void CheckQuorum(RespSession session, in RespCommand command)
    {
        if (session.Server.Sentinel.Describe() is { HasQuorum: true } view)
        {
            session.Writer.Simple($"OK {Text(view.Reachable)} usable Sentinels. Quorum and failover authorization can be reached");
        }
        else
        {
            session.Writer.Error(NoLeader);
        }
    }

    /// <summary>The subcommands that configure Redis Sentinel or force a failover.</summary>
    public static void Unsupported(RespSession session, in RespCommand command) => session.Writer.Error(
        $"ERR SENTINEL {Encoding.ASCII.GetString(command[1]).ToUpperInvariant()} is not supported: Holdfast fails over by itself, and "
        + "serves only the discovery commands. Use 'holdfast node' to manage nodes");

    /// <summary>A node that has not joined knows no master, although there may be one. After a close, clients ask another node.</summary>
    private static SentinelView? DescribeOrRefuse(RespSession session)
    {
        if (session.Server.Sentinel.Describe() is { HasJoined: true } view)
        {
            return view;
        }

        if (session.Context.IsCall || session.Replies.IsReplyIncomplete)
        {
            session.Writer.Error("LOADING This node has not joined its cluster yet"u8);
        }
        else
        {
            session.Context.CloseAfterReplies();
        }

        return null;
    }

    private static string ReadName(RespSession session, in RespCommand command)
    {
        string name = Encoding.UTF8.GetString(command[2]);
        session.Server.Sentinel.RememberName(name);
        return name;
    }

    private static void WriteAll(RespSession session, SentinelView view, string name, IReadOnlyList<SentinelInstance> instances)
    {
        session.Writer.Array(instances.Count);
        foreach (SentinelInstance instance in instances)
        {
            Write(session, view, name, instance);
        }
    }

    private static void Write(RespSession session, SentinelView view, string name, SentinelInstance instance)
    {
        string silentMs = Text(instance.Node.View.LastSeenMs ?? session.Server.UptimeMs);

        // rueidis recognizes a dead replica only by this field.
        (string, string)[] downTime = instance.IsDown ? [("s-down-time", silentMs)] : [];
        (string, string)[] fields =
        [
            ("name", instance.NameUnder(name)),
            ("ip", instance.Node.Host),
            ("port", Text(instance.Port)),
            ("runid", instance.Node.Name),
            ("flags", instance.IsDown ? $"s_down,{instance.Role},disconnected" : instance.Role),
            ("last-ok-ping-reply", silentMs),
            ("last-ping-reply", silentMs),
            .. downTime,
            ("down-after-milliseconds", Text(view.DownAfterMs)),
            .. RoleFields(view, instance, session.Options.Sentinel),
        ];
        session.Writer.Map(fields.Length);
        foreach ((string field, string value) in fields)
        {
            session.Writer.Bulk(field);
            session.Writer.Bulk(value);
        }
    }

    private static (string, string)[] RoleFields(SentinelView view, SentinelInstance instance, bool onSentinelPort) => instance.Role switch
    {
        SentinelInstance.Master =>
        [
            ("role-reported", instance.Role),
            ("config-epoch", Text((long)view.Nodes.View.System.Term)),
            ("num-slaves", Text(view.Replicas.Count)),
            ("num-other-sentinels", Text(view.OtherSentinels(onSentinelPort).Count)),
            ("quorum", Text(view.Quorum)),
        ],
        SentinelInstance.Replica =>
        [
            ("role-reported", instance.Role),
            ("master-link-down-time", "0"),
            ("master-link-status", instance.IsDown ? "err" : "ok"),
            ("master-host", view.MasterNode.Host),
            ("master-port", Text(view.Master.Port)),
            ("slave-priority", "100"),
            ("slave-repl-offset", "0"),
            ("replica-announced", "1"),
        ],
        _ => [],
    };

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
