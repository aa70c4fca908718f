using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>
/// Keeps a client's replies within the node's budget (docs/adr/0072). The size of a reply is known only once it exists, so a large one
/// that doesn't fit is dropped, and its read runs again when that much memory is reserved. The client's later requests wait behind it.
/// </summary>
/// <param name="session">The client's session.</param>
/// <param name="sink">Takes the replies.</param>
/// <param name="budgeted">The same object, which counts the replies that it holds.</param>
/// <param name="router">Routes the requests that have waited.</param>
internal sealed class ReplyPacer(EngineSession session, IReplySink sink, IBudgetedSink budgeted, IRequestRouter router) : IDisposable
{
    /// <summary>A granted claim takes further reads along up to this size, so that small replies don't need a round each.</summary>
    private const long MinRoundBytes = 256 << 10;

    private readonly ReadJournal _journal = new();
    private readonly ConnectionQueues _queues = router.Replies;
    private Delay? _delay;

    /// <summary>Takes the session's requests. Returns false if they wait here, and must not be routed now.</summary>
    public bool Admit(ReadOnlySpan<byte> requests)
    {
        if (_delay is not { IsHolding: true } delay)
        {
            _journal.Submitted(requests);
            return true;
        }

        for (int length; !requests.IsEmpty; requests = requests[length..])
        {
            length = ReadJournal.LengthOf(requests);
            delay.Waiting.AddLast(new DelayedRequest(requests[..length].ToArray(), ReplyBytes: 0, _queues.NowMicros));
        }

        return false;
    }

    /// <summary>A script was started. Earlier reads must not run again after it.</summary>
    public void ScriptStarted()
    {
        _journal.Clear();
        _journal.ExpectReply();
    }

    /// <summary>Passes replies to the sink, except for those that have to wait.</summary>
    public void Deliver(ReadOnlySpan<byte> replies)
    {
        if (_delay is null && (Fits(replies.Length) || budgeted.ReplyMemory is null))
        {
            Pass(replies);
            return;
        }

        // The sink may submit requests, so it is called only after all replies are sorted.
        PooledBuffer copies = new(leastBytes: 256, keptBytes: 0);
        Delay delay = _delay ??= BeginDelay();
        ReadOnlySpan<byte> passed = Sort(replies, copies, delay, out long reserved);
        if (!passed.IsEmpty)
        {
            delay.Memory?.PrepaidBytes = reserved;
            sink.OnReplies(passed);
            delay.Memory?.PrepaidBytes = 0;
        }

        copies.Clear();
        delay.Memory?.Add(-reserved);

        // An idle engine would otherwise run the dropped reads, or the next round of them, only at its next tick.
        _queues.Wake();
    }

    /// <summary>Routes the waiting requests whose replies have memory now. Returns false once nothing waits or is reserved.</summary>
    public bool Resume()
    {
        if (_delay is not { } delay)
        {
            return false;
        }

        // One round at a time, or an overdraft would be granted to all reads at once.
        if (delay.Dropped.Count == 0 && delay.Reserved.Count == 0 && !session.IsWithdrawing)
        {
            ResumeRound(delay);
        }

        _delay = delay.IsHolding || delay.Reserved.Count > 0 ? _delay : null;
        return _delay is not null;
    }

    /// <summary>Removes the requests that wait for memory or behind such a one, unless a read in flight may still join them.</summary>
    public byte[][] TakeWaiting()
    {
        if (_delay is not { Dropped.Count: 0, Reserved.Count: 0 } delay)
        {
            return [];
        }

        byte[][] requests = [.. delay.Waiting.Select(static request => request.Bytes)];
        delay.Waiting.Clear();
        delay.Claim?.Cancel();
        delay.Claim = null;
        return requests;
    }

    /// <summary>Routes all waiting requests: those of a client that has left still take effect.</summary>
    public void Dispose()
    {
        if (_delay is { } delay)
        {
            _delay = null;
            delay.Claim?.Cancel();
            delay.Memory?.Add(-delay.Reserved.Values.Sum());
            foreach (DelayedRequest request in delay.Waiting.Where(static request => request.ReplyBytes == 0))
            {
                router.Route(session, request.Bytes);
            }
        }

        _journal.Dispose();
    }

    private Delay BeginDelay()
    {
        _queues.Add(this);
        return new Delay();
    }

    private bool Fits(int replyBytes) => replyBytes <= _queues.Share.UncountedBytes || _queues.Share.HasRoom(CostOf(replyBytes));

    private long CostOf(int replyBytes) => budgeted.ReplyMemory?.CostOf(replyBytes) ?? replyBytes;

    private void Pass(ReadOnlySpan<byte> replies)
    {
        _journal.Delivered(replies);
        sink.OnReplies(replies);
    }

    /// <summary>Returns the replies that are not dropped. They are copied only if a dropped one leaves a gap before them.</summary>
    private ReadOnlySpan<byte> Sort(ReadOnlySpan<byte> all, PooledBuffer copies, Delay delay, out long reserved)
    {
        var reads = new RepeatableReads(_journal, delay.Dropped.Keys, router);
        ReadOnlySpan<byte> replies = all;
        ReadOnlySpan<byte> passed = default;
        reserved = 0;
        for (int length; Reply.TryRead(replies, out Reply reply, out length) == OperationStatus.Done; replies = replies[length..])
        {
            bool isReserved = delay.Reserved.Remove(reply.Id, out long bytes);
            reserved += bytes;
            if (reads.TryDrop(reply.Id, fits: isReserved || Fits(passed.Length + length), out JournaledRead read))
            {
                delay.Dropped.Add(read.Offset, new DelayedRequest(_journal.BytesOf(read).ToArray(), CostOf(length), _queues.NowMicros));
                _journal.Dropped();
            }
            else if (passed.Length + replies.Length == all.Length)
            {
                passed = all[..(passed.Length + length)];
            }
            else
            {
                copies.Write(passed[copies.Written.Length..]);
                copies.Write(replies[..length]);
                passed = copies.Written;
            }
        }

        // A read that is still in flight has run before the dropped ones will, so they wait for its reply.
        if (delay.Dropped.Count > 0 && !reads.HasOpen)
        {
            delay.Claim?.Cancel();
            delay.Claim = null;
            foreach (DelayedRequest dropped in delay.Dropped.Values.Reverse())
            {
                delay.Waiting.AddFirst(dropped);
            }

            delay.Dropped.Clear();
            _journal.Clear();
        }

        _journal.Delivered(passed);
        return passed;
    }

    private void ResumeRound(Delay delay)
    {
        delay.RoundBytes = 0;
        while (delay.Waiting.First?.Value is { } next)
        {
            _ = Request.TryRead(next.Bytes, out Request request, out _);
            if (next.ReplyBytes > 0 && !TryReserve(delay, next.ReplyBytes))
            {
                if (delay.Reserved.Count > 0 || FaultOf(delay, next, request) is not { } fault)
                {
                    return;
                }

                delay.Claim?.Cancel();
                delay.Claim = null;
                delay.Waiting.RemoveFirst();
                Fail(request.Id, fault);
                continue;
            }

            if (next.ReplyBytes > 0)
            {
                delay.Reserved[request.Id] = next.ReplyBytes;
                delay.RoundBytes += next.ReplyBytes;
            }

            delay.Waiting.RemoveFirst();
            _journal.Submitted(next.Bytes);
            router.Route(session, next.Bytes);
        }
    }

    private bool TryReserve(Delay delay, long bytes)
    {
        if ((delay.Memory ??= budgeted.ReplyMemory) is not { } memory)
        {
            return true;
        }

        if (delay.Claim is null)
        {
            // A client that has not read its earlier replies gets no more memory.
            if (!sink.HasRoom || memory.Bytes + bytes > memory.Share.MaxClientBytes)
            {
                return false;
            }

            if (delay.Reserved.Count > 0 && delay.RoundBytes + bytes <= MinRoundBytes)
            {
                memory.Add(bytes);
                return true;
            }

            if (delay.Reserved.Count > 0)
            {
                return !memory.Share.IsContended && memory.TryAdd(bytes);
            }

            delay.Claim = memory.Claim(bytes, _queues.Wake);
        }

        bool isGranted = delay.Claim.IsGranted;
        delay.Claim = isGranted ? null : delay.Claim;
        return isGranted;
    }

    private Fault? FaultOf(Delay delay, DelayedRequest read, in Request request)
    {
        long maxBytes = _queues.Share.MaxClientBytes;
        if (delay.Claim is null && sink.HasRoom && delay.Memory!.Bytes + read.ReplyBytes > maxBytes)
        {
            return new Fault(FaultCode.ValueTooLarge, Outcome.NotApplied, BufferBudget.DescribeTooLarge("the reply", maxBytes));
        }

        // Without a timeout of its own, a client is slowed down for as long as it takes.
        return request.TimeoutMs > 0 && _queues.NowMicros - read.SinceMicros >= request.TimeoutMs * 1000L
            ? new Fault(FaultCode.Overloaded, Outcome.NotApplied, "the node's memory for replies is used up; retry later", default, 100)
            : null;
    }

    private void Fail(ulong id, Fault fault)
    {
        _journal.ExpectReply();
        session.Reply(new Reply
        {
            Id = id,
            Fault = fault.Code,
            Outcome = fault.Outcome,
            Flags = ReplyFlags.AsWhole,
            RetryAfterMs = fault.RetryAfterMs,
            Payload = Encoding.UTF8.GetBytes(fault.Detail),
        });
    }

    /// <summary>A request that waits. <paramref name="ReplyBytes"/> is the cost of its dropped reply; zero if it has not run yet.</summary>
    private sealed record DelayedRequest(byte[] Bytes, long ReplyBytes, long SinceMicros);

    /// <summary>The state of a pacer from its first reply that didn't fit until all delayed reads have their replies.</summary>
    private sealed class Delay
    {
        /// <summary>The reads whose replies were dropped while others are still in flight, by their place in the journal.</summary>
        public SortedList<int, DelayedRequest> Dropped { get; } = [];

        /// <summary>The requests to route next, in order.</summary>
        public LinkedList<DelayedRequest> Waiting { get; } = [];

        /// <summary>The bytes that are reserved for each read that is running again.</summary>
        public Dictionary<ulong, long> Reserved { get; } = [];

        /// <summary>The bytes that were reserved in the current round.</summary>
        public long RoundBytes { get; set; }

        public Reservation? Memory { get; set; }

        /// <summary>The claim for the first of <see cref="Waiting"/>.</summary>
        public Claim? Claim { get; set; }

        public bool IsHolding => Dropped.Count + Waiting.Count > 0;
    }
}
