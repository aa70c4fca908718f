using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>
/// Keeps an engine's replies within the budget, by making reads wait (docs/adr/0072). The life of a read:
/// <list type="number">
/// <item>It is ready at a replica. It is answered if its connection and this turn of the engine <see cref="HasRoom">have room</see>, and
/// no earlier read of the connection waits. Otherwise it joins the <see cref="ConnectionQueue"/>.</item>
/// <item><see cref="BeginTurn"/> answers the waiting reads from the current state, one per connection at a time.</item>
/// <item>A later write of its client can't wait for it once that write is in the log. <see cref="AnswerBeforeWrite"/> then answers it,
/// even without room.</item>
/// <item>Its reply reaches the client's own node and engine. If it doesn't fit there, the connection's <see cref="ReplyPacer"/> drops it,
/// and runs the read again when the memory is reserved.</item>
/// </list>
/// A connection is a session, so all clients of a forwarding node share one queue.
/// </summary>
/// <param name="share">The node's budget for replies.</param>
/// <param name="engines">How many engines use it.</param>
internal sealed class ConnectionQueues(BudgetShare share, int engines)
{
    /// <summary>The bytes that one turn copies or reads for replies, so that heartbeats flow. One read may exceed it.</summary>
    private const long TurnBytes = 8L << 20;

    private readonly long _budgetBytes = share.LimitBytes / engines;

    // Each queue with waiting reads is here once. One that was emptied stays until its turn.
    private readonly Queue<ConnectionQueue> _waiting = new();
    private readonly List<ReplyPacer> _pacers = [];
    private int _reads;
    private long _work;
    private bool _isTurnFull;
    private volatile bool _wasWoken;

    public BudgetShare Share => share;

    /// <summary>The engine's time.</summary>
    public long NowMicros { get; set; }

    /// <summary>The waiting reads, plus the connections whose reads have to run again.</summary>
    public int Count => _reads + _pacers.Count;

    /// <summary>Whether the next turn should begin without delay.</summary>
    public bool HasWork => _isTurnFull || _wasWoken;

    /// <summary>The bytes of the replies that the engine's sessions have not passed to their sinks yet.</summary>
    public long UndeliveredBytes { get; set; }

    /// <summary>Reads wait while this many bytes are undelivered.</summary>
    public long MaxUndeliveredBytes { get; } = Math.Clamp(share.LimitBytes / engines / 4, 1, TurnBytes);

    /// <summary>Whether writes, whose results can be large, wait too. Each turn applies some, or reads would starve them.</summary>
    public bool HasBacklog => UndeliveredBytes >= 2 * MaxUndeliveredBytes && _work >= Math.Min(_budgetBytes / 16, 256 << 10);

    /// <summary>How many reads of one forwarding node may run in slices. Their replies are queued even if that node is slow.</summary>
    public int MaxForwardedLongReads => (int)Math.Clamp(_budgetBytes / (4 << 20), 2, 8);

    /// <summary>Whether the undelivered replies use up the budget, together with this many in a sink's own queue.</summary>
    public bool IsSaturated(long queuedBytes) => UndeliveredBytes + queuedBytes >= Math.Max(_budgetBytes, 1 << 20);

    /// <summary>Adds to the bytes that this turn has copied or read.</summary>
    public void CountWork(long bytes) => _work += bytes;

    /// <summary>Whether this turn and the sink have room for another reply.</summary>
    public bool HasRoom(IReplySink sink)
    {
        if (_work < TurnBytes && UndeliveredBytes < MaxUndeliveredBytes)
        {
            return sink.HasRoom;
        }

        _isTurnFull = true;
        return false;
    }

    /// <summary>Queues a read behind the others of its connection.</summary>
    public void Add(IReadSource source, in PendingRequest read)
    {
        ConnectionQueue queue = read.Session.WaitingReads ??= new ConnectionQueue(read.Session);
        queue.Add(new WaitingRead(source, read));
        _reads++;
        List(queue);
    }

    /// <summary>Resumes a pacer in every turn, until nothing waits there.</summary>
    public void Add(ReplyPacer pacer) => _pacers.Add(pacer);

    /// <summary>Makes the engine begin another turn soon. Any thread may call it.</summary>
    public void Wake() => _wasWoken = true;

    /// <summary>Answers the reads that have room now, and routes those again whose replies have memory.</summary>
    public void BeginTurn()
    {
        (_work, _isTurnFull) = (0, false);
        for (int blocked = 0; blocked < _waiting.Count;)
        {
            ConnectionQueue queue = _waiting.Peek();
            bool isAnswered = TryAnswerFirst(queue);
            if (!isAnswered && _isTurnFull)
            {
                // It keeps its place. Otherwise the same connections could meet the end of a turn every time.
                break;
            }

            _waiting.Dequeue().IsListed = false;
            List(queue);
            blocked = isAnswered || !queue.IsListed ? 0 : blocked + 1;
        }

        Invariant.Require(_reads == 0 || _waiting.Count > 0, "the queue of a waiting read is listed");
        if (_wasWoken || _pacers.Count > 0)
        {
            _wasWoken = false;
            _pacers.RemoveAll(static pacer => !pacer.Resume());
        }
    }

    /// <summary>Hands back the reads of the sessions that are <see cref="EngineSession.IsWithdrawing"/>.</summary>
    public void ReturnWithdrawn(NodeId self)
    {
        foreach (ConnectionQueue queue in _waiting)
        {
            if (queue.Session is { IsWithdrawing: true, IsClosed: false, HasOnlyWaitingReads: true })
            {
                for (; queue.Count > 0; _reads--)
                {
                    queue.Session.Return(self, queue.Take().Request);
                }
            }
        }
    }

    /// <summary>Answers a client's reads of one source, because they must not see its write that is about to be applied.</summary>
    public void AnswerBeforeWrite(ConnectionQueue queue, ushort client, IReadSource source)
    {
        List<PendingRequest> reads = [];
        _reads -= queue.Take(read => read.IsOf(client, source), reads);
        reads.ForEach(read => source.Answer(read));
    }

    /// <summary>Takes the reads whose deadline has passed. Those of a client that doesn't read its replies keep waiting for it.</summary>
    public void TakeLate(long nowMicros, List<PendingRequest> late) => Take(
        read => read.Request.DeadlineMicros <= nowMicros && read.Request.Session is { IsForwarder: true } or { TakesReplies: true }, late);

    /// <summary>Takes the reads that would be answered from one source.</summary>
    public void TakeOf(IReadSource source, List<PendingRequest> taken) => Take(read => read.Source == source, taken);

    private void Take(Predicate<WaitingRead> match, List<PendingRequest> taken)
    {
        foreach (ConnectionQueue queue in _waiting)
        {
            _reads -= queue.Take(match, taken);
        }
    }

    private void List(ConnectionQueue queue)
    {
        if (queue is { IsListed: false, Count: > 0 })
        {
            queue.IsListed = true;
            _waiting.Enqueue(queue);
        }
    }

    private bool TryAnswerFirst(ConnectionQueue queue)
    {
        EngineSession session = queue.Session;
        if (queue.Count == 0 || !session.HasRoom || (!session.IsClosed && queue.First.Source.IsBlocked(queue.First.Request)))
        {
            return false;
        }

        WaitingRead read = queue.Take();
        _reads--;
        if (session.IsClosed)
        {
            read.Request.Release();
        }
        else
        {
            read.Source.Answer(read.Request);
        }

        return true;
    }
}
