using Holdfast.Api;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Writes;

/// <summary>
/// What a derived write needs when memory or the disk is full. Scripts and commands across partitions are committed as puts and edits,
/// which don't show that the client only removed or moved data. The node that derives them therefore states the need of the original
/// commands in <see cref="Request.Argument"/>. A claim is not logged.
/// </summary>
/// <param name="Argument">
/// Zero for no claim, -1 for <see cref="WriteNeed.Nothing"/>, -2 for <see cref="WriteNeed.NoValue"/>, or 1 + <see cref="ReserveBytes"/>.
/// </param>
internal readonly record struct MemoryClaim(long Argument)
{
    /// <summary>The need of the original commands.</summary>
    public WriteNeed Need => Argument switch
    {
        -1 => WriteNeed.Nothing,
        -2 => WriteNeed.NoValue,
        _ => WriteNeed.Value,
    };

    /// <summary>The net growth of a write that may use the memory reserve; null if it may not.</summary>
    public long? ReserveBytes => Argument > 0 ? Argument - 1 : null;

    /// <summary>The claim for commands with this need.</summary>
    public static MemoryClaim For(WriteNeed need) => new(need switch
    {
        WriteNeed.Nothing => -1,
        WriteNeed.NoValue => -2,
        _ => 0,
    });

    /// <summary>The claim for a write that may use the memory reserve.</summary>
    public static MemoryClaim OnReserve(long growthBytes) => new(1 + Math.Max(0, growthBytes));

    /// <summary>The claim that a request carries. Only requests that clients can't send have one.</summary>
    public static MemoryClaim Of(in Request request) =>
        request.Argument != 0
        && (request.Operation is Operation.Prepare or Operation.Decide
            || (request.Operation == Operation.Batch && BatchCheck.HasEffects(request)))
            ? new(request.Argument)
            : default;

    /// <summary>The claim for the steps of a batch across partitions.</summary>
    public static MemoryClaim ForSteps(in Request batch, bool isComputed)
    {
        if (!isComputed)
        {
            return Of(batch);
        }

        // A move adds data to the destination's nodes, which may not be the source's.
        WriteNeed need = WriteNeeds.Of(batch);
        return need != WriteNeed.Value && WriteNeeds.MovesData(batch) ? OnReserve(0) : For(need);
    }
}
