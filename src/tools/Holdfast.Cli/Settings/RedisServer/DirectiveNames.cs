using System.Collections.Frozen;

namespace Holdfast.Cli.Settings.RedisServer;

/// <summary>The directives of Redis 6 to 8 and Valkey. Any other name is an error, since it may be a mistyped security setting.</summary>
internal static class DirectiveNames
{
    private static readonly string[] Families =
    [
        "active", "aof-", "append", "auto-aof-", "bf-", "cf-", "cluster-", "commandlog-", "crash-", "hash-max-", "io-threads", "latency-",
        "lazyfree-", "lfu-", "list-", "max-new-", "maxmemory", "min-replicas-", "min-slaves-", "oom-score-", "rdb", "rdma-", "repl-",
        "replica-", "search-", "set-", "shutdown-", "slave-", "slowlog-", "stream-", "syslog-", "tcp-", "ts-", "zset-max-",
    ];

    private static readonly FrozenSet<string> Names = """
        acl-pubsub-default aclfile acllog-max-len always-show-logo aof_rewrite_cpulist array-slice-size array-sparse-kmax array-sparse-kmin
        availability-zone bgsave-cpulist bgsave_cpulist bind bind-source-addr bio-cpulist bio_cpulist busy-reply-threshold
        client-default-resp client-output-buffer-limit client-query-buffer-limit daemonize databases dbfilename debug-context dir
        disable-thp dual-channel-replication-enabled dynamic-hz enable-debug-assert enable-debug-command enable-module-command
        enable-protected-configs events-per-io-thread extended-redis-compatibility hash-seed hide-user-data-from-log hll-sparse-max-bytes
        hz ignore-warnings import-mode include jemalloc-bg-thread key-load-delay key-memory-histograms
        loading-process-events-interval-bytes loadmodule locale-collate log-format log-timestamp-format logfile loglevel lookahead
        lua-replicate-commands lua-time-limit masterauth masteruser maxclients mptcp no-appendfsync-on-rewrite notify-keyspace-events
        pidfile port prefetch-batch-max-size primaryauth primaryuser proc-title-template propagation-error-behavior protected-mode
        proto-max-bulk-len rename-command replicaof req-res-logfile requirepass sanitize-dump-payload save sentinel server-cpulist
        server_cpulist slaveof slot-migration-max-failover-repl-bytes socket-mark-id stop-writes-on-bgsave-error supervised timeout
        tls-auth-clients tls-auth-clients-user tls-auto-reload-interval tls-ca-cert-dir tls-ca-cert-file tls-cert-file tls-ciphers
        tls-ciphersuites tls-client-cert-file tls-client-key-file tls-client-key-file-pass tls-cluster tls-dh-params-file tls-key-file
        tls-key-file-pass tls-port tls-prefer-server-ciphers tls-protocols tls-replication tls-session-cache-size tls-session-cache-timeout
        tls-session-caching tracking-table-max-keys unixsocket unixsocketgroup unixsocketperm use-exit-on-panic user
        vset-force-single-threaded-execution watchdog-period
        """.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).ToFrozenSet();

    /// <summary>Whether Redis has a directive. A name with a dot belongs to a module.</summary>
    public static bool Contains(string name) => Names.Contains(name) || (IsWellFormed(name) && IsOfModuleOrFamily(name));

    // Text such as "requirepass=my.secret" must not pass for a module's directive, which would be ignored and logged.
    private static bool IsWellFormed(string name) => name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');

    private static bool IsOfModuleOrFamily(string name) => name.Contains('.', StringComparison.Ordinal)
        || (Array.Exists(Families, family => name.StartsWith(family, StringComparison.Ordinal))
            && !name.StartsWith("cluster-sec", StringComparison.Ordinal)); // Holdfast's own cluster secret
}
