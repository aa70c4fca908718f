using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Search;

/// <summary>Writes the frame of a query's reply: in RESP2 the total and the parts of all rows, and in RESP3 nested maps.</summary>
internal readonly struct ResultList(RespWriter writer, bool isResp3, int partsPerRow)
{
    public void Begin(long total, int rows)
    {
        if (!isResp3)
        {
            writer.Array(1 + (rows * partsPerRow));
            writer.Integer(total);
            return;
        }

        writer.Map(5);
        Part("attributes"u8).Array(0);
        Part("format"u8).Simple("STRING"u8);
        Part("results"u8).Array(rows);
    }

    public void BeginRow()
    {
        if (isResp3)
        {
            writer.Map(partsPerRow + 1);
        }
    }

    /// <summary>The writer for the next value, which has a name in RESP3.</summary>
    public RespWriter Part(ReadOnlySpan<byte> name)
    {
        if (isResp3)
        {
            writer.Simple(name);
        }

        return writer;
    }

    public void EndRow()
    {
        if (isResp3)
        {
            Part("values"u8).Array(0);
        }
    }

    public void End(long total)
    {
        if (isResp3)
        {
            Part("total_results"u8).Integer(total);
            Part("warning"u8).Array(0);
        }
    }
}
