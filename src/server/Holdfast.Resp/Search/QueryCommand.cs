using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Resp.Search;

/// <summary>A command that runs a query on all partitions. Its first argument names the index.</summary>
/// <remarks>A parsed query is far larger than the text that the budget counts, so a command must not hold one while it waits.</remarks>
internal abstract class QueryCommand(RespSession session, byte[][] arguments) : IndexCommand(session, arguments)
{
    private readonly string _dialect = session.Server.SearchDialect.Value;

    // They don't depend on where the keys are. Keeping them lets a query end between two moves even if both its rounds don't fit there.
    private (IndexCatalog Catalog, TermStatistics Counts)? _statistics;

    protected int DefaultDialect => int.Parse(_dialect, CultureInfo.InvariantCulture);

    /// <summary>The query and its options. The default dialect comes first, so that the client's overrides it.</summary>
    protected byte[][] Query => _dialect == DialectSetting.Default
        ? Arguments[1..]
        : [Arguments[1], [.. "DIALECT"u8], Encoding.ASCII.GetBytes(_dialect), .. Arguments.AsSpan(2)];

    /// <summary>The request that the partitions get. <see cref="Prepare"/> completes it.</summary>
    protected IndexRequest Request { get; set; } = null!;

    protected IndexDefinition OpenIndex()
    {
        int index = Find(Arguments[0], $"{SearchException.Quote(Arguments[0])}: no such index");
        Request = new IndexRequest(IndexResult.BestHits, Catalog.Id, index);
        return Catalog.Entries[index].Definition;
    }

    /// <summary>Adds a query to the <see cref="Request"/>, and gathers what its scores depend on.</summary>
    protected Wait Prepare(SearchQuery query, bool isScored)
    {
        bool usesOwn = isScored && Layout.Owners.Count == 1 && Level >= FeatureLevels.AtomicSearches;
        Request = Request with { Arguments = query.Arguments, UsesOwnStatistics = usesOwn };
        return new Wait(AddScoreInputs(isScored && !usesOwn, query.NeedsBestScore));
    }

    /// <summary>Refuses a feature whose requests older nodes would call malformed.</summary>
    protected void RequireUpgrade(string feature)
    {
        if (Level < FeatureLevels.SearchOptions)
        {
            throw SearchException.NeedsUpgrade(feature);
        }
    }

    /// <summary>Requests pages until the merge has its hits.</summary>
    protected IEnumerable<Wait> Complete(HitMerge merge)
    {
        while (merge.Hits is null)
        {
            yield return SendToEach(
                partition => merge.MissingFrom(partition) is (int skip, int take) ? Request with { Skip = skip, Take = take } : null,
                (partition, page) => merge.Add(partition, new HitPage(page)));
            yield return Compute(GatheredBytes, merge.Merge);
        }
    }

    private IEnumerable<Wait> AddScoreInputs(bool needsStatistics, bool needsBestScore)
    {
        if (needsStatistics)
        {
            yield return new Wait(AddStatistics());
        }

        if (needsBestScore)
        {
            RequireUpgrade("SCORER BM25STD.NORM");
            double best = 0;
            yield return SendToAll(
                Request with { Result = IndexResult.BestScore },
                score => best = Math.Max(best, BinaryPrimitives.ReadDoubleLittleEndian(score)));
            Request = Request with { BestScore = best };
        }
    }

    private IEnumerable<Wait> AddStatistics()
    {
        if (_statistics?.Catalog != Catalog || !Cut.IsNone)
        {
            TermStatistics sum = Request.Statistics;
            yield return SendToAll(Request with { Result = IndexResult.Statistics }, counts => sum = sum.Add(TermStatistics.Read(counts)));
            _statistics = (Catalog, sum);
        }

        Request = Request with { Statistics = _statistics!.Value.Counts };
    }
}
