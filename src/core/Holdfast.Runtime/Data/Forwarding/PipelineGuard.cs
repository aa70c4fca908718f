using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Reads;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Writes;

namespace Holdfast.Runtime.Data.Forwarding;

/// <summary>
/// Keeps a client's forwarded requests in order when replies are lost or requests are retried (docs/adr/0049). A write can be
/// retried because the partition keeps its result. A read can't once a later write of its client is applied, so this node's replica
/// answers it just before that write. Without a replica, a retried read counts only if the write turns out to be applied after it.
/// </summary>
internal sealed class PipelineGuard(EngineOptions options, RoutingTable table, IForwardedRequests requests)
{
    /// <summary>How long a write's reply is delayed for this node's replica to reach the reads before it.</summary>
    private const long ReplicaTimeoutMicros = 500_000;

    private readonly Dictionary<ulong, Forwarded> _parked = [];
    private readonly List<Forwarded> _reads = [];
    private readonly ReplicaResults _results = new();
    private ArrayBufferWriter<byte> _reply = new();
    private Action<PartitionReplica, SessionNumber>? _answerReads;

    /// <summary>How many reads have a result that waits for the reply to a later write.</summary>
    public int ParkedCount => _parked.Count;

    /// <summary>Whether a request must fail instead of being retried, because a later write of its client may already be applied.</summary>
    public bool IsOvertaken(Forwarded request) =>
        !options.Bugs.RetriesOvertakenReads && (request.IsOvertaken || request.HasLaterWriteInFlight);

    /// <summary>Called before each attempt of an ordered request.</summary>
    public void BeforeSend(Forwarded request, NodeId to)
    {
        while (request.Earlier is { Kind: ForwardKind.Plain, IsInFlight: true } write && write.To != to)
        {
            Abandon(write);
        }

        if (request is { Kind: ForwardKind.InSession, Earlier.IsWrite: false } && !options.Bugs.RetriesOvertakenReads)
        {
            request.Lane.AddWriteAfterRead(request);
            table.LocalReplica(request.Lane.Partition)?.BeforeSessionWrite = _answerReads ??= AnswerReadsBefore;
        }
    }

    /// <summary>Called before this node executes a request itself while earlier ones of its client are forwarded. Only plain writes can be.</summary>
    public void BeforeLocal(ClientLine line)
    {
        while (line.LastWrite is { } write)
        {
            Abandon(write);
        }
    }

    /// <summary>Checks the result of an ordered request. False if it must not go to the client now: the request was dealt with here.</summary>
    public bool Accepts(Forwarded request, in Reply reply, long nowMicros)
    {
        if (request is { Earlier: null, Retry: 0, IsOvertaken: false } && request.Order > request.Line!.LastEarlyWrite
            && !options.Bugs.RetriesReadsBehindOtherClients)
        {
            return true;
        }

        return request.IsWrite ? AcceptsWrite(request, reply, nowMicros) : AcceptsRead(request, reply);
    }

    /// <summary>A write gets its final reply, which decides what becomes of the client's earlier requests.</summary>
    /// <param name="write">The write, still in its line.</param>
    /// <param name="effect">What the write did.</param>
    /// <param name="revision">The revision of its only change, or zero.</param>
    public void Settle(Forwarded write, WriteEffect effect, Revision revision)
    {
        // Parked reads stand at the front of the line, and depend on the first write behind them that isn't refused.
        bool isFirstWrite = write.EarlierWrite is null;
        if (effect == WriteEffect.None && !(isFirstWrite && write.Line!.LastWrite == write))
        {
            return;
        }

        for (Forwarded? next = write.Line!.First; next != write;)
        {
            Forwarded earlier = next!;
            next = earlier.Later;
            if (earlier.ParkedReply is { } parked && isFirstWrite)
            {
                Reply.TryRead(parked, out Reply reply, out _);
                bool isBeforeWrite = effect is WriteEffect.None or WriteEffect.Applied || IsOlder(earlier, reply, revision);
                Unpark(earlier, reply, isBeforeWrite && !earlier.IsOvertaken);
            }
            else if (effect != WriteEffect.None && !options.Bugs.RetriesOvertakenReads && !options.Bugs.RetriesReadsBehindOtherClients)
            {
                // The leader takes the writes of a session in order. So the earlier one has a stored result, unless it was refused.
                earlier.LastRetryInOrder ??= earlier.Retry;
                earlier.IsOvertaken |= !(write.Kind == ForwardKind.InSession && earlier.Kind == ForwardKind.InSession
                    && (earlier.MayBeApplied || earlier.IsInFlight));
            }
        }
    }

    /// <summary>A request has its final reply.</summary>
    public void Forget(Forwarded request)
    {
        request.Line!.Remove(request);
        _results.Release(request);
        if (request.ParkedReply is not null)
        {
            _parked.Remove(request.Order);
        }
        else if (request.Lane.RemoveWriteAfterRead(request) && !request.Lane.HasWritesAfterReads)
        {
            table.LocalReplica(request.Lane.Partition)?.BeforeSessionWrite = null;
        }
    }

    /// <summary>Ends the reads that have waited for a later write until their deadline.</summary>
    public void ExpireLate(Func<Forwarded, bool> isLate, long nowMicros)
    {
        _results.ReleaseLate(nowMicros);
        foreach (Forwarded read in _parked.Count == 0 ? [] : _parked.Values.Where(isLate).ToArray())
        {
            requests.FailOvertaken(read);
        }
    }

    // A value that was last changed before the write is the same before and after it.
    private static bool IsOlder(Forwarded read, in Reply reply, Revision write) =>
        read.Request.Operation == Operation.Get && (reply.Flags & ReplyFlags.Found) != ReplyFlags.None && reply.Revision < write;

    private static bool IsRepeated(in Reply reply) => (reply.Flags & ReplyFlags.Repeated) != ReplyFlags.None;

    // A plain write can't be recalled, and its node and the new leader could apply the client's requests in either order.
    private void Abandon(Forwarded write) =>
        requests.Fail(write, "the partition's leader changed before it replied; the write may have been applied");

    private bool AcceptsRead(Forwarded read, in Reply reply)
    {
        if (options.Bugs.RetriesReadsBehindOtherClients)
        {
            bool isEarly = read.Lane.Session.LowestOpen <= read.Sequence;
            if (isEarly)
            {
                requests.Retry(read);
            }

            return !isEarly;
        }

        if (read.IsOvertaken)
        {
            requests.FailOvertaken(read);
        }
        else if (read.Earlier is { ParkedReply: null })
        {
            // The read may have missed an earlier write, and an earlier read that is retried could see a newer value.
            requests.Retry(read);
        }
        else if (read.Line!.LastWrite?.Order > read.Order && !options.Bugs.RetriesOvertakenReads)
        {
            _reply.ResetWrittenCount();
            reply.Write(_reply);
            read.ParkedReply = _reply.WrittenSpan.ToArray();
            Scratch.ReleaseIfLarge(ref _reply);
            _parked.Add(read.Order, read);
        }
        else
        {
            return true;
        }

        return false;
    }

    private bool AcceptsWrite(Forwarded write, in Reply reply, long nowMicros)
    {
        ClientLine line = write.Line!;

        // This write or an earlier one was refused in a reply that got lost, and succeeded when it was retried.
        if (write.IsOvertaken
            || (IsRepeated(reply) ? write.Retry > 0 && write.Retry == line.RetryOfFreshWrite : write.Retry > write.LastRetryInOrder))
        {
            write.MayBeApplied = true;
            requests.Fail(write, "the write was applied, but possibly out of order with other writes on this connection");
            return false;
        }

        if (!IsRepeated(reply))
        {
            line.RetryOfFreshWrite = write.Retry;
        }

        if (WaitsForReplica(write, IsRepeated(reply), nowMicros))
        {
            write.MayBeApplied = true;
            line.RetryOfFreshWrite = 0;
            line.LastEarlyWrite = Math.Max(line.LastEarlyWrite, write.Order);
            requests.Retry(write);
            return false;
        }

        return true;
    }

    /// <summary>Whether an earlier read lacks a valid result, and this node's replica has yet to reach its place in the log.</summary>
    private bool WaitsForReplica(Forwarded write, bool isRepeated, long nowMicros)
    {
        if (write.Kind != ForwardKind.InSession || table.LocalReplica(write.Lane.Partition) is not { IsSound: true, BeforeSessionWrite: not null } replica
            || replica.Machine.State.HasResult(write.Session, write.Sequence))
        {
            return false;
        }

        for (Forwarded earlier = write.Line!.First!; earlier != write; earlier = earlier.Later!)
        {
            if (!earlier.IsWrite && (isRepeated || earlier.ParkedReply is null))
            {
                write.AppliedMicros ??= nowMicros;
                return nowMicros - write.AppliedMicros < ReplicaTimeoutMicros;
            }
        }

        return false;
    }

    private void Unpark(Forwarded read, Reply reply, bool isValid)
    {
        if (isValid)
        {
            requests.Answer(read, ref reply);
        }
        else
        {
            requests.FailOvertaken(read);
        }
    }

    // The entry was proposed after these reads arrived and is committed, so the state just before it is a linearizable result.
    private void AnswerReadsBefore(PartitionReplica replica, SessionNumber applied)
    {
        // The fence of a refused write has that write's number, but can come after later writes in the log.
        if (requests.LaneOf(replica.Group.Partition).FindWriteAfterRead(applied) is not { Earlier.IsWrite: false, RefusedRetry: null } write
            || replica.Machine.State.HasResult(write.Session, write.Sequence)
            || (write.EarlierWrite is { } before && !replica.Machine.State.HasResult(before.Session, before.Sequence)))
        {
            return;
        }

        _reads.Clear();

        // An overtaken read belongs before a write that has already left the line.
        for (Forwarded? read = write.Earlier; read is { IsWrite: false, IsOvertaken: false }; read = read.Earlier)
        {
            _reads.Add(read);
        }

        // The replica answers all of them or none. A result from the leader may be older, so it must not follow one from here.
        _reads.Reverse();
        if (TryRunAll(replica, _reads) is not { } replies)
        {
            return;
        }

        for (int i = 0; i < _reads.Count; i++)
        {
            _results.Add(write, _reads[i], replies[i]);
            requests.Drop(_reads[i]);
        }
    }

    /// <summary>The encoded replies; null if a read needs a locked key, or is so long that the leader has to run it in slices.</summary>
    private static ReadOnlyMemory<byte>[]? TryRunAll(PartitionReplica replica, List<Forwarded> reads)
    {
        var replies = new ReadOnlyMemory<byte>[reads.Count];
        for (int i = 0; i < reads.Count; i++)
        {
            Request request = reads[i].Request.Decode();
            if (!replica.Machine.IsReadable(request))
            {
                return null;
            }

            Incidents incidents = reads[i].Request.Session.Incidents;
            Reply reply = GuardedRead.Run(replica.Machine, request, replica.SlotOf(request), incidents, out ISlicedRead? rest);
            if (rest is not null)
            {
                rest.Dispose();
                return null;
            }

            replies[i] = Replies.Encode(reply with { Id = reads[i].Request.Id });
        }

        return replies;
    }
}

/// <summary>What a write that has its final reply did to the partition.</summary>
internal enum WriteEffect
{
    /// <summary>It was not applied.</summary>
    None,

    /// <summary>Its last attempt applied it.</summary>
    Applied,

    /// <summary>An earlier attempt applied it, or may have.</summary>
    AppliedEarlier,
}

/// <summary>What <see cref="PipelineGuard"/> can do with a forwarded request, whether that is in flight, waits for a retry or is parked.</summary>
internal interface IForwardedRequests
{
    /// <summary>The lane of a partition.</summary>
    ForwardLane LaneOf(PartitionId partition);

    /// <summary>Sends the client the request's final reply.</summary>
    void Answer(Forwarded request, ref Reply reply);

    /// <summary>Stops tracking a read whose reply the caller sends itself.</summary>
    void Drop(Forwarded read);

    /// <summary>Queues a request that is not in flight for another attempt.</summary>
    void Retry(Forwarded request);

    /// <summary>Reports that the outcome of a write is unknown.</summary>
    void Fail(Forwarded write, string detail);

    /// <summary>Fails a request that can no longer take effect before a later write of its client.</summary>
    void FailOvertaken(Forwarded request);
}
