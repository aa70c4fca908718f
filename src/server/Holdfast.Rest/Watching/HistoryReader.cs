using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Gate;

namespace Holdfast.Rest.Watching;

/// <summary>
/// Tells watchers what the partitions still know of their changes, each at its client's pace. Only so many pages are held at once: a client that
/// does not take its page in the time that even a slow line takes is cut off, and goes on from its last id when it comes again. Thread-safe.
/// </summary>
#pragma warning disable CA1001 // a semaphore without a wait handle owns nothing, and watches may end after their host
internal sealed class HistoryReader(GateCallPool calls, WatchHubOptions options)
#pragma warning restore CA1001
{
    private const int SlowestBytesPerSecond = 32 * 1024;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly SemaphoreSlim _turns = new(options.MaxReaders);

    /// <summary>
    /// Writes a watcher's changes up to <paramref name="ends"/>, or further. Returns false if some partition is not there yet: it waits at
    /// a marker, or its replica lags or doesn't reply. The other partitions were read, and the caller can repeat the call immediately.
    /// </summary>
    /// <exception cref="OperationCanceledException">Cancelled, or the client takes nothing.</exception>
    public async Task<bool> TryReadAsync(WatchOutput output, WatchQueue watched, Revision[] ends, CancellationToken cancellation)
    {
        HistoryCursor cursor = output.Cursor;
        (bool reached, bool hasRead, bool lags) = (true, false, false);
        cursor.Grow(ends.Length);
        for (int partition = 0; partition < ends.Length; partition++)
        {
            bool advanced = true;
            while (advanced && cursor[partition] < ends[partition] && !cursor.IsWaiting(partition))
            {
                Revision before = cursor[partition];
                await TakeTurnAsync(output, watched, partition, ends, cancellation);
                output.WriteProgressIfDue();
                await output.FlushAsync(cancellation);
                (advanced, hasRead) = (cursor[partition] > before || cursor.IsWaiting(partition), true);
            }

            reached &= cursor[partition] >= ends[partition];
            lags |= !advanced;
        }

        if (!reached && (lags || !hasRead))
        {
            await Task.Delay(Pause, options.Clock, cancellation);
        }

        return reached;
    }

    private async ValueTask TakeTurnAsync(
        WatchOutput output, WatchQueue watched, int partition, Revision[] ends, CancellationToken cancellation)
    {
        await _turns.WaitAsync(cancellation);
        try
        {
            using GateCall call = calls.RentForFrontEnd();
            await call.SendAsync(RequestOf(watched, partition, output.Cursor[partition]), cancellation);
            if (HistoryCursor.HasLostMarkers(call.Reply.Flags))
            {
                output.WriteGaps(output.Cursor.Positions.ToArray(), ends, Gap.History);
            }
            else if (call.Reply.Fault == FaultCode.None)
            {
                await WritePageAsync(output, partition, call, cancellation);
            }
        }
        finally
        {
            _turns.Release();
        }
    }

    private async ValueTask WritePageAsync(WatchOutput output, int partition, GateCall call, CancellationToken cancellation)
    {
        var end = new Revision((ulong)call.Reply.Number);
        if (call.Reply.Flags.HasFlag(ReplyFlags.Gap))
        {
            output.WriteGap(new Gap(partition, output.Cursor[partition], end, Gap.History), hasId: true);
            return;
        }

        ReadOnlyMemory<byte> rest = call.Payload;
        TimeSpan limit = Patience + TimeSpan.FromSeconds(rest.Length / SlowestBytesPerSecond);
        using var timeout = new CancellationTokenSource(limit, options.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        while (TryWriteNext(output, partition, ref rest, end))
        {
            await output.FlushIfFullAsync(either.Token);
        }

        Invariant.Require(rest.IsEmpty || output.Cursor.IsWaiting(partition), "a page holds whole changes");
    }

    private static bool TryWriteNext(WatchOutput output, int partition, ref ReadOnlyMemory<byte> rest, Revision end)
    {
        ReadOnlySpan<byte> page = rest.Span;
        bool hasChange = output.Cursor.TryRead(partition, ref page, end, out ChangeItem item);
        if (hasChange)
        {
            output.Write(partition, item);
        }

        rest = rest[^page.Length..];
        return hasChange;
    }

    private static Request RequestOf(WatchQueue watched, int partition, Revision after) => new()
    {
        Operation = Operation.Changes,
        Collections = CollectionsAsked.TypesOnly,
        Flags = RequestFlags.Stale,
        Partition = new PartitionId((uint)partition),
        Revision = after,
        SlotVersion = HistoryCursor.AnySlotVersion,
        Key = watched.Prefix,
        Value = ChangeItem.AndFieldExpiry(
            ChangeItem.AndEvictions(watched.TellsEdits ? ChangeItem.AskForEditsInBrief : ChangeItem.AskForTransactions)),
    };
}
