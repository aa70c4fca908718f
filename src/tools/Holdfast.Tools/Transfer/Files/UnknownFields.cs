using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Transfer.Files;

/// <summary>The members of an imported file that say nothing about a record, counted by name. Not thread-safe.</summary>
internal sealed class UnknownFields
{
    private const int MaxNames = 20;

    private readonly Dictionary<string, long> _counts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, InventoryItem> _lost = new(StringComparer.Ordinal);
    private long _others;

    public bool IsEmpty => _counts.Count == 0;

    public IEnumerable<string> Names => _counts.Keys;

    /// <summary>Adds the names that stand for lost data.</summary>
    public void ReportTo(Losses losses)
    {
        foreach ((string name, InventoryItem item) in _lost)
        {
            losses.Add(item, $"skipped {PlainText.Quoted(name)}");
        }
    }

    /// <param name="name">The field, command or type.</param>
    /// <param name="lost">The item that is incomplete without it; null if it holds no data.</param>
    public void Add(string name, InventoryItem? lost = null)
    {
        if (lost is { } item && (_lost.Count < MaxNames || !_lost.ContainsValue(item)))
        {
            _lost[name] = item;
        }

        if (_counts.Count < MaxNames || _counts.ContainsKey(name))
        {
            _counts[name] = _counts.GetValueOrDefault(name) + 1;
        }
        else
        {
            _others++;
        }
    }

    /// <summary>The names, each with its count.</summary>
    public override string ToString()
    {
        IEnumerable<string> names = _counts.Select(name => $"{PlainText.Quoted(name.Key)} ({name.Value}×)");
        return string.Join(", ", _others == 0 ? names : names.Append($"others ({_others}×)"));
    }
}
