using Holdfast.Oracle.Protocol;
using Holdfast.Oracle.Workload;

namespace Holdfast.Oracle.Recording;

internal enum Outcome
{
    /// <summary>The request takes effect at any time after it was sent, or never.</summary>
    Unknown,

    NotApplied,

    /// <summary>The request took effect before its reply arrived, and Redis must give the same reply.</summary>
    Completed,
}

/// <summary>A request that was sent, and its result. Times are timestamps of one monotonic clock.</summary>
/// <param name="Client">The number of the connection.</param>
/// <param name="Node">The node that it is connected to.</param>
/// <param name="Request">The request.</param>
/// <param name="Sent">A time before the request was sent.</param>
/// <param name="Received">A time after the reply arrived, or the connection broke.</param>
/// <param name="Reply">Null if the connection broke.</param>
/// <param name="Outcome">What the reply says about the request's effect.</param>
internal sealed record Operation(int Client, int Node, Request Request, long Sent, long Received, Reply? Reply, Outcome Outcome);
