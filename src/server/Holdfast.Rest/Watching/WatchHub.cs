using System.Threading.Channels;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Rest.Watching;

/// <summary>
/// What a node's watchers share: while there is one, each partition is read once for all of them, and one timer is the heartbeat of all.
/// Whatever happens goes through one queue of inputs to one consumer, so that events have one order. Thread-safe.
/// </summary>
internal sealed class WatchHub : IDisposable
{
    private const int HeartbeatsPerComment = 10;
    private const int WaitMs = 10_000;
    private const uint MinFaultPauseMs = 100;
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(1);

    private readonly IRequestGate _gate;
    private readonly PartitionEnds _ends;
    private readonly WatchHubOptions _options;
    private readonly WatchCounts _counts;
    private readonly Action<Exception> _onFailed;
    private readonly QueueMemory _memory;
    private readonly Channel<Action> _inputs = Channel.CreateUnbounded<Action>(new UnboundedChannelOptions { SingleReader = true });
    private readonly CancellationTokenSource _stopped = new();
    private readonly Task _pump;

    // A timer for each partition that is followed, from its first pause on.
    private readonly List<ITimer?> _pauses = [];

    // The partitions that wait at a marker, and have no poll.
    private readonly List<int> _waiting = [];
    private int _admitted;
    private int _members;
    private int _heartbeats;
    private ITimer? _heartbeat;
    private ChangeTail? _tail;
    private WatchFeed? _feed;

    public WatchHub(IRequestGate gate, PartitionEnds ends, WatchHubOptions options, WatchCounts counts, Action<Exception> onFailed)
    {
        _onFailed = onFailed;
        _gate = gate;
        _ends = ends;
        _options = options;
        _counts = counts;
        _memory = new QueueMemory(options.NodeQueueBytes);
        Stopped = _stopped.Token;
        _pump = Task.Run(PumpAsync);
    }

    /// <summary>Cancelled once the node stops or the hub has failed: all watches end.</summary>
    public CancellationToken Stopped { get; }

    /// <summary>Counts a watcher in that <see cref="Dismiss"/> counts out; false when there are as many as the node takes.</summary>
    public bool TryAdmit()
    {
        if (Interlocked.Increment(ref _admitted) <= _options.MaxWatchers)
        {
            _counts.CountWatchers(1);
            return true;
        }

        Interlocked.Decrement(ref _admitted);
        return false;
    }

    /// <summary>Counts a watcher out that was admitted.</summary>
    public void Dismiss()
    {
        Interlocked.Decrement(ref _admitted);
        _counts.CountWatchers(-1);
    }

    /// <summary>
    /// Keeps the partitions being read until <see cref="Leave"/>. The first of all says where the reading begins: at the <paramref name="ends"/>
    /// of the partitions, as they were just now.
    /// </summary>
    public Task EnterAsync(WatchOrigin origin, Revision[] ends) => AskAsync(() =>
    {
        if (_members++ == 0)
        {
            Begin(origin, ends);
        }

        return true;
    });

    /// <summary>The counterpart of <see cref="EnterAsync"/>. The queue gets nothing any more.</summary>
    public void Leave(WatchQueue queue)
    {
        queue.Close();
        _inputs.Writer.TryWrite(() =>
        {
            _feed?.Remove(queue);
            if (--_members == 0)
            {
                End();
            }
        });
    }

    /// <summary>Up to where everything was told. For those that entered.</summary>
    public Task<Revision[]> PositionsAsync() => AskAsync(() => _feed!.Cursor.Positions.ToArray());

    /// <summary>Opens a queue to all that comes, and gives the positions after which it comes. For those that entered.</summary>
    public Task<Revision[]> JoinAsync(WatchQueue queue) => AskAsync(() =>
    {
        _feed!.Add(queue);
        return _feed.Cursor.Positions.ToArray();
    });

    /// <summary>Ends all watches and takes none any more.</summary>
    public void Dispose()
    {
        _inputs.Writer.TryComplete();
        _stopped.Cancel();
    }

    private async Task PumpAsync()
    {
        try
        {
            await foreach (Action input in _inputs.Reader.ReadAllAsync())
            {
                input();
            }
        }
        catch (Exception failure) when (failure is not EngineFailedException)
        {
            _onFailed(failure);
        }
        finally
        {
            Dispose();
            End();
        }
    }

    private async Task<T> AskAsync<T>(Func<T> question)
    {
        var answer = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!_inputs.Writer.TryWrite(() => answer.SetResult(question())))
        {
            // Once it has ended, the wait below is cancelled.
            await _pump;
        }

        return await answer.Task.WaitAsync(Stopped);
    }

    private void Begin(WatchOrigin origin, Revision[] ends)
    {
        _feed = new WatchFeed(origin, new HistoryCursor(ends), _options, _memory, _counts);
        StartPolls();
        _heartbeat = _options.Clock.CreateTimer(_ => _inputs.Writer.TryWrite(Beat), null, Heartbeat, Heartbeat);
    }

    private void End()
    {
        _heartbeat?.Dispose();
        StopPolls();
        _feed = null;
    }

    private void StartPolls()
    {
        byte[] query = new StringFilter(_options.QueueBytes).AddTo(ChangeItem.AndEvictions(ChangeItem.AskForEditsInBrief));
        var polls = new ChangeTailOptions(ChangeItem.AndFieldExpiry(query), WaitMs, TimeoutMs: WaitMs + 5_000) { KnowsDocuments = true };
        _tail = new ChangeTail(_gate, polls, Receive);
        PollNewAndReleased();
    }

    private void StopPolls()
    {
        _pauses.ForEach(timer => timer?.Dispose());
        _pauses.Clear();
        _waiting.Clear();
        _tail?.Dispose();
        _tail = null;
    }

    /// <summary>Polls the partitions that were added, and those that no longer wait at a marker.</summary>
    private void PollNewAndReleased()
    {
        if (_tail is not { } tail)
        {
            return;
        }

        HistoryCursor cursor = _feed!.Cursor;
        cursor.Grow(_gate.PartitionCount);
        while (_pauses.Count < cursor.Partitions)
        {
            _pauses.Add(null);
            Poll(tail, _pauses.Count - 1);
        }

        for (int i = _waiting.Count - 1; i >= 0; i--)
        {
            if (!cursor.IsWaiting(_waiting[i]))
            {
                Poll(tail, _waiting[i]);
                _waiting.RemoveAt(i);
            }
        }
    }

    /// <summary>Continues from the ends of all partitions, since a lost marker leaves the order of the others unknown.</summary>
    private async Task RestartAsync(WatchFeed feed)
    {
        try
        {
            EndsAnswer answer = await _ends.AskAsync();
            await Task.Delay(answer.Problem is null ? TimeSpan.Zero : Heartbeat, _options.Clock, Stopped);
            _inputs.Writer.TryWrite(() => EndRestart(feed, answer));
        }
        catch (Exception failure)
        {
            // The pump fails with it, unless it has already stopped.
            _inputs.Writer.TryComplete(failure);
        }
    }

    private void EndRestart(WatchFeed feed, EndsAnswer answer)
    {
        if (feed == _feed && answer.Problem is null)
        {
            feed.SkipTo(answer.Ends);
            StartPolls();
        }
        else if (feed == _feed)
        {
            _ = RestartAsync(feed);
        }
    }

    private void Beat()
    {
        PollNewAndReleased();
        _feed?.TellProgress();
        if (++_heartbeats % HeartbeatsPerComment == 0)
        {
            _feed?.TellComment();
        }
    }

    /// <summary>On the engine's thread: hands the replies over.</summary>
    private void Receive(ChangeTail tail, ReadOnlySpan<byte> replies)
    {
        (byte[] copy, int length) = (BufferPool.Rent(replies.Length), replies.Length);
        replies.CopyTo(copy);
        if (!_inputs.Writer.TryWrite(() => Take(tail, copy, length)))
        {
            BufferPool.Return(copy);
        }
    }

    private void Take(ChangeTail tail, byte[] replies, int length)
    {
        ReadOnlySpan<byte> rest = replies.AsSpan(0, length);
        while (tail == _tail && tail.TryTakeReply(ref rest, out Reply reply, out int partition, out _))
        {
            Take(tail, partition, reply);
        }

        PollNewAndReleased();
        BufferPool.Return(replies);
    }

    private void Take(ChangeTail tail, int partition, in Reply reply)
    {
        if (HistoryCursor.HasLostMarkers(reply.Flags))
        {
            StopPolls();
            _ = RestartAsync(_feed!);
            return;
        }

        uint pauseMs = reply.RetryAfterMs;
        if (reply.Fault == FaultCode.None)
        {
            _feed!.Take(partition, reply);
        }
        else
        {
            pauseMs = Math.Max(pauseMs, MinFaultPauseMs);
        }

        if (_feed!.Cursor.IsWaiting(partition))
        {
            _waiting.Add(partition);
        }
        else if (pauseMs > 0)
        {
            // A replica with too many waiting polls also names a pause, without a fault.
            PollAfter(tail, partition, TimeSpan.FromMilliseconds(pauseMs));
        }
        else
        {
            Poll(tail, partition);
        }
    }

    /// <summary>Polls a partition once a pause is over.</summary>
    private void PollAfter(ChangeTail tail, int partition, TimeSpan pause)
    {
        ITimer timer = _pauses[partition] ??= _options.Clock.CreateTimer(
            _ => _inputs.Writer.TryWrite(() => Poll(tail, partition)), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        timer.Change(pause, Timeout.InfiniteTimeSpan);
    }

    private void Poll(ChangeTail tail, int partition)
    {
        if (tail == _tail)
        {
            tail.Poll(partition, _feed!.Cursor[partition]);
            tail.Submit();
        }
    }
}
