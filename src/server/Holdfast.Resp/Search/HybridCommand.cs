using Holdfast.Search;
using Holdfast.Search.Aggregation;
using Holdfast.Search.Hybrid;

namespace Holdfast.Resp.Search;

/// <summary><c>FT.HYBRID</c>. The partitions see two ordinary searches.</summary>
internal sealed class HybridCommand(RespSession session, byte[][] arguments) : RowCommand(session, arguments)
{
    private const double MicrosecondsPerMs = 1000;

    private readonly double _startMicros = session.Server.Clock.MonotonicMicros;

    /// <inheritdoc/>
    protected override IEnumerable<Wait> Run()
    {
        IndexDefinition definition = OpenIndex();
        yield return Begin(definition, out HitMerge byText, out HitMerge byVector, out IndexRequest forVectors);
        yield return new Wait(Complete(byText));
        Request = forVectors;
        yield return new Wait(Complete(byVector));

        AggregateResult? result = null;
        yield return Aggregate(run => result = Parse(definition).Run(byText.Hits!, byVector.Hits!, run));

        // A script may run again, and must then get the same reply.
        double elapsedMs = Session.IsOfScript ? 0 : (Session.Server.Clock.MonotonicMicros - _startMicros) / MicrosecondsPerMs;
        yield return Encode(result!.Bytes, () => WriteReply(result, elapsedMs));
    }

    private HybridQuery Parse(IndexDefinition definition) => new(definition, Arguments[1..], DefaultDialect);

    private Wait Begin(IndexDefinition definition, out HitMerge byText, out HitMerge byVector, out IndexRequest forVectors)
    {
        HybridQuery query = Parse(definition);
        (byText, byVector) = (new HitMerge(query.TextSearch, SlotCounts), new HitMerge(query.VectorSearch, SlotCounts));
        Request = Request with { AddsAllFields = query.NeedsAllFields };
        forVectors = Request with { Arguments = query.VectorSearch.Arguments };
        return Prepare(query.TextSearch, query.TextSearch.NeedsStatistics);
    }

    private void WriteReply(AggregateResult result, double elapsedMs)
    {
        Writer.Map(4);
        Writer.Simple("total_results"u8);
        Writer.Integer(result.Total);
        Writer.Simple("results"u8);
        Writer.Array(result.Count);
        for (int row = 0; row < result.Count; row++)
        {
            RowWriter.WriteRow(Writer, result.RowAt(row));
        }

        Writer.Simple("warnings"u8);
        Writer.Array(0);
        Writer.Simple("execution_time"u8);
        Writer.Double(elapsedMs);
    }
}
