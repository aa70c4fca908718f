using System.Text.Json.Serialization;
using Holdfast.Api;

namespace Holdfast.Transfer.Inventory;

/// <summary>
/// Everything that a cluster holds. A copy carries each item, or names it in its <see cref="Losses"/>. Export files and
/// <c>--accept-loss</c> use these names in lowercase.
/// </summary>
[JsonConverter(typeof(KebabCase<InventoryItem>))]
internal enum InventoryItem
{
    /// <summary>The keys of every type and database.</summary>
    Keys,

    /// <summary>The expiry times of keys and hash fields.</summary>
    Deadlines,

    /// <summary>The highest revision, above which the copy must continue so that fencing tokens only grow.</summary>
    Revision,

    /// <summary>Function libraries.</summary>
    Functions,

    /// <summary>The definitions of search indexes, with their aliases.</summary>
    Indexes,

    /// <summary>etcd keyspaces, with their leases and revisions.</summary>
    Etcd,

    /// <summary>The settings that the cluster stores for all nodes.</summary>
    Settings,

    /// <summary>Users. Only a restore copies them, and only on request, so other copies just mention them.</summary>
    Users,

    /// <summary>Not data, but the guarantee that readers never see a part of a transaction. Only a mirror owes it.</summary>
    Transactions,
}

/// <summary>The names of the <see cref="InventoryItem"/> values.</summary>
internal static class InventoryItems
{
    /// <summary>The kinds of loss.</summary>
    public static IReadOnlyList<InventoryItem> Losable { get; } = Enum.GetValues<InventoryItem>();

    /// <summary>The kinds of data.</summary>
    public static IReadOnlyList<InventoryItem> All { get; } = [.. Losable.Except([InventoryItem.Transactions])];

    public static string Name(this InventoryItem item) => item.ToString().ToLowerInvariant();

    /// <summary>The names, separated by commas.</summary>
    public static string Format(IEnumerable<InventoryItem> items) => string.Join(',', items.Select(Name));

    /// <summary>Parses names that are separated by commas; null if one is unknown.</summary>
    public static InventoryItem[]? Parse(string text)
    {
        string[] names = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        InventoryItem[] items = [.. Losable.Where(item => names.Contains(item.Name()))];
        return items.Length == names.Distinct().Count() ? items : null;
    }

    /// <summary>The item that is lost if a write command is skipped. The name is in capitals.</summary>
    public static InventoryItem OfCommand(string name) => name.TrimStart('_') switch
    {
        "FUNCTION" => InventoryItem.Functions,
        "FT.SUGADD" or "FT.SUGDEL" => InventoryItem.Keys,
        ['F', 'T', '.', ..] => InventoryItem.Indexes,
        "HEXPIRE" or "HPEXPIRE" or "HEXPIREAT" or "HPEXPIREAT" or "HPERSIST" => InventoryItem.Deadlines,
        _ => InventoryItem.Keys,
    };
}
