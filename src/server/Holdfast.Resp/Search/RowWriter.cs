using Holdfast.Resp.Protocol;
using Holdfast.Search.Aggregation;

namespace Holdfast.Resp.Search;

/// <summary>Encodes rows of an aggregation.</summary>
internal static class RowWriter
{
    public static void Write(RespWriter writer, bool isResp3, AggregateResult result, int start, int end)
    {
        var list = new ResultList(writer, isResp3, partsPerRow: 1);
        list.Begin(result.Total, end - start);
        for (int i = start; i < end; i++)
        {
            list.BeginRow();
            WriteRow(list.Part("extra_attributes"u8), result.RowAt(i));
            list.EndRow();
        }

        list.End(result.Total);
    }

    /// <summary>Writes names and values as a map.</summary>
    public static void WriteRow(RespWriter writer, Cell[] pairs)
    {
        writer.Map(pairs.Length / 2);
        WriteCells(writer, pairs);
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
