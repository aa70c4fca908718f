using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Views;

/// <summary>What a leader tells of its group.</summary>
internal static class GroupReports
{
    /// <summary>Whether a group has a leader, and a majority that answers and holds all that is committed, without the replicas of a node.</summary>
    public static bool CanDoWithout(GroupReport report, NodeId node)
    {
        ReplicaReport[] voters = [.. report.Replicas.Where(replica => !replica.IsLearner)];
        int others = voters.Count(voter => new ReplicaId(voter.Replica).Node != node && voter.IsActive && voter.Match >= report.Commit);
        return report.IsSettled && others > voters.Length / 2;
    }

    /// <summary>The group as its leader's replica shows it.</summary>
    public static GroupReport Of(Replica replica)
    {
        bool isSettled = !replica.Raft.Configuration.IsJoint && replica.Raft.ConfigurationIndex <= replica.Raft.Commit;
        ExpiryTally expired = (replica as PartitionReplica)?.Machine.State.Expired.Tally ?? default;
        var report = new GroupReport
        {
            Group = replica.Group.Value,
            Term = replica.Raft.Term.Value,
            Commit = replica.Raft.Commit.Value,
            Keys = (replica as PartitionReplica)?.Machine.State.Count ?? 0,
            KeysWithDeadline = (replica as PartitionReplica)?.Machine.State.CountWithDeadline ?? 0,
            Databases = { ((replica as PartitionReplica)?.Machine.State.Databases ?? []).Select(ToReport) },
            Spaces = { (replica is PartitionReplica led ? led.SpaceMemory.Tally(led.Machine.State) : []).Select(ToReport) },
            EmptySpaces = { ((replica as PartitionReplica)?.Machine.State.TallySpaces(empty: true) ?? []).Select(ToReport) },
            ExpiredKeys = expired.Keys,
            SweptKeys = expired.SweptKeys,
            ExpiredFields = expired.Fields,
            SweptFields = expired.SweptFields,
            Bytes = replica.StateBytes,
            SettledAt = isSettled ? replica.Raft.ConfigurationIndex.Value : 0,
            IsSettled = isSettled,
            Leader = replica.Raft.Id.Value,
            Transactions = (uint)((replica as PartitionReplica)?.Machine.State.OpenTransactions.Count ?? 0),
            Waiting = (uint)((replica as PartitionReplica)?.Locks.Waiting ?? 0),
        };
        if (replica is PartitionReplica { Machine.State.FeatureLevel: >= FeatureLevels.Resizing } partition)
        {
            (report.FeatureLevel, report.HasCutReaders) = (partition.Machine.State.FeatureLevel, partition.Cuts.HasReaders);
            report.LargestSlots.Add(partition.Machine.State.FindLargestSlots()
                .Select(static size => new HeavySlot { Slot = size.Slot.Value, Bytes = size.Bytes }));
        }

        foreach (ReplicaProgress progress in replica.Raft.Progress)
        {
            report.Replicas.Add(new ReplicaReport
            {
                Replica = progress.Replica.Value,
                Match = progress.Match.Value,
                IsActive = progress.RecentlyActive || progress.Replica == replica.Raft.Id,
                IsLearner = !progress.IsVoter,
                CopiedBytes = progress.State == ProgressState.Snapshot ? progress.SnapshotOffset : 0,
            });
        }

        return report;
    }

    /// <summary>The databases in a report.</summary>
    public static DatabaseTally[] DatabasesOf(GroupReport? report) => report is null ? [] : [.. report.Databases.Select(ToTally)];

    /// <summary>The spaces in a report.</summary>
    public static SpaceTally[] SpacesOf(GroupReport? report) => report is null ? [] : [.. report.Spaces.Select(ToTally)];

    /// <summary>The spaces in a report that have nothing but a revision.</summary>
    public static SpaceTally[] EmptySpacesOf(GroupReport? report) => report is null ? [] : [.. report.EmptySpaces.Select(ToTally)];

    /// <summary>The largest slots in a report.</summary>
    public static HeavySlotView[] LargestSlotsOf(GroupReport? report, PartitionId partition) =>
        report is null ? [] : [.. report.LargestSlots.Select(size => new HeavySlotView((int)size.Slot, partition.Value, size.Bytes))];

    /// <summary>The expired keys and fields in a report.</summary>
    public static ExpiryTally ExpiredOf(GroupReport? report) =>
        report is null ? default : new(report.ExpiredKeys, report.SweptKeys, report.ExpiredFields, report.SweptFields);

    private static SpaceTally ToTally(SpaceReport report) => new(
        report.Name, report.Revision, report.Compacted, new(Exists: true, report.Keys, report.Versions, report.Leases, report.Bytes))
    {
        HistoryBytes = report.HistoryBytes,
        QuotaBytes = report.QuotaBytes,
        IsCompactionOff = report.IsCompactionOff,
        HasAlarm = report.HasAlarm,
    };

    private static SpaceReport ToReport(SpaceTally space) => new()
    {
        Name = space.Name,
        Revision = space.Revision,
        Compacted = space.Compacted,
        Keys = space.Size.Keys,
        Versions = space.Size.Versions,
        Leases = space.Size.Leases,
        Bytes = space.Size.Bytes,
        HistoryBytes = space.HistoryBytes,
        QuotaBytes = space.QuotaBytes,
        IsCompactionOff = space.IsCompactionOff,
        HasAlarm = space.HasAlarm,
    };

    private static DatabaseTally ToTally(DatabaseReport report) =>
        new((int)report.Database, report.Keys, report.Expiring, report.MeanDeadlineMs, report.ExpiringHashes);

    private static DatabaseReport ToReport(DatabaseTally size) => new()
    {
        Database = (uint)size.Database,
        Keys = size.Keys,
        Expiring = size.Expiring,
        MeanDeadlineMs = size.MeanDeadlineMs,
        ExpiringHashes = size.ExpiringHashes,
    };
}
