using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>
/// The requests that wait for the replies of other nodes and proxies. They wait for as long as those make progress. The messages of commits
/// wait for only half a timeout, because they delay other clients.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="clock">The time.</param>
/// <param name="deadlines">Knows of large work in the cluster.</param>
/// <param name="isProxy">Whether this is a proxy, whose relay has to wait too.</param>
internal sealed class OpenQuestions(NodeId self, RaftClock clock, Deadlines deadlines, bool isProxy)
{
    /// <summary>How long a peer may make no progress. Its subscribers are then disconnected, so a short stall must not suffice.</summary>
    private const long NodeTimeoutMicros = 2_000_000;

    private const long ProxyTimeoutMicros = 3_000_000;

    /// <summary>Nobody waits for the replies of a peer that is silent for longer.</summary>
    private const long SilentMicros = 2_500_000;

    /// <summary>
    /// A count of subscribers that leaves out a slow node is wrong, and scripts act on it. So a query waits until that node is silent.
    /// </summary>
    private const long ExtraQueryMicros = SilentMicros - NodeTimeoutMicros;

    /// <summary>During large work, a healthy peer can have long turns, and its replies can wait behind much data.</summary>
    private const int LargeWorkPercent = 250;

    /// <summary>Ends the wait for a lost message while a snapshot keeps the peer's queue moving.</summary>
    private const long MaxWaitMicros = 30_000_000;

    private readonly Dictionary<ulong, OpenQuestion> _open = [];
    private readonly Line _messages = new();
    private readonly Line _commits = new();
    private readonly Line _queries = new();

    public bool IsEmpty => _open.Count == 0;

    private long TimeoutMicros =>
        Extend((isProxy ? ProxyTimeoutMicros : NodeTimeoutMicros) * (deadlines.MayExtend(clock.Micros) ? LargeWorkPercent : 100) / 100);

    private long CommitTimeoutMicros => isProxy ? TimeoutMicros : TimeoutMicros / 2;

    /// <summary>Whether a message would wait for a peer in vain. A hung peer thus costs one timeout, not one per message.</summary>
    public bool IsLate(Peer peer, bool isOfCommit)
    {
        (MessageAcks acks, long nowMicros) = (peer.MessageAcks, clock.Micros);
        return IsSilent(peer) || (acks.IsBehind(nowMicros)
            && (nowMicros - acks.ProgressMicros >= TimeoutMicros || (isOfCommit && acks.LagMicros(nowMicros) >= CommitTimeoutMicros)));
    }

    /// <summary>Records that a peer was sent a request.</summary>
    public void OnSent(OpenQuestion question, Peer peer, in Request request)
    {
        if (request.Value.Length >= WorkProgress.LargeBytes)
        {
            deadlines.Progress.Note();
        }

        peer.MessageAcks.OnSent(request.Id, clock.Micros);
        question.SentTo(peer, isAwaited: !IsSilent(peer));
    }

    /// <summary>Records that a peer has no connection or no room for a request. The timeout shows whether it has crashed.</summary>
    public void OnUnsent(OpenQuestion question, Peer peer)
    {
        if (question.RequiresAll && !IsSilent(peer) && peer.Incoming.State != LinkState.Closed)
        {
            question.SentTo(peer, isAwaited: true, isSent: false);
        }
    }

    /// <summary>Keeps a request until the peers that it awaits have replied or are late.</summary>
    public void Add(ulong id, OpenQuestion question)
    {
        if (question.Outstanding == 0)
        {
            question.Finish(self, clock.Micros);
            return;
        }

        _open.Add(id, question);
        Line line = question.IsOfCommit ? _commits : question.Names is null && !question.RequiresAll ? _messages : _queries;
        line.Waiting.Enqueue((id, clock.Micros));
    }

    public void OnReply(Peer from, in Reply reply)
    {
        from.MessageAcks.OnAcknowledged(reply.Id, clock.Micros);
        if (_open.TryGetValue(reply.Id, out OpenQuestion? question))
        {
            question.Add(from, reply);
            if (question.Outstanding == 0)
            {
                _open.Remove(reply.Id);
                question.Finish(self, clock.Micros);
            }
        }
    }

    /// <summary>Retries the requests that a peer has missed, and replies to those whose peers are late.</summary>
    public void Tick(IReadOnlyList<Peer>[] peers, Func<Peer, byte[], bool> tryResend)
    {
        if (_open.Count > 0)
        {
            Array.ForEach(peers, SampleQueues);
        }

        foreach ((ulong id, _) in _queries.Waiting)
        {
            if (_open.TryGetValue(id, out OpenQuestion? question) && question.RequiresAll)
            {
                question.Retry(tryResend);
            }
        }

        FinishLate(_commits, CommitTimeoutMicros, maxMicros: CommitTimeoutMicros);
        FinishLate(_messages, TimeoutMicros, MaxWaitMicros);
        FinishLate(_queries, TimeoutMicros + ExtraQueryMicros, MaxWaitMicros);
    }

    private long Extend(long micros) => clock.Timing.Extend(micros, roundTrips: 1);

    private bool IsSilent(Peer peer) => clock.Micros - peer.LastHeardMicros >= SilentMicros;

    // Without its relay, a proxy has the replies of no other node.
    private bool IsGone(Peer peer) => !isProxy && peer.UnsentBulkBytes == long.MaxValue && IsSilent(peer);

    private void SampleQueues(IReadOnlyList<Peer> peers)
    {
        for (int i = 0; i < peers.Count; i++)
        {
            // The requests that wait behind a commit's many messages must not time out either.
            if (!IsSilent(peers[i]) && peers[i].MessageAcks.SampleQueue(peers[i].UnsentBulkBytes, clock.Micros))
            {
                deadlines.Progress.Note();
            }
        }
    }

    private void FinishLate(Line line, long limitMicros, long maxMicros)
    {
        while (line.Waiting.TryPeek(out (ulong Id, long SentMicros) first))
        {
            if (_open.TryGetValue(first.Id, out OpenQuestion? question))
            {
                line.ProgressMicros = Math.Max(Math.Max(line.ProgressMicros, first.SentMicros), question.LastProgressMicros(first.Id));
                string[] missing = question.RequiresAll ? question.FindMissing(IsGone) : [];

                // A peer that returns just before it counts as gone still needs time to reply.
                long waitMicros = question.WasDisconnected ? 2 * limitMicros : limitMicros;
                if (clock.Micros - line.ProgressMicros < waitMicros && clock.Micros - first.SentMicros < maxMicros
                    && (missing.Length > 0 || question.AwaitsConnectedPeer))
                {
                    return;
                }

                if (missing.Length > 0)
                {
                    question.Fail(missing);
                }

                _open.Remove(first.Id);
                question.Finish(self, clock.Micros);
            }

            line.Waiting.Dequeue();
        }
    }

    private sealed class Line
    {
        public Queue<(ulong Id, long SentMicros)> Waiting { get; } = new();

        /// <summary>Progress with a request is also progress for those behind it.</summary>
        public long ProgressMicros { get; set; }
    }
}
