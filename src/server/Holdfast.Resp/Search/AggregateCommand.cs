using Holdfast.Search;
using Holdfast.Search.Aggregation;

namespace Holdfast.Resp.Search;

/// <c>FT.AGGREGATE</c>.
internal sealed class AggregateCommand(RespSession session, byte[][] arguments) : RowCommand(session, arguments)
{
    private const long MaxWork = 500_000_000;
    private const long MaxInlineWork = 100_000;
    private const long MaxInlineInputBytes = 128 << 10;

    private readonly ulong _seed = (ulong)session.Server.Clock.UnixTimeMicroseconds;

    /// <inheritdoc/>
    protected override IEnumerable<Wait> Run()
    {
        IndexDefinition definition = OpenIndex();
        yield return Begin(definition, out HitMerge? merge, out (int? Rows, int IdleMs) cursor);
        List<HitPage> pages = [];
        yield return merge is null
            ? SendToAll(Request with { Result = IndexResult.AnyHits, Take = int.MaxValue }, page => pages.Add(new HitPage(page)))
            : new Wait(Complete(merge));

        AggregateResult? result = TryRunInline(RunPipeline);
        if (result is null)
        {
            yield return Compute(long.MaxValue, () => result = RunPipeline(new AggregateRun(MaxWork, Reserve, _seed, CheckProgress)));
        }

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

    // Strings and groups can multiply, so the input's size doesn't bound the work. Null if it is too much for the event loop.
    private AggregateResult? TryRunInline(Func<AggregateRun, AggregateResult> pipeline)
    {
        var run = new AggregateRun(MaxInlineWork, Reserve, _seed, CheckProgress);
        try
        {
            return GatheredBytes <= MaxInlineInputBytes ? pipeline(run) : null;
        }
        catch (SearchException) when (run.IsOutOfWork)
        {
            return null;
        }
    }

    private IEnumerable<Wait> OpenCursor(AggregateResult result, int rows, int idleMs)
    {
        Writer.Array(2);
        yield return WriteRows(result, 0, Math.Min(rows, result.Count));
        var cursor = new ResultCursor(UserName, Catalog.Entries[Request.Index], result, Position: rows, PageRows: rows, idleMs);
        Writer.Integer(rows <= result.Count ? Session.Server.Cursors.Open(cursor) : 0);
    }
}
