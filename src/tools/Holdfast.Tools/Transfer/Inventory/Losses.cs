namespace Holdfast.Transfer.Inventory;

/// <summary>The data that a copy left out, and the items that the operator has accepted to lose. Thread-safe.</summary>
internal sealed class Losses(params IReadOnlyCollection<InventoryItem> accepted)
{
    private const int MaxNamedPerItem = 20;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<InventoryItem, List<string>> _lost = [];

    public IReadOnlyCollection<InventoryItem> Accepted => accepted;

    /// <summary>Names the losses that were not accepted, and the flag that accepts them; null if there are none.</summary>
    public string? Refusal => Select(isAccepted: false) is [_, ..] lost
        ? $"{Describe(lost)}. To accept this loss, add --accept-loss {InventoryItems.Format(lost.Select(static loss => loss.Item))}"
        : null;

    /// <summary>Names the losses that were not accepted; null if there are none.</summary>
    public string? Summary => Select(isAccepted: false) is [_, ..] lost ? Describe(lost) : null;

    /// <summary>Names the losses that were accepted; null if there are none.</summary>
    public string? AcceptedSummary => Select(isAccepted: true) is [_, ..] lost ? Describe(lost) : null;

    public bool Accepts(InventoryItem item) => accepted.Contains(item);

    /// <param name="item">The kind of loss.</param>
    /// <param name="what">What was left out and why, such as "the library shop: CSV has only keys".</param>
    public void Add(InventoryItem item, string what)
    {
        lock (_lock)
        {
            List<string> named = _lost[item] = _lost.GetValueOrDefault(item) ?? [];
            if (named.Count <= MaxNamedPerItem && !named.Contains(what))
            {
                named.Add(named.Count == MaxNamedPerItem ? $"more {item.Name()} are not listed" : what);
            }
        }
    }

    private static string Describe(List<(InventoryItem Item, string Text)> lost) =>
        string.Join("; ", lost.Select(static loss => loss.Text));

    private List<(InventoryItem Item, string Text)> Select(bool isAccepted)
    {
        lock (_lock)
        {
            return
            [
                .. _lost.Where(loss => Accepts(loss.Key) == isAccepted)
                    .Select(static loss => (loss.Key, string.Join("; ", loss.Value.Select(static what => what.TrimEnd('.'))))),
            ];
        }
    }
}
