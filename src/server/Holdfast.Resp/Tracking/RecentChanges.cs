using Holdfast.Primitives;

namespace Holdfast.Resp.Tracking;

/// <summary>
/// The keys that the feed has reported while scripts are in flight. The keys that a script reads are known only from its reply, and by
/// then the feed may have passed a later change.
/// </summary>
internal sealed class RecentChanges
{
    /// <summary>It remembers between so many and twice as many bytes of changes.</summary>
    private const int GenerationBytes = 4 << 20;

    private const int EntryBytes = 96;

    private Dictionary<byte[], (long Position, Revision Revision)> _newer = new(BytesComparer.Instance);
    private Dictionary<byte[], (long Position, Revision Revision)>? _older;
    private int _newerBytes;
    private int _holders;

    // The number of the last change, of the last one in the older generation, and of the last one that is forgotten.
    private long _position;
    private long _olderEnd;
    private long _forgotten;

    /// <summary>Remembers changes from now on, until <see cref="Release"/>. Returns the position for <see cref="Find"/>.</summary>
    public long Hold()
    {
        _holders++;
        return _position;
    }

    /// <summary>Ends a <see cref="Hold"/>.</summary>
    public void Release()
    {
        if (--_holders == 0 && _newerBytes > 0)
        {
            (_newer, _older, _newerBytes) = (new(BytesComparer.Instance), null, 0);
        }
    }

    /// <summary>The feed reports a change.</summary>
    public void Add(ReadOnlySpan<byte> key, Revision revision)
    {
        if (_holders == 0)
        {
            return;
        }

        if (_newerBytes >= GenerationBytes)
        {
            (_older, _newer, _newerBytes) = (_newer, new(BytesComparer.Instance), 0);
            (_forgotten, _olderEnd) = (_olderEnd, _position);
        }

        int count = _newer.Count;
        Dictionary<byte[], (long, Revision)>.AlternateLookup<ReadOnlySpan<byte>> byKey = _newer.GetAlternateLookup<ReadOnlySpan<byte>>();
        byKey[key] = (++_position, revision);
        _newerBytes += _newer.Count > count ? EntryBytes + key.Length : 0;
    }

    /// <summary>A key's last change after a position: null if it had none, <see cref="Revision.None"/> if that is unknown.</summary>
    public Revision? Find(byte[] key, long after)
    {
        if (_newer.TryGetValue(key, out (long Position, Revision Revision) change) || _older?.TryGetValue(key, out change) == true)
        {
            return change.Position > after ? change.Revision : null;
        }

        return after < _forgotten ? Revision.None : null;
    }
}
