using Holdfast.Search.Aggregation;

namespace Holdfast.Resp.Search;

/// <summary>A command that returns rows of an aggregation.</summary>
internal abstract class RowCommand(RespSession session, byte[][] arguments) : QueryCommand(session, arguments)
{
    protected string UserName { get; } = session.Login.User.Name;

    protected Wait WriteRows(AggregateResult result, int start, int end)
    {
        // RESP's framing about doubles short values.
        long bytes = 2 * result.BytesBetween(start, end);
        if (bytes > Session.Server.Budget.Replies.UncountedBytes)
        {
            Reserve(bytes);
        }

        return Compute(bytes, () => RowWriter.Write(Writer, IsResp3, result, start, end));
    }
}
