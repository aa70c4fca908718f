using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>
/// The files of a damaged data directory, set aside in a folder of it, where nothing reads them: until another node is known to have what they held, they may be
/// all that is left of it.
/// </summary>
public static class DamagedFiles
{
    /// <summary>The folder.</summary>
    public const string Folder = "damaged";

    private static readonly string[] Folders = [.. LogFolders.All, SnapshotFileFormat.Folder];

    /// <summary>Whether there are any.</summary>
    public static bool Exist(IDisk disk) => NamesOf(disk).Any();

    /// <summary>Copies the manifest, which is replaced in its place.</summary>
    public static void KeepManifest(IDisk disk)
    {
        if (!disk.Exists(ManifestStore.FileName))
        {
            return;
        }

        using IDiskFile from = disk.Open(ManifestStore.FileName);
        var bytes = new byte[from.Length];
        int read = from.Read(0, bytes);
        disk.Delete(NameOf(ManifestStore.FileName));
        using IDiskFile to = disk.Create(NameOf(ManifestStore.FileName));
        to.Write(0, bytes.AsSpan(0, read));
        to.Sync();
        disk.SyncFolder(Folder);
    }

    /// <summary>
    /// Moves the log and the snapshots. To be done again after a crash: where a file is there already, the one in its place belongs to the new directory, which
    /// holds nothing yet.
    /// </summary>
    public static void Move(IDisk disk)
    {
        foreach (string folder in Folders)
        {
            IReadOnlyList<string> names = disk.List(folder);
            foreach (string name in names.Select(name => $"{folder}/{name}"))
            {
                if (disk.Exists(NameOf(name)))
                {
                    disk.Delete(name);
                }
                else
                {
                    disk.Rename(name, NameOf(name));
                }
            }

            if (names.Count > 0)
            {
                disk.SyncFolder(NameOf(folder));
                disk.SyncFolder(folder);
            }
        }
    }

    /// <summary>Deletes them, at once.</summary>
    public static void Delete(IDisk disk)
    {
        foreach (string name in NamesOf(disk).ToArray())
        {
            disk.Delete(name);
        }
    }

    /// <summary>Work that deletes them.</summary>
    public static DiskWork Deletion() => new DeletionWork();

    private static string NameOf(string name) => $"{Folder}/{name}";

    private static IEnumerable<string> NamesOf(IDisk disk) =>
        Folders.Select(NameOf).Append(Folder).SelectMany(folder => disk.List(folder).Select(name => $"{folder}/{name}"));

    private sealed class DeletionWork : DiskWork
    {
        public override void Execute(IDisk disk) => Delete(disk);
    }
}
