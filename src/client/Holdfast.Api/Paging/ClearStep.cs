using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>One request of a deletion by prefix (<see cref="Operation.Clear"/>).</summary>
/// <param name="Start">The key at which it starts.</param>
/// <param name="Bound">Keys with a later revision stay. In a partition's first step it is none, which stands for the present.</param>
/// <param name="Slots">The slots that it is limited to; null for all of the partition.</param>
/// <param name="IsRetry">Whether it follows <see cref="FaultCode.Moved"/>, so that the deletion has waited for the backups already.</param>
public sealed record ClearStep(byte[] Start, Revision Bound, SlotRange? Slots, bool IsRetry)
{
    private const int FirstSlotShift = 32;
    private const int SlotCountShift = 46;
    private const long RetryBit = 1L << 61;

    /// <summary>Stands for the present too, for slots without a bound that arrive after a partition's first step.</summary>
    public static Revision LateBound => new(ulong.MaxValue);

    /// <summary>The bits of <see cref="Request.Argument"/> above the limit of keys. They are zero until slots have moved.</summary>
    public long Options => (IsRetry ? RetryBit : 0)
        | (Slots is { } slots ? ((long)slots.First.Value << FirstSlotShift) | ((long)slots.Count << SlotCountShift) : 0);

    /// <summary>Decodes <see cref="IsRetry"/>.</summary>
    public static bool IsRetryOf(in Request step) => (OptionsOf(step) & RetryBit) != 0;

    /// <summary>Decodes <see cref="Slots"/>.</summary>
    public static SlotRange? SlotsOf(in Request step)
    {
        long options = OptionsOf(step) & (RetryBit - 1);
        (int first, int count) = ((int)(options >> FirstSlotShift) & (Slot.Count - 1), (int)(options >> SlotCountShift));
        return count > 0 ? SlotRange.Of(first, Math.Min(count, Slot.Count - first)) : null;
    }

    // A partition that has taken part in a move has the feature level that they need.
    private static long OptionsOf(in Request step) => step is { SlotVersion: > 0, Argument: > 0 } ? step.Argument : 0;
}
