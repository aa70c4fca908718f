using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Peers.Liveness;

/// <summary>
/// The last lists of heartbeats, each under its epoch. A read round makes a list of its own, so under load there are thousands a
/// second: the one that is forgotten is written over, and nothing is left to the collector.
/// </summary>
internal sealed class HeartbeatLists(int limit)
{
    private readonly int _usualLimit = limit;
    private readonly Queue<ulong> _order = new(limit);
    private readonly Dictionary<ulong, HeartbeatList> _byEpoch = new(limit);

    /// <summary>How many lists are remembered. It may be raised until the next <see cref="Clear"/>.</summary>
    public int Limit { get; set; } = limit;

    /// <summary>The <see cref="HeartbeatList.Number"/> of the newest list.</summary>
    public long Newest { get; private set; }

    /// <summary>The list of an epoch; null when it is not remembered. Valid until the next call of <see cref="Remember"/>.</summary>
    public HeartbeatList? Find(ulong epoch) => _byEpoch.GetValueOrDefault(epoch);

    /// <summary>Remembers a copy of a list under an epoch that has none.</summary>
    public HeartbeatList Remember(ulong epoch, ReadOnlySpan<GroupHeartbeat> heartbeats)
    {
        HeartbeatList list = _order.Count < Limit ? new HeartbeatList() : ForgetOldest();
        list.Write(++Newest, heartbeats, trims: Limit > _usualLimit);
        _byEpoch.Add(epoch, list);
        _order.Enqueue(epoch);
        return list;
    }

    /// <summary>Forgets all.</summary>
    public void Clear()
    {
        _byEpoch.Clear();
        _order.Clear();
        Limit = _usualLimit;
    }

    private HeartbeatList ForgetOldest()
    {
        _byEpoch.Remove(_order.Dequeue(), out HeartbeatList? oldest);
        return oldest!;
    }
}

/// <summary>Heartbeats that went in one frame.</summary>
internal sealed class HeartbeatList
{
    private const int MaxUnusedHeartbeats = 64;

    private GroupHeartbeat[] _heartbeats = [];
    private int _count;

    /// <summary>The heartbeats, in the order of the frame.</summary>
    public ReadOnlySpan<GroupHeartbeat> Heartbeats => _heartbeats.AsSpan(0, _count);

    /// <summary>Of a list that was sent: the other node has said that it knows it.</summary>
    public bool IsKnown { get; set; }

    /// <summary>Lists are numbered in the order in which they were remembered.</summary>
    public long Number { get; private set; }

    internal void Write(long number, ReadOnlySpan<GroupHeartbeat> heartbeats, bool trims)
    {
        // Among many lists, each must not keep the capacity for all groups.
        Number = number;
        if (_heartbeats.Length < heartbeats.Length || (trims && _heartbeats.Length > heartbeats.Length + MaxUnusedHeartbeats))
        {
            _heartbeats = new GroupHeartbeat[heartbeats.Length];
        }

        heartbeats.CopyTo(_heartbeats);
        _count = heartbeats.Length;
        IsKnown = false;
    }
}
