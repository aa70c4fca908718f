using System.Globalization;
using System.Text;

namespace Holdfast.Backup.Restoring;

/// <summary>What was restored, or would be.</summary>
/// <param name="Cluster">The cluster that the backup is of.</param>
/// <param name="Time">The moment: all that was acknowledged before is there.</param>
/// <param name="Keys">The number of keys restored.</param>
/// <param name="Deleted">The number of keys deleted because the backup lacks them.</param>
/// <param name="Users">The names of the users restored.</param>
public sealed record RestoreResult(string Cluster, DateTimeOffset Time, long Keys, long Deleted, IReadOnlyList<string> Users)
{
    /// <summary>The number of puts and deletions that were replayed.</summary>
    public long Written { get; init; }

    /// <summary>How many of the restored keys existed.</summary>
    public long Overwritten { get; init; }

    /// <summary>Whether any key is overwritten or deleted.</summary>
    public bool ReplacesKeys => Overwritten + Deleted > 0;

    /// <summary>In a restore of missing keys, the number of selected keys that exist and stay as they are.</summary>
    public long Kept { get; init; }

    /// <summary>The number of keys, restored or not, that the cluster evicted meanwhile.</summary>
    public long Evicted { get; init; }

    /// <summary>The names of the spaces restored.</summary>
    public IReadOnlyList<string> Spaces { get; init; } = [];

    /// <summary>Whether the backup is of the cluster that it is restored into.</summary>
    public bool IsOwnCluster { get; init; }

    /// <summary>A sentence for each setting that keeps another value than the backup has.</summary>
    public IReadOnlyList<string> KeptSettings { get; init; } = [];

    /// <summary>The named restore point that was restored, if any.</summary>
    public string? Point { get; init; }

    /// <summary>False when that point lacks the last writes before its deletion, or a gap in the backup cuts off later changes.</summary>
    public bool IsExact { get; init; } = true;

    /// <summary>The restore point that has the state from before this restore.</summary>
    public string? UndoPoint { get; init; }

    /// <summary>Why that point could not be saved.</summary>
    public string? UndoProblem { get; init; }

    /// <summary>The restored moment, for people.</summary>
    public string Source =>
        string.Create(CultureInfo.InvariantCulture, $"cluster {Cluster} as of {Time.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}");

    /// <summary>All details in one line, for the node's log and the audit log.</summary>
    public string Describe(RestoreOptions options)
    {
        string?[] details =
        [
            Source,
            Point is null ? null : $"point {Point}",
            new RestoredKeys(options).Describe(),
            options.OnlyMissing ? "only missing keys" : null,
            options.Into.IsEmpty ? null : $"into '{Encoding.UTF8.GetString(options.Into.Span)}'",
            string.Create(CultureInfo.InvariantCulture, $"keys restored: {Keys}, overwritten: {Overwritten}, deleted: {Deleted}"),
            Evicted == 0 ? null : string.Create(CultureInfo.InvariantCulture, $"keys evicted: {Evicted}"),
            IsExact ? null : "later changes may be missing from the backup",
            Spaces.Count == 0 ? null : $"etcd keyspaces: {string.Join(", ", Spaces)}",
            Users.Count == 0 ? null : $"users: {string.Join(", ", Users)}",
            UndoPoint is null ? $"the restore can't be undone, because no restore point was saved: {UndoProblem}"
                : $"undo with {UndoPoint}",
        ];
        return string.Join("; ", details.OfType<string>());
    }
}
