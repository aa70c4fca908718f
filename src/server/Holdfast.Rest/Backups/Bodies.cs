using System.Text.Json.Serialization;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Backups;

// The command line uses these types too, also with older servers: a new field of a reply must be nullable (see AlwaysSentAttribute).

/// <summary>The answer of <c>GET /v1/backups</c>.</summary>
/// <param name="Place">Where backups go.</param>
/// <param name="Schedule">When they are taken.</param>
/// <param name="Status">How they stand, as the node knows it that takes them; left out by the others.</param>
/// <param name="Clusters">What there is, of each cluster.</param>
public sealed record BackupsBody(
    string Place,
    BackupScheduleBody Schedule,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] BackupStatusBody? Status,
    IReadOnlyList<BackedUpClusterBody> Clusters);

/// <summary>The schedule, and the body that changes it: what is left out stays.</summary>
public sealed record BackupScheduleBody(
    [property: AlwaysSent] string? Every,
    [property: AlwaysSent] string? CopyEvery,
    [property: AlwaysSent] string? Keep,
    [property: AlwaysSent] bool? Paused);

/// <summary>How the backups stand.</summary>
/// <param name="Until">All that was acknowledged before can be restored.</param>
/// <param name="Checked">When a backup was last read back and found whole.</param>
/// <param name="Problem">What failed last; null when nothing did.</param>
/// <param name="GapSince">When changes were lost that no new full backup has replaced yet.</param>
public sealed record BackupStatusBody(
    DateTimeOffset? Until, DateTimeOffset? Checked, string? Problem,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DateTimeOffset? GapSince);

/// <summary>The backups of one cluster. Its missing points are those that can't be restored.</summary>
public sealed record BackedUpClusterBody(
    string Id, IReadOnlyList<BackupBody> Backups, [property: AlwaysSent] IReadOnlyList<RestorePointBody>? Points,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<MissingPointBody>? MissingPoints);

/// <summary>A deletion or restore whose restore point is in a gap of the backups.</summary>
public sealed record MissingPointBody(string Name);

/// <summary>A named restore point, as <see cref="Backup.Restoring.RestorePoint"/> describes it.</summary>
public sealed record RestorePointBody(string Name, string Cause, string Scope, DateTimeOffset Time, long? Keys, bool Exact);

/// <summary>A copy of all pairs with the changes after it: any moment between the two times can be restored.</summary>
/// <remarks>Only the reply to <c>POST /v1/backups</c> names the etcd keyspaces.</remarks>
public sealed record BackupBody(
    string Id, DateTimeOffset From, DateTimeOffset? Until, long Pairs, long Bytes, bool Checked,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? Keyspaces = null);

/// <summary>The body of <c>POST /v1/restore</c>.</summary>
/// <param name="Cluster">The cluster that the backup is of; left out when there are those of one only.</param>
/// <param name="At">The newest moment up to this <see cref="RestoreTime"/>; left out for the newest of all.</param>
/// <param name="Prefix">Only keys that begin so.</param>
/// <param name="Into">What the restored keys get in front.</param>
/// <param name="Encoding">Of the prefix, the pattern and what goes in front: <c>utf8</c> or <c>base64</c>.</param>
/// <param name="Replace">Whether keys that are there are overwritten or deleted.</param>
/// <param name="Users">Whether the users, and the cluster's name and label, are restored, too.</param>
/// <param name="Point">A named restore point, instead of a time.</param>
/// <param name="Keyspace">The one etcd keyspace to restore, without any other keys.</param>
/// <param name="Etcd">False to leave the etcd keyspaces out.</param>
/// <param name="Database">Only the keys of this database. A prefix or pattern without it selects in database 0.</param>
/// <param name="Pattern">Only keys that match this glob pattern.</param>
/// <param name="Missing">True to restore only what the cluster lacks.</param>
/// <param name="Resume">True to finish the newest unfinished restore. No other field is allowed with it.</param>
public sealed record RestoreBody(
    string? Cluster, string? At, string? Prefix, string? Into, string? Encoding, bool Replace = false, bool Users = false,
    string? Point = null, string? Keyspace = null, bool? Etcd = null, int? Database = null, string? Pattern = null, bool? Missing = null,
    bool? Resume = null);

/// <summary>A line of long work that goes on.</summary>
public sealed record ProgressBody(
    string Doing, long Done, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? Of, string Unit);

/// <summary>The last line of a restore, as <see cref="Backup.Restoring.RestoreResult"/> describes it.</summary>
/// <remarks>Older servers send only the first four fields.</remarks>
public sealed record RestoredBody(
    string Cluster,
    DateTimeOffset Time,
    long Written,
    int Users,
    [property: AlwaysSent] long? Keys,
    [property: AlwaysSent] long? Deleted,
    [property: AlwaysSent] IReadOnlyList<string>? UserNames,
    bool DryRun,
    string? Point,
    [property: AlwaysSent] bool? Exact,
    string? UndoPoint,
    string? UndoProblem,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? Keyspaces = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? Evicted = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? Kept = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? KeptSettings = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? LostSettings = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? Overwritten = null);
