namespace Holdfast.Search;

/// <summary>How the hits of a <see cref="SearchQuery"/> are merged and shown. The members are those of the query.</summary>
public sealed record ResultShape(int Offset, int Limit, int? NeighborCount, bool IsSorted, bool SortsDescending, bool RanksDescending)
{
    public bool HasContent { get; init; }

    public bool ShowsScores { get; init; }

    public bool ShowsPayloads { get; init; }

    public bool ShowsSortKeys { get; init; }
}
