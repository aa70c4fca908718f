using Holdfast.Oracle.Recording;
using Holdfast.Oracle.Workload;

namespace Holdfast.Oracle.Checking;

/// <summary>An operation that the search can place in the serial order. Sets of steps are masks of their bits.</summary>
internal sealed class Step
{
    private Step(int index, Operation operation, UInt128 bit, UInt128 keys, bool isRequired)
    {
        (Index, Operation, Bit, Keys, IsRequired) = (index, operation, bit, keys, isRequired);
        IsRead = Request.IsRead || (operation.Reply is { IsNull: true } && (Request.IsBlocking || Request.IsTransaction));
    }

    /// <summary>The operation's index in the history.</summary>
    public int Index { get; }

    public Operation Operation { get; }

    public Request Request => Operation.Request;

    public UInt128 Bit { get; }

    /// <summary>The mask of its keys in <see cref="KeyValues"/>.</summary>
    public UInt128 Keys { get; }

    /// <summary>Whether it is known to have taken effect, from its reply or from a message.</summary>
    public bool IsRequired { get; }

    /// <summary>Whether it changes nothing wherever its reply fits, like an aborted transaction or a pop that timed out.</summary>
    public bool IsRead { get; }

    /// <summary>The steps that must come before it.</summary>
    public UInt128 Predecessors { get; private set; }

    /// <summary>The steps that may come before it, and whose order relative to it can matter.</summary>
    public UInt128 Conflicts { get; private set; }

    /// <summary>For a transaction, its WATCH.</summary>
    public Step? Watch { get; private set; }

    /// <summary>The steps of a history, in the order in which they most likely took effect: that of their replies.</summary>
    public static Step[] Of(History history, RequiredOrder order, Deliveries deliveries, ReferenceRedis redis)
    {
        Step[] steps =
        [
            .. history.Operations.Index()
                .Where(at => at.Item.Outcome == Outcome.Completed || (at.Item.Outcome == Outcome.Unknown && HasEffect(at.Item.Request)))
                .OrderBy(at => at.Item.Outcome == Outcome.Completed ? at.Item.Received : long.MaxValue)
                .Select((at, position) => new Step(
                    at.Index,
                    at.Item,
                    position < 128 ? UInt128.One << position : throw new InvalidOperationException("the history is too long"),
                    redis.MaskOf(at.Item.Request.Keys),
                    at.Item.Outcome == Outcome.Completed || deliveries.HasMessageOf(at.Index))),
        ];
        foreach (Step step in steps)
        {
            step.Watch = Array.Find(steps, other => other.Request == step.Request.Watch);
        }

        foreach (Step step in steps)
        {
            foreach (Step other in steps.Where(other => other != step))
            {
                if (order.Precedes(history, other.Index, step.Index))
                {
                    step.Predecessors |= other.Bit;
                }
                else if (step.ConflictsWith(other) && !order.Precedes(history, step.Index, other.Index))
                {
                    step.Conflicts |= other.Bit;
                }
            }
        }

        return steps;
    }

    private static bool HasEffect(Request request) => !request.IsRead || request.Tags.Length > 0;

    private bool ConflictsWith(Step other) =>
        !(IsRead && other.IsRead) && ((Keys | (Watch?.Keys ?? 0)) & (other.Keys | (other.Watch?.Keys ?? 0))) != 0;
}
