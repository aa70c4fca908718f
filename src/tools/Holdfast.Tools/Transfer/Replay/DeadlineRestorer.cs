using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;

namespace Holdfast.Transfer.Replay;

/// <summary>Undoes <see cref="PostponedDeadlines"/> after a replay, which deletes the keys that have expired. It is safe to repeat.</summary>
/// <param name="client">The cluster.</param>
/// <param name="later">How deadlines were moved.</param>
/// <param name="lastOf">A key with a later revision than this is left alone; null if the range of a deadline shows that it was moved.</param>
internal sealed class DeadlineRestorer(IHoldfastClient client, PostponedDeadlines later, Func<byte[], Revision>? lastOf)
{
    private const int BatchKeys = 200;
    private const int ParallelBatches = 8;
    private const int BatchFields = 2_000;

    private readonly WriteOptions _options = new() { Timeout = TimeSpan.FromMinutes(1), ExactlyOnce = true };

    /// <summary>Does it for all keys.</summary>
    /// <exception cref="HoldfastException">The cluster didn't answer for a minute.</exception>
    public async Task RunAsync(Action<long> progress, CancellationToken cancellationToken)
    {
        long done = 0;
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = ParallelBatches, CancellationToken = cancellationToken };

        // Half of the shift is a wide margin for clocks that differ.
        long minTimeToLiveMs = lastOf is null ? later.ByMs / 2 : 0;
        bool hasFieldDeadlines = false;
        bool Expires(ListItem item)
        {
            hasFieldDeadlines |= HasFieldDeadlines(item);
            return item.TimeToLive?.TotalMilliseconds >= minTimeToLiveMs;
        }

        await Parallel.ForEachAsync(ReadAsync(Expires, cancellationToken), parallel, async (page, stop) =>
        {
            if (!await TrySetAsync(page, stop))
            {
                foreach (byte[] key in page)
                {
                    while (!await TrySetAsync([key], stop))
                    {
                        // A client wrote the key between the read and the write.
                    }
                }
            }

            progress(Interlocked.Add(ref done, page.Length));
        });

        // Fields come last: changing them gives a hash a new revision, after which its own deadline would be left alone.
        if (hasFieldDeadlines)
        {
            await Parallel.ForEachAsync(ReadAsync(HasFieldDeadlines, cancellationToken), parallel, async (page, stop) =>
            {
                await SetFieldsAsync(page, stop);
                progress(Interlocked.Add(ref done, page.Length));
            });
        }
    }

    /// <summary>See <see cref="CollectionsAsked.WithElements"/>.</summary>
    private static bool HasFieldDeadlines(ListItem item) => item.Value.Length > 0;

    private async Task SetFieldsAsync(byte[][] keys, CancellationToken cancellationToken)
    {
        (long byMs, long limitMs) = PostponedDeadlines.OfFields;
        while (keys.Length > 0)
        {
            var shift = new FieldDeadlineShift((ulong)byMs, (ulong)limitMs, (ulong)(BatchFields / keys.Length));
            BatchResult result = await client.BatchAsync(Batch.OfFieldShifts(keys, shift), _options, cancellationToken);
            keys = [.. keys.Where((_, i) => result.Results[i].Changed)];
        }
    }

    private IAsyncEnumerable<byte[][]> ReadAsync(Func<ListItem, bool> isWanted, CancellationToken cancellationToken) =>
        client.ListAsync(new ListOptions { KeysOnly = true, WithElements = true }, cancellationToken)
            .Where(isWanted).Select(static item => item.Key).Chunk(BatchKeys);

    /// <summary>False if a key has changed meanwhile, and nothing was done.</summary>
    private async Task<bool> TrySetAsync(byte[][] keys, CancellationToken cancellationToken)
    {
        BatchResult read = await client.BatchAsync(Batch.OfDeadlines(keys), _options with { ExactlyOnce = false }, cancellationToken);
        var writes = new Batch();
        foreach ((byte[] key, BatchOperationResult found) in keys.Zip(read.Results))
        {
            long deadlineMs = later.MoveBack(found.DeadlineMs);
            if (deadlineMs != found.DeadlineMs && (lastOf is null || found.Revision <= lastOf(key)))
            {
                writes.Check(key, found.Revision).ExpireAt(key, deadlineMs);
            }
        }

        try
        {
            await (writes.Count == 0 ? Task.CompletedTask : client.BatchAsync(writes, _options, cancellationToken));
            return true;
        }
        catch (HoldfastException changed) when (changed.Code == FaultCode.ConditionFailed)
        {
            return false;
        }
    }
}
