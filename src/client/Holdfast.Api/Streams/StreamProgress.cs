namespace Holdfast.Api;

/// <summary>How many entries a group has read, and still has to. Deletions in the middle of a stream may leave both unknown; the rules are those of Redis 7.0.</summary>
public readonly struct StreamProgress
{
    private readonly StreamId _first;
    private readonly StreamId _last;
    private readonly StreamId _maxDeleted;
    private readonly long _length;
    private readonly long _added;

    /// <summary>Of a stream with these <see cref="StreamPart.Counters"/>, this first entry and so many in all.</summary>
    public StreamProgress(scoped in StreamItem counters, StreamId first, long length) =>
        (_first, _last, _maxDeleted, _length, _added) = (first, counters.Id, counters.MaxDeletedId, length, counters.Count);

    /// <summary>How many entries a group has read with the next one, when it had read so many before.</summary>
    public long ReadWith(StreamId next, long read) =>
        read != StreamItem.UnknownCount && !HasGapFrom(next) ? read + 1 : _added > 0 ? Estimate(next) : read;

    /// <summary>How many entries were not delivered to a group yet; null when that is unknown.</summary>
    public long? LagOf(scoped in StreamItem group)
    {
        long read = _added > 0 && group.Count != StreamItem.UnknownCount && !HasGapFrom(group.Id) ? group.Count : Estimate(group.Id);
        return read == StreamItem.UnknownCount ? null : _added - read;
    }

    /// <summary>Like <see cref="ReadWith"/> by the rules of Redis 8, which account for entries that were trimmed unread.</summary>
    public long ReadInRedis8(StreamId next, scoped in StreamItem group) =>
        group.Count != StreamItem.UnknownCount && group.Id >= _first && !HasDeletionFrom(group.Id) ? group.Count + 1
        : _added > 0 ? EstimateInRedis8(next)
        : group.Count;

    /// <summary>Like <see cref="LagOf"/>, by the rules of Redis 8.</summary>
    public long? LagInRedis8(scoped in StreamItem group) =>
        _added == 0 || _length == 0 ? 0
        : group.Id < _first && _maxDeleted < _first ? _length
        : group.Count != StreamItem.UnknownCount && !HasDeletionFrom(group.Id) ? _added - group.Count
        : EstimateInRedis8(group.Id) is not StreamItem.UnknownCount and var read ? _added - read
        : null;

    /// <summary>How many entries were ever added up to an ID, or <see cref="StreamItem.UnknownCount"/>.</summary>
    public long Estimate(StreamId id)
    {
        if (_added == 0 || id == _last || (_length == 0 && id < _last))
        {
            return _added;
        }

        bool isWhole = _maxDeleted == StreamId.Zero || _maxDeleted < _first;
        return id > _last || id > _first || !isWhole ? StreamItem.UnknownCount : _added - _length + (id == _first ? 1 : 0);
    }

    private long EstimateInRedis8(StreamId id) => id != StreamId.Zero && id < _maxDeleted ? StreamItem.UnknownCount : Estimate(id);

    private bool HasDeletionFrom(StreamId id) => _maxDeleted != StreamId.Zero && id <= _maxDeleted;

    private bool HasGapFrom(StreamId id) => _length > 0 && _maxDeleted != StreamId.Zero && _first <= _maxDeleted && id <= _maxDeleted;
}
