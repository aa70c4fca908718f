using System.Text.Json.Serialization;

namespace Holdfast.Cli.Backups;

/// <summary>The backups as <c>/v1/backups</c> shows them.</summary>
internal sealed record BackupsInfo(string Place, BackupScheduleInfo Schedule, BackupStatusInfo? Status, IReadOnlyList<BackedUpCluster> Clusters);

/// <summary>When backups are taken. What is null stays as it is.</summary>
internal sealed record BackupScheduleInfo(string? Every = null, string? CopyEvery = null, string? Keep = null, bool? Paused = null);

/// <summary>How the schedule goes, as the node knows it that keeps it.</summary>
internal sealed record BackupStatusInfo(DateTimeOffset? Until, DateTimeOffset? Checked, string? Problem);

/// <summary>The backups of one cluster.</summary>
internal sealed record BackedUpCluster(string Id, IReadOnlyList<TakenBackup> Backups, IReadOnlyList<RestorePointInfo>? Points);

/// <summary>A named restore point. Older nodes list none.</summary>
internal sealed record RestorePointInfo(string Name, string Cause, string Scope, DateTimeOffset Time, long? Keys, bool Exact);

/// <summary>Any moment between the two times can be restored.</summary>
internal sealed record TakenBackup(string Id, DateTimeOffset From, DateTimeOffset? Until, long Pairs, long Bytes, bool Checked);

/// <summary>What is to be restored.</summary>
internal sealed record RestoreInfo(
    string? Cluster, DateTimeOffset? At, string? Prefix, string? Into, bool Replace, bool Users, string? Point);

/// <summary>What was restored, or would be. Older nodes send only the first four fields.</summary>
internal sealed record RestoredInfo(
    string Cluster, DateTimeOffset Time, long Written, int Users, long? Keys, long? Deleted, IReadOnlyList<string>? UserNames, bool DryRun,
    string? Point, bool? Exact, string? UndoPoint, string? UndoProblem);

/// <summary>A line of long work: how far it is, or why it ended.</summary>
internal sealed record WorkLine(string? Doing, long Done, long? Of, string? Unit, WorkFailure? Error);

/// <summary>Why long work ended, as in a problem document.</summary>
internal sealed record WorkFailure(string Code, string Detail, string? Outcome);

/// <summary>Backups in the words of the HTTP API.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(BackupsInfo))]
[JsonSerializable(typeof(TakenBackup))]
[JsonSerializable(typeof(RestoreInfo))]
[JsonSerializable(typeof(RestoredInfo))]
[JsonSerializable(typeof(WorkLine))]
internal sealed partial class BackupJson : JsonSerializerContext;
