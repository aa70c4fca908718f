using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Client.Calls;
using Holdfast.Primitives;

namespace Holdfast.Client.Listing;

/// <summary>Listings of one partition, and of all merged into one order.</summary>
internal static class Listings
{
    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create((left, right) => left.AsSpan().SequenceCompareTo(right));

    /// <summary>The pairs of one partition.</summary>
    public static async IAsyncEnumerable<ListItem> OfPartition(
        Caller caller, PartitionId partition, ListOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        KeptMoment moment = await KeptMoment.OfOneAsync(caller, partition, options, cancellationToken).ConfigureAwait(false);
        await using ConfiguredAsyncDisposable kept = moment.ConfigureAwait(false);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            PartitionPages pages;
            do
            {
                Call call = CallFor(partition, caller.Layout, options.KeptSnapshot ?? moment);
                pages = new PartitionPages(caller, call, options, after: null, stop.Token);
            }
            while (await pages.PeekAsync().ConfigureAwait(false) is null && pages.HasMoved);

            long left = options.Limit ?? long.MaxValue;
            while (left-- > 0 && await pages.PeekAsync().ConfigureAwait(false) is not null)
            {
                yield return pages.Dequeue();
            }

            if (pages.HasMoved)
            {
                string detail = $"a resize changed the slots of partition {partition} during its listing; list all partitions instead";
                throw new HoldfastException(new Fault(FaultCode.Moved, Outcome.NotApplied, detail));
            }
        }
        finally
        {
            // A page that is still on its way is not wanted any more.
            await stop.CancelAsync().ConfigureAwait(false);
        }
    }

    /// <summary>All pairs in the order of unsigned bytes. The partitions of a move continue after the last returned pair.</summary>
    public static async IAsyncEnumerable<ListItem> Merged(
        Caller caller, SlotLayout layout, ListOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        KeptMoment moment = await KeptMoment.OfAllAsync(caller, layout, options, cancellationToken).ConfigureAwait(false);
        await using ConfiguredAsyncDisposable kept = moment.ConfigureAwait(false);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            // Nothing moves in a snapshot, so it only needs a layout in which each of its partitions is an owner.
            var all = new PartitionProgress<PartitionPages>(options.Snapshot ? new SlotLayout(moment.Partitions.Count) : layout);
            long left = options.Limit ?? long.MaxValue;
            ListItem? last = null;
            while (true)
            {
                foreach (PartitionId partition in all.Layout.Owners)
                {
                    all[partition] ??= new PartitionPages(caller, CallFor(partition, all.Layout, moment), options, last, stop.Token);
                }

                var heads = new PriorityQueue<PartitionPages, byte[]>(ByBytes);
                bool isComplete = true;
                foreach (PartitionId partition in all.Layout.Owners)
                {
                    isComplete &= await TryAddHeadAsync(heads, all[partition]!).ConfigureAwait(false);
                }

                while (isComplete && left > 0 && heads.TryDequeue(out PartitionPages? least, out _))
                {
                    yield return last = least.Dequeue();
                    isComplete = --left == 0 || await TryAddHeadAsync(heads, least).ConfigureAwait(false);
                }

                if (isComplete)
                {
                    yield break;
                }

                all.Follow(caller.Layout!);
                foreach (PartitionId partition in all.Layout.Owners.Where(partition => all[partition] is { HasMoved: true }))
                {
                    all[partition] = null;
                }
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
        }
    }

    private static Call CallFor(PartitionId partition, SlotLayout? layout, KeptMoment moment) => moment.Id.IsNone
        ? new Call { Operation = Operation.List }.For(partition, layout)
        : new Call { Operation = Operation.List, Partition = partition, Cut = moment.Id };

    /// <summary>Returns false if the partition has moved, so that its next key is unknown.</summary>
    private static async ValueTask<bool> TryAddHeadAsync(PriorityQueue<PartitionPages, byte[]> heads, PartitionPages pages)
    {
        if (await pages.PeekAsync().ConfigureAwait(false) is { } item)
        {
            heads.Enqueue(pages, item.Key);
        }

        return !pages.HasMoved;
    }
}
