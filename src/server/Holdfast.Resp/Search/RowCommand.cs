using Holdfast.Search;
using Holdfast.Search.Aggregation;

namespace Holdfast.Resp.Search;

/// <summary>A command that returns rows of an aggregation.</summary>
internal abstract class RowCommand(RespSession session, byte[][] arguments) : QueryCommand(session, arguments)
{
    private const long MaxWork = 500_000_000;
    private const long MaxInlineWork = 100_000;
    private const long MaxInlineInputBytes = 128 << 10;

    private readonly ulong _seed = (ulong)session.Server.Clock.UnixTimeMicroseconds;

    protected string UserName { get; } = session.Login.User.Name;

    /// <summary>Runs a pipeline. If it turns out to be too much for the event loop, it runs again on another thread.</summary>
    protected Wait Aggregate(Action<AggregateRun> pipeline) => GatheredBytes <= MaxInlineInputBytes && TryRunInline(pipeline)
        ? Wait.ForReplies
        : Compute(long.MaxValue, () => pipeline(new AggregateRun(MaxWork, Reserve, _seed, CheckProgress)));

    protected Wait WriteRows(AggregateResult result, int start, int end) =>
        Encode(result.BytesBetween(start, end), () => RowWriter.Write(Writer, IsResp3, result, start, end));

    /// <summary>Writes a reply with so many bytes of rows.</summary>
    protected Wait Encode(long rowBytes, Action write)
    {
        // RESP's framing about doubles short values.
        long bytes = 2 * rowBytes;
        if (bytes > Session.Server.Budget.Replies.UncountedBytes)
        {
            Reserve(bytes);
        }

        return Compute(bytes, write);
    }

    // Strings and groups can multiply, so the input's size doesn't bound the work.
    private bool TryRunInline(Action<AggregateRun> pipeline)
    {
        var run = new AggregateRun(MaxInlineWork, Reserve, _seed, CheckProgress);
        try
        {
            pipeline(run);
            return true;
        }
        catch (SearchException) when (run.IsOutOfWork)
        {
            return false;
        }
    }
}
