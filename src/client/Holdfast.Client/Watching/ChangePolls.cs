using System.Threading.Channels;
using Holdfast.Api;
using Holdfast.Client.Calls;
using Holdfast.Primitives;

namespace Holdfast.Client.Watching;

/// <summary>The long polls of one watch: at most one for each partition. Used by one caller at a time.</summary>
internal sealed class ChangePolls(Caller caller, HoldfastClientOptions options, WatchOptions wanted) : IAsyncDisposable
{
    /// <summary>The wait after a failed call, in addition to those between the call's own attempts.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// A copy must reach given revisions. A node reports those without a visible change, such as etcd writes, only when its wait ends.
    /// </summary>
    private const long MaxWaitOfCopyMs = 250;

    private readonly Channel<(int, Answer)> _pages = Channel.CreateUnbounded<(int, Answer)>(new() { SingleReader = true });
    private readonly CancellationTokenSource _stop = new();
    private readonly List<int> _waiting = [];
    private readonly List<Task> _polls = [];
    private readonly Call _call = new()
    {
        Operation = Operation.Changes,
        Collections = CollectionsAsked.TypesOnly,
        Flags = RequestFlags.Stale,
        SlotVersion = HistoryCursor.AnySlotVersion,
        Key = wanted.Prefix,
        Value = QueryOf(wanted),

        // Half of what an attempt waits, so that a quiet partition is not taken for a dead node.
        Argument = Math.Min((long)options.AttemptTimeout.TotalMilliseconds / 2, wanted.Whole ? MaxWaitOfCopyMs : long.MaxValue),
    };

    /// <summary>Whether a failure ends a watch. After any other, it tries again.</summary>
    public static bool IsFinal(HoldfastException failure) =>
        failure.Code is FaultCode.BadRequest or FaultCode.Unsupported or FaultCode.KeyTooLarge or FaultCode.LoginRequired
            or FaultCode.Forbidden;

    /// <summary>Polls each partition that has no poll, and doesn't wait at a marker.</summary>
    public void Continue(HistoryCursor cursor)
    {
        while (_polls.Count < cursor.Partitions)
        {
            _waiting.Add(_polls.Count);
            _polls.Add(Task.CompletedTask);
        }

        foreach (int partition in _waiting.Where(partition => !cursor.IsWaiting(partition)))
        {
            _polls[partition] = PollAsync(partition, cursor[partition]);
        }

        _waiting.RemoveAll(partition => !cursor.IsWaiting(partition));
    }

    /// <summary>The next page of any partition. That partition is polled again by <see cref="Continue"/>.</summary>
    /// <exception cref="HoldfastException">The nodes refuse the watch.</exception>
    public async ValueTask<(int Partition, Answer Page)> NextAsync(CancellationToken cancellationToken)
    {
        // Unlike ReadAsync, this throws a poll's own exception.
        await _pages.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false);
        (int partition, Answer page) = await _pages.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        _waiting.Add(partition);
        return (partition, page);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_polls).ConfigureAwait(false);
        _stop.Dispose();
    }

    private static byte[] QueryOf(WatchOptions wanted)
    {
        byte[] query = ChangeItem.AndEvictions(
            wanted.Whole ? ChangeItem.AskForEdits : wanted.Edits ? ChangeItem.AskForEditsInBrief : ChangeItem.AskForTransactions);
        return wanted.FieldExpiry ? ChangeItem.AndFieldExpiry(query) : query;
    }

    private async Task PollAsync(int partition, Revision after)
    {
        try
        {
            Call call = _call with { Partition = new PartitionId((uint)partition), Revision = after };
            Answer? page;
            do
            {
                page = await TryCallAsync(call).ConfigureAwait(false);
                TimeSpan pause = page is null ? Pause : TimeSpan.FromMilliseconds(page.RetryAfterMs);
                await Task.Delay(pause, options.Clock, _stop.Token).ConfigureAwait(false);
            }
            while (page is null || (ulong)page.Number <= after.Value);

            _pages.Writer.TryWrite((partition, page));
        }
        catch (Exception failure)
        {
            // The caller gets any failure, since a partition that silently stops would be a hang.
            _pages.Writer.TryComplete(failure);
        }
    }

    /// <summary>The next page; null if no node could return it for now.</summary>
    private async Task<Answer?> TryCallAsync(Call call)
    {
        try
        {
            return await caller.CallAsync(call, _stop.Token).ConfigureAwait(false) is { HasMoved: false } page ? page : null;
        }
        catch (HoldfastException failure) when (!IsFinal(failure))
        {
            return null;
        }
    }
}
