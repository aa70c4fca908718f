using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// The one order among all who lock or reserve keys: the older request goes first. A request keeps its age when it is retried, so it
/// conflicts only until the older ones have ended (docs/adr/0073).
/// </summary>
internal sealed class RequestAges(ClusterClock clock, NodeId self, int engine)
{
    private const int CounterBits = 28;
    private const ulong CounterMask = (1UL << CounterBits) - 1;

    private readonly ulong _origin = ((ulong)self.Value << 32) | ((ulong)engine << CounterBits);
    private ulong _last;

    /// <summary>The age of a request that has not had to wait yet.</summary>
    public static TransactionAge Youngest => new(ulong.MaxValue, ulong.MaxValue);

    /// <summary>Ages are unique across nodes and engines, because two transactions of equal age would wait for each other.</summary>
    /// <remarks>The clock reads zero until the time is known, and in a commit zero stands for no age.</remarks>
    public TransactionAge Next(bool isLarge = false) => new(Math.Max(1, clock.UnixMs), _origin | (TieOf(++_last, isLarge) & CounterMask));

    /// <summary>An even tie marks a large request or a long script, because an age travels with every lock and reservation.</summary>
    public static ulong TieOf(ulong number, bool isLarge) => (number << 1) | (isLarge ? 0 : 1UL);

    /// <summary>Whether the request of this age is expected to hold its keys for long, and is expensive to repeat.</summary>
    public static bool IsLarge(TransactionAge age) => (age.Tie & 1) == 0;

    /// <summary>Marks an age as large. It keeps its order among other ages, and passes the reservations made under the old one.</summary>
    public static TransactionAge AsLarge(TransactionAge age) => age with { Tie = age.Tie & ~1UL };

    /// <summary>Puts a script's age into fields of its <see cref="Operation.Effects"/> that are not logged.</summary>
    public static Request Stamp(Request effects, TransactionAge age) =>
        effects with { Revision = new Revision(age.Ms), Argument = (long)age.Tie };

    /// <summary>The age of a valid step or of a script's commit; null for other requests, which are as old as their arrival.</summary>
    public static TransactionAge? Of(in Request request)
    {
        if (request.Operation.Row().IsStep)
        {
            return StepRequest.BodyOf(request).Age;
        }

        ReadOnlySpan<byte> rest = request.Operation == Operation.Batch ? request.Value : default;
        Request first;
        while (Request.TryRead(rest, out first, out int consumed) == OperationStatus.Done
            && first.Operation is Operation.Listing or Operation.Flush)
        {
            rest = rest[consumed..];
        }

        return first is { Operation: Operation.Effects, Revision.Value: > 0 } ? new(first.Revision.Value, (ulong)first.Argument) : null;
    }
}
