using System.Text.Json.Serialization;
using Holdfast.Api;

namespace Holdfast.Backup.Restoring;

/// <summary>What is to be restored, and where to.</summary>
public sealed record RestoreOptions
{
    /// <summary>The cluster that the backup is of; null when the place has those of one only.</summary>
    public string? Cluster { get; init; }

    /// <summary>The newest moment up to this time; null for the newest one of all.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>A named restore point, instead of a time.</summary>
    public string? Point { get; init; }

    /// <summary>Whether to report what would happen, and change nothing.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The only database to restore. Null means database 0 if there is a prefix or pattern, and otherwise all.</summary>
    public int? Database { get; init; }

    /// <summary>Selects the keys with this prefix; empty for all.</summary>
    public ReadOnlyMemory<byte> Prefix { get; init; }

    /// <summary>Selects the keys that match this glob pattern; empty for all.</summary>
    public ReadOnlyMemory<byte> Pattern { get; init; }

    /// <summary>A prefix to add to the name of each restored key, within its database.</summary>
    public ReadOnlyMemory<byte> Into { get; init; }

    /// <summary>Whether to restore only what the cluster lacks, and leave everything else as it is.</summary>
    public bool OnlyMissing { get; init; }

    /// <summary>Whether keys that are where the restored ones go are overwritten or deleted. Else they are a reason to refuse.</summary>
    public bool Replaces { get; init; }

    /// <summary>The one space to restore, without any keys; null to restore keys, and all spaces if there is no prefix.</summary>
    [JsonIgnore]
    public SpaceName? Space { get; init; }

    /// <summary>Whether to leave out all spaces.</summary>
    public bool SkipsSpaces { get; init; }

    /// <summary>Whether the users, and the cluster's name and label, are restored, too.</summary>
    public bool WithSettings { get; init; }

    /// <summary>Whether the client has not logged in, and so must leave private spaces alone.</summary>
    public bool IsAnonymous { get; init; }

    /// <summary>Whether to finish the newest unfinished restore, with its own options.</summary>
    public bool Resumes { get; init; }

    /// <summary>The unfinished restore that this one finishes.</summary>
    internal StoredRestore? Resumed { get; init; }
}
