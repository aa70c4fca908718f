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
        await SumAsync(async pages => await pages.AnyAsync(cancellation) ? 1 : 0, isOneEnough: true, cancellation) > 0;

    /// <summary>Counts them.</summary>
    public Task<long> CountAsync(CancellationToken cancellation) => SumAsync(
        async pages => await pages.AggregateAsync(0L, static (sum, page) => sum + page.Count, cancellation),
        isOneEnough: false, cancellation);

    /// <summary>Deletes those that have not changed after the given revision of their slot.</summary>
    /// <remarks>Unlike a deletion by prefix, this leaves no restore point that would hide the one before the accident.</remarks>
    public Task DeleteAsync(Func<Slot, ulong> boundOf, CancellationToken cancellation) =>
        SumAsync(pages => DeleteAsync(pages, boundOf, cancellation), isOneEnough: false, cancellation);

    private async Task<long> DeleteAsync(IAsyncEnumerable<List<Listed>> pages, Func<Slot, ulong> boundOf, CancellationToken cancellation)
    {
        long count = 0;
        await foreach (List<Listed> page in pages)
        {
            foreach (Listed[] some in page.Where(key => key.Revision.Value <= boundOf(calls.SlotOf(key.Key))).Chunk(KeyBatches.MaxKeys))
            {
                var batch = new BatchBuilder();
                foreach ((byte[] key, Revision revision) in some)
                {
                    batch.Add(
                        new Request { Operation = Operation.Delete, Flags = RequestFlags.IfRevision, Key = key, Revision = revision });
                }

                await calls.AskAsync(batch.ToRequest(some[0].Key, sequential: true, anySlot: true), cancellation);
                count += some.Length;
            }
        }

        return count;
    }

    private async Task<long> SumAsync(
        Func<IAsyncEnumerable<List<Listed>>, Task<long>> work, bool isOneEnough, CancellationToken cancellation)
    {
        long sum = 0;
        foreach (byte[] prefix in place.StoredPrefixes)
        {
            var walk = new KeyWalk(calls, ListPlace.At(prefix));
            while (!(isOneEnough && sum > 0) && walk.NextPasses() is [_, ..] passes)
            {
                sum += (await Task.WhenAll(passes.Select(pass => work(ListAsync(pass, KeyRange.EndOfPrefix(prefix), cancellation))))).Sum();
            }
        }

        return sum;
    }

    // No page is empty.
    private async IAsyncEnumerable<List<Listed>> ListAsync(
        KeyWalk.Pass pass, byte[] end, [EnumeratorCancellation] CancellationToken cancellation)
    {
        Request RequestAt(ListPlace at) => new()
        {
            Operation = Operation.List,
            Flags = RequestFlags.KeysOnly | (at.IsAfter ? RequestFlags.AfterStart : RequestFlags.None),
            Key = at.Key,
            Value = end,
            Collections = CollectionsAsked.TypesOnly,
        };

        ListPlace? next = pass.Start;
        while (next is { } at && await pass.ReadAsync(at, RequestAt, cancellation) is { } answer)
        {
            if (Read(answer, pass, out next) is { Count: > 0 } page)
            {
                yield return page;
            }
        }

        pass.Finish();
    }

    private List<Listed> Read(byte[] answer, KeyWalk.Pass pass, out ListPlace? next)
    {
        Reply reply = ClusterCalls.ReplyOf(answer);
        ReadOnlySpan<byte> items = reply.Number == 0 ? default : reply.Payload;
        ReadOnlySpan<byte> last = default;
        var page = new List<Listed>();
        while (PageItem.TryRead(ref items, out PageItem item))
        {
            last = item.Key;
            if (pass.Includes(item.Key) && Filter(item.Key))
            {
                page.Add(new Listed(item.Key.ToArray(), item.Revision));
            }
        }

        // A page that has only skipped keys holds the next key instead.
        next = (reply.Flags & ReplyFlags.More) == ReplyFlags.None ? null
            : reply.Number == 0 ? ListPlace.At(reply.Payload.ToArray())
            : ListPlace.After(last.ToArray());
        return page;
    }

    private readonly record struct Listed(byte[] Key, Revision Revision);
}
