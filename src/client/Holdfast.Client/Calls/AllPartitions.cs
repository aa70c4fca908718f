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
        var progress = new PartitionProgress<ClearPosition>(layout);
        long cleared = 0;
        while (true)
        {
            IReadOnlyList<PartitionId> owners = progress.Layout.Owners;
            long[] counts = await Task.WhenAll(owners.Select(id => ClearPartitionAsync(caller, progress, id, call, cancellationToken)))
                .ConfigureAwait(false);
            cleared += counts.Sum();
            if (owners.All(partition => progress[partition] is { Next: null }))
            {
                return cleared;
            }

            progress.Follow(caller.Layout!, ClearPosition.Earlier);
        }
    }

    /// <summary>Runs steps until the partition is done or has moved. The first step's bound spares keys written meanwhile.</summary>
    private static async Task<long> ClearPartitionAsync(
        Caller caller, PartitionProgress<ClearPosition> progress, PartitionId partition, Call call, CancellationToken cancellationToken)
    {
        long cleared = 0;
        while (progress[partition] is var position && position is not { Next: null })
        {
            Call step = call.For(partition, progress.Layout) with
            {
                Key = position?.Next ?? call.Key,
                Revision = position?.Bound ?? Revision.None,
                Token = call.Token.IsEmpty ? default : Call.NewToken(),
            };
            Answer answer = await caller.CallAsync(step, cancellationToken).ConfigureAwait(false);
            if (answer.HasMoved)
            {
                break;
            }

            cleared += answer.Number;
            progress[partition] = new ClearPosition(answer.More ? answer.Payload : null, answer.Revision);
        }

        return cleared;
    }
}
