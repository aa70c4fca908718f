using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// Goes through the keys of a range as they were at a revision, by merging the current keys with their replaced versions.
/// </summary>
internal struct SpaceWalk
{
    private readonly SpaceView _view;
    private readonly WorkMeter _meter;
    private readonly long _revision;
    private readonly bool _isDescending;
    private ItemCursor _keys;
    private long _keysLeft;
    private ItemRange _pasts;
    private SpaceEntry _nextPast;

    /// <summary>Starts a walk. The revision is null for the current one.</summary>
    public SpaceWalk(SpaceView view, SpaceKeys keys, long? revision, bool isDescending, WorkMeter meter)
    {
        (_view, _meter, _revision, _isDescending) = (view, meter, revision ?? long.MaxValue, isDescending);
        meter.Add(4 * WorkMeter.TreeSteps);
        ItemRange range = view.RangeOf(SpacePart.Key, keys);
        _keys = isDescending ? view.From(range.End - 1, step: -1) : view.From(range.Start);
        CurrentKeys = _keysLeft = range.Count;
        _ = _keysLeft > 0 && _keys.MoveNext();
        SetPasts(revision is null ? default : view.RangeOf(SpacePart.Past, keys));
    }

    /// <summary>How many keys the range has at the current revision.</summary>
    public long CurrentKeys { get; }

    /// <summary>The most items that the rest of the walk visits.</summary>
    public readonly long ItemsLeft => _keysLeft + _pasts.Count;

    public bool TryNext(out SpaceEntry entry)
    {
        entry = default;
        bool isVisible = false;
        while (!isVisible && ItemsLeft > 0)
        {
            _meter.Add(2);
            int order = _pasts.Count == 0 ? -1
                : _keysLeft == 0 ? 1
                : new SpaceEntry(_keys.Current).EscapedKey.SequenceCompareTo(_nextPast.EscapedKey) * (_isDescending ? -1 : 1);
            if (order <= 0)
            {
                entry = new SpaceEntry(_keys.Current);
                isVisible = entry.ModRevision <= _revision;
                _ = --_keysLeft > 0 && _keys.MoveNext();
            }

            if (order >= 0)
            {
                // A key may have very many replaced versions, so they are skipped by a lookup.
                _meter.Add(4 * WorkMeter.TreeSteps);
                isVisible = isVisible || _view.TryGetPast(_nextPast.EscapedKey, _revision, out entry);
                long edge = _view.EdgeOfPasts(_nextPast.EscapedKey, isEnd: !_isDescending);
                SetPasts(_isDescending ? _pasts with { End = edge } : _pasts with { Start = edge });
            }
        }

        return isVisible;
    }

    private void SetPasts(ItemRange pasts)
    {
        _pasts = pasts;
        _nextPast = pasts.Count == 0 ? default : new SpaceEntry(_view[_isDescending ? pasts.End - 1 : pasts.Start]);
    }
}
