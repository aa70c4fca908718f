using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>
/// The number of slots that a replica's share of the history is for. Slots that it has given count until the changes from before that are
/// gone or too old, so that a hand-over causes no gap for a watch that is behind.
/// </summary>
internal sealed class HistorySlots
{
    private int _owned;
    private (Revision Revision, long Micros) _lastGive;

    public int Count { get; private set; }

    public void Update(PartitionMachine machine, long nowMicros, ulong historyMs)
    {
        int owned = machine.Slots.Count;
        _lastGive = owned < _owned ? (machine.State.Revision, nowMicros) : _lastGive;
        bool hasEarlierChanges = machine.State.HistoryFloor < _lastGive.Revision
            && (ulong)(nowMicros - _lastGive.Micros) / 1_000 < historyMs;
        (_owned, Count) = (owned, hasEarlierChanges ? Math.Max(Count, owned) : owned);
    }
}
