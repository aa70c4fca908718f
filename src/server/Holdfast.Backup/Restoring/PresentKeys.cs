using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Primitives;

namespace Holdfast.Backup.Restoring;

/// <summary>The keys that the cluster has where the restored ones go.</summary>
internal sealed class PresentKeys(ClusterCalls calls, RestoredKeys place)
{
    /// <summary>Chooses among the keys with the stored prefixes. By default, it takes all that the restore covers.</summary>
    public Func<ReadOnlySpan<byte>, bool> Filter { get; init; } = place.Covers;

    /// <summary>Whether there are any.</summary>
    public async Task<bool> AnyAsync(CancellationToken cancellation) =>
        await SumAsync(async partition => await ListAsync(partition, cancellation).AnyAsync(cancellation) ? 1 : 0) > 0;

    /// <summary>Counts them.</summary>
    public Task<long> CountAsync(CancellationToken cancellation) => SumAsync(async partition =>
        await ListAsync(partition, cancellation).AggregateAsync(0L, static (sum, page) => sum + page.Count, cancellation));

    /// <summary>Deletes those that have not changed after the given revision of their partition.</summary>
    /// <remarks>Unlike a deletion by prefix, this leaves no restore point that would hide the one before the accident.</remarks>
    public Task DeleteAsync(ulong[] bounds, CancellationToken cancellation) => Task.WhenAll(bounds.Select(async (bound, partition) =>
    {
        await foreach (List<Listed> page in ListAsync(partition, cancellation))
        {
            foreach (Listed[] some in page.Where(key => key.Revision.Value <= bound).Chunk(KeyBatches.MaxKeys))
            {
                var batch = new BatchBuilder();
                foreach ((byte[] key, Revision revision) in some)
                {
                    batch.Add(
                        new Request { Operation = Operation.Delete, Flags = RequestFlags.IfRevision, Key = key, Revision = revision });
                }

                await calls.AskAsync(batch.ToRequest(some[0].Key, sequential: true, anySlot: true), cancellation);
            }
        }
    }));

    private async Task<long> SumAsync(Func<int, Task<long>> work) =>
        (await Task.WhenAll(Enumerable.Range(0, calls.Partitions).Select(work))).Sum();

    // No page is empty.
    private async IAsyncEnumerable<List<Listed>> ListAsync(int partition, [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (byte[] prefix in place.StoredPrefixes)
        {
            byte[] end = KeyRange.EndOfPrefix(prefix);
            byte[]? after = null;
            do
            {
                byte[] answer = await calls.AskAsync(
                    new Request
                    {
                        Operation = Operation.List,
                        Flags = RequestFlags.KeysOnly | (after is null ? RequestFlags.None : RequestFlags.AfterStart),
                        Partition = new PartitionId((uint)partition),
                        Key = after ?? prefix,
                        Value = end,
                        Collections = CollectionsAsked.TypesOnly,
                    },
                    cancellation);
                if (Read(answer, out after) is { Count: > 0 } page)
                {
                    yield return page;
                }
            }
            while (after is not null);
        }
    }

    private List<Listed> Read(byte[] answer, out byte[]? continueAfter)
    {
        Reply reply = ClusterCalls.ReplyOf(answer);
        ReadOnlySpan<byte> items = reply.Payload;
        ReadOnlySpan<byte> last = default;
        var page = new List<Listed>();
        while (PageItem.TryRead(ref items, out PageItem item))
        {
            last = item.Key;
            if (Filter(item.Key))
            {
                page.Add(new Listed(item.Key.ToArray(), item.Revision));
            }
        }

        continueAfter = (reply.Flags & ReplyFlags.More) == ReplyFlags.None ? null : last.ToArray();
        return page;
    }

    private readonly record struct Listed(byte[] Key, Revision Revision);
}
