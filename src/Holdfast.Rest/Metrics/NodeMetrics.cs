using System.Globalization;
using System.Text.Json;
using Holdfast.Api;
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
        WriteRequests(text);
        WriteClients(text);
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

        Write("holdfast_partition_keys", "gauge", "Keys of the partition.", static partition => partition.Keys);
        Write("holdfast_partition_bytes", "gauge", "Bytes of the partition's keys and values.", static partition => partition.Bytes);
        Write("holdfast_partition_term", "gauge", "The term of the partition's leader: each election raises it.", static partition => partition.Term);
        Write("holdfast_partition_entries_total", "counter", "Entries of the partition's log that were committed.", static partition => partition.Commit);
        text.Begin("holdfast_partition_replication_lag_entries", "gauge", "Committed entries that a replica of the partition does not have on its disk yet.");
        foreach (PartitionView partition in led)
        {
            foreach (ReplicaView replica in partition.Replicas)
            {
                text.Add(replica.Lag, ("partition", Number(partition.Id)), ("peer", Number(replica.Node)));
            }
        }

        return text.Families;
    }

    private static void WriteProcess(MetricsList text, ClusterView view)
    {
        text.Begin("holdfast_build_info", "gauge", "1, with the version of the program.").Add(1, ("version", view.Version));
        text.Gauge("holdfast_ready", "Whether the process can serve requests, as /health/ready?writes=false says.", view.WaitingFor is null ? 1 : 0);
        text.Counter("process_cpu_seconds_total", "Processor time of the process.", Environment.CpuUsage.TotalTime.TotalSeconds);
        text.Gauge("process_resident_memory_bytes", "Memory of the process.", Environment.WorkingSet);
    }

    private static void WriteNode(MetricsList text, ClusterView view, NodeView self)
    {
        text.Gauge("holdfast_memory_bytes", "Memory that keys and values take.", self.MemoryBytes);
        text.Gauge("holdfast_memory_limit_bytes", "The most that they may take, as --max-memory says; 0 is no limit.", self.MaxMemoryBytes);
        text.Gauge("holdfast_memory_evicts", "Whether keys are evicted at that limit, so that no write is refused.", self.MakesRoom ? 1 : 0);
        text.Counter("holdfast_evicted_keys_total", "Keys that the node evicted as a leader.", self.EvictedKeys);
        text.Gauge("holdfast_disk_free_bytes", "Free space on the disk.", self.Disk.FreeBytes);
        text.Gauge("holdfast_disk_size_bytes", "Size of the disk.", self.Disk.TotalBytes);
        text.Begin("holdfast_log_sync_seconds", "summary", "Time to write to the log and sync it; the quantile is that of the latest 1,024.");
        text.Add(self.Disk.FsyncP99Us / 1e6, ("quantile", "0.99"));
        text.Add("_sum", self.Disk.SyncMicros / 1e6);
        text.Add("_count", self.Disk.Syncs);
        text.Gauge("holdfast_replicas", "Partitions that the node has a replica of.", self.Replicas);
        text.Gauge("holdfast_leaders", "Partitions that the node leads.", self.Leaders);
        text.Gauge(
            "holdfast_replication_lag_entries",
            "Of the partitions that the node leads, the most committed entries that a replica does not have on its disk yet.",
            LedBy(view).SelectMany(static partition => partition.Replicas).Select(static replica => (double)replica.Lag).DefaultIfEmpty().Max());
    }

    private static void WriteCluster(MetricsList text, ClusterView view)
    {
        text.Begin("holdfast_nodes", "gauge", "Nodes of the cluster by state, as this one sees them.");
        Count(text, view.Nodes.Select(static node => node.State));
        text.Begin("holdfast_partitions", "gauge", "Partitions of the cluster by state, as this node sees them.");
        Count(text, view.Partitions.Select(static partition => partition.State));
        text.Begin("holdfast_problems", "gauge", "What is wrong in the cluster, as this node sees it, by the codes of GET /v1/cluster.");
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

    private static PartitionView[] LedBy(ClusterView view) => [.. view.Partitions.Where(partition => partition.Leader is { } leader && leader == view.Self)];

    private static string NameOf<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    private static string Number(uint id) => id.ToString(CultureInfo.InvariantCulture);

    private void WriteRequests(MetricsList text)
    {
        text.Begin("holdfast_requests_total", "counter", "Requests that were answered, by what they asked and how they ended.");
        foreach (Operation operation in Asked)
        {
            foreach (RequestOutcome outcome in Enum.GetValues<RequestOutcome>())
            {
                text.Add(_requests[operation, outcome], ("operation", operation.Row().Name), ("outcome", NameOf(outcome)));
            }
        }

        text.Begin("holdfast_request_duration_seconds", "histogram", "Time from when the node had a request for keys until it answered.");
        text.Add(_requests.Reads, ("kind", "read"));
        text.Add(_requests.Writes, ("kind", "write"));
    }

    private void WriteClients(MetricsList text)
    {
        (int connections, int most) = _options.Clients();
        text.Gauge("holdfast_connections", "Clients that are connected to the process, by whatever protocol.", connections);
        text.Gauge("holdfast_connections_limit", "The most clients that may be connected.", most);
        if (_options.CertificateEnd() is { } end)
        {
            text.Gauge("holdfast_certificate_end_timestamp_seconds", "When the certificate of the node's TLS ends, in seconds since 1970.", end.ToUnixTimeSeconds());
        }

        text.Gauge("holdfast_watches", "Watches that are open.", _watches.Watchers);
        text.Counter("holdfast_watch_events_total", "Changes that were written to _watches.", _watches.Events);
        text.Counter("holdfast_watch_fallen_behind_total", "Times that a watch read so slowly that it was told from the history.", _watches.FallenBehind);
        text.Counter("holdfast_watch_gaps_total", "Times that a watch was told that changes are missing.", _watches.Gaps);
        MessageCounts messages = _requests.Messages;
        text.Gauge("holdfast_channels", "Channels, and patterns of channels, that clients of the process listen to.", messages.Channels + messages.Patterns + messages.ShardChannels);
        text.Counter("holdfast_messages_published_total", "Messages that clients of the process published to channels.", messages.Published);
        text.Counter("holdfast_messages_delivered_total", "Messages to channels that clients of the process got.", messages.Delivered);
        text.Counter("holdfast_messages_dropped_total", "Messages to channels that were not sent to another node or proxy, since too much waited for it.", messages.Dropped);
        WriteIncidents(text, _requests.Incidents);
    }

    private static void WriteIncidents(MetricsList text, Incidents incidents)
    {
        long slow = incidents.Disconnects(DisconnectReason.SlowSubscriber);
        text.Counter("holdfast_slow_subscribers_total", "Clients that were cut off since they read messages too slowly.", slow);
        text.Begin("holdfast_forced_disconnects_total", "counter", "Connections that the process closed against the client's will.");
        foreach (DisconnectReason reason in Enum.GetValues<DisconnectReason>())
        {
            text.Add(incidents.Disconnects(reason), ("reason", Incidents.NameOf(reason)));
        }

        text.Counter(
            "holdfast_internal_errors_total", "Unexpected exceptions that failed a request or a connection.", incidents.InternalErrors);
    }
}
