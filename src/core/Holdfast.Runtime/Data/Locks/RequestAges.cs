using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Locks;

/// <summary>
/// The one order among all requests that hold locks or wait for them: the older goes first. A request keeps its age when it is retried, so
/// it conflicts only until the older ones have ended.
/// </summary>
internal sealed class RequestAges(ClusterClock clock, NodeId self, int engine)
{
    private const ulong WokenMs = 1;
    private const int CounterBits = 28;
    private const ulong CounterMask = (1UL << CounterBits) - 1;

    private readonly ulong _origin = ((ulong)self.Value << 32) | ((ulong)engine << CounterBits);
    private ulong _last;

    /// <summary>The age of a request that has not had to wait yet.</summary>
    public static TransactionAge Youngest => OfArrival(ulong.MaxValue);

    /// <summary>Ages are unique across nodes and engines, because two transactions of equal age would wait for each other.</summary>
    /// <remarks>
    /// The clock reads zero until the time is known, and in a commit zero stands for no age. In 0.4.0, even ties mark large requests.
    /// </remarks>
    public TransactionAge Next() => new(Math.Max(WokenMs + 1, clock.UnixMs), _origin | (((++_last << 1) | 1) & CounterMask));

    /// <summary>The transaction of a client that a push has woken is older than all others, because those may be waiting for it.</summary>
    public TransactionAge NextOfWoken() => Next() with { Ms = WokenMs };

    public static bool IsOfWoken(TransactionAge age) => age.Ms == WokenMs;

    /// <summary>The age of a request that holds no locks, from the time when it first has to wait.</summary>
    public static TransactionAge OfArrival(ulong unixMs) => new(unixMs, ulong.MaxValue);

    public static TransactionAge? Older(TransactionAge? one, TransactionAge? other) => one is null || other < one ? other : one;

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
