using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.Forwarding;

/// <content>What is sent again, or answered without the leader.</content>
internal sealed partial class Forwarder
{
    /// <summary>Retries the requests of a partition that came back, in order, once nothing else is in flight.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="leader">Who leads it now: what is in flight to another node is sent again too; null when that is not known.</param>
    public void SendAgain(PartitionId partition, NodeId? leader)
    {
        if (partition.Value >= (uint)_lanes.Length || _lanes[partition.Value] is not { } lane)
        {
            return;
        }

        if (leader is { } other)
        {
            RefuseAsidesElsewhere(lane, other);
            bool needsReplies = lane.InFlight > 0 && (other != lane.Target || lane.ReturnedCount > 0) && NeedsReplies(lane);
            bool isTargetUp = needsReplies && peers.IsUp(lane.Target);
            if (lane.IsToBeRecalled(other, needsReplies, isTargetUp, _nowMicros) && (other != lane.Target || IsRepeatDue(lane)))
            {
                Recall(lane);
            }
        }

        if (lane.ReturnedCount == 0)
        {
            lane.GoOn();
        }
        else if (lane.InFlight == 0 && leader is { } to)
        {
            lane.GoOn();
            SendReturned(lane, to);
        }
    }

    /// <summary>The connection to a node broke: what can be sent again will be; the fate of other writes is unknown.</summary>
    public void Broken(NodeId to)
    {
        TakeInFlight(forwarded => forwarded.To == to);
        foreach (Forwarded forwarded in _taken)
        {
            if (forwarded.Kind != ForwardKind.Plain)
            {
                table.Refused(forwarded.Lane.Partition, to, named: null);
            }

            OnLost(forwarded);
        }
    }

    /// <summary>Answers everything whose deadline passed.</summary>
    public void ExpireLate()
    {
        Guard.ExpireLate(IsLate, _nowMicros);
        TakeInFlight(IsLate);
        foreach (Forwarded forwarded in _taken)
        {
            AnswerLate(forwarded, wasSent: true);
        }

        ProbeOverdue();
        if (_returnedCount == 0)
        {
            return;
        }

        foreach (ForwardLane? lane in _lanes)
        {
            if (lane is { ReturnedCount: > 0 })
            {
                foreach (Forwarded forwarded in TakeReturned(lane, IsLate))
                {
                    AnswerLate(forwarded, wasSent: false);
                }
            }
        }
    }

    private long DeadlineOf(Forwarded forwarded) => table.Deadlines.MayExtend(forwarded.Request.DeadlineMicros)
        ? table.Deadlines.Extend(forwarded.Request.DeadlineMicros, forwarded.Lane.Partition)
        : forwarded.Request.DeadlineMicros;

    private bool IsLate(Forwarded forwarded) => DeadlineOf(forwarded) <= _nowMicros;

    /// <summary>No reply will come for a request that was just withdrawn. It may have been executed.</summary>
    private void OnLost(Forwarded forwarded)
    {
        if (forwarded.Kind == ForwardKind.Plain)
        {
            AnswerUnknown(forwarded, "the write or its reply was lost between nodes; the write may have been applied");
        }
        else
        {
            ReturnUncertain(forwarded);
        }
    }

    // A copy that is still on its way may be applied after this: that is what an unknown outcome means.
    private void AnswerLate(Forwarded forwarded, bool wasSent)
    {
        forwarded.Lane.Close(forwarded, wasApplied: false);
        PendingRequest request = forwarded.Request;
        if (wasSent || forwarded.MayBeApplied)
        {
            request.Session.RefuseLate(options.Self, request.Id, request.Operation, mayBeApplied: true);
        }
        else if (table.LeaderOf(forwarded.Lane.Partition) is not null)
        {
            request.Session.RefuseLate(options.Self, request.Id, request.Operation, mayBeApplied: false);
        }
        else
        {
            request.Session.RefuseNoLeader(options.Self, request.Id, forwarded.Lane.Partition);
        }

        Complete(forwarded, wasSent || forwarded.MayBeApplied ? WriteEffect.AppliedEarlier : WriteEffect.None);
    }

    private void SendReturned(ForwardLane lane, NodeId to)
    {
        // What comes back at once, since it can't be sent, is not taken a second time.
        ulong last = 0;
        lane.Retries++;
        while (lane.TryTakeReturned(last, out Forwarded? forwarded))
        {
            _returnedCount--;
            last = forwarded.Order;
            forwarded.Retry = lane.Retries;
            if (IsLate(forwarded))
            {
                AnswerLate(forwarded, wasSent: false);
            }
            else if (forwarded.Refusal is null && Guard.IsOvertaken(forwarded))
            {
                FailOvertaken(forwarded);
            }
            else if (!TrySend(forwarded, to))
            {
                Return(forwarded, atOnce: false);
                return;
            }
        }
    }

    // The leader may only be slow, and each copy of a request makes it slower. So the time between repeats doubles. It stays below a
    // second unless large work is moving the deadlines.
    private bool IsRepeatDue(ForwardLane lane)
    {
        long maxPauseMicros = table.Deadlines.MayExtend(_nowMicros) ? long.MaxValue : 1_000_000;
        long firstSentMicros = lane.ReturnedSinceMicros;
        foreach (Forwarded sent in _inFlight.Values)
        {
            if (sent.Lane == lane && sent is { Kind: ForwardKind.InSession, MayBeApplied: true } or { Kind: ForwardKind.Read, Retry: > 0 })
            {
                firstSentMicros = Math.Min(firstSentMicros, sent.SentMicros);
            }
        }

        return _nowMicros - lane.ReturnedSinceMicros >= Math.Min(lane.ReturnedSinceMicros - firstSentMicros, maxPauseMicros);
    }

    // A retry can't answer a read that a write has followed, or count the receivers of messages. A plain write can't be retried at all.
    private bool NeedsReplies(ForwardLane lane) => lane.HasWritesAfterReads || _inFlight.Values.Any(sent =>
        sent.Lane == lane && sent is { IsAwaited: true, IsWrite: true } && (!sent.IsRepeatable || !sent.Request.Decode().Messages.IsEmpty));

    private void Recall(ForwardLane lane)
    {
        TakeInFlight(forwarded => forwarded.Lane == lane && forwarded.IsRepeatable);
        foreach (Forwarded forwarded in _taken)
        {
            ReturnUncertain(forwarded);
        }

        foreach (Forwarded plain in _inFlight.Values.Where(sent => sent.Lane == lane))
        {
            lane.StopAwaiting(plain);
        }
    }

    private void ReturnUncertain(Forwarded forwarded)
    {
        if (forwarded.Kind == ForwardKind.Aside)
        {
            GiveUpAside(forwarded);
            return;
        }

        forwarded.MayBeApplied |= forwarded.Kind == ForwardKind.InSession;

        // If this attempt has applied the write out of order, the stored result won't show that.
        forwarded.IsOvertaken |= forwarded.Retry > forwarded.LastRetryInOrder;
        Return(forwarded, atOnce: false);
    }

    private void Return(Forwarded forwarded, bool atOnce)
    {
        if (forwarded.Kind == ForwardKind.Aside)
        {
            RefuseAside(forwarded);
            return;
        }

        forwarded.Kind = forwarded.Kind == ForwardKind.Spread ? ForwardKind.Read : forwarded.Kind;
        _returnedCount++;
        forwarded.Lane.Return(forwarded, atOnce, _nowMicros);
    }

    private void TakeBackFrom(Peer peer) => peer.Requests.Dropped = frame => TakeBack(peer.Id, frame);

    // There was no connection to the node: none of the frame was sent.
    private void TakeBack(NodeId to, ulong frame)
    {
        TakeInFlight(forwarded => forwarded.To == to && forwarded.Frame == frame);
        foreach (Forwarded forwarded in _taken)
        {
            table.Refused(forwarded.Lane.Partition, to, named: null);
            Return(forwarded, atOnce: false);
        }
    }

    private List<Forwarded> TakeReturned(ForwardLane lane, Predicate<Forwarded> match)
    {
        _taken.Clear();
        lane.TakeReturned(match, _taken);
        _returnedCount -= _taken.Count;
        return _taken;
    }

    private void TakeInFlight(Predicate<Forwarded> match)
    {
        _taken.Clear();
        foreach (Forwarded forwarded in _inFlight.Values)
        {
            if (match(forwarded))
            {
                _taken.Add(forwarded);
            }
        }

        // A dictionary's order follows its history of removals.
        _taken.Sort(static (one, other) => one.Order.CompareTo(other.Order));
        _taken.ForEach(Withdraw);
    }
}
