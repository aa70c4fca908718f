using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Listings;

/// <summary>
/// The partitions that a command on all keys covers. On the cluster port each node covers only some, and the client combines the results.
/// </summary>
/// <param name="layout">The owners of the slots.</param>
/// <param name="routes">The leaders, on the cluster port. Null if the command covers all partitions.</param>
/// <param name="operation">What the command does with the keys.</param>
internal readonly struct Coverage(SlotLayout layout, IRouteMap? routes, Operation operation)
{
    /// <summary>The covered partitions that own slots, in order.</summary>
    public IReadOnlyList<PartitionId> Owners => routes is null ? layout.Owners : [.. layout.Owners.Where(Includes)];

    /// <summary>
    /// Whether it covers a partition. While leaders or slots move, a scan or a flush may reach a key from two nodes but must not miss it.
    /// A flush also covers partitions without a leader: otherwise every node would skip them.
    /// </summary>
    public bool Includes(PartitionId partition) => routes is null || operation switch
    {
        Operation.Scan or Operation.List => routes.HasLedLately(partition),
        Operation.Flush => (routes.LeaderOf(partition) ?? routes.Self) == routes.Self || routes.HasJustLed(partition),
        _ => routes.LeaderOf(partition) == routes.Self,
    };

    /// <summary>The position of the first covered slot, from this one on; null if there is none.</summary>
    public long? FirstPositionFrom(int slot)
    {
        while (slot < Slot.Count)
        {
            var first = new Slot((ushort)slot);
            PartitionId owner = layout.PartitionOf(first);
            if (Includes(owner))
            {
                return (long)ScanCursor.AtSlot(first).Value;
            }

            slot = layout.RunOf(first).Last.Value + 1;
        }

        return null;
    }
}
