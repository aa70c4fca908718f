using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Saving;

namespace Holdfast.Resp.Monitoring;

/// <summary>The text of INFO, with the fields that clients and tools look for.</summary>
internal static class ServerInfo
{
    /// <summary>The version of Redis whose commands and words are spoken.</summary>
    public const string RedisVersion = "7.4.0";

    private static readonly string[] OnRequest = ["Commandstats", "Latencystats"];

    private static readonly (string Name, Action<StringBuilder, RespServer, bool> Append)[] Sections =
    [
        ("Server", AppendServer),
        ("Clients", AppendClients),
        ("Memory", AppendMemory),
        ("Persistence", AppendPersistence),
        ("Stats", AppendStats),
        ("Replication", AppendReplication),
        ("CPU", AppendProcessor),
        ("Modules", AppendModules),
        ("Commandstats", AppendCommands),
        ("Errorstats", AppendErrors),
        ("Latencystats", AppendLatencies),
        ("Cluster", AppendCluster),
        ("Keyspace", AppendKeyspace),
    ];

    /// <summary>How Redis calls the way in which a port serves keys.</summary>
    public static string ModeOf(bool cluster) => cluster ? "cluster" : "standalone";

    /// <summary>
    /// The sections that <paramref name="chosen"/> names; all of them for <c>all</c> and <c>everything</c>, and all but those of single
    /// commands for <c>default</c> and an empty choice.
    /// </summary>
    public static string Of(RespServer server, bool cluster, bool replica, IReadOnlyCollection<string> chosen)
    {
        bool all = chosen.Any(name => name.ToLowerInvariant() is "all" or "everything");
        bool common = chosen.Count == 0 || chosen.Contains("default", StringComparer.OrdinalIgnoreCase);
        StringBuilder text = new();
        foreach ((string name, Action<StringBuilder, RespServer, bool> append) in Sections)
        {
            if (all || (common && !OnRequest.Contains(name)) || chosen.Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                text.Append(text.Length > 0 ? "\r\n" : "").Append("# ").Append(name).Append("\r\n");
                if (name == "Replication")
                {
                    AppendRole(text, server, replica);
                }

                append(text, server, cluster);
            }
        }

        return text.ToString();
    }

    /// <summary>How many keys this node has evicted, and how many the others as of their last reports.</summary>
    public static (long Own, long Others) Evicted(RespServer server)
    {
        ClusterView view = server.Cluster.Current;
        return (server.Identity.Memory?.EvictedKeys ?? 0, view.Nodes.Where(node => node.Id != view.Self).Sum(node => node.EvictedKeys));
    }

    /// <summary>How many keys and fields have expired in the cluster, as far as the replicas remember.</summary>
    public static ExpiryTally Expired(RespServer server) =>
        PartitionsOf(server).Aggregate(default(ExpiryTally), static (sum, partition) => sum.Plus(partition.Expired));

    /// <summary>When the RDB file was saved. Without one, all acknowledged writes are on disk now, unless they aren't synced.</summary>
    public static long LastSave(RespServer server) => server.Saver?.FindStatus()?.SavedSeconds
        ?? (server.Identity.SyncsWrites ? server.Clock.UnixTimeMicroseconds : server.StartedUnixMicros) / 1_000_000;

    // The view is some 100 ms old, but a client expects INFO to show the write that it has just made.
    private static IEnumerable<PartitionView> PartitionsOf(RespServer server) =>
        server.Cluster.Current.Partitions.Select(partition => server.Identity.Memory?.Recount(partition) ?? partition);

    private static void Line(StringBuilder text, string name, object value) =>
        text.Append(name).Append(':').Append(Convert.ToString(value, CultureInfo.InvariantCulture)).Append("\r\n");

    private static void AppendModules(StringBuilder text, RespServer server, bool cluster)
    {
        foreach ((string name, int version, _) in BuiltInModules.All)
        {
            Line(text, "module", $"name={name},ver={version},api=1,filters=0,usedby=[],using=[],options=[]");
        }
    }

    private static void AppendServer(StringBuilder text, RespServer server, bool cluster)
    {
        Line(text, "redis_version", RedisVersion);
        Line(text, "redis_mode", ModeOf(cluster));
        Line(text, "holdfast_version", server.Cluster.Current.Version);
        if (server.Cluster.Current.FeatureLevel is { } level)
        {
            Line(text, "holdfast_feature_level", level.Active);
            Line(text, "holdfast_feature_level_held_back_by", string.Join(',', level.HeldBackBy.Select(hold => hold.Node)));
        }

        Line(text, "os", RuntimeInformation.OSDescription);
        Line(text, "arch_bits", IntPtr.Size * 8);
        Line(text, "multiplexing_api", Backend.IsPortable ? "select" : "epoll");
        Line(text, "process_id", Environment.ProcessId);
        Line(text, "run_id", server.Identity.RunId);
        Line(text, "tcp_port", server.PortOf(cluster));
        Line(text, "server_time_usec", server.Clock.UnixTimeMicroseconds);
        Line(text, "uptime_in_seconds", server.UptimeMs / 1000);
        Line(text, "uptime_in_days", server.UptimeMs / 86_400_000);
        Line(text, "executable", Environment.ProcessPath ?? "");
        Line(text, "config_file", "");
    }

    private static void AppendClients(StringBuilder text, RespServer server, bool cluster)
    {
        var clients = new ClientTotals(server.Clients.Unordered);
        Line(text, "connected_clients", server.ConnectedClients);
        Line(text, "cluster_connections", 0);
        Line(text, "maxclients", server.Identity.MaxClients);
        Line(text, "client_recent_max_input_buffer", clients.MaxInputBytes);
        Line(text, "client_recent_max_output_buffer", clients.MaxOutputBytes);
        Line(text, "blocked_clients", clients.Blocked);
        Line(text, "pubsub_clients", clients.Subscribed);
        Line(text, "watching_clients", clients.Watching);
        Line(text, "paused_actions", server.Pause.Actions);
        Line(text, "tracking_clients", server.Tracker.Clients);
        Line(text, "clients_in_timeout_table", 0);
        Line(text, "total_blocking_keys", clients.BlockingKeys);
        Line(text, "total_blocking_keys_on_nokey", clients.KeysAwaitingDeletion);
    }

    private static void AppendMemory(StringBuilder text, RespServer server, bool cluster)
    {
        foreach ((string name, object value) in new MemoryReport(server).Fields)
        {
            Line(text, name, value);
        }
    }

    private static void AppendPersistence(StringBuilder text, RespServer server, bool cluster)
    {
        Line(text, "loading", server.Gate.PartitionCount == 0 || server.Cluster.Current.IsLoading ? 1 : 0);
        Line(text, "async_loading", 0);

        // A synced write is on disk before it is acknowledged. Without syncs, the last save is the start.
        DumpStatus? dump = server.Saver?.FindStatus();
        long unsynced = server.Identity.SyncsWrites ? 0 : server.Identity.Memory?.AppliedWrites ?? 0;
        long nowSeconds = server.Clock.UnixTimeMicroseconds / 1_000_000;
        Line(text, "rdb_changes_since_last_save", dump?.ChangesAt(server) ?? unsynced);
        Line(text, "rdb_bgsave_in_progress", dump is { IsSaving: true } ? 1 : 0);
        Line(text, "rdb_last_save_time", dump?.SavedSeconds ?? LastSave(server));
        Line(text, "rdb_last_bgsave_status", dump is { HasFailed: true } ? "err" : "ok");
        Line(text, "rdb_last_bgsave_time_sec", dump?.LastDurationSeconds ?? -1);
        Line(text, "rdb_current_bgsave_time_sec", dump is { IsSaving: true } ? nowSeconds - dump.StartedSeconds : -1);
        Line(text, "aof_enabled", 1);
        Line(text, "aof_rewrite_in_progress", 0);
        Line(text, "aof_rewrite_scheduled", 0);
        Line(text, "aof_last_rewrite_time_sec", -1);
        Line(text, "aof_current_rewrite_time_sec", -1);
        Line(text, "aof_last_bgrewrite_status", "ok");
        Line(text, "aof_last_write_status", "ok");
    }

    private static void AppendStats(StringBuilder text, RespServer server, bool cluster)
    {
        Line(text, "total_connections_received", server.ConnectionsReceived);
        Line(text, "total_commands_processed", server.CommandsProcessed);
        Line(text, "instantaneous_ops_per_sec", server.Statistics.CallsPerSecond);
        Line(text, "total_net_input_bytes", server.Statistics.InputBytes);
        Line(text, "total_net_output_bytes", server.Statistics.OutputBytes);
        Line(text, "instantaneous_input_kbps", Kilobytes(server.Statistics.InputPerSecond));
        Line(text, "instantaneous_output_kbps", Kilobytes(server.Statistics.OutputPerSecond));
        Line(text, "rejected_connections", server.RefusedConnections());
        Line(text, "sync_full", 0);
        Line(text, "sync_partial_ok", 0);
        Line(text, "sync_partial_err", 0);
        (ExpiryTally expired, ExpiryTally before) = (Expired(server), server.Statistics.ExpiredBefore);
        Line(text, "expired_subkeys", Math.Max(0, expired.Fields - before.Fields));
        Line(text, "expired_subkeys_active", Math.Max(0, expired.SweptFields - before.SweptFields));
        Line(text, "expired_keys", Math.Max(0, expired.Keys - before.Keys));
        Line(text, "expired_keys_active", Math.Max(0, expired.SweptKeys - before.SweptKeys));
        Line(text, "evicted_keys", CountEvicted(server, cluster));
        Line(text, "evicted_clients", server.Incidents.Disconnects(DisconnectReason.UnreadReplies));
        Line(text, "keyspace_hits", server.Statistics.Hits);
        Line(text, "keyspace_misses", server.Statistics.Misses);
        Line(text, "pubsub_channels", server.Messages.Channels);
        Line(text, "pubsub_patterns", server.Messages.Patterns);
        Line(text, "pubsubshard_channels", server.Messages.ShardChannels);
        Line(text, "holdfast_pubsub_dropped_messages", server.Messages.Dropped);
        AppendIncidents(text, server.Incidents);
        Line(text, "latest_fork_usec", 0);
        Line(text, "total_forks", 0);
        Line(text, "tracking_total_keys", server.Tracker.Keys.Count);
        Line(text, "tracking_total_items", server.Tracker.Keys.Items);
        Line(text, "tracking_total_prefixes", server.Tracker.Prefixes.Count);
        Line(text, "total_error_replies", server.Statistics.Errors);
    }

    private static string Kilobytes(long bytes) => (bytes / 1024.0).ToString("F2", CultureInfo.InvariantCulture);

    private static void AppendIncidents(StringBuilder text, Incidents incidents)
    {
        DisconnectReason[] reasons = Enum.GetValues<DisconnectReason>();
        Line(text, "client_query_buffer_limit_disconnections", incidents.Disconnects(DisconnectReason.InputLimit));
        Line(text, "client_output_buffer_limit_disconnections", incidents.Disconnects(DisconnectReason.SlowSubscriber));
        Line(text, "holdfast_forced_disconnects", reasons.Sum(incidents.Disconnects));
        foreach (DisconnectReason reason in reasons)
        {
            Line(text, $"holdfast_forced_disconnects_{Incidents.NameOf(reason)}", incidents.Disconnects(reason));
        }

        Line(text, "holdfast_internal_errors", incidents.InternalErrors);
    }

    // Of the keys that a port serves: those that the node leads, or all. A node that restarts counts from zero.
    private static long CountEvicted(RespServer server, bool cluster)
    {
        (long own, long others) = Evicted(server);
        (long ownBefore, long othersBefore) = server.Statistics.EvictedBefore;
        return own - ownBefore + (cluster ? 0 : Math.Max(0, others - othersBefore));
    }

    private static void AppendRole(StringBuilder text, RespServer server, bool replica)
    {
        // A plain Redis client looks for the node that takes writes: every node does.
        var master = Upstream.Of(server, replica);
        Line(text, "role", master is null ? "master" : "slave");
        if (master is not null)
        {
            Line(text, "master_host", master.Host);
            Line(text, "master_port", master.Port);
            Line(text, "master_link_status", master.IsUp ? "up" : "down");
            Line(text, "master_sync_in_progress", master.IsCopying ? 1 : 0);
            Line(text, "slave_repl_offset", 0);
            Line(text, "slave_read_only", server.IsStandby ? 1 : 0);
        }
    }

    private static void AppendReplication(StringBuilder text, RespServer server, bool cluster)
    {
        Line(text, "connected_slaves", 0);
        Line(text, "master_failover_state", "no-failover");
        Line(text, "master_replid", server.Identity.RunId);
        Line(text, "master_repl_offset", 0);
        Line(text, "second_repl_offset", -1);
        Line(text, "repl_backlog_active", 0);
    }

    private static void AppendProcessor(StringBuilder text, RespServer server, bool cluster)
    {
        Environment.ProcessCpuUsage usage = Environment.CpuUsage;
        Line(text, "used_cpu_sys", usage.PrivilegedTime.TotalSeconds.ToString("F6", CultureInfo.InvariantCulture));
        Line(text, "used_cpu_user", usage.UserTime.TotalSeconds.ToString("F6", CultureInfo.InvariantCulture));
        Line(text, "used_cpu_sys_children", "0.000000");
        Line(text, "used_cpu_user_children", "0.000000");
    }

    private static void AppendCommands(StringBuilder text, RespServer server, bool cluster)
    {
        foreach (CommandCounts command in server.Statistics.Commands)
        {
            string each = ((double)command.ElapsedMicros / Math.Max(command.Calls, 1)).ToString("F2", CultureInfo.InvariantCulture);
            Line(
                text,
                "cmdstat_" + command.Name,
                $"calls={command.Calls},usec={command.ElapsedMicros},usec_per_call={each},rejected_calls={command.Rejected},failed_calls={command.Failed}");
        }
    }

    private static void AppendErrors(StringBuilder text, RespServer server, bool cluster)
    {
        foreach ((string code, long count) in server.Errors.Counts)
        {
            Line(text, "errorstat_" + code, $"count={count}");
        }
    }

    private static void AppendLatencies(StringBuilder text, RespServer server, bool cluster)
    {
        foreach (CommandSpec command in CommandTable.Rows)
        {
            if (server.Statistics.Latencies(command) is { } latencies)
            {
                string Of(double share) => latencies.Percentile(share).ToString("F3", CultureInfo.InvariantCulture);
                Line(text, "latency_percentiles_usec_" + command.FullName, $"p50={Of(0.5)},p99={Of(0.99)},p99.9={Of(0.999)}");
            }
        }
    }

    private static void AppendCluster(StringBuilder text, RespServer server, bool cluster) => Line(text, "cluster_enabled", cluster ? 1 : 0);

    private static void AppendKeyspace(StringBuilder text, RespServer server, bool cluster)
    {
        IEnumerable<DatabaseTally> sizes = PartitionsOf(server).SelectMany(static partition => partition.Databases);
        long nowMs = server.Clock.UnixTimeMicroseconds / 1000;
        foreach (IGrouping<int, DatabaseTally> database in sizes.GroupBy(static size => size.Database).OrderBy(static group => group.Key))
        {
            long expiring = database.Sum(static size => size.Expiring);
            double ttlSum = database.Sum(size => size.Expiring * Math.Max(0, (double)size.MeanDeadlineMs - nowMs));
            long meanTtl = (long)(ttlSum / Math.Max(expiring, 1));
            (long keys, long hashes) = (database.Sum(static size => size.Keys), database.Sum(static size => size.ExpiringHashes));
            Line(text, $"db{database.Key}", $"keys={keys},expires={expiring},avg_ttl={meanTtl},subexpiry={hashes}");
        }
    }
}
