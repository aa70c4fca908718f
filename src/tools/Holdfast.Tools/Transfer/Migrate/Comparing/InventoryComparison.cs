using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>Something other than a key that differs.</summary>
internal sealed record InventoryDifference(InventoryItem Item, string Name, DifferenceKind Kind, string How);

/// <summary>Compares what an old server and a cluster hold besides their keys.</summary>
internal sealed class InventoryComparison(InventorySource old, ClusterInventory cluster)
{
    public async Task<IReadOnlyList<InventoryDifference>> RunAsync(IEnumerable<InventoryItem> items, CancellationToken cancellationToken)
    {
        List<InventoryDifference> differences = [];
        foreach (InventoryItem item in items)
        {
            var unread = new Losses();
            Dictionary<string, Summary> there = await SummarizeAsync(old, item, unread, cancellationToken);
            Dictionary<string, Summary> here = await SummarizeAsync(cluster, item, unread, cancellationToken);
            if (unread.Summary is { } why)
            {
                differences.Add(new(item, "", DifferenceKind.Unseen, why));
            }
            else if (item != InventoryItem.Revision)
            {
                differences.AddRange(there.Keys.Union(here.Keys).Order(StringComparer.Ordinal)
                    .Select(name => Compare(item, name, there.GetValueOrDefault(name), here.GetValueOrDefault(name)))
                    .OfType<InventoryDifference>());
            }
            else if (there.Values.Max(static summary => summary.Last.Revision) is { } highest
                && (await cluster.ReadRevisionsAsync(cancellationToken)).Min() is var lowest && lowest < highest)
            {
                differences.Add(new(item, "", DifferenceKind.Value, $"the old cluster reached {highest}, but a partition is at {lowest}"));
            }
        }

        return differences;
    }

    private InventoryDifference? Compare(InventoryItem item, string name, Summary? there, Summary? here)
    {
        if (there is null || here is null)
        {
            return there is null && here!.Last.IsEmptyKeyspace
                ? null
                : new(item, name, here is null ? DifferenceKind.MissingHere : DifferenceKind.MissingThere, "");
        }

        // Each version of Redis reports a definition in other words.
        bool isSame = there.Digest == here.Digest || (item == InventoryItem.Indexes && old is not ClusterInventory);
        string? how = item switch
        {
            InventoryItem.Settings when !isSame => $"'{there.Last.Value}' on the old server, '{here.Last.Value}' in the cluster",
            InventoryItem.Etcd when there.Keys != here.Keys => $"{there.Keys} keys on the old server, {here.Keys} in the cluster",
            InventoryItem.Etcd when !isSame => "keys or leases differ",
            InventoryItem.Etcd when here.Last.Revision < there.Last.Revision => "its revision is lower in the cluster",
            InventoryItem.Etcd when here.Last.Part!.Protection < there.Last.Part!.Protection => "it is less protected in the cluster",
            _ => isSame ? null : "its definition differs",
        };
        return how is null ? null : new(item, name, DifferenceKind.Value, how);
    }

    private static async Task<Dictionary<string, Summary>> SummarizeAsync(
        InventorySource source, InventoryItem item, Losses unread, CancellationToken cancellationToken)
    {
        Dictionary<string, Summary> summaries = [];
        Task AddAsync(InventoryRecord record)
        {
            Summary? before = summaries.GetValueOrDefault(record.Name);
            InventoryRecord content = record with
            {
                Value = before?.Digest + record.Value,
                Revision = null,
                Part = record.Part is null ? null : record.Part with { Protection = default },
            };
            byte[] digest = SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(content, InventoryJson.Default.InventoryRecord));
            summaries[record.Name] = new(record, Convert.ToHexString(digest), (before?.Keys ?? 0) + (record.Part?.Keys.Length ?? 0));
            return Task.CompletedTask;
        }

        await source.ReadAsync(item, AddAsync, unread, cancellationToken);
        return summaries;
    }

    /// <summary>The last record of a name, and a digest of all its records without what a copy may raise.</summary>
    private sealed record Summary(InventoryRecord Last, string Digest, long Keys);
}
