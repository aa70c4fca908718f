using Holdfast.Api;
using Holdfast.Resp.Commands;

namespace Holdfast.Resp;

/// <summary>Completes when the backups allow a flush to be sent. It is cancelled if the node stops.</summary>
/// <param name="database">The database; null for all.</param>
/// <param name="partition">On the cluster port, the first of the partitions that this node flushes; otherwise null.</param>
public delegate Task FlushGate(int? database, int? partition);

/// <summary>Delays one connection's FLUSHALL, FLUSHDB, or EXEC with a flush, until its restore point is safe (docs/adr/0054).</summary>
internal sealed class FlushWait(RespSession session)
{
    private bool _isReleased;

    /// <summary>Whether the connection waits. Its output is notified when that ends.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>What a command flushes, as <see cref="Operation.Flush"/> encodes it: 0 for all databases. Null if it is no flush.</summary>
    public static int? ArgumentOf(CommandSpec spec, int database) =>
        spec.Handler == KeyCommands.FlushAll ? 0 : spec.Handler == KeyCommands.FlushDatabase ? database + 1 : null;

    /// <summary>Whether a flush has to wait. Otherwise it must be executed now.</summary>
    public bool Begins(FlushGate gate, int argument)
    {
        if (IsWaiting || _isReleased)
        {
            _isReleased = false;
            return IsWaiting;
        }

        int first = session.Router.NextCovered(0, Operation.Flush);
        Task release = first < 0 ? Task.CompletedTask : gate(argument == 0 ? null : argument - 1, session.IsCluster ? first : null);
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

    private void End()
    {
        (IsWaiting, _isReleased) = (false, true);
        if (!session.Context.IsDisposed)
        {
            session.Context.Output.Changed();
        }
    }
}
