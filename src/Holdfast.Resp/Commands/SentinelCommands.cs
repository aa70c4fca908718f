using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Sentinel;
using Holdfast.Resp.Server;

namespace Holdfast.Resp.Commands;

/// <summary>SENTINEL: the commands with which clients discover a master. Every master name stands for the whole cluster.</summary>
internal static class SentinelCommands
{
    private const string NoLeader =
        "NOQUORUM The cluster has no leader: either a majority of the nodes is unreachable, or an election is in progress";

    /// <summary>SENTINEL GET-MASTER-ADDR-BY-NAME name. Null makes a client try another sentinel, which may reach a majority.</summary>
    public static void MasterAddress(RespSession session, in RespCommand command)
    {
        ReadName(session, command);
        if (session.Server.Sentinel.Describe() is not { HasQuorum: true, Master: var master })
        {
            session.Writer.NullArray();
            return;
        }

        session.Writer.Array(2);
        session.Writer.Bulk(master.Host);
        session.Writer.Bulk(Text(master.ClientPort));
    }

    /// <summary>SENTINEL MASTERS.</summary>
    public static void Masters(RespSession session, in RespCommand command)
    {
        SentinelService sentinel = session.Server.Sentinel;
        SentinelView? view = sentinel.Describe();
        WriteAll(session.Writer, view is null ? [] : [.. sentinel.Names.Select(name => MasterFields(session, view, name))]);
    }

    /// <summary>SENTINEL MASTER name.</summary>
    public static void Master(RespSession session, in RespCommand command)
    {
        string name = ReadName(session, command);
        if (session.Server.Sentinel.Describe() is { } view)
        {
            Write(session.Writer, MasterFields(session, view, name));
        }
        else
        {
            session.Writer.Error(NoLeader);
        }
    }

    /// <summary>SENTINEL REPLICAS name, and SENTINEL SLAVES name.</summary>
    public static void Replicas(RespSession session, in RespCommand command) => WriteAll(
        session.Writer, session.Server.Sentinel.Describe() is { } view ? [.. view.Replicas.Select(node => ReplicaFields(view, node))] : []);

    /// <summary>SENTINEL SENTINELS name.</summary>
    public static void Sentinels(RespSession session, in RespCommand command)
    {
        bool onSentinelPort = session.Options.Sentinel;
        IReadOnlyList<RedisNode> others = session.Server.Sentinel.Describe()?.OtherSentinels(onSentinelPort) ?? [];
        WriteAll(session.Writer,
        [
            .. from node in others
               let port = onSentinelPort ? node.View.SentinelPort : node.ClientPort
               select CommonFields(node.Name, node, port, "sentinel", IsDown(node)),
        ]);
    }

    /// <summary>SENTINEL MYID.</summary>
    public static void MyId(RespSession session, in RespCommand command) =>
        session.Writer.Bulk(session.Server.Nodes.Self?.Name ?? session.Server.Identity.RunId);

    /// <summary>SENTINEL CKQUORUM name.</summary>
    public static void CheckQuorum(RespSession session, in RespCommand command)
    {
        if (session.Server.Sentinel.Describe() is { HasQuorum: true } view)
        {
            int usable = view.Nodes.All.Count(node => !IsDown(node));
            session.Writer.Simple($"OK {Text(usable)} usable Sentinels. Quorum and failover authorization can be reached");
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

    private static string ReadName(RespSession session, in RespCommand command)
    {
        string name = Encoding.UTF8.GetString(command[2]);
        session.Server.Sentinel.RememberName(name);
        return name;
    }

    private static bool IsDown(RedisNode node) => node.View.State is NodeState.Down or NodeState.Joining;

    private static (string, string)[] MasterFields(RespSession session, SentinelView view, string name) =>
    [
        .. CommonFields(name, view.Master, view.Master.ClientPort, "master", !view.HasQuorum),
        ("role-reported", "master"),
        ("config-epoch", Text((long)view.Nodes.View.System.Term)),
        ("num-slaves", Text(view.Replicas.Count)),
        ("num-other-sentinels", Text(view.OtherSentinels(session.Options.Sentinel).Count)),
        ("quorum", Text(view.Quorum)),
    ];

    private static (string, string)[] ReplicaFields(SentinelView view, RedisNode node) =>
    [
        .. CommonFields($"{node.Host}:{Text(node.ClientPort)}", node, node.ClientPort, "slave", IsDown(node)),
        ("role-reported", "slave"),
        ("master-link-down-time", "0"),
        ("master-link-status", IsDown(node) ? "err" : "ok"),
        ("master-host", view.Master.Host),
        ("master-port", Text(view.Master.ClientPort)),
        ("slave-priority", "100"),
        ("slave-repl-offset", "0"),
    ];

    private static (string, string)[] CommonFields(string name, RedisNode node, int port, string role, bool isDown) =>
    [
        ("name", name),
        ("ip", node.Host),
        ("port", Text(port)),
        ("runid", node.Name),
        ("flags", isDown ? $"s_down,{role},disconnected" : role),
        ("last-ok-ping-reply", Text(node.View.LastSeenMs ?? 0)),
    ];

    private static void WriteAll(RespWriter writer, (string, string)[][] instances)
    {
        writer.Array(instances.Length);
        foreach ((string, string)[] fields in instances)
        {
            Write(writer, fields);
        }
    }

    private static void Write(RespWriter writer, (string, string)[] fields)
    {
        writer.Map(fields.Length);
        foreach ((string name, string value) in fields)
        {
            writer.Bulk(name);
            writer.Bulk(value);
        }
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
