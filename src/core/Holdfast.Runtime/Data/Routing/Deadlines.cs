using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>
/// Decides when a request times out (docs/adr/0052). Large work delays its own request and all that wait behind it, on any node. So a
/// deadline moves while such work advances, unless a partition that the request needs has no leader.
/// </summary>
internal sealed class Deadlines(RoutingTable table, WorkProgress progress)
{
    /// <summary>How far a deadline moves at most. It must stay below the five minutes that a transaction may last.</summary>
    public const long MaxExtensionMicros = 240_000_000;

    // Covers the four seconds for which a busy leader keeps its followers, and the election that follows.
    private const long GraceMicros = Limits.DefaultTimeoutMs * 1_000L;

    private readonly Dictionary<PartitionId, long> _leaderlessSince = [];

    public WorkProgress Progress => progress;

    /// <summary>The partitions without a leader. A request whose partitions are unknown may need any of them.</summary>
    public IEnumerable<PartitionId> Leaderless => _leaderlessSince.Keys;

    /// <summary>Looks for transfers that have moved, and for partitions that have lost or found a leader. Called every 100 ms.</summary>
    public void Update(PeerTable peers, IReadOnlyList<Peer> proxies, long nowMicros)
    {
        NoteTransfers(peers.All);
        NoteTransfers(proxies);
        for (uint i = 0; i < (table.Layout?.Partitions ?? 0); i++)
        {
            var partition = new PartitionId(i);
            if (table.LeaderOf(partition) is { } leader && peers.IsUp(leader))
            {
                _leaderlessSince.Remove(partition);
            }
            else
            {
                _leaderlessSince.TryAdd(partition, nowMicros);
            }
        }
    }

    /// <summary>Takes the count of a node's report.</summary>
    public void Hear(Peer node, ulong workCount)
    {
        progress.Compare(node.WorkCount, workCount);
        node.WorkCount = workCount;
    }

    /// <summary>Whether large work has advanced so recently that a deadline can have moved. It has not for most requests.</summary>
    public bool MayExtend(long deadlineMicros) => deadlineMicros < progress.LastMicros + GraceMicros;

    /// <summary>When a request to a partition times out, unless there is further progress.</summary>
    public long Extend(long deadlineMicros, PartitionId partition) =>
        MayExtend(deadlineMicros) ? Limit(deadlineMicros, EndOfGrace(partition)) : deadlineMicros;

    /// <summary>The same for a request that needs all of these partitions.</summary>
    public long Extend(long deadlineMicros, IEnumerable<PartitionId> partitions) =>
        MayExtend(deadlineMicros) ? Limit(deadlineMicros, EndOfGrace(partitions)) : deadlineMicros;

    /// <summary>The requests to a partition have timed out if their own deadline is not after this time.</summary>
    public long Cutoff(long nowMicros, PartitionId partition) =>
        nowMicros < EndOfGrace(partition) ? nowMicros - MaxExtensionMicros : nowMicros;

    /// <summary>The same for requests that need all of these partitions.</summary>
    public long Cutoff(long nowMicros, IEnumerable<PartitionId> partitions) =>
        MayExtend(nowMicros) && nowMicros < EndOfGrace(partitions) ? nowMicros - MaxExtensionMicros : nowMicros;

    private static long Limit(long deadlineMicros, long extendedMicros) =>
        deadlineMicros + Math.Min(Math.Max(extendedMicros, deadlineMicros) - deadlineMicros, MaxExtensionMicros);

    private long EndOfGrace(PartitionId partition) =>
        Math.Min(progress.LastMicros, _leaderlessSince.GetValueOrDefault(partition, long.MaxValue)) + GraceMicros;

    private long EndOfGrace(IEnumerable<PartitionId> partitions)
    {
        long endMicros = progress.LastMicros + GraceMicros;
        foreach (PartitionId partition in _leaderlessSince.Count == 0 ? [] : partitions)
        {
            endMicros = Math.Min(endMicros, EndOfGrace(partition));
        }

        return endMicros;
    }

    private void NoteTransfers(IReadOnlyList<Peer> peers)
    {
        for (int i = 0; i < peers.Count; i++)
        {
            long backlog = peers[i].QueuedBytes + peers[i].UnsentPieces;
            if (peers[i].LastBacklog >= WorkProgress.LargeBytes && backlog < peers[i].LastBacklog)
            {
                progress.Note();
            }

            peers[i].LastBacklog = backlog;
        }
    }
}
