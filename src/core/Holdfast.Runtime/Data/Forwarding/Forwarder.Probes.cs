using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Forwarding;

/// <content>Tells the lost requests from the slow ones, while large work postpones their timeouts (docs/adr/0052).</content>
internal sealed partial class Forwarder
{
    private const long ProbeIntervalMicros = 500_000;

    /// <summary>A probe names only the oldest requests, so that it stays small.</summary>
    private const int MaxIdsPerProbe = 1024;

    private long _nextProbeMicros;

    /// <summary>All probes of this engine share an id. No other request has it, because their numbers are above zero.</summary>
    private ulong ProbeId => ((ulong)peers.EngineIndex.Number << EngineShift) | ((ulong)Probes.Tag << ClientKey.TagShift);

    // The first engine owns partition 0, and also takes the placement requests for all partitions.
    private static PartitionId PartitionToProbe(Forwarded sent) =>
        sent.Request.Operation is Operation.Move or Operation.Place ? new PartitionId(0) : sent.Lane.Partition;

    private void ProbeOverdue()
    {
        if (_nowMicros < _nextProbeMicros || !table.Deadlines.MayExtend(_nowMicros))
        {
            return;
        }

        _nextProbeMicros = _nowMicros + ProbeIntervalMicros;
        TakeInFlight(sent => IsOverdue(sent) && IsAtSilentFormerLeader(sent));
        _taken.ForEach(OnLostAlone);

        // Sending can take requests out of flight, so all ids are collected first.
        ILookup<(NodeId To, PartitionId Partition), ulong> overdue = _inFlight.Values.Where(IsOverdue).OrderBy(static sent => sent.Order)
            .ToLookup(static sent => (sent.To, PartitionToProbe(sent)), static sent => sent.AttemptId);
        foreach (IGrouping<(NodeId To, PartitionId Partition), ulong> ids in overdue)
        {
            if (peers.Find(ids.Key.To) is { TakesRequests: true } peer)
            {
                Probes.Send(peer, ProbeId, ids.Key.Partition, [.. ids.Take(MaxIdsPerProbe)]);
            }
        }
    }

    private bool IsOverdue(Forwarded sent) => sent.Request.DeadlineMicros <= _nowMicros;

    // Such a node answers no probe. If it still led the partition, the deadline would stop moving.
    private bool IsAtSilentFormerLeader(Forwarded sent) =>
        !peers.IsUp(sent.To) && table.LeaderOf(sent.Lane.Partition) is { } leader && leader != sent.To;

    // Their replies would have arrived before this one. Each attempt has a new id, so a late reply can't hit a retry.
    private void OnProbeReply(in Reply reply)
    {
        for (var missing = new ByteReader(reply.Payload); reply.Fault == FaultCode.None && !missing.IsAtEnd && !missing.Failed;)
        {
            if (_inFlight.TryGetValue(missing.UInt64(), out Forwarded? lost))
            {
                Withdraw(lost);
                OnLostAlone(lost);
            }
        }
    }

    // The client's later writes are not retried with this one. If its lost reply was a refusal, a retry would take effect after them.
    private void OnLostAlone(Forwarded lost)
    {
        if (lost is { Kind: ForwardKind.InSession, Line: { } line } && !line.IsLastInSession(lost))
        {
            lost.MayBeApplied = true;
            FailOvertaken(lost);
        }
        else
        {
            OnLost(lost);
        }
    }
}
