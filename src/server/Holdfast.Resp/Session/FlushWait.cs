using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;

namespace Holdfast.Resp;

/// <summary>Completes when the backups allow a flush to be sent. It is cancelled if the node stops.</summary>
/// <param name="databases">The databases that it empties, in ascending order.</param>
/// <param name="partition">On the cluster port, one of the partitions that this node flushes; otherwise null.</param>
public delegate Task FlushGate(IReadOnlyList<int> databases, int? partition);

/// <summary>Delays one connection's FLUSHALL, FLUSHDB, or EXEC with a flush, until its restore point is safe (docs/adr/0054).</summary>
internal sealed class FlushWait(RespSession session)
{
    private bool _isReleased;

    /// <summary>Whether the connection waits. Its output is notified when that ends.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>One bit for each database that a command flushes.</summary>
    public static int DatabasesOf(CommandSpec spec, int database) =>
        spec.Handler == KeyCommands.FlushAll ? (1 << KeyDatabase.Count) - 1 : spec.Handler == KeyCommands.FlushDatabase ? 1 << database : 0;

    /// <summary>Whether a flush has to wait. Otherwise it must be executed now.</summary>
    public bool Begins(FlushGate gate, int databases)
    {
        if (IsWaiting || _isReleased)
        {
            _isReleased = false;
            return IsWaiting;
        }

        // Several nodes may flush a partition. One that this node leads distinguishes its request from theirs.
        int first = FirstCovered(Operation.Count) ?? FirstCovered(Operation.Flush) ?? -1;
        int[] numbers = [.. Enumerable.Range(0, KeyDatabase.Count).Where(database => (databases & (1 << database)) != 0)];
        Task release = first < 0 ? Task.CompletedTask : gate(numbers, session.IsCluster ? first : null);
        if (release.IsCompleted)
        {
            return false;
        }

        IsWaiting = true;
        _ = release.ContinueWith(
            _ => session.Context.Output.Post(End), CancellationToken.None,
            TaskContinuationOptions.NotOnCanceled | TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return true;
    }

    private int? FirstCovered(Operation operation) =>
        session.Server.Gate.Layout is { } layout && session.Router.CoverageOf(operation, layout).Owners is [var owner, ..]
            ? (int)owner.Value
            : null;

    private void End()
    {
        (IsWaiting, _isReleased) = (false, true);
        if (!session.Context.IsDisposed)
        {
            session.Context.Output.Changed();
        }
    }
}
