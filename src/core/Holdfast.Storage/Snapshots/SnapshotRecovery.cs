using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>Opens a snapshot store: keeps the newest snapshot of each group, verified whole before its payload is given out.</summary>
internal sealed class SnapshotRecovery(IDisk disk, Incarnation incarnation, ISnapshotVisitor visitor, IWorkers? workers, Predicate<GroupId> isOwn)
{
    private readonly Dictionary<GroupId, StoredSnapshot> _newest = [];
    private readonly Dictionary<GroupId, List<string>> _damaged = [];

    public RecoveredSnapshots Run()
    {
        IReadOnlyList<string> names = disk.List(SnapshotFileFormat.Folder);
        List<Found> found = [.. names.Select(Parse).OfType<Found>().Where(file => isOwn(file.Group))];
        List<Opened> opened = [.. found.Select(Open)];
        if (opened.Select(Refusal).FirstOrDefault(refusal => refusal is not null) is string refusal)
        {
            return new RecoveredSnapshots(Store: null, refusal);
        }

        // A name may be in memory only: before older files go, the newer one's must be durable.
        disk.SyncFolder(SnapshotFileFormat.Folder);

        // What is unfinished is nobody's, so one store deletes it all.
        foreach (string name in names.Where(name => isOwn(GroupId.System) && name.EndsWith(SnapshotFileFormat.TemporaryExtension, StringComparison.Ordinal)))
        {
            disk.Delete($"{SnapshotFileFormat.Folder}/{name}");
        }

        List<List<Opened>> groups = [.. opened.GroupBy(item => item.File.Group).OrderBy(group => group.Key)
            .Select(group => group.OrderByDescending(item => item.File.Id.Index).ThenByDescending(item => item.File.Serial).ToList())];
        var visits = new SharedSteps<Opened>(workers, Visit);
        groups.ForEach(newestFirst => visits.Add(visitor.ShareOf(newestFirst[0].File.Group), newestFirst[0]));
        visits.Run();
        groups.ForEach(Take);
        disk.SyncFolder(SnapshotFileFormat.Folder);
        ulong lastSerial = found.Select(file => file.Serial).DefaultIfEmpty().Max();
        return new RecoveredSnapshots(new SnapshotStore(incarnation, _newest, _damaged, lastSerial), Refused: null);
    }

    private void Visit(Opened newest)
    {
        if (Verify(newest) is string damage)
        {
            visitor.Damaged(newest.File.Group, newest.File.Id, HeaderOf(newest) is { } header ? header.Meta : default, damage);
        }
    }

    private void Take(List<Opened> newestFirst)
    {
        GroupId group = newestFirst[0].File.Group;
        if (newestFirst[0].Verified is not { } newest)
        {
            // Its log may reach no further back than this snapshot, so an older one does not stand in for it.
            _damaged[group] = [.. newestFirst.Select(item => item.File.Path)];
            return;
        }

        _newest[group] = newest;
        foreach (Opened older in newestFirst.Skip(1))
        {
            disk.Delete(older.File.Path);
        }
    }

    /// <summary>Tells the visitor of a snapshot that verifies; returns what is damaged instead.</summary>
    private string? Verify(Opened snapshot)
    {
        string path = snapshot.File.Path;
        if (HeaderOf(snapshot) is not { } header)
        {
            return $"the header of {path} is corrupt";
        }

        using IDiskFile file = disk.Open(path);
        if (SnapshotInput.Open(file, path, header) is not { } input)
        {
            return $"the footer of {path} is corrupt, or the file has the wrong length";
        }

        for (long block = 0; block < input.Blocks; block++)
        {
            if (!input.TryReadBlock(file, block, out _))
            {
                return $"block {block} of {path} is corrupt";
            }
        }

        visitor.Found(header.Group, header.Id, header.Meta, input.PayloadBytes);
        snapshot.Verified = new StoredSnapshot(path, header, input.PayloadBytes);
        return null;
    }

    /// <summary>The header, if it verifies and is that of the file's name.</summary>
    private static SnapshotFileHeader? HeaderOf(Opened snapshot) =>
        snapshot.Header is { } header && header.Group == snapshot.File.Group && header.Id == snapshot.File.Id ? header : null;

    private Opened Open(Found found)
    {
        using IDiskFile file = disk.Open(found.Path);
        SnapshotHeaderState state = SnapshotFileHeader.Read(file, incarnation, out SnapshotFileHeader? header);
        return new Opened(found, state, header);
    }

    private string? Refusal(Opened snapshot) => snapshot.State switch
    {
        SnapshotHeaderState.NewerVersion =>
            $"{snapshot.File.Path} has a newer format than this Holdfast version supports; start the newer version that wrote it",
        SnapshotHeaderState.Foreign =>
            $"{snapshot.File.Path} was copied from another data directory: it has the directory ID {snapshot.Header?.Incarnation}, "
                + $"not {incarnation}",
        _ => null,
    };

    private static Found? Parse(string name) =>
        SnapshotFileFormat.TryParseName(name, out GroupId group, out SnapshotId id, out ulong serial)
            ? new Found($"{SnapshotFileFormat.Folder}/{name}", group, id, serial)
            : null;

    private sealed record Found(string Path, GroupId Group, SnapshotId Id, ulong Serial);

    private sealed record Opened(Found File, SnapshotHeaderState State, SnapshotFileHeader? Header)
    {
        /// <summary>Set once it was verified.</summary>
        public StoredSnapshot? Verified { get; set; }
    }
}
