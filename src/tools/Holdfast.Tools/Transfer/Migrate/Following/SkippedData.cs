using System.Text;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>Turns the omissions in a follower's record into losses.</summary>
internal static class SkippedData
{
    public static void AddTo(Losses losses, Migration record)
    {
        var missing = new MissingKeys();
        missing.Load(record.Missing);
        foreach (string key in missing.All.Select(SkipReport.Describe).Concat(record.Unstorable?.Split('\n') ?? []))
        {
            losses.Add(InventoryItem.Keys, $"skipped {key}");
        }

        if (record.HasMoreMissing)
        {
            losses.Add(InventoryItem.Keys, "more keys were skipped than the migration can record");
        }

        foreach (string name in record.SkipReport?.Split(' ') ?? [])
        {
            losses.Add(
                InventoryItems.OfCommand(name),
                $"skipped {PlainText.Of(Encoding.UTF8.GetBytes(name))} (see the output of 'migrate follow')");
        }
    }
}
