using System.Runtime.InteropServices;
using Holdfast.Resp.Protocol;
using Holdfast.Search;

namespace Holdfast.Resp.Search;

/// <summary><c>FT.SEARCH</c>.</summary>
internal sealed class SearchCommand(RespSession session, byte[][] arguments) : QueryCommand(session, arguments)
{
    private readonly List<(ArraySegment<byte> Name, ArraySegment<byte> Value)> _fields = [];

    /// <inheritdoc/>
    protected override IEnumerable<Wait> Run()
    {
        yield return Begin(out HitMerge merge);
        yield return new Wait(Complete(merge));
        yield return Compute(GatheredBytes, () => WriteHits(merge.Shape, merge.Total, merge.Hits!));
    }

    private Wait Begin(out HitMerge merge)
    {
        var query = new SearchQuery(OpenIndex(), Query);
        merge = new HitMerge(query, SlotCounts);
        return Prepare(query, query.NeedsStatistics);
    }

    private void WriteHits(ResultShape shape, long total, List<Hit> hits)
    {
        int payloads = shape.ShowsPayloads ? 1 : 0;
        int parts = 1 + (shape.ShowsScores ? 1 : 0) + payloads + (shape.ShowsSortKeys ? 1 : 0) + (shape.HasContent ? 1 : 0);
        var results = new ResultList(Writer, IsResp3, parts);
        results.Begin(total, hits.Count);
        foreach (Hit hit in hits)
        {
            hit.ReadFields(_fields);
            results.BeginRow();
            results.Part("id"u8).Bulk(hit.Key);
            if (shape.ShowsScores)
            {
                results.Part("score"u8).Double(hit.Score);
            }

            if (shape.ShowsPayloads)
            {
                WriteOrNull(results.Part("payload"u8), _fields[0].Value);
            }

            if (shape.ShowsSortKeys)
            {
                WriteOrNull(results.Part("sortkey"u8), hit.SortText ?? default(ArraySegment<byte>));
            }

            if (shape.HasContent)
            {
                WriteFields(results.Part("extra_attributes"u8), CollectionsMarshal.AsSpan(_fields)[payloads..]);
            }

            results.EndRow();
        }

        results.End(total);
    }

    private static void WriteOrNull(RespWriter writer, ArraySegment<byte> text)
    {
        if (text.Array is null)
        {
            writer.Null();
        }
        else
        {
            writer.Bulk(text);
        }
    }

    private static void WriteFields(RespWriter writer, ReadOnlySpan<(ArraySegment<byte> Name, ArraySegment<byte> Value)> fields)
    {
        writer.Map(fields.Length);
        foreach ((ArraySegment<byte> name, ArraySegment<byte> value) in fields)
        {
            writer.Bulk(name);
            WriteOrNull(writer, value);
        }
    }
}
