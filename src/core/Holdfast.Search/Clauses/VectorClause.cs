namespace Holdfast.Search;

/// <summary>How a KNN query searches a field that has a graph.</summary>
internal enum VectorPolicy : byte
{
    Cheapest,
    Scan,
    Graph,
}

/// <summary>The key must have a vector within a radius of a point. That of a KNN query is infinite.</summary>
internal sealed class VectorClause : Clause
{
    private readonly byte[] _vector;
    private readonly double _radius;

    public VectorClause(IndexField field, byte[] point, double radius)
    {
        if (point.Length != field.Vector!.Bytes)
        {
            throw new SearchException("Error parsing vector similarity query: "
                + $"query vector blob size ({point.Length}) does not match index's expected size ({field.Vector.Bytes}).");
        }

        (Field, _vector, _radius) = (field, point, radius);
    }

    public IndexField Field { get; }

    /// <summary>The <see cref="VectorCoder"/>'s form of the point. Only partitions need it.</summary>
    public byte[] Code => field ??= Field.Vector!.Coder.Encode(_vector);

    /// <summary>The name under which hits have their distance; null if they don't.</summary>
    public string? DistanceName { get; set; }

    /// <summary>The query's <c>EF_RUNTIME</c>.</summary>
    public int? Width { get; set; }

    public VectorPolicy Policy { get; set; }

    private byte[] Point => field ??= Field.Vector!.Prepare(_vector);

    public override bool Matches(QueryContext query) => Distance(query) is not null;

    public override bool? MatchesWithout(QueryContext query, IndexField field) => field.Number == Field.Number ? null : Matches(query);

    /// <summary>The distance of the current row; null if it has no vector within the radius.</summary>
    public double? Distance(QueryContext query)
    {
        if (query.Neighbors.Vector == this && query.Neighbors.Distances.TryGetValue(query.Row.Id, out double known))
        {
            return known;
        }

        ReadOnlySpan<byte> entries = EntriesOf(query);
        return !entries.IsEmpty && query.Tree.Vectors.Of(Field).LowerBound(Code, entries, query.Host) <= _radius
            ? ExactDistance(query, _radius)
            : null;
    }

    /// <summary>The distance of the current row, which must be indexed; null if it has no vector within a bound.</summary>
    public double? ExactDistance(QueryContext query, double bound)
    {
        (FieldVectors vectors, VectorFormat format) = (query.Tree.Vectors.Of(Field), Field.Vector!);
        double? least = null;
        if (vectors.HasCopies)
        {
            for (ReadOnlySpan<byte> entries = EntriesOf(query); !entries.IsEmpty; entries = entries[vectors.EntryBytes..])
            {
                Compare(entries[sizeof(int)..vectors.EntryBytes]);
            }
        }
        else if (!Field.Has(FieldOptions.NoIndex) && query.Open().TryReadFirst(Field.Source, out ReadOnlySpan<byte> value)
            && value.Length == format.Bytes)
        {
            Compare(value);
        }

        return least;

        void Compare(ReadOnlySpan<byte> vector)
        {
            query.Host.Meter(2 + (format.Dimensions / 16));
            if (format.Distance(Point, vector, bound) is var distance && distance <= bound)
            {
                least = bound = distance;
            }
        }
    }

    /// <summary>The <see cref="FieldVectors"/> entries of the current row.</summary>
    public ReadOnlySpan<byte> EntriesOf(QueryContext query)
    {
        query.Host.Meter(IndexLayout.LookupSteps);
        return query.Tree.FindEntries(Field, query.Row.Id);
    }
}
