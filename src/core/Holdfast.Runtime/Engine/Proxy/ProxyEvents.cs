using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Events;
using Holdfast.Runtime.Control.Time;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Proxy;

/// <summary>The events as a proxy knows them: a copy of what nodes have on record, and what it saw itself, which it tells them until they have that, too.</summary>
internal sealed class ProxyEvents(ClusterClock clock, SeededRandom random)
{
    private readonly EventState _recorded = new();
    private readonly WaitingEvents _seenHere = new();

    /// <summary>The version of the copy.</summary>
    public ulong Version => _recorded.Version;

    /// <summary>All of them, the newest first.</summary>
    public IReadOnlyList<ClusterEvent> All { get; private set; } = [];

    /// <summary>A node told events that are new here.</summary>
    public void Hear(EventState news)
    {
        EventRecords.Merge(_recorded, news);
        _seenHere.Settle(_recorded, []);
        Show();
    }

    /// <summary>Takes what the process saw, and gives what nodes are to be told; null when that is nothing.</summary>
    public EventBatch? Look(IEventSource? source)
    {
        if (!clock.IsSettled)
        {
            return null;
        }

        foreach (SeenEvent seen in source?.Take() ?? [])
        {
            seen.Id = seen.Id > 0 ? seen.Id : EventRecords.IdOf((ulong)((long)clock.UnixMs - seen.AgoMs), random.NextUInt64());
            _seenHere.Add(EventRecords.Of(seen));
            Show();
        }

        return _seenHere.All.Count == 0 ? null : new EventBatch { Events = { _seenHere.All } };
    }

    private void Show() => All = EventRecords.Read([.. _recorded.Events, .. _seenHere.All]);
}
