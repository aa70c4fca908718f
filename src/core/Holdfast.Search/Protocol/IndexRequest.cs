using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>The result that a partition returns. The numbers are on the wire: never change or reuse one.</summary>
public enum IndexResult : byte
{
    /// <summary>An <see cref="IndexStatus"/>. It doesn't wait for a build.</summary>
    Status = 1,

    /// <summary>The <see cref="TermStatistics"/> of the query.</summary>
    Statistics = 2,

    /// <summary>A <see cref="HitPage"/> with the best matches, and the exact total.</summary>
    BestHits = 3,

    /// <summary>A <see cref="HitPage"/> with any matches. Its total counts only those.</summary>
    AnyHits = 4,

    /// <summary>The highest score of a match (f64); 0 if there is none.</summary>
    BestScore = 5,

    /// <summary>A <see cref="TagList"/> of the only field in the query's <c>RETURN</c>.</summary>
    Tags = 6,
}

/// <summary>The value of a search request to one partition.</summary>
/// <param name="Result">The kind of result that the partition returns.</param>
/// <param name="CatalogId">The catalog that the sender has used. A partition with another one returns nothing.</param>
/// <param name="Index">The position of the index in that catalog.</param>
public sealed record IndexRequest(IndexResult Result, ulong CatalogId, int Index)
{
    private const int AllFieldsFlag = 1;
    private const int OwnStatisticsFlag = 2;
    private const int BestScoreFlag = 4;

    /// <summary>The arguments of <c>FT.SEARCH</c> after the name of the index.</summary>
    public byte[][] Arguments { get; init; } = [];

    /// <summary>How many of the best hits need no content.</summary>
    public int Skip { get; init; }

    /// <summary>The most hits, including the skipped ones.</summary>
    public int Take { get; init; }

    /// <summary>Whether the hits have their whole key, besides the fields of <c>RETURN</c>.</summary>
    public bool AddsAllFields { get; init; }

    /// <summary>Whether the partition is the only one, and so scores with its own statistics. Nodes of 0.4.0 don't know this.</summary>
    public bool UsesOwnStatistics { get; init; }

    /// <summary>The statistics of all partitions, if the query needs them.</summary>
    public TermStatistics Statistics { get; init; } = TermStatistics.None;

    /// <summary>The highest score in all partitions, by which those of the hits are divided; 0 leaves them as they are.</summary>
    public double BestScore { get; init; }

    public static IndexRequest Read(ReadOnlySpan<byte> encoded)
    {
        var reader = new ByteReader(encoded);
        (var result, ulong catalogId, int index) = ((IndexResult)reader.Byte(), reader.Varint(), (int)reader.Varint());
        (int skip, int take, byte flags) = ((int)reader.Varint(), (int)reader.Varint(), reader.Byte());
        var request = new IndexRequest(result, catalogId, index)
        {
            Skip = skip,
            Take = take,
            AddsAllFields = (flags & AllFieldsFlag) != 0,
            UsesOwnStatistics = (flags & OwnStatisticsFlag) != 0,
            Arguments = ByteBuffer.ReadList(ref reader),
            BestScore = (flags & BestScoreFlag) == 0 ? 0 : BitConverter.UInt64BitsToDouble(reader.UInt64()),
            Statistics = TermStatistics.Read(reader.Bytes((ulong)reader.Remaining)),
        };
        return reader.Failed || request is not { Result: >= IndexResult.Status and <= IndexResult.Tags, Index: >= 0, Take: >= 0 }
            ? throw new SearchException("ERR the search request is malformed")
            : request;
    }

    public ArraySegment<byte> Encode()
    {
        var output = new ByteBuffer();
        int flags = (AddsAllFields ? AllFieldsFlag : 0) | (UsesOwnStatistics ? OwnStatisticsFlag : 0)
            | (BestScore > 0 ? BestScoreFlag : 0);
        foreach (long number in (ReadOnlySpan<long>)[(long)Result, (long)CatalogId, Index, Skip, Take, flags])
        {
            output.AddVarint(number);
        }

        output.AddList(Arguments);
        if (BestScore > 0)
        {
            output.AddDouble(BestScore);
        }

        Statistics.Write(output);
        return output.Segment;
    }
}
