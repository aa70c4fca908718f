using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Search;

namespace Holdfast.Backup.Format;

/// <summary>What a manifest is of. The names are parts of file names: never change or reuse one.</summary>
public enum BackupKind
{
    /// <summary>All pairs, copied while others wrote. They are whole with the changes from when the copy began until some time after it ended.</summary>
    Pairs,

    /// <summary>What has changed between two moments.</summary>
    Changes,

    /// <summary>A copy and the changes up to a moment were read back, and are what they should be.</summary>
    Check,

    /// <summary>A named restore point: the revisions just before a flush, a deletion by prefix or a restore.</summary>
    Points,
}

/// <summary>
/// One part of a cluster's backups, written after its files: what has no manifest doesn't count. A restore takes a copy of all pairs and the changes after it, up to a
/// moment.
/// </summary>
public sealed record BackupManifest
{
    /// <summary>The format of a cluster that was resized. This version also reads all earlier ones.</summary>
    public const int NewestFormat = 7;

    /// <summary>The format of other clusters, which 0.4.0 can restore.</summary>
    public const int UnresizedFormat = 6;

    /// <summary>The format of the files, so that older versions refuse what they can't restore.</summary>
    public int Format { get; init; } = 1;

    /// <summary>What it is of.</summary>
    public required BackupKind Kind { get; init; }

    /// <summary>The cluster's id.</summary>
    public required string Cluster { get; init; }

    /// <summary>What people call the cluster; null while nobody named it.</summary>
    public string? Name { get; init; }

    /// <summary>What the cluster is for; null while nobody said.</summary>
    public string? Label { get; init; }

    /// <summary>The cluster's shared settings; null if there are none, and in backups of 0.4.0 and earlier.</summary>
    public IReadOnlyDictionary<string, string>? Settings { get; init; }

    /// <summary>The revision of each etcd keyspace, as the node last saw it; null in backups of 0.4.0 and earlier.</summary>
    public IReadOnlyDictionary<string, long>? SpaceRevisions { get; init; }

    /// <summary>The cluster's feature level; null in backups of 0.4.0 and earlier.</summary>
    public uint? FeatureLevel { get; init; }

    /// <summary>The version of the program that wrote it.</summary>
    public required string Version { get; init; }

    /// <summary>Of changes: the moment. All that was acknowledged before it is in the backup. Else: when it began.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>For each partition the revision after which the changes begin; of pairs: from which on changes are needed.</summary>
    public IReadOnlyList<ulong> From { get; init; } = [];

    /// <summary>For each partition its revision at the moment; of pairs: at the end of the copy. A restore to an earlier one can't use them.</summary>
    public IReadOnlyList<ulong> To { get; init; } = [];

    /// <summary>Of changes: for each partition the revision at which all its keys were deleted last; zero where they weren't.</summary>
    public IReadOnlyList<ulong> Flushed { get; init; } = [];

    /// <summary>Which part of a key decides its slot; null below format 7, where the partitions have even ranges.</summary>
    public PartitionBy? PartitionBy { get; init; }

    /// <summary>From format 7 on: the flushes, of which those up to <see cref="Flushed"/> count; null if there are none.</summary>
    public IReadOnlyList<SlotFlush>? SlotFlushes { get; init; }

    /// <summary>
    /// Of changes: the partitions whose history had overflowed; null when none had. Each is stored as a flush just before
    /// <see cref="To"/>, followed by all its keys at that revision.
    /// </summary>
    public IReadOnlyList<int>? WholePartitions { get; init; }

    /// <summary>How many pairs or changes the files hold.</summary>
    public long Count { get; init; }

    /// <summary>The users, where they have changed since the manifest before; else null.</summary>
    public BackupUsers? Users { get; init; }

    /// <summary>The libraries of functions, where they have changed since the manifest before; else null. Versions that don't know them leave them out.</summary>
    public FunctionLibraries? Libraries { get; init; }

    /// <summary>The encoded catalog of indexes, which is empty if there are none; null if an earlier manifest has it.</summary>
    public byte[]? Indexes { get; init; }

    /// <summary>The versions of the users, libraries and indexes at <see cref="Time"/>; null in backups of 0.4.0 and earlier.</summary>
    public DefinitionVersions? Versions { get; init; }

    /// <summary>The files, in the order in which they are to be read.</summary>
    public IReadOnlyList<BackupFile> Files { get; init; } = [];

    /// <summary>Of a check: the copy of all pairs that was read back.</summary>
    public string? Checked { get; init; }

    /// <summary>
    /// The number of keys in the cluster at <see cref="Time"/>; null when it isn't known, as in backups of older versions.
    /// </summary>
    public long? Keys { get; init; }

    /// <summary>
    /// Of scheduled changes: the bytes of this part and all such parts before it, so that two manifests give the size of a range.
    /// </summary>
    public long? TotalBytes { get; init; }

    /// <summary>
    /// The time since which the incremental backups up to this one have no gap; null in backups of older versions.
    /// </summary>
    public DateTimeOffset? UnbrokenSince { get; init; }

    /// <summary>
    /// Of changes: the earlier moments that they can be restored to, in order. Older versions restore only the last moment.
    /// </summary>
    public IReadOnlyList<BackupMoment>? Moments { get; init; }

    /// <summary>The time spans of a scheduled incremental backup that can't be restored precisely; null if there are none.</summary>
    public IReadOnlyList<MomentGap>? Gaps { get; init; }

    /// <summary>The id of the last earlier part with <see cref="Gaps"/>, so that a reader can skip the parts in between.</summary>
    public string? PreviousGaps { get; init; }

    /// <summary>Whether it was written only so that a restore can be undone. It then never counts as the newest backup.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsForUndo { get; init; }

    /// <summary>Of a named restore point: what it precedes, and where its changes are.</summary>
    public BackupPoint? Point { get; init; }

    /// <summary>The bytes of all files.</summary>
    [JsonIgnore]
    public long Bytes => Files.Sum(static file => (long)file.Bytes);
}

/// <summary>A moment inside a part with changes. The part has the last change of each key before it.</summary>
/// <param name="Time">All writes acknowledged before this time are included.</param>
/// <param name="To">The revision of each partition.</param>
public sealed record BackupMoment(DateTimeOffset Time, IReadOnlyList<ulong> To)
{
    /// <summary>As <see cref="BackupManifest.Flushed"/>, up to this moment; null when no partition was flushed.</summary>
    public IReadOnlyList<ulong>? Flushed { get; init; }

    /// <summary>The users, if they changed since the moment before.</summary>
    public BackupUsers? Users { get; init; }

    /// <summary>The libraries of functions, if they changed since the moment before.</summary>
    public FunctionLibraries? Libraries { get; init; }

    /// <summary>The encoded catalog of indexes, if it changed since the moment before.</summary>
    public byte[]? Indexes { get; init; }
}

/// <summary>If two times have equal versions, no user, library or index changed between them.</summary>
/// <param name="Users">See <see cref="BackupUsers.Version"/>.</param>
/// <param name="Libraries">See <see cref="FunctionLibraries.Version"/>.</param>
/// <param name="Indexes">The version of the catalog in the first partition with slots.</param>
/// <param name="IndexesId">See <see cref="IndexCatalog.Id"/>. Nodes of 0.4.0 report no version.</param>
public sealed record DefinitionVersions(long Users, ulong Libraries, long Indexes, ulong IndexesId);

/// <summary>
/// A time span in which keys, users, libraries or indexes changed, but no complete point was stored. Both ends can be restored. A moment
/// inside it has the right keys, but the users, libraries and indexes of the gap's start.
/// </summary>
/// <param name="From">The last time at which the earlier point was known to be current.</param>
/// <param name="Until">The time of the next point.</param>
/// <param name="Keys">The number of keys at the last count before it.</param>
public sealed record MomentGap(DateTimeOffset From, DateTimeOffset Until, long? Keys);

/// <summary>The details of a named restore point.</summary>
/// <param name="Scope">The prefix or database that was deleted; empty when there is none.</param>
/// <param name="IsExact">False when it had to be placed at an earlier moment, or some partitions were.</param>
/// <param name="Part">The id of the changes that contain it; null when it is at the end of earlier ones.</param>
public sealed record BackupPoint(string Scope, bool IsExact, string? Part);

/// <summary>A file of a backup.</summary>
/// <param name="Name">Its name in the store.</param>
/// <param name="Bytes">Its length.</param>
/// <param name="Unpacked">The length of what is compressed in it.</param>
/// <param name="Sha256">Its checksum, in lower-case hexadecimal.</param>
public sealed record BackupFile(string Name, int Bytes, int Unpacked, string Sha256);

/// <summary>The users of a cluster, each as the change that makes it anew.</summary>
/// <param name="Version">The number of the last change of users.</param>
/// <param name="Users">The users.</param>
/// <param name="Spaces">The roles and privacy of etcd keyspaces; null if none has any.</param>
public sealed record BackupUsers(
    long Version,
    IReadOnlyList<UserChange> Users,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<SpaceAccess>? Spaces = null);
