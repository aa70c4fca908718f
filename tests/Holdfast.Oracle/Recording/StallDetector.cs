using System.Diagnostics;

namespace Holdfast.Oracle.Recording;

/// <summary>
/// Finds the rounds in which the cluster may have treated a node as failed. A node that stalls for 300 ms can lose its leaderships, and
/// after 500 ms publishers stop waiting for it. The guarantees for messages are then weaker, so a slow machine can only relax a check.
/// </summary>
internal sealed class StallDetector
{
    private static readonly TimeSpan Stall = TimeSpan.FromMilliseconds(250);

    private long _lastReply;

    /// <summary>Whether the last round had a slow or failed request, or a pause in which a stall would have gone unnoticed.</summary>
    public bool HasStalled { get; private set; } = true;

    /// <summary>Records a round, and returns whether both it and the round before it were free of stalls.</summary>
    public bool Record(Operation[] operations)
    {
        bool hadStalled = HasStalled;
        HasStalled = false;
        foreach (Operation operation in operations.OrderBy(operation => operation.Sent))
        {
            long since = Math.Min(_lastReply, operation.Sent);
            HasStalled |= operation.Outcome != Outcome.Completed || Stopwatch.GetElapsedTime(since, operation.Received) > Stall;
            _lastReply = Math.Max(_lastReply, operation.Received);
        }

        return !hadStalled && !HasStalled;
    }
}
