using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>
/// Decides which replies of one delivery may be dropped. A client's reads of a partition must not go back in time, so a read can't run
/// again after a later one was delivered, and must run again if an earlier one does.
/// </summary>
internal sealed class RepeatableReads
{
    private readonly Dictionary<ulong, (JournaledRead Read, PartitionId? Partition)> _open = [];
    private readonly List<(int Offset, PartitionId? Partition)> _delivered = [];
    private readonly List<(int Offset, PartitionId? Partition)> _dropped = [];

    public RepeatableReads(ReadJournal journal, IList<int> droppedOffsets, IRequestRouter router)
    {
        HashSet<int> dropped = [.. droppedOffsets];
        foreach (JournaledRead read in journal.Index())
        {
            _ = Request.TryRead(journal.BytesOf(read), out Request request, out _);
            PartitionId? partition = router.PartitionOfRead(request);
            if (dropped.Contains(read.Offset))
            {
                _dropped.Add((read.Offset, partition));
            }
            else if (!read.IsOpen || !_open.TryAdd(read.Id, (read, partition)))
            {
                _delivered.Add((read.Offset, partition));
            }
        }
    }

    /// <summary>Whether a read of the journal is still in flight.</summary>
    public bool HasOpen => _open.Count > 0;

    /// <summary>Takes a reply. Returns true if it is to be dropped, with its read.</summary>
    public bool TryDrop(ulong id, bool fits, out JournaledRead read)
    {
        if (!_open.Remove(id, out (JournaledRead Read, PartitionId? Partition) open))
        {
            read = default;
            return false;
        }

        read = open.Read;
        (int offset, PartitionId? partition) = (read.Offset, open.Partition);
        bool drops = _dropped.Exists(other => other.Offset < offset && MayShare(other.Partition, partition))
            || (!fits && !_delivered.Exists(other => other.Offset > offset && MayShare(other.Partition, partition)));
        (drops ? _dropped : _delivered).Add((offset, partition));
        return drops;
    }

    private static bool MayShare(PartitionId? one, PartitionId? other) => one is null || other is null || one == other;
}
