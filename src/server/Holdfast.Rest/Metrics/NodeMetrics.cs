using System.Globalization;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Rest.Watching;

namespace Holdfast.Rest.Metrics;

/// <summary>What monitoring reads. Labels are of short lists: what there may be thousands of is not on the page that is read all the time. Thread-safe.</summary>
public sealed class NodeMetrics
{
    private static readonly Operation[] Asked = [.. Enum.GetValues<Operation>().Where(static operation => operation.Row().IsRequest)];

    private readonly IClusterViewSource _source;
    private readonly RequestCounts _requests;
    private readonly WatchCounts _watches;
    private readonly RestOptions _options;

    internal NodeMetrics(IClusterViewSource source, RequestCounts requests, WatchCounts watches, RestOptions options) =>
        (_source, _requests, _watches, _options) = (source, requests, watches, options);

    /// <summary>The node, and the cluster as it sees it, as they are now.</summary>
    public IReadOnlyList<MetricFamily> ReadNode()
    {
        ClusterView view = _source.Current;
        var text = new MetricsList();
        WriteProcess(text, view);
        text.Counter(
            "holdfast_log_lines_dropped_total",
            "Number of log lines dropped because standard error was not read fast enough or could not be written.",
            _options.DroppedLogLines());
        WriteBudget(text);
        WriteRequests(text);
        WriteClients(text);
        _options.Etcd()?.WriteTo(text);
        if (view.Nodes.FirstOrDefault(node => node.Id == view.Self) is { } self)
        {
            WriteNode(text, view, self);
        }

        WriteCluster(text, view);
        ClusterMetrics.Write(text, view);
        return text.Families;
    }

    /// <summary>The partitions that the node leads, so that each is told by one node.</summary>
    public IReadOnlyList<MetricFamily> ReadPartitions()
    {
        ClusterView view = _source.Current;
        PartitionView[] led = LedBy(view);
        var text = new MetricsList();
        void Write(string name, string type, string help, Func<PartitionView, double> value)
        {
            text.Begin(name, type, help);
            foreach (PartitionView partition in led)
            {
                text.Add(value(partition), ("partition", Number(partition.Id)));
            }
        }

        Write("holdfast_partition_keys", "gauge", "Number of keys in the partition.", static partition => partition.Keys);
        Write("holdfast_partition_bytes", "gauge", "Total size of the keys and values in the partition.",
            static partition => partition.Bytes);
        Write("holdfast_partition_term", "gauge", "Raft term of the partition. Each election increases it.",
            static partition => partition.Term);
        Write("holdfast_partition_entries_total", "counter", "Number of committed entries in the partition's log.",
            static partition => partition.Commit);
        text.Begin("holdfast_partition_replication_lag_entries", "gauge",
            "Number of committed entries that a replica of the partition has not yet written to disk.");
        foreach (PartitionView partition in led)
        {
            foreach (ReplicaView replica in partition.Replicas)
            {
                text.Add(replica.Lag, ("partition", Number(partition.Id)), ("peer", Number(replica.Node)));
            }
        }

        return text.Families;
    }

    private void WriteProcess(MetricsList text, ClusterView view)
    {
        text.Begin("holdfast_build_info", "gauge", "Always 1. The label gives the Holdfast version.").Add(1, ("version", view.Version));
        text.Gauge("holdfast_ready", "1 if the process can serve requests, as reported by /health/ready?writes=false.",
            view.WaitingFor is null ? 1 : 0);
        text.Counter("process_cpu_seconds_total", "CPU time used by the process.", Environment.CpuUsage.TotalTime.TotalSeconds);
        text.Gauge("process_resident_memory_bytes", "Resident memory of the process.", Environment.WorkingSet);
        text.Begin("holdfast_resident_memory_bytes", "gauge", "Resident memory of the process, by what it holds.");
        foreach (MemoryPart part in _options.MemoryParts())
        {
            text.Add(part.Bytes, ("part", part.Name));
        }
    }

    private void WriteBudget(MetricsList text)
    {
        void Write(string name, string type, string help, Func<BudgetShare, long> value)
        {
            text.Begin(name, type, help);
            foreach (BudgetShare share in _options.Budget.Shares)
            {
                text.Add(value(share), ("share", share.Name));
            }
        }

        Write("holdfast_buffer_limit_bytes", "gauge", "The shares of the memory budget for data in flight (--max-buffer-memory).",
            static share => share.LimitBytes);
        Write("holdfast_buffer_used_bytes", "gauge", "Memory that is reserved in a share of the budget.", static share => share.UsedBytes);
        Write("holdfast_buffer_waits_total", "counter", "Number of times that a request was delayed because a share was used up.",
            static share => share.Waits);
    }

    private static void WriteNode(MetricsList text, ClusterView view, NodeView self)
    {
        text.Gauge("holdfast_memory_bytes", "Memory used by keys and values.", self.MemoryBytes);
        text.Gauge("holdfast_memory_limit_bytes", "The --max-memory limit for keys and values, or 0 if there is none.",
            self.MaxMemoryBytes);
        text.Gauge("holdfast_memory_evicts", "1 if the node evicts keys at the memory limit instead of rejecting writes.",
            self.MakesRoom ? 1 : 0);
        text.Counter("holdfast_evicted_keys_total",
            "Number of keys that this node evicted from the partitions it leads.", self.EvictedKeys);
        text.Gauge("holdfast_disk_free_bytes", "Free space on the disk.", self.Disk.FreeBytes);
        text.Gauge("holdfast_disk_size_bytes", "Size of the disk.", self.Disk.TotalBytes);
        text.Begin("holdfast_log_sync_seconds", "summary", "Time to write and sync the log. The quantile covers the last 1,024 syncs.");
        text.Add(self.Disk.FsyncP99Us / 1e6, ("quantile", "0.99"));
        text.Add("_sum", self.Disk.SyncMicros / 1e6);
        text.Add("_count", self.Disk.Syncs);
        text.Gauge("holdfast_replicas", "Number of partition replicas on this node.", self.Replicas);
        text.Gauge("holdfast_leaders", "Number of partitions that this node leads.", self.Leaders);
        text.Gauge(
            "holdfast_replication_lag_entries",
            "Largest replica lag in the partitions that this node leads. "
            + "Lag is the number of committed entries that a replica has not yet written to disk.",
            LedBy(view).SelectMany(static partition => partition.Replicas).Select(static replica => (double)replica.Lag).DefaultIfEmpty().Max());
    }

    private static void WriteCluster(MetricsList text, ClusterView view)
    {
        text.Begin("holdfast_nodes", "gauge", "Number of cluster nodes by state, as seen by this node.");
        Count(text, view.Nodes.Select(static node => node.State));
        text.Begin("holdfast_partitions", "gauge",
            "Number of partitions by state, as seen by this node. Healthy idle ones don't count.");
        Count(text, from partition in view.Partitions
                    where partition is not { IsIdle: true, State: PartitionState.Ok }
                    select partition.State);
        text.Begin("holdfast_problems", "gauge", "Cluster problems seen by this node, labelled with the problem codes of GET /v1/cluster.");
        foreach (IGrouping<string, ProblemView> problems in view.Problems.GroupBy(static problem => problem.Code))
        {
            text.Add(problems.Count(), ("code", problems.Key));
        }
    }

    private static void Count<T>(MetricsList text, IEnumerable<T> states)
        where T : struct, Enum
    {
        ILookup<T, T> found = states.ToLookup(static state => state);
        foreach (T state in Enum.GetValues<T>())
        {
            text.Add(found[state].Count(), ("state", NameOf(state)));
        }
    }

    private static PartitionView[] LedBy(ClusterView view) =>
        [.. view.Partitions.Where(partition => !partition.IsIdle && partition.Leader is { } leader && leader == view.Self)];

    private static string NameOf<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    private static string Number(uint id) => id.ToString(CultureInfo.InvariantCulture);

    private void WriteRequests(MetricsList text)
    {
        text.Begin("holdfast_requests_total", "counter", "Number of completed requests, by operation and result.");
        foreach (Operation operation in Asked)
        {
            foreach (RequestOutcome outcome in Enum.GetValues<RequestOutcome>())
            {
                text.Add(_requests[operation, outcome], ("operation", operation.Row().Name), ("outcome", NameOf(outcome)));
            }
        }

        text.Begin("holdfast_strategy_requests_total", "counter",
            "Number of requests on keys, by execution strategy: direct (one partition), read, independent or computed.");
        foreach (RequestStrategy strategy in Enum.GetValues<RequestStrategy>())
        {
            text.Add(_requests[strategy], ("strategy", NameOf(strategy)));
        }

        text.Begin("holdfast_request_duration_seconds", "histogram", "Time from receiving a key request to sending its reply.");
        text.Add(_requests.Reads, ("kind", "read"));
        text.Add(_requests.Writes, ("kind", "write"));
    }

    private void WriteClients(MetricsList text)
    {
        (int connections, int most) = _options.Clients();
        text.Gauge("holdfast_connections", "Number of client connections, across all protocols.", connections);
        text.Gauge("holdfast_connections_limit", "Maximum number of client connections.", most);
        if (_options.CertificateEnd() is { } end)
        {
            text.Gauge("holdfast_certificate_end_timestamp_seconds", "Unix time at which the node's TLS certificate expires.",
                end.ToUnixTimeSeconds());
        }

        text.Gauge("holdfast_watches", "Number of open watches.", _watches.Watchers);
        text.Counter("holdfast_watch_events_total", "Number of change events sent to watches.", _watches.Events);
        text.Counter("holdfast_watch_fallen_behind_total",
            "Number of times a slow watch fell behind and had to catch up from the change history.", _watches.FallenBehind);
        text.Counter("holdfast_watch_gaps_total", "Number of gap events, which report changes that a watch missed.", _watches.Gaps);
        MessageCounts messages = _requests.Messages;
        text.Gauge("holdfast_channels", "Number of channels and channel patterns that clients of this process subscribe to.",
            messages.Channels + messages.Patterns + messages.ShardChannels);
        text.Counter("holdfast_messages_published_total", "Number of pub/sub messages published by clients of this process.",
            messages.Published);
        text.Counter("holdfast_messages_delivered_total", "Number of pub/sub messages delivered to clients of this process.",
            messages.Delivered);
        text.Counter("holdfast_messages_dropped_total",
            "Number of pub/sub messages dropped because another node or proxy was too slow.", messages.Dropped);
        WriteIncidents(text, _requests.Incidents);
    }

    private static void WriteIncidents(MetricsList text, Incidents incidents)
    {
        long slow = incidents.Disconnects(DisconnectReason.SlowSubscriber);
        text.Counter("holdfast_slow_subscribers_total", "Number of subscribers disconnected for reading messages too slowly.", slow);
        text.Begin("holdfast_forced_disconnects_total", "counter", "Number of client connections that the process closed forcibly.");
        foreach (DisconnectReason reason in Enum.GetValues<DisconnectReason>())
        {
            text.Add(incidents.Disconnects(reason), ("reason", Incidents.NameOf(reason)));
        }

        text.Counter(
            "holdfast_internal_errors_total", "Number of unexpected exceptions that failed a request or a connection.",
                incidents.InternalErrors);
    }
}
