using Holdfast.Primitives;
using Holdfast.Storage;

namespace Holdfast.Runtime.Durability.Startup;

/// <summary>Which record of the log each entry of a group is to be taken from. Other records may hold entries that were overwritten, or the same ones again.</summary>
internal sealed class EntryPlaces
{
    private readonly List<(LogIndex First, RecordPlace Place)> _runs = [];

    /// <summary>The records in the log's order. Each gives the entries from its first to just before the next one's.</summary>
    public IReadOnlyList<(LogIndex First, RecordPlace Place)> Runs => _runs;

    /// <summary>Notes the place of the entry after the last.</summary>
    public void Add(LogIndex index, RecordPlace place)
    {
        if (_runs.Count == 0 || _runs[^1].Place != place)
        {
            _runs.Add((index, place));
        }
    }

    /// <summary>Forgets the entries from an index on.</summary>
    public void Truncate(LogIndex from)
    {
        while (_runs.Count > 0 && _runs[^1].First >= from)
        {
            _runs.RemoveAt(_runs.Count - 1);
        }
    }
}
