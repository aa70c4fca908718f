using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Changes;

/// <summary>Reads the revisions that a <see cref="ChangeFeed"/> starts from: the ends of all partitions in one layout.</summary>
internal sealed class FeedStart
{
    private readonly ChangeTail _tail;
    private readonly PartitionProgress<Revision?> _ends;
    private int _inFlight;
    private bool _hasMoved;
    private bool _needsLeaders;

    /// <summary>Adds the requests to a tail, which the caller submits.</summary>
    public FeedStart(ChangeTail tail, SlotLayout layout)
    {
        (_tail, _ends) = (tail, new PartitionProgress<Revision?>(layout));
        RequestMissing();
    }

    /// <summary>Whether readers have missed the changes before the ends.</summary>
    public bool FollowsGap { get; init; }

    /// <summary>The end of each partition; null where its request has failed.</summary>
    public Revision?[] Ends => [.. Enumerable.Range(0, _ends.Layout.Partitions).Select(id => _ends[new PartitionId((uint)id)])];

    /// <summary>Takes a reply. Returns whether <see cref="Ends"/> are final.</summary>
    public bool Take(int partition, in Reply reply, SlotLayout current)
    {
        var id = new PartitionId((uint)partition);

        // A partition that was just added may have no replica yet. It has never had a key, so it can be read from its start.
        bool isUnused = _ends.Layout.VersionOf(id) == 0 && !_ends.Layout.Owners.Contains(id) && reply.Fault != FaultCode.Moved;
        _ends[id] = reply.Fault == FaultCode.None ? new Revision((ulong)reply.Number) : isUnused ? Revision.None : null;
        _hasMoved |= reply.Fault == FaultCode.Moved;

        // If the layout is still the same, a follower has not applied the last move yet.
        if (--_inFlight == 0 && _hasMoved && (current.Version != _ends.Layout.Version || !_needsLeaders))
        {
            _needsLeaders = current.Version == _ends.Layout.Version;
            _ends.Follow(current);
            RequestMissing();
        }

        return _inFlight == 0;
    }

    private void RequestMissing()
    {
        _hasMoved = false;
        for (int partition = 0; partition < _ends.Layout.Partitions; partition++)
        {
            if (_ends[new PartitionId((uint)partition)] is null)
            {
                _inFlight++;
                _tail.Start(partition, _ends.Layout, _needsLeaders);
            }
        }
    }
}
