using System.Buffers;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>
/// Finds the partitions that can't serve requests, so that the scripts and transactions that need them don't hold up others
/// (docs/adr/0033). What this engine knows of a leader may be a second old, so it probes the partition with a read if it has doubts.
/// </summary>
internal sealed class PartitionAvailability(NodeId self, RoutingTable table, PeerTable peers, RaftClock clock, IRequestRouter router)
    : IReplySink
{
    private const long ProbeTimeoutMicros = 250_000;

    /// <summary>A partition is probed for this long after a request has needed it.</summary>
    private const long InterestMicros = 5_000_000;

    private readonly Dictionary<PartitionId, Doubt> _doubts = [];
    private readonly Dictionary<ulong, Doubt> _probes = [];
    private readonly ArrayBufferWriter<byte> _request = new(Request.HeaderBytes);
    private ulong _lastId;

    /// <summary>False if no partition is in doubt.</summary>
    public bool HasDoubts => _doubts.Count > 0;

    private EngineSession Session =>
        field ??= new EngineSession(router, this, isForwarder: false) { IsCounted = false, IsOfTransactions = true };

    /// <summary>Whether a partition seems to have no leader, and no probe has shown otherwise. New work should wait.</summary>
    public bool IsInDoubt(PartitionId partition) => Find(partition) is { HasReplied: not true };

    /// <summary>A partition that <see cref="IsInDoubt"/>; null if there is none.</summary>
    public PartitionId? FindAnyInDoubt() => HasDoubts ? _doubts.Keys.Where(IsInDoubt).Cast<PartitionId?>().FirstOrDefault() : null;

    /// <summary>Whether a probe has failed too. Work that has started should stop.</summary>
    public bool IsUnavailable(PartitionId partition) => Find(partition) is { HasReplied: false };

    /// <summary>Looks for partitions that have lost or found a leader, and sends the probes. Called every 100 ms.</summary>
    public void Update()
    {
        for (uint i = 0; i < (table.Layout?.Partitions ?? 0); i++)
        {
            var partition = new PartitionId(i);
            if (HasLeader(partition))
            {
                _doubts.Remove(partition);
            }
            else if (!_doubts.TryGetValue(partition, out Doubt? doubt))
            {
                _doubts.Add(partition, new Doubt());
            }
            else if (clock.Micros >= doubt.ProbeUntilMicros)
            {
                doubt.HasReplied = null;
            }
            else if (!doubt.IsProbing)
            {
                Probe(partition, doubt);
            }
        }
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        for (; Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done; replies = replies[consumed..])
        {
            if (_probes.Remove(reply.Id, out Doubt? doubt))
            {
                (doubt.IsProbing, doubt.HasReplied) = (false, reply.Fault == FaultCode.None);
            }
        }
    }

    private Doubt? Find(PartitionId partition)
    {
        if (!HasDoubts || !_doubts.TryGetValue(partition, out Doubt? doubt) || HasLeader(partition))
        {
            return null;
        }

        doubt.ProbeUntilMicros = clock.Micros + InterestMicros;
        return doubt;
    }

    private bool HasLeader(PartitionId partition) => table.LeaderOf(partition) is { } leader && !table.HasLeaderResigned(partition)
        && (leader == self || (peers.Find(leader) is { TakesRequests: true } peer && peers.IsUp(peer)));

    private void Probe(PartitionId partition, Doubt doubt)
    {
        uint timeoutMs = (uint)(clock.Timing.Extend(ProbeTimeoutMicros, roundTrips: 2) / 1_000);
        doubt.IsProbing = true;
        _probes.Add(++_lastId, doubt);
        _request.ResetWrittenCount();
        new Request { Operation = Operation.ReadIndex, Partition = partition, Id = _lastId, TimeoutMs = timeoutMs }.Write(_request);
        Session.Submit(_request.WrittenSpan);
    }

    private sealed class Doubt
    {
        public long ProbeUntilMicros { get; set; }

        public bool IsProbing { get; set; }

        /// <summary>Whether a leader replied to the last probe; null if there was none recently.</summary>
        public bool? HasReplied { get; set; }
    }
}
