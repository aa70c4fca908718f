using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Events;

/// <summary>Events that are not on record yet. When too many wait, the oldest go.</summary>
internal sealed class WaitingEvents
{
    private const int Most = 200;

    private readonly List<EventRecord> _events = [];

    /// <summary>All of them, in the order in which they came.</summary>
    public IReadOnlyList<EventRecord> All => _events;

    /// <summary>Grows with each change.</summary>
    public int Changes { get; private set; }

    /// <summary>Takes an event; or that it happened again.</summary>
    public void Add(EventRecord record)
    {
        int same = _events.FindIndex(known => known.Id == record.Id);
        if (same >= 0 && record.Count <= _events[same].Count)
        {
            return;
        }

        Changes++;
        if (same >= 0)
        {
            _events[same] = record;
            return;
        }

        _events.Add(record);
        if (_events.Count > Most)
        {
            _events.RemoveAt(0);
        }
    }

    /// <summary>Drops what is on record, or need not be any more.</summary>
    /// <param name="state">What is on record.</param>
    /// <param name="open">The matters that are open by that; afterwards those that are once the waiting events are on record, too.</param>
    public void Settle(EventState state, ICollection<string> open) => Changes += _events.RemoveAll(record =>
    {
        bool isOver = !EventRecords.IsNews(state, open, record);
        if (!isOver)
        {
            EventRecords.Follow(open, record);
        }

        return isOver;
    });
}
