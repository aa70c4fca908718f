using Holdfast.Search;
using Holdfast.Search.Aggregation;

namespace Holdfast.Resp.Search;

/// <c>FT.AGGREGATE</c>.
internal sealed class AggregateCommand(RespSession session, byte[][] arguments) : RowCommand(session, arguments)
{
    /// <inheritdoc/>
    protected override IEnumerable<Wait> Run()
    {
        IndexDefinition definition = OpenIndex();
        yield return Begin(definition, out HitMerge? merge, out (int? Rows, int IdleMs) cursor);
        List<HitPage> pages = [];
        yield return merge is null
            ? SendToAll(Request with { Result = IndexResult.AnyHits, Take = int.MaxValue }, page => pages.Add(new HitPage(page)))
            : new Wait(Complete(merge));

        AggregateResult? result = null;
        yield return Aggregate(run => result = RunPipeline(run));
        yield return cursor.Rows is { } rows
            ? new Wait(OpenCursor(result!, rows, cursor.IdleMs))
            : WriteRows(result!, 0, result!.Count);

        AggregateResult RunPipeline(AggregateRun run)
        {
            var query = new AggregateQuery(definition, Query);
            return merge is null ? query.Run(pages, run) : query.Run(merge, run);
        }
    }

    private Wait Begin(IndexDefinition definition, out HitMerge? merge, out (int? Rows, int IdleMs) cursor)
    {
        var query = new AggregateQuery(definition, Query);
        (merge, cursor) = (query.IsMerged ? new HitMerge(query.Search, SlotCounts) : null, (query.CursorRows, query.IdleMs));
        Request = Request with { AddsAllFields = query.NeedsAllFields };
        return Prepare(query.Search, query.NeedsStatistics);
    }

    private IEnumerable<Wait> OpenCursor(AggregateResult result, int rows, int idleMs)
    {
        Writer.Array(2);
        yield return WriteRows(result, 0, Math.Min(rows, result.Count));
        var cursor = new ResultCursor(UserName, Catalog.Entries[Request.Index], result, Position: rows, PageRows: rows, idleMs);
        Writer.Integer(rows <= result.Count ? Session.Server.Cursors.Open(cursor) : 0);
    }
}
