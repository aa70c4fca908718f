using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Backup.Restoring;

/// <summary>Restores index definitions. They replace the indexes and aliases with the same names; the others stay.</summary>
/// <param name="calls">The cluster.</param>
/// <param name="encoded">The definitions in the backup.</param>
/// <param name="keepsExisting">Whether the cluster's indexes and aliases stay in any case.</param>
internal sealed class CatalogWriter(ClusterCalls calls, byte[] encoded, bool keepsExisting)
{
    private const int MaxAttempts = 20;

    private readonly IndexCatalog _restored = IndexCatalog.Read(encoded) ?? throw Refusal("their definitions are malformed");

    /// <summary>Whether the cluster's other indexes are dropped after all.</summary>
    public bool DropsOthers { get; init; }

    /// <exception cref="BackupRefusedException">The cluster can't take the indexes.</exception>
    public async Task CheckAsync(CancellationToken cancellation) => Merge(await calls.ReadIndexesAsync(cancellation));

    public async Task WriteAsync(CancellationToken cancellation)
    {
        for (int attempt = 1; ; attempt++)
        {
            IndexCatalog current = await calls.ReadIndexesAsync(cancellation);
            if (DropsOthers && current.Id == _restored.Id)
            {
                return;
            }

            try
            {
                await calls.AskAsync(
                    CatalogRequests.Replace(current, DropsOthers ? _restored : Merge(current), calls.Layout, key => calls.SlotOf(key)),
                    cancellation);
                return;
            }
            catch (BackupRefusedException changed) when (changed.Fault.Code == FaultCode.ConditionFailed && attempt < MaxAttempts)
            {
                // A client changed the catalog, slots have moved, or the reply to an applied request was lost.
            }
        }
    }

    private static BackupRefusedException Refusal(string reason) =>
        new(new Fault(FaultCode.Unsupported, Outcome.NotApplied, $"can't restore the backup's indexes: {reason}"));

    private IndexCatalog Merge(IndexCatalog current)
    {
        (IndexCatalog preferred, IndexCatalog other) = keepsExisting ? (current, _restored) : (_restored, current);
        bool IsFree(byte[] name) => preferred.IndexOf(name) < 0;
        IEnumerable<CatalogEntry> kept = other.Entries.Where(entry => IsFree(entry.Name))
            .Select(entry => new CatalogEntry(entry.Name, entry.Arguments, Array.FindAll(entry.Aliases, IsFree)));
        try
        {
            return IndexCatalog.Of([.. kept, .. preferred.Entries]);
        }
        catch (SearchException overLimit)
        {
            throw Refusal($"{overLimit.Message}; drop some of the cluster's indexes first");
        }
    }
}
