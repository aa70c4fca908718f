using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Stores;
using Holdfast.Primitives;

namespace Holdfast.Backup.Format;

/// <summary>The manifests of a store.</summary>
internal static class ManifestFiles
{
    /// <summary>A manifest of a cluster, to be filled in.</summary>
    public static BackupManifest New(IBackupCluster cluster, BackupKind kind, DateTimeOffset time)
    {
        ClusterView view = cluster.View;
        SlotLayout layout = cluster.Layout;
        bool isResized = layout.HasChanged || layout.Owners.Count < layout.Partitions;
        return new BackupManifest
        {
            Format = isResized ? BackupManifest.NewestFormat : BackupManifest.UnresizedFormat,
            PartitionBy = isResized ? cluster.PartitionBy : null,
            Kind = kind,
            Cluster = view.Id!,
            Name = view.Name,
            Label = view.Label,
            Settings = cluster.Settings.Values is { Count: > 0 } settings ? settings : null,
            SpaceRevisions = SpaceRevisionsIn(view),
            FeatureLevel = view.FeatureLevel?.Active,
            Version = view.Version,
            Time = time,
        };
    }

    /// <summary>The revision of each space. Clients may still hold revisions of an empty one.</summary>
    /// <remarks>Two partitions can report a space that is moving.</remarks>
    public static Dictionary<string, long> SpaceRevisionsIn(ClusterView view) =>
        view.Partitions.SelectMany(static partition => partition.Spaces.Concat(partition.EmptySpaces))
            .GroupBy(static space => space.Name, static space => space.Revision)
            .ToDictionary(static reports => reports.Key, static reports => reports.Max());

    /// <summary>Writes a manifest, whose files are all there, and reads back what was written.</summary>
    /// <exception cref="DamagedBackupException">The store gives something else.</exception>
    public static async Task WriteAsync(IBackupStore store, BackupManifest manifest, string id, CancellationToken cancellation)
    {
        if (manifest.Kind == BackupKind.Changes)
        {
            // A copy of all pairs is read back with the changes that it needs.
            foreach (BackupFile file in manifest.Files)
            {
                await DataReader.VerifyAsync(store, file, cancellation);
            }
        }

        string name = BackupNames.Manifest(manifest.Cluster, id, manifest.Kind);
        await store.WriteAsync(name, ManifestText.Write(manifest), cancellation);
        await ReadAsync(store, name, cancellation);
    }

    /// <summary>Reads a manifest.</summary>
    /// <exception cref="DamagedBackupException">It is missing or damaged.</exception>
    public static async Task<BackupManifest> ReadAsync(IBackupStore store, string name, CancellationToken cancellation) =>
        ManifestText.Read(name, await store.ReadAsync(name, cancellation) ?? throw new DamagedBackupException(name, "the file is missing"));

    /// <summary>Reads a manifest that the caller can do without; null when it is missing or damaged.</summary>
    public static async Task<BackupManifest?> TryReadAsync(IBackupStore store, string name, CancellationToken cancellation)
    {
        try
        {
            return await ReadAsync(store, name, cancellation);
        }
        catch (DamagedBackupException)
        {
            return null;
        }
    }

    /// <summary>The parts of a cluster's backups that are of one kind, in the order of their times.</summary>
    /// <param name="store">The backups.</param>
    /// <param name="cluster">The cluster.</param>
    /// <param name="kind">The kind.</param>
    /// <param name="from">Earlier ones are left out; null for all.</param>
    /// <param name="to">Later ones are left out; null for all.</param>
    /// <param name="cancellation">Ends it.</param>
    public static ValueTask<List<NamedPart>> ListAsync(
        IBackupStore store, string cluster, BackupKind kind, DateTimeOffset? from, DateTimeOffset? to, CancellationToken cancellation) =>
        EnumerateAsync(store, cluster, kind, from, cancellation).TakeWhile(part => to is null || part.Time <= to).ToListAsync(cancellation);

    /// <summary>As <see cref="ListAsync"/>, for a caller that stops early.</summary>
    public static async IAsyncEnumerable<NamedPart> EnumerateAsync(
        IBackupStore store, string cluster, BackupKind kind, DateTimeOffset? from, [EnumeratorCancellation] CancellationToken cancellation)
    {
        string folder = BackupNames.ManifestsOf(cluster, kind);
        await foreach (string name in store.ListAsync(folder, from is { } time ? folder + BackupNames.TextOf(time) : "", cancellation))
        {
            if (BackupNames.TimeOf(name) is { } when && BackupNames.IsId(name[folder.Length..]))
            {
                yield return new NamedPart(name, name[folder.Length..], when);
            }
        }
    }
}
