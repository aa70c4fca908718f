using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Search;

/// <summary>
/// Makes the results of several requests show one instant (docs/adr/0084). They do if no partition has changed under the index's prefix
/// between its first result and a probe after the last one, and nothing that they show has expired by then. Otherwise the command runs
/// again on a snapshot.
/// </summary>
internal sealed class QueryInstant(SharedSnapshots snapshots)
{
    // The revision of each partition when it was first read.
    private readonly SortedDictionary<uint, Revision> _revisions = [];
    private SharedSnapshots.Share? _share;
    private ulong _firstDeadlineMs = ulong.MaxValue;
    private int _results;

    /// <summary>The snapshot that requests read; none for the current state.</summary>
    public TransactionId Cut => _share?.Snapshot.Id ?? default;

    /// <summary>The time as of which all partitions search the snapshot; zero without one.</summary>
    public ulong TimeMs => _share?.Snapshot.TimeMs ?? 0;

    /// <summary>Whether the results may not be of one instant.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>The partitions to probe, with their revisions. There are none if the results need no validation.</summary>
    public IEnumerable<(PartitionId Partition, Revision Revision)> Probes =>
        _results > 1 && Cut.IsNone ? _revisions.Select(static read => (new PartitionId(read.Key), read.Value)) : [];

    public void OnResult(PartitionId partition, in Reply result)
    {
        _results++;
        _revisions.TryAdd(partition.Value, result.Revision);
        _firstDeadlineMs = result.TimeToLiveMs == 0 ? _firstDeadlineMs : Math.Min(_firstDeadlineMs, result.TimeToLiveMs);
        IsBroken |= result.Flags.HasFlag(ReplyFlags.More);
    }

    // A key or field is gone at its deadline, but changes its partition only when it is removed.
    public void OnProbe(in Reply reply) => IsBroken |= reply.Flags.HasFlag(ReplyFlags.More) || _firstDeadlineMs <= reply.TimeToLiveMs;

    /// <summary>Calls the action when there is a snapshot. If that is refused, requests read the current state again.</summary>
    public void TakeSnapshot(Action onReply) => _share = snapshots.Join(onReply);

    /// <summary>Forgets the results and the snapshot.</summary>
    public void Clear()
    {
        if (_share is not null)
        {
            snapshots.Leave(_share);
        }

        _revisions.Clear();
        (_share, _firstDeadlineMs, _results, IsBroken) = (null, ulong.MaxValue, 0, false);
    }
}
