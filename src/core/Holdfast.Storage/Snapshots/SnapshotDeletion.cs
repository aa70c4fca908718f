using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>Deletes a file of the store. When it fails, the next start does it.</summary>
public sealed class SnapshotDeletion(string name) : DiskWork
{
    /// <summary>The space that it frees; zero if unknown.</summary>
    public long Bytes { get; init; }

    /// <inheritdoc/>
    public override void Execute(IDisk disk)
    {
        disk.Delete(name);
        disk.SyncFolder(SnapshotFileFormat.Folder);
    }
}
