using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Rest.Metrics;

/// <summary>What a node sees of its cluster that tells of trouble to come.</summary>
internal static class ClusterMetrics
{
    private static readonly string[] MoveStates = ["running", "waiting", "impossible"];

    /// <summary>Writes it.</summary>
    public static void Write(MetricsList list, ClusterView view)
    {
        list.Gauge(
            "holdfast_partitions_at_risk",
            "Number of under-replicated partitions that would become unavailable if one more replica failed.",
            view.Partitions.Count(IsAtRisk));
        list.Gauge("holdfast_transactions",
            "Number of unfinished cross-partition transactions. Each is counted once for every partition that it involves.",
            view.Partitions.Sum(static partition => partition.Transactions));
        list.Gauge("holdfast_waiting_requests", "Number of requests waiting for keys locked by cross-partition transactions.",
            view.Partitions.Sum(static partition => partition.Waiting));
        list.Gauge("holdfast_resize_slots_left",
            "Number of slots that a resize has yet to move. If it stops falling, the resize is waiting.",
            view.Resize?.SlotsLeft ?? 0);
        list.Gauge("holdfast_resize_heavy_slots", "Number of slots that the latest resize left in place, because they are too large.",
            view.Resize?.HeavySlots.Count ?? 0);
        if (view.ClockSkewMs is { } skew)
        {
            list.Gauge("holdfast_clock_offset_seconds",
                "How far this node's clock is ahead of the clocks of a majority of the nodes.", skew / 1000.0);
            list.Counter("holdfast_leaderships_total", "Number of times this node became a partition leader, by election or by transfer.",
                view.LeadershipsBegun);
            list.Counter("holdfast_elections_total", "Number of elections that this node started for partitions that had no leader.",
                view.ElectionsStarted);
        }

        if (view.Timing is { } timing)
        {
            WriteTiming(list, timing);
        }

        WriteBackup(list, view.Backup);
        StandbyMetrics.Write(list, view.Standby);
        WriteSpaces(list, [.. view.Partitions.SelectMany(static partition => partition.Spaces)]);
        if (view.Placement is { } placement)
        {
            list.Begin("holdfast_moves", "gauge", "Number of running and pending replica moves, by state.");
            foreach (string state in MoveStates)
            {
                list.Add(placement.Moves.Count(move => move.Stage == state), ("state", state));
            }

            list.Gauge("holdfast_moves_progress_ratio",
                "Total progress of all replica moves: each move counts from 0 (not started) to 1 (done). "
                + "If the sum stops changing, the moves are stalled.",
                placement.Moves.Sum(static move => move.Percent) / 100.0);
        }
    }

    private static void WriteTiming(MetricsList list, TimingView timing)
    {
        list.Gauge("holdfast_election_timeout_seconds",
            "Shortest election timeout in effect: --election-timeout, or more while the cluster is slow.",
            timing.ElectionTimeout.Milliseconds / 1e3);
        list.Begin("holdfast_peer_round_trip_seconds", "gauge",
            "Round-trip time to another node, including the time that both nodes wait for a CPU. The median of the last five seconds.");
        foreach (RoundTripView roundTrip in timing.RoundTrips)
        {
            list.Add(roundTrip.Micros / 1e6, ("peer", roundTrip.Node.ToString(CultureInfo.InvariantCulture)));
        }
    }

    private static void WriteSpaces(MetricsList list, SpaceTally[] spaces)
    {
        if (spaces.Length == 0)
        {
            return;
        }

        void Write(string name, string help, Func<SpaceTally, long> value)
        {
            list.Begin(name, "gauge", help);
            Array.ForEach(spaces, space => list.Add(value(space), ("keyspace", space.Name)));
        }

        Write("holdfast_etcd_revision", "Current revision of an etcd keyspace.", static space => space.Revision);
        Write("holdfast_etcd_compacted_revision", "Lowest readable revision of an etcd keyspace.", static space => space.Compacted);
        Write("holdfast_etcd_keys", "Number of keys in an etcd keyspace.", static space => space.Size.Keys);
        Write("holdfast_etcd_versions", "Number of key versions in an etcd keyspace, with history.", static space => space.Size.Versions);
        Write("holdfast_etcd_leases", "Number of leases in an etcd keyspace.", static space => space.Size.Leases);
        Write("holdfast_etcd_bytes", "Size of an etcd keyspace, with history and indexes.", static space => space.Size.Bytes);
    }

    private static void WriteBackup(MetricsList list, BackupView? backup)
    {
        if (backup?.Until is { } until)
        {
            list.Gauge("holdfast_backup_until_timestamp_seconds",
                "Unix time of the latest restorable state: the backups contain all writes acknowledged before this time.",
                until.ToUnixTimeSeconds());
        }

        if (backup?.Checked is { } good)
        {
            list.Gauge("holdfast_backup_checked_timestamp_seconds", "Unix time at which a backup was last read back and verified.",
                good.ToUnixTimeSeconds());
        }
    }

    /// <summary>Whether just enough replicas are left for a majority, of more.</summary>
    private static bool IsAtRisk(PartitionView partition)
    {
        ReplicaView[] voters = [.. partition.Replicas.Where(static replica => replica.Role != ReplicaRole.Learner)];
        int sound = voters.Count(static replica => replica.State is ReplicaState.Ok);
        return sound < voters.Length && sound <= (voters.Length / 2) + 1;
    }
}
