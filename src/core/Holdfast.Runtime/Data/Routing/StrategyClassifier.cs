using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>
/// The one place that chooses how a batch runs (docs/adr/0057). Any other request on keys is direct, and a script is computed.
/// </summary>
internal static class StrategyClassifier
{
    /// <summary>The strategy of a valid batch.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="isSpread">Whether it needs several partitions, as <see cref="RequestCheck.Refuse"/> reports.</param>
    /// <param name="layout">The partitions.</param>
    /// <param name="partitionBy">What decides a key's slot.</param>
    /// <param name="takesLocks">Whether it has reached a coordinator, where even a batch that only reads takes locks.</param>
    public static RequestStrategy Classify(in Request batch, bool isSpread, SlotLayout layout, PartitionBy partitionBy, bool takesLocks)
    {
        if (!isSpread)
        {
            return RequestStrategy.Direct;
        }

        bool isRead = !takesLocks && BatchCheck.OnlyReads(batch);
        ReadOnlySpan<byte> rest = batch.Value;
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            bool needsDraft = operation.Operation switch
            {
                // Under locks, each partition can take its own share of these. So it can of a flush that a script has computed.
                Operation.Cut or Operation.Listing => isRead,
                Operation.Flush => !BatchCheck.HasEffects(batch),
                Operation.Call or Operation.Query when CallBody.KeyCountOf(operation.Value) == 1 => false,
                Operation.Call or Operation.Query or Operation.Copy or Operation.Rename =>
                    KeysPlace.Of(operation, layout, partitionBy) is null,
                _ => !operation.Operation.HasKey(),
            };
            if (needsDraft)
            {
                return RequestStrategy.Computed;
            }
        }

        return isRead ? RequestStrategy.Read : RequestStrategy.Independent;
    }
}
