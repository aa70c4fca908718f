namespace Holdfast.Search;

/// <summary>Parses field names, and the conditions on numbers, locations and vectors.</summary>
internal sealed class FieldParser(QueryScanner scanner, IndexDefinition definition, QueryOptions options)
{
    private static readonly Bound Lowest = new(double.NegativeInfinity);
    private static readonly Bound Highest = new(double.PositiveInfinity);

    public List<VectorClause> Vectors { get; } = [];

    /// <summary>Sets an option of a vector search. Ranges are exact, and filters need no batches, so some have no effect.</summary>
    public static void SetOption(VectorClause vector, string name, ArgumentCursor value)
    {
        switch (name)
        {
            case "AS" or "YIELD_DISTANCE_AS":
                vector.DistanceName = value.TakeText(name);
                break;
            case "EF_RUNTIME":
                vector.Width = VectorFormat.TakeWidth(value);
                break;
            case "EPSILON" or "BATCH_SIZE" or "SHARD_K_RATIO":
                _ = value.TakeNumber(name);
                break;
            case "HYBRID_POLICY" when value.TakeKeyword(name) is ("ADHOC_BF" or "BATCHES") and var policy:
                vector.Policy = policy == "BATCHES" ? VectorPolicy.Graph : VectorPolicy.Scan;
                break;
            default:
                throw new SearchException($"Invalid option {name} (Error parsing vector similarity parameters)");
        }
    }

    /// <summary>In dialect 1, an unknown field is null and matches nothing.</summary>
    public IndexField? ParseName()
    {
        int start = scanner.Position - 1;
        string name = scanner.TakeName();
        return definition.Find(name)
            ?? (options.Dialect == 1 ? null : throw new SearchException($"Unknown field at offset {start} near {name}"));
    }

    /// <summary>In dialect 1, a field of another type is like an unknown one.</summary>
    public IndexField? As(IndexField? field, FieldType type) => field?.Type == type ? field
        : options.Dialect == 1 ? null
        : throw new SearchException(
            $"Expected a {type.ToString().ToUpperInvariant()} field at offset {scanner.Position} near {field?.Name}");

    /// <summary>Parses a condition up to its closing bracket.</summary>
    public Clause ParseRange(IndexField? field)
    {
        const int GeoValues = 4;
        ArgumentCursor values = scanner.TakeValues();
        if (options.Dialect > 1 && values.Rest.Count == 3 && values.TryTake("VECTOR_RANGE"))
        {
            return values.TakeNumber("VECTOR_RANGE") is >= 0 and var radius
                ? AddVector(field, values.Rest[0], radius)
                : throw new SearchException("Error parsing vector similarity query: negative radius given in a range query");
        }

        if (values.Rest.Count == GeoValues)
        {
            return As(field, FieldType.Geo) is { } geo ? new TermClause(TermRange.Around(geo, values)) : new OrClause([]);
        }

        scanner.Require(values.Rest is [_, _] || (values.Rest is [[not (byte)'(', ..]] && options.Dialect > 1));
        return Between(field, ToBound(values.Rest[0]), ToBound(values.Rest[^1]));
    }

    /// <summary>Parses an operator and a number.</summary>
    public Clause ParseComparison(IndexField? field)
    {
        int symbol = scanner.Peek();
        scanner.Require(options.Dialect > 1 && symbol is '<' or '>' or '=' or '!');
        scanner.Position++;
        bool hasEquals = scanner.TryTakeAdjacent("="u8);
        scanner.Require(scanner.Peek() != '(');
        var bound = new Bound(ToBound(scanner.TakeValue()).Number, IsExclusive: !hasEquals);
        return symbol switch
        {
            '<' => Between(field, Lowest, bound),
            '>' => Between(field, bound, Highest),
            '=' when hasEquals => Between(field, bound, bound),
            '!' when hasEquals => new NotClause(Between(field, bound, bound)),
            _ => throw scanner.Error(),
        };
    }

    /// <summary>Parses the rest of <c>ismissing(@field)</c>.</summary>
    public Clause ParseMissing()
    {
        scanner.Expect("@"u8);
        IndexField field = ParseName()!;
        scanner.Expect(")"u8);
        return field.Has(FieldOptions.IndexMissing) && !field.Has(FieldOptions.NoIndex)
            ? new TermClause(TermRange.Exact(IndexLayout.Term(Section.Missing, field.Number, default)))
            : throw new SearchException($"'ismissing' requires field '{field.Name}' to be defined with 'INDEXMISSING', without 'NOINDEX'");
    }

    /// <summary>Parses the rest of <c>[KNN k @field $vector]</c>.</summary>
    public Neighbors ParseNeighbors()
    {
        scanner.Expect("KNN"u8);
        int count = new ArgumentCursor(new[] { scanner.TakeValue() }).TakeInteger("KNN");
        scanner.Expect("@"u8);
        IndexField field = ParseName()!;
        ArgumentCursor values = scanner.TakeValues();
        VectorClause vector = AddVector(field, values.Take("KNN"), double.PositiveInfinity);
        vector.DistanceName = $"__{field.Name}_score";
        while (values.HasMore)
        {
            SetOption(vector, values.TakeKeyword(), values);
        }

        return new Neighbors(vector, count);
    }

    private Bound ToBound(byte[] text) => Bound.Parse(text) ?? throw scanner.Error();

    private Clause Between(IndexField? field, Bound min, Bound max) =>
        As(field, FieldType.Numeric) is { } numeric ? new TermClause(TermRange.Between(numeric, min, max)) : new OrClause([]);

    private VectorClause AddVector(IndexField? field, byte[] point, double radius)
    {
        Vectors.Add(new VectorClause(As(field, FieldType.Vector)!, point, radius));
        return Vectors[^1];
    }
}

/// <summary>Limits a query to so many keys that are nearest to a point.</summary>
internal sealed record Neighbors(VectorClause Vector, int Count);
