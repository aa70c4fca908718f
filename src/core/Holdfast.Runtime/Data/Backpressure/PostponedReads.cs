using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>
/// Reads that wait for nothing but room for what they show: in a session whose other side takes replies more slowly than it asks for them, or in a
/// turn of the engine, which copies so much at most, so that no heartbeat waits behind large values. They are answered from the state as it is
/// when there is room, those of a session in order, and of several sessions in turns. A read with a short reply passes those of other
/// clients. The parts of a read across partitions have no order, and let all other reads pass.
/// </summary>
/// <param name="budgetBytes">The engine's share of the budget for replies.</param>
internal sealed class PostponedReads(long budgetBytes)
{
    /// <summary>How many bytes one turn copies to replies, or goes through for them, before reads wait for the next; one read may exceed it.</summary>
    private const long TurnBytes = 8L << 20;

    /// <summary>A slow turn that has copied this much is followed by a rest, in which only short reads are answered.</summary>
    private const long HugeTurnBytes = 2 * TurnBytes;

    private const int ShortReplyBytes = 16 << 10;

    /// <summary>After a part with so long a reply, the next parts of its session yield to other reads.</summary>
    private const int LongPartBytes = 1 << 20;

    /// <summary>How often they yield. A read takes several turns from its arrival to its reply, and each should be short.</summary>
    private const int YieldsAfterLongPart = 4;

    private readonly Queue<EngineSession> _sessions = new();
    private readonly Queue<EngineSession> _yielding = new();

    // The kinds of reads on large data that have passed the current backlog, and had a long reply.
    private readonly HashSet<int> _longKinds = [];
    private bool _hasPassedLong;
    private TurnRest _rest;
    private long _work;
    private long _passedBytes;

    /// <summary>How many wait.</summary>
    public int Count { get; private set; }

    /// <summary>Whether some wait for no more than the next turn.</summary>
    public bool WaitForTurn { get; private set; }

    /// <summary>Reads also wait while this many bytes of replies are undelivered.</summary>
    public long MaxUndeliveredBytes { get; } = Math.Clamp(budgetBytes / 4, 1, TurnBytes);

    /// <summary>How many bytes of short replies may pass long ones in one turn, or be added to a forwarding node's full connection.</summary>
    public long MaxPassedBytes { get; } = Math.Min(budgetBytes / 16, 256 << 10);

    /// <summary>How many reads of one forwarding node may run in slices. Their replies are queued even if that node is slow.</summary>
    public int MaxForwardedLongReads { get; } = (int)Math.Clamp(budgetBytes / (4 << 20), 2, 8);

    /// <summary>The bytes of the replies that the engine's sessions have not passed to their sinks yet.</summary>
    public long UndeliveredBytes { get; set; }

    /// <summary>Whether writes should wait too, since they can have large results. Each turn applies some, or reads could starve them.</summary>
    public bool HasBacklog => UndeliveredBytes >= 2 * MaxUndeliveredBytes && _work >= MaxPassedBytes;

    /// <summary>Whether the undelivered replies use up the budget, together with this many in a sink's own queue.</summary>
    public bool IsSaturated(long queuedBytes) => UndeliveredBytes + queuedBytes >= Math.Max(budgetBytes, 1 << 20);

    /// <summary>Adds to the bytes that this turn has copied or gone through.</summary>
    public void CountWork(long bytes) => _work += bytes;

    /// <summary>Whether a session's next read has room.</summary>
    public bool HasRoom(IReplySink sink)
    {
        if (_rest.IsResting)
        {
            return false;
        }

        if (_work < TurnBytes && UndeliveredBytes < MaxUndeliveredBytes)
        {
            return sink.HasRoom;
        }

        WaitForTurn = true;
        return false;
    }

    /// <summary>Notes the length of a read's reply.</summary>
    public static void NoteReply(EngineSession session, in Request read, int bytes) =>
        session.PartYields = bytes >= LongPartBytes && IsPart(session, read) ? YieldsAfterLongPart : session.PartYields;

    /// <summary>Answers a read that has no room or is not next, if its reply is short and no read of its own client waits.</summary>
    public bool TryPass(EngineSession session, IReadSource source, in PendingRequest read)
    {
        SessionReads waiting = session.Postponed ??= new();
        bool hasRoom = session.TakesReplies;
        if (_passedBytes >= MaxPassedBytes || !(hasRoom || (session.IsForwarder && waiting.PassedBytes < MaxPassedBytes))
            || waiting.Has(ClientKey.TagOf(session, read.Id)) || session.IsSaturated
            || !(session.IsForwarder || session.HasRoomForLongRead)
            || source.KindOfShortRead(read) is not { } kind || (kind != 0 && (_hasPassedLong || _longKinds.Contains(kind))))
        {
            return false;
        }

        long before = _work;
        source.Answer(read);
        long bytes = Math.Max(_work - before, Reply.HeaderBytes);
        if (kind != 0 && bytes >= ShortReplyBytes)
        {
            // It doesn't take the room of short replies, whose reads would then wait for the whole backlog.
            _hasPassedLong = _longKinds.Add(kind);
            return true;
        }

        _passedBytes += bytes;
        waiting.PassedBytes = hasRoom ? 0 : waiting.PassedBytes + bytes;
        return true;
    }

    /// <summary>Lets a read of a session wait behind the others of it.</summary>
    public void Add(EngineSession session, IReadSource source, in PendingRequest read)
    {
        if (!session.IsInLine)
        {
            session.IsInLine = true;
            _sessions.Enqueue(session);
        }

        (session.Postponed ??= new()).Add(new PostponedRead(source, read));
        Count++;
    }

    /// <summary>A turn of the engine begins: answers those for which there is room.</summary>
    public void BeginTurn(long nowMicros)
    {
        _rest.BeginTurn(nowMicros, wasBusy: WaitForTurn && _work >= HugeTurnBytes);
        (_work, _passedBytes, _hasPassedLong) = (0, 0, false);
        WaitForTurn = false;
        if (Count == 0)
        {
            _longKinds.Clear();
        }

        int blocked = 0;
        while (blocked < _sessions.Count && !WaitForTurn)
        {
            EngineSession session = _sessions.Peek();
            if (YieldsTurn(session))
            {
                _yielding.Enqueue(_sessions.Dequeue());
                continue;
            }

            bool isAnswered = TryAnswerFirst(session);
            if (!isAnswered && WaitForTurn)
            {
                // It keeps its place. Otherwise the same sessions could meet the end of a turn every time.
                break;
            }

            _sessions.Dequeue();
            blocked = isAnswered ? 0 : blocked + 1;
            session.IsInLine = session.Postponed!.Count > 0;
            if (session.IsInLine)
            {
                _sessions.Enqueue(session);
            }
            else
            {
                blocked = 0;
            }
        }

        while (_yielding.TryDequeue(out EngineSession? session))
        {
            _sessions.Enqueue(session);
            WaitForTurn = true;
        }
    }

    /// <summary>Hands back the reads of the sessions that are <see cref="EngineSession.IsWithdrawing"/>.</summary>
    public void ReturnWithdrawn(NodeId self)
    {
        foreach (EngineSession session in _sessions)
        {
            if (session is { IsWithdrawing: true, IsClosed: false, HasOnlyPostponed: true })
            {
                for (; session.Postponed!.Count > 0; Count--)
                {
                    session.Return(self, session.Postponed.Take().Request);
                }
            }
        }
    }

    /// <summary>Whether the client of a write has a read that waits to be answered from a source.</summary>
    public static bool Has(EngineSession session, ulong writeId, IReadSource source) =>
        session.Postponed is { Count: > 0 } reads && reads.Has(ClientKey.TagOf(session, writeId), source);

    /// <summary>Answers the reads of a write's client that wait for one source, because they must not see that write.</summary>
    public void AnswerBeforeWrite(EngineSession session, ulong writeId, IReadSource source)
    {
        if (!Has(session, writeId, source))
        {
            return;
        }

        SessionReads reads = session.Postponed!;
        ushort client = ClientKey.TagOf(session, writeId);
        for (int remaining = reads.Count; remaining > 0; remaining--)
        {
            PostponedRead read = reads.Take();
            if (read.IsOf(client, source))
            {
                Count--;
                source.Answer(read.Request);
            }
            else
            {
                reads.Add(read);
            }
        }
    }

    /// <summary>Takes all whose deadline passed, but for those that wait for a client to read what it has: it would only get errors instead.</summary>
    public void TakeLate(long nowMicros, List<PendingRequest> late) =>
        Take(read => read.Request.DeadlineMicros <= nowMicros && (read.Request.Session.IsForwarder || read.Request.Session.TakesReplies), late);

    /// <summary>Takes all that would be answered from one source.</summary>
    public void TakeOf(IReadSource source, List<PendingRequest> taken) => Take(read => read.Source == source, taken);

    private void Take(Predicate<PostponedRead> match, List<PendingRequest> taken)
    {
        foreach (EngineSession session in _sessions)
        {
            SessionReads reads = session.Postponed!;
            for (int remaining = reads.Count; remaining > 0; remaining--)
            {
                PostponedRead read = reads.Take();
                if (match(read))
                {
                    Count--;
                    taken.Add(read.Request);
                }
                else
                {
                    reads.Add(read);
                }
            }
        }
    }

    private static bool IsBlocked(in PostponedRead read) => read.Source.IsBlocked(read.Request);

    private static bool IsPart(EngineSession session, in Request read) => read.Operation == Operation.ReadBatch
        && (session.IsForwarder ? ClientKey.Of(session, read) is null : session.IsOfTransactions);

    private static bool StartsWithPart(EngineSession session) =>
        session.Postponed!.Count > 0 && IsPart(session, session.Postponed.First.Request.Decode());

    // All clients of a forwarding node share its session, so their reads pass the parts. True if the session has only parts.
    private static bool YieldsTurn(EngineSession session)
    {
        if (session.PartYields == 0 || !StartsWithPart(session) || !session.HasRoom)
        {
            return false;
        }

        session.PartYields--;
        SessionReads reads = session.Postponed!;
        for (int remaining = reads.Count; remaining > 0 && StartsWithPart(session); remaining--)
        {
            reads.Add(reads.Take());
        }

        return StartsWithPart(session);
    }

    private bool TryAnswerFirst(EngineSession session)
    {
        // Its reads may have been late, or answered before a write.
        if (session.Postponed!.Count == 0 || !session.HasRoom)
        {
            return false;
        }

        if (!session.IsClosed && IsBlocked(session.Postponed.First))
        {
            return false;
        }

        PostponedRead read = session.Postponed.Take();
        session.Postponed.PassedBytes = 0;
        Count--;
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

/// <summary>A read that waits for room.</summary>
internal readonly record struct PostponedRead(IReadSource Source, PendingRequest Request)
{
    public ushort Client => ClientKey.TagOf(Request.Session, Request.Id);

    public bool IsOf(ushort client, IReadSource source) => Client == client && Source == source;
}

/// <summary>What reads are answered from.</summary>
internal interface IReadSource
{
    /// <summary>Answers a read from the state as it is now, and releases it.</summary>
    void Answer(in PendingRequest read);

    /// <summary>Whether a transaction has locked a key of the read since it arrived. It then waits ahead of its client's later reads.</summary>
    bool IsBlocked(in PendingRequest read) => false;

    /// <summary>
    /// Zero if the read's keys hold little data, and null if its reply is expected to be long. Any other number identifies similar calls
    /// on large collections, whose replies may be short.
    /// </summary>
    int? KindOfShortRead(in PendingRequest read) => null;
}
