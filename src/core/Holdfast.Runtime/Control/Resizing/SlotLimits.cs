using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Resizing;

/// <summary>The sizes up to which a slot moves. They depend on the smallest node's budget for data in flight.</summary>
/// <param name="DefaultBytes">Without the operator's acceptance.</param>
/// <param name="MovableBytes">The most that the operator can accept.</param>
/// <param name="MaxBytes">In the map's resize.</param>
internal readonly record struct SlotLimits(long DefaultBytes, long MovableBytes, long MaxBytes)
{
    private const long MaxDefaultBytes = 32 << 20;

    /// <summary>A node holds a parcel several times, and an ordinary one should leave the budget to the clients.</summary>
    private const int DefaultBudgetDivisor = 16;

    public static SlotLimits Of(ClusterMap map)
    {
        var smallest = new BufferBudget(map.Nodes
            .Where(static node => node.Standing != NodeStanding.Left && node.BufferBudgetBytes > 0)
            .Select(static node => node.BufferBudgetBytes)
            .Append(BufferBudget.AmpleBytes)
            .Min());
        long defaultBytes = Math.Min(MaxDefaultBytes, smallest.Bytes / DefaultBudgetDivisor);
        long movableBytes = Math.Min(Parcel.MaxRecordBytes, smallest.MaxParcelBytes);
        long maxBytes = map.Resize is { MaxSlotBytes: > 0 } resize ? Math.Min(resize.MaxSlotBytes, movableBytes) : defaultBytes;
        return new SlotLimits(defaultBytes, movableBytes, maxBytes);
    }
}
