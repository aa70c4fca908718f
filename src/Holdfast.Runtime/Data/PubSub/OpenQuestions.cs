using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>
/// The requests that wait for the replies of other nodes and proxies. They wait for as long as those make progress. The messages of commits
/// wait for only one timeout, because they delay other clients.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="clock">The time.</param>
/// <param name="deadlines">Knows of large work in the cluster.</param>
/// <param name="timeoutMicros">How long a peer may make no progress.</param>
internal sealed class OpenQuestions(NodeId self, RaftClock clock, Deadlines deadlines, long timeoutMicros)
{
    /// <summary>A peer that is silent for longer is sent messages, but nobody waits for its replies.</summary>
    private const long SilentMicros = 2_500_000;

    /// <summary>
    /// A count of subscribers that leaves out a slow node is wrong, and scripts act on it. So a query waits until that node is silent.
    /// </summary>
    private const long ExtraQueryMicros = SilentMicros - MessageHub.NodePatienceMicros;

    /// <summary>During large work, a healthy peer can have long turns, and its replies can wait behind much data.</summary>
    private const int LargeWorkFactor = 5;

    /// <summary>Ends the wait for a lost message while a snapshot keeps the peer's queue moving.</summary>
    private const long MaxWaitMicros = 30_000_000;

    private readonly Dictionary<ulong, OpenQuestion> _open = [];
    private readonly Line _messages = new();
    private readonly Line _commits = new();
    private readonly Line _queries = new();

    private long TimeoutMicros => Extend(deadlines.MayExtend(clock.Micros) ? LargeWorkFactor * timeoutMicros : timeoutMicros);

    /// <summary>Records that a peer was sent a request.</summary>
    public void OnSent(OpenQuestion question, Peer peer, in Request request)
    {
        if (request.Value.Length >= WorkProgress.LargeBytes)
        {
            deadlines.Progress.Note();
        }

        peer.MessageAcks.OnSent(request.Id, clock.Micros);

        // Queries need all replies, so they wait for a late peer too.
        bool isLate = request.Operation is Operation.Publish or MessageOverflow.Notice
            && (clock.Micros - peer.MessageAcks.ProgressMicros >= TimeoutMicros
                || (question.IsOfCommit && peer.MessageAcks.LagMicros(clock.Micros) >= TimeoutMicros));
        question.SentTo(peer, isAwaited: !isLate && !IsSilent(peer));
    }

    /// <summary>Keeps a request until the peers that it awaits have replied or are late.</summary>
    public void Add(ulong id, OpenQuestion question)
    {
        _open.Add(id, question);
        (question.IsOfCommit ? _commits : question.Names is null ? _messages : _queries).Waiting.Enqueue((id, clock.Micros));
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
                question.Finish(self);
            }
        }
    }

    /// <summary>Replies to the requests whose peers are late.</summary>
    public void Tick(IReadOnlyList<Peer>[] peers)
    {
        if (_open.Count > 0)
        {
            Array.ForEach(peers, SampleQueues);
        }

        long limitMicros = TimeoutMicros;
        FinishLate(_commits, limitMicros, maxMicros: limitMicros);
        FinishLate(_messages, limitMicros, MaxWaitMicros);
        FinishLate(_queries, Math.Max(limitMicros, Extend(timeoutMicros + ExtraQueryMicros)), MaxWaitMicros);
    }

    private long Extend(long micros) => clock.Timing.Extend(micros, roundTrips: 1);

    private bool IsSilent(Peer peer) => clock.Micros - peer.LastHeardMicros >= SilentMicros;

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
                if (clock.Micros - line.ProgressMicros < limitMicros && clock.Micros - first.SentMicros < maxMicros)
                {
                    return;
                }

                _open.Remove(first.Id);
                question.Finish(self);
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
