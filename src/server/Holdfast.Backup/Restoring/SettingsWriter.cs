using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;

namespace Holdfast.Backup.Restoring;

/// <summary>Restores the shared settings of a backup.</summary>
internal static class SettingsWriter
{
    /// <summary>Describes the settings of the backup that <see cref="WriteAsync"/> leaves with another value.</summary>
    public static IReadOnlyList<string> FindKept(IBackupCluster cluster, BackupManifest newest) =>
    [
        .. from setting in newest.Settings ?? SharedSettings.None.Values
           let own = cluster.Settings.Values.GetValueOrDefault(setting.Key)
               ?? (newest.Cluster == cluster.View.Id ? SharedSettings.Unset : setting.Value)
           where own != setting.Value
           select $"{setting.Key} stays '{own}', but is '{setting.Value}' in the backup",
    ];

    /// <summary>
    /// Gives another cluster the settings that it has not stored itself. Its own stay, as do those of the backup's cluster: an operator
    /// may just have raised <c>maxmemory</c> to make room for the restore.
    /// </summary>
    public static async Task WriteAsync(IBackupCluster cluster, RecordWriter records, BackupManifest newest, CancellationToken cancellation)
    {
        if (newest.Settings is null || newest.Cluster == cluster.View.Id)
        {
            return;
        }

        foreach ((string name, string value) in newest.Settings.Where(setting => !cluster.Settings.Values.ContainsKey(setting.Key)))
        {
            await records.ChangeSettingAsync(name, value, cancellation);
        }
    }
}
