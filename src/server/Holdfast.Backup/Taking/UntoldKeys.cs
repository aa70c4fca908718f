using System.Text;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Backup.Taking;

/// <summary>A revision in the history of one partition.</summary>
internal readonly record struct HistoryPlace(int Partition, ulong Revision)
{
    /// <summary>Whether a restore to some positions includes it.</summary>
    public bool IsIn(IReadOnlyList<ulong> positions) => Revision <= positions.At(Partition);
}

/// <summary>
/// The keys whose content the changes lack, so that they must be read from a kept moment. It follows them from partition to partition, and
/// must get each key's changes and markers in order.
/// </summary>
internal sealed class UntoldKeys(ClusterCalls calls)
{
    private const int InTransit = -1;

    // Names as Latin-1, whose order is that of the bytes.
    private readonly SortedDictionary<string, Entry> _keys = new(StringComparer.Ordinal);
    private readonly List<(HistoryPlace From, HistoryPlace Until)> _gaps = [];

    /// <summary>Whether every key counts whose last change is an edit of its earlier value.</summary>
    public bool IncludesEdited { get; init; }

    /// <summary>Notes a change of a key.</summary>
    public void Add(int partition, in ChangeItem change, EditScope scope)
    {
        if (scope != EditScope.Untold && _keys.Count == 0)
        {
            return;
        }

        string name = Encoding.Latin1.GetString(change.Key);
        var place = new HistoryPlace(partition, change.Revision.Value);
        Entry? known = _keys.GetValueOrDefault(name);
        if (scope == EditScope.Whole && known is not null)
        {
            Remove(known, until: place);
        }
        else if (scope == EditScope.Untold || known is not null)
        {
            _keys[name] = new Entry(name, calls.SlotOf(change.Key), known?.Since ?? place, place, change.DeadlineMs) { Holder = partition };
        }
    }

    /// <summary>Notes that a partition has deleted all its keys.</summary>
    public void AddFlush(HistoryPlace flush) => Array.ForEach(HeldBy(flush.Partition), key => Remove(key, until: flush));

    /// <summary>Notes a marker in the history of a partition.</summary>
    public void AddMarker(int partition, SlotMove move)
    {
        foreach (Entry key in _keys.Values.Where(key => move.Slots.Contains(key.Slot)))
        {
            key.Holder = move.Target.Value == partition ? partition : InTransit;
        }
    }

    /// <summary>Removes the keys of a partition that was read to its end, and returns them in order for the caller to write.</summary>
    public IReadOnlyList<(byte[] Key, HistoryPlace Last, ulong DeadlineMs)> Take(int partition)
    {
        Entry[] keys = HeldBy(partition);
        Array.ForEach(keys, key => Remove(key, until: key.Last));
        return Array.ConvertAll(keys, static key => (Encoding.Latin1.GetBytes(key.Name), key.Last, key.DeadlineMs));
    }

    /// <summary>Notes that the keys of a partition were copied at its end.</summary>
    public void AddWhole(HistoryPlace end, SlotSet slots) =>
        Array.ForEach([.. _keys.Values.Where(key => slots.Contains(key.Slot))], key => Remove(key, until: end));

    /// <summary>Whether no key at a stop has content that the changes lack, and that changed again before it could be read.</summary>
    public bool AreKnownAt(IReadOnlyList<ulong> stop) => !_gaps.Exists(gap => gap.From.IsIn(stop) && !gap.Until.IsIn(stop));

    private Entry[] HeldBy(int partition) => [.. _keys.Values.Where(key => key.Holder == partition)];

    private void Remove(Entry key, HistoryPlace until)
    {
        _keys.Remove(key.Name);
        _gaps.Add((key.Since, until));
    }

    private sealed record Entry(string Name, Slot Slot, HistoryPlace Since, HistoryPlace Last, ulong DeadlineMs)
    {
        public int Holder { get; set; }
    }
}
