using Holdfast.Resp.Protocol;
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

        return Compute(bytes, () =>
        {
            var list = new ResultList(Writer, IsResp3, partsPerRow: 1);
            list.Begin(result.Total, end - start);
            for (int i = start; i < end; i++)
            {
                Cell[] pairs = result.RowAt(i);
                list.BeginRow();
                list.Part("extra_attributes"u8).Map(pairs.Length / 2);
                WriteCells(Writer, pairs);
                list.EndRow();
            }

            list.End(result.Total);
        });
    }

    private static void WriteCells(RespWriter writer, Cell[] cells)
    {
        foreach (Cell cell in cells)
        {
            if (cell.Kind == CellKind.List)
            {
                writer.Array(cell.Items.Length);
                WriteCells(writer, cell.Items);
            }
            else if (cell.Kind == CellKind.Null)
            {
                writer.Null();
            }
            else
            {
                writer.Bulk(cell.Text);
            }
        }
    }
}
