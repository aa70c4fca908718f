namespace Holdfast.Search;

/// <summary>The key must have a vector within a radius of a point. That of a KNN query is infinite.</summary>
internal sealed class VectorClause : Clause
{
    private readonly byte[] _point;
    private readonly double _radius;

    public VectorClause(IndexField field, byte[] point, double radius)
    {
        if (point.Length != field.Vector!.Bytes)
        {
            throw new SearchException("Error parsing vector similarity query: "
                + $"query vector blob size ({point.Length}) does not match index's expected size ({field.Vector.Bytes}).");
        }

        (Field, _point, _radius) = (field, [.. point], radius);
        field.Vector.Prepare(_point);
    }

    public IndexField Field { get; }

    /// <summary>The name under which hits have their distance; null if they don't.</summary>
    public string? DistanceName { get; set; }

    public override bool Matches(QueryContext query) => Distance(query, _radius) is not null;

    public override bool? MatchesWithout(QueryContext query, IndexField field) => field.Number == Field.Number ? null : Matches(query);

    /// <summary>The distance of the current row; null if it has no vector within the radius and a further bound.</summary>
    public double? Distance(QueryContext query, double bound = double.PositiveInfinity)
    {
        query.Host.Meter(IndexLayout.LookupSteps);
        return Distance(query, query.Tree.Find(Section.Vector, Field.Number, query.Row.Id), Math.Min(bound, _radius));
    }

    public double? Distance(QueryContext query, ReadOnlySpan<byte> item, double bound)
    {
        query.Host.Meter(2 + (item.Length / (2 * IndexLayout.BytesPerStep)));
        return !item.IsEmpty && Field.Vector!.Distance(_point, item[IndexLayout.NameBytes..], bound) is var distance && distance <= bound
            ? distance
            : null;
    }
}
