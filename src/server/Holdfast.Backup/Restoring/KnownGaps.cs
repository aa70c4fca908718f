using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Restoring;

/// <summary>Collects the <see cref="MomentGap"/>s of a cluster's backups, and cuts them out of time ranges. One caller.</summary>
internal sealed class KnownGaps(IBackupStore store, string cluster)
{
    private readonly Dictionary<string, IReadOnlyList<MomentGap>> _byId = new(StringComparer.Ordinal);

    /// <summary>Adds the gaps of a plan, including those of the parts that were skipped.</summary>
    public async Task AddAsync(RestorePlan plan, CancellationToken cancellation)
    {
        foreach (ReadPart part in plan.Changes)
        {
            if (part.Manifest.Gaps is { } gaps)
            {
                _byId[part.Id] = gaps;
            }

            for (string? id = part.Manifest.PreviousGaps; string.CompareOrdinal(id, plan.Copy.Id) > 0 && !_byId.ContainsKey(id!);)
            {
                string name = BackupNames.Manifest(cluster, id!, BackupKind.Changes);
                BackupManifest? earlier = await ManifestFiles.TryReadAsync(store, name, cancellation);
                _byId[id!] = earlier?.Gaps ?? [];
                id = earlier?.PreviousGaps;
            }
        }
    }

    /// <summary>The pieces of a range between its gaps, the newest first.</summary>
    public IEnumerable<BackupCopy> Split(BackupCopy range)
    {
        BackupCopy rest = range;
        foreach (MomentGap gap in _byId.Values.SelectMany(static gaps => gaps).OrderByDescending(static gap => gap.From))
        {
            if (gap.From < rest.Until && gap.Until > rest.Time)
            {
                if (gap.Until <= rest.Until)
                {
                    yield return rest with { Time = gap.Until };
                }

                // The start of a range can always be restored.
                rest = rest with { Until = gap.From > rest.Time ? gap.From : rest.Time, Pairs = gap.Keys ?? rest.Pairs };
            }
        }

        yield return rest;
    }
}
