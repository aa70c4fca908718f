using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Client.Calls;

/// <summary>Calls on all keys. Their results belong to one layout, however often slots move meanwhile (docs/adr/0085).</summary>
internal static class AllPartitions
{
    /// <summary>Sends a read to each partition that <paramref name="select"/> picks, and returns the replies in that order.</summary>
    public static async Task<Answer[]> ReadAsync(
        Caller caller, SlotLayout layout, Func<SlotLayout, IEnumerable<PartitionId>> select, Call call, CancellationToken cancellationToken)
    {
        var replies = new PartitionProgress<Answer>(layout);
        while (true)
        {
            PartitionId[] missing = [.. select(replies.Layout).Where(partition => replies[partition] is null)];
            if (missing.Length == 0)
            {
                return [.. select(replies.Layout).Select(partition => replies[partition]!)];
            }

            Answer[] round = await Task.WhenAll(missing.Select(id => caller.CallAsync(call.For(id, replies.Layout), cancellationToken)))
                .ConfigureAwait(false);
            foreach ((PartitionId partition, Answer reply) in missing.Zip(round))
            {
                replies[partition] = reply.HasMoved ? null : reply;
            }

            if (round.Any(static reply => reply.HasMoved))
            {
                replies.Follow(caller.Layout!);
            }
        }
    }

    /// <summary>Deletes a range of keys, and returns their number.</summary>
    public static async Task<long> ClearAsync(Caller caller, SlotLayout layout, Call call, CancellationToken cancellationToken)
    {
        var progress = new ClearProgress(layout, call.Key.ToArray());
        long cleared = 0;
        bool hasMoved = false;
        while (progress.Unfinished is { Length: > 0 } partitions)
        {
            cleared += (await Task.WhenAll(partitions.Select(ClearPartitionAsync)).ConfigureAwait(false)).Sum();
            if (hasMoved)
            {
                hasMoved = false;
                progress.Follow(caller.Layout!);
            }
        }

        return cleared;

        // After a move all partitions stop early, so that none gets its bound late.
        async Task<long> ClearPartitionAsync(PartitionId partition)
        {
            long count = 0;
            for (int i = 0; (i == 0 || !Volatile.Read(ref hasMoved)) && progress.NextStep(partition) is { } step; i++)
            {
                Call request = call.For(partition, progress.Layout) with
                {
                    Key = step.Start,
                    Revision = step.Bound,
                    Argument = step.Options,
                    Token = call.Token.IsEmpty ? default : Call.NewToken(),
                };
                Answer answer = await caller.CallAsync(request, cancellationToken).ConfigureAwait(false);
                if (answer.HasMoved)
                {
                    Volatile.Write(ref hasMoved, true);
                    break;
                }

                count += answer.Number;
                progress.Complete(partition, answer.Revision, answer.More ? answer.Payload : null);
            }

            return count;
        }
    }
}
