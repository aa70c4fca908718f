using System.Globalization;

namespace Holdfast.Backup.Format;

/// <summary>
/// The names of a backup's files. The id of each part begins with its time, so that names are in the order of time:
/// <code>
/// CLUSTER/pairs/ID, CLUSTER/changes/ID, CLUSTER/check/ID      manifests
/// CLUSTER/data/ID/0001.gz …                                   what they name
/// CLUSTER/points/TIME-CAUSE                                   the restore point before-CAUSE-TIME
/// </code>
/// </summary>
internal static class BackupNames
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'.'fff'Z'";

    /// <summary>A new id.</summary>
    public static string NewId(DateTimeOffset time) =>
        string.Create(CultureInfo.InvariantCulture, $"{TextOf(time)}-{Random.Shared.Next(0x10000):x4}");

    /// <summary>The id of the restore point before a command, such as <c>flushall</c>.</summary>
    public static string PointId(DateTimeOffset time, string cause) => $"{TextOf(time)}-{cause}";

    /// <summary>The command that a restore point precedes.</summary>
    public static string CauseOf(string pointId) => pointId.Split('-')[1];

    /// <summary>The name that operators use for a restore point.</summary>
    public static string PointName(string pointId) => $"before-{CauseOf(pointId)}-{pointId.Split('-')[0]}";

    /// <summary>Whether the end of a name is an id, unlike a folder marker or the temporary file of a tool that copies backups.</summary>
    public static bool IsId(string text) => text.Split('-') is [_, { Length: > 0 } suffix] && suffix.All(char.IsAsciiLetterOrDigit);

    /// <summary>The folder of a cluster's manifests of one kind.</summary>
    public static string ManifestsOf(string cluster, BackupKind kind) => $"{cluster}/{kind.ToString().ToLowerInvariant()}/";

    /// <summary>The folder of a cluster's data.</summary>
    public static string DataOf(string cluster) => $"{cluster}/data/";

    /// <summary>The name of a manifest.</summary>
    public static string Manifest(string cluster, string id, BackupKind kind) => ManifestsOf(cluster, kind) + id;

    /// <summary>The name of a data file.</summary>
    public static string Data(string cluster, string id, int number) => string.Create(CultureInfo.InvariantCulture, $"{DataOf(cluster)}{id}/{number:0000}.gz");

    /// <summary>The time of the part that a file belongs to; null when it belongs to none.</summary>
    public static DateTimeOffset? TimeOf(string name) =>
        name.Split('/') is [_, _, var id, ..]
        && DateTimeOffset.TryParseExact(
            id.Split('-')[0], TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out DateTimeOffset time) ? time : null;

    /// <summary>What the ids of parts of some time begin with.</summary>
    public static string TextOf(DateTimeOffset time) => time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);
}

/// <summary>A part of a cluster's backups, as far as its manifest's name tells.</summary>
/// <param name="Name">The manifest's name in the store.</param>
/// <param name="Id">Its id.</param>
/// <param name="Time">The moment, or when it began.</param>
internal sealed record NamedPart(string Name, string Id, DateTimeOffset Time);
