using System.Globalization;
using Grpc.Core;
using Holdfast.Api;
using Holdfast.EtcdWatch;
using Holdfast.Rest.Metrics;

namespace Holdfast.Etcd;

/// <summary>
/// Presents a node as a member of one space's etcd cluster, with the names and labels that etcd's alerts and dashboards use. A metric
/// without a true equivalent is absent.
/// </summary>
internal static class MemberMetrics
{
    public static IReadOnlyList<MetricFamily> Read(EtcdSpace space, LatencyCounts logSyncs)
    {
        var list = new MetricsList();
        WriteServer(list, space);
        WriteStore(list, space.Tally, space.Watches.Counts);
        WriteCalls(list, space.Counts.Methods);
        if (space.Node.Cluster.Current is { Timing: { } timing } view)
        {
            list.Begin("etcd_disk_wal_fsync_duration_seconds", "histogram", "Time to write and sync the log.").Add(logSyncs);
            WritePeers(list, [.. timing.Probes.Where(probe => view.Nodes.Any(node => node.Id == probe.Node))]);
        }

        return list.Families;
    }

    private static void WriteServer(MetricsList list, EtcdSpace space)
    {
        PartitionView? partition = space.Headers.Partition;
        ResponseHeader header = space.Headers.WithoutRevision();
        bool hasLeader = partition is { State: not PartitionState.NoLeader };
        list.Begin("etcd_server_version", "gauge", "The version of the etcd API.").Add(1, ("server_version", ClusterService.Version));
        list.Begin("etcd_server_id", "gauge", "The member ID in hexadecimal.").Add(1, ("server_id", Hex(header.MemberId)));
        list.Gauge("etcd_server_has_leader", "1 if the keyspace's partition has a leader.", hasLeader ? 1 : 0);
        list.Gauge("etcd_server_is_leader", "1 if this node leads that partition.", space.Replica is { Role: ReplicaRole.Leader } ? 1 : 0);
        list.Counter("etcd_server_proposals_failed_total", "Number of writes without a leader or a result.", space.Counts.FailedWrites);

        // A zero before the node knows the term would look like a reset, followed by many changes.
        if (header.RaftTerm > 0)
        {
            list.Counter("etcd_server_leader_changes_seen_total", "The Raft term. Each election or transfer raises it.",
                SpaceCalls.RaftTermIn(header.RaftTerm));
        }

        if (partition is not null && space.Replica is { } replica)
        {
            list.Gauge("etcd_server_proposals_committed_total", "Number of committed entries in the partition's log.", partition.Commit);
            list.Gauge("etcd_server_proposals_applied_total", "Number of those entries that this node has applied.", replica.Applied);
        }
    }

    private static void WriteStore(MetricsList list, SpaceTally space, WatchCounts watches)
    {
        if (space.QuotaBytes > 0)
        {
            list.Gauge("etcd_server_quota_backend_bytes", "The --etcd-quota of the keyspace.", space.QuotaBytes);
        }

        list.Gauge("etcd_mvcc_db_total_size_in_bytes", "Size of the keyspace, with history and indexes.", space.Size.Bytes);
        list.Gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "The same size, because there is no fragmentation.", space.Size.Bytes);
        list.Gauge("etcd_debugging_mvcc_keys_total", "Number of keys.", space.Size.Keys);
        if (space.Revision > 0)
        {
            list.Gauge("etcd_debugging_mvcc_current_revision", "The current revision.", space.Revision);
            list.Gauge("etcd_debugging_mvcc_compact_revision", "The lowest readable revision.", space.Compacted);
        }

        list.Gauge("etcd_debugging_mvcc_watch_stream_total", "Number of open watch streams.", watches.Streams);
        list.Gauge("etcd_debugging_mvcc_watcher_total", "Number of watchers.", watches.Watchers);
        list.Gauge("etcd_debugging_mvcc_slow_watcher_total", "Number of watchers that are catching up.", watches.LaggingWatchers);
    }

    private static void WritePeers(MetricsList list, (uint Node, LatencyCounts RoundTrips, long Failures)[] probes)
    {
        list.Begin("etcd_network_peer_round_trip_time_seconds", "histogram", "Round-trip time to another node.");
        Array.ForEach(probes, probe => list.Add(probe.RoundTrips, ("To", Hex(ResponseHeaders.MemberIdOf(probe.Node)))));
        list.Begin("etcd_network_peer_sent_failures_total", "counter", "Number of probes, one per second, sent to a node that was down.");
        Array.ForEach(probes, probe => list.Add(probe.Failures, ("To", Hex(ResponseHeaders.MemberIdOf(probe.Node)))));
    }

    private static void WriteCalls(MetricsList list, IReadOnlyDictionary<EtcdMethod, MethodCounts> methods)
    {
        (EtcdMethod Method, MethodCounts Counts)[] called =
            [.. methods.OrderBy(static pair => pair.Key.Name, StringComparer.Ordinal).Select(static pair => (pair.Key, pair.Value))];
        list.Begin("grpc_server_started_total", "counter", "Number of calls that have started, over gRPC and the JSON gateway.");
        Array.ForEach(called, one => list.Add(one.Counts.Started, LabelsOf(one.Method)));
        list.Begin("grpc_server_handled_total", "counter", "Number of calls that have ended, by their status.");
        foreach ((EtcdMethod method, MethodCounts counts) in called)
        {
            foreach (StatusCode code in Enum.GetValues<StatusCode>().Where(code => code == StatusCode.OK || counts.EndedWith(code) > 0))
            {
                // Go spells this code with one l.
                string name = code == StatusCode.Cancelled ? "Canceled" : code.ToString();
                list.Add(counts.EndedWith(code), [("grpc_code", name), .. LabelsOf(method)]);
            }
        }

        list.Begin("grpc_server_handling_seconds", "histogram", "Time to handle a unary call.");
        foreach ((EtcdMethod method, MethodCounts counts) in called.Where(static one => one.Method.IsUnary))
        {
            WriteDurations(list, counts, LabelsOf(method));
        }
    }

    private static void WriteDurations(MetricsList list, MethodCounts counts, (string, string)[] labels)
    {
        long calls = 0;
        IReadOnlyList<double> bounds = MethodCounts.BucketSeconds;
        for (int i = 0; i <= bounds.Count; i++)
        {
            string bound = i < bounds.Count ? bounds[i].ToString(CultureInfo.InvariantCulture) : "+Inf";
            list.Add("_bucket", calls += counts.InBucket(i), [.. labels, ("le", bound)]);
        }

        list.Add("_sum", counts.TotalTime.TotalSeconds, labels);
        list.Add("_count", calls, labels);
    }

    private static (string, string)[] LabelsOf(EtcdMethod method) =>
    [
        ("grpc_method", method.Name),
        ("grpc_service", method.Service),
        ("grpc_type", method.IsUnary ? "unary" : method.IsBidirectional ? "bidi_stream" : "server_stream"),
    ];

    private static string Hex(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);
}
