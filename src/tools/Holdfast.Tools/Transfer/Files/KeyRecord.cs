using Holdfast.Api;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Transfer.Files;

/// <summary>A key with its value and expiry, as read from a file.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="TimeToLive">How long it lives from when it is put; null for ever.</param>
/// <param name="Line">The line that it stands on, from 1; zero where the file has no lines.</param>
internal readonly record struct KeyRecord(byte[] Key, byte[] Value, TimeSpan? TimeToLive, long Line)
{
    /// <summary>What the key is to hold: of a string the value is its bytes, of all else an <see cref="EditLog"/>.</summary>
    public KeyType Type { get; init; }

    /// <summary>When the key expires, in ms since the Unix epoch, if that is known in the place of its time to live; else zero.</summary>
    public long DeadlineMs { get; init; }

    /// <summary>The line's inventory record, if any. A line with nothing else has an empty <see cref="Key"/>.</summary>
    public InventoryRecord? Other { get; init; }

    /// <summary>Whether the deadlines of hash fields in the value count from the time of the import.</summary>
    public bool HasFieldTtls { get; init; }

    /// <summary>Whether the next record continues its collection. <see cref="CollectionParts.MarkAsync"/> sets it.</summary>
    public bool IsContinued { get; init; }

    /// <summary>Whether it goes on with a long collection that an earlier record began.</summary>
    public bool IsLaterPart => Type != KeyType.String && new EditReader(Value).TryRead(out EditItem first) && first.Step == EditStep.Resume;
}
