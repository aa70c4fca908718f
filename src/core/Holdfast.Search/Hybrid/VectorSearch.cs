using System.Text;

namespace Holdfast.Search.Hybrid;

/// <summary>The <c>VSIM</c> clause of <c>FT.HYBRID</c>. Only a window of hits counts, so a range is also a search for neighbors.</summary>
internal sealed class VectorSearch
{
    private readonly IndexField _field;
    private readonly byte[] _point;
    private string _tuning = "";
    private int? _count;
    private double? _radius;

    public VectorSearch(ArgumentCursor arguments, IndexDefinition definition)
    {
        string name = arguments.TakeText("VSIM") is ['@', .. var rest]
            ? rest
            : throw new SearchException("Missing @ prefix for vector field name");
        _field = definition.Find(name) is { Type: FieldType.Vector } field
            ? field
            : throw new SearchException($"Expected a VECTOR field `{name}`");
        _point = arguments.Take("VSIM");
        if (arguments.TryTake("KNN"))
        {
            ReadOptions("KNN", arguments);
            _ = _count ?? throw new SearchException("Missing required argument K");
        }
        else if (arguments.TryTake("RANGE"))
        {
            ReadOptions("RANGE", arguments);
            _ = _radius ?? throw new SearchException("Missing required argument RADIUS");
        }

        Filter = arguments.TryTake("FILTER") ? ReadFilter(arguments) : null;
        ScoreName = arguments.TryTake("YIELD_SCORE_AS") ? arguments.Take("YIELD_SCORE_AS") : ScoreName;
    }

    public byte[]? Filter { get; }

    public byte[]? ScoreName { get; private set; }

    /// <summary>The first arguments of an <c>FT.SEARCH</c> for the neighbors.</summary>
    public byte[][] ToSearch(int window, QueryOptions options)
    {
        const int DefaultCount = 10;
        const string Parameter = "__hybrid_vector";
        int count = Math.Min(window, _count ?? (_radius is null ? DefaultCount : window));
        string field = string.Concat(_field.Name.Select(static letter => Tokenizer.IsWordByte(letter) ? $"{letter}" : $"\\{letter}"));
        byte[] text = [.. "("u8, .. Filter ?? "*"u8, .. Encoding.UTF8.GetBytes($")=>[KNN {count} @{field} ${Parameter}{_tuning}]")];
        return
        [
            text, [.. "PARAMS"u8], [.. "2"u8], Encoding.ASCII.GetBytes(Parameter), PointIn(options),
            [.. "LIMIT"u8], [.. "0"u8], Numbers.Format(count),
        ];
    }

    /// <summary>The neighbors within the radius. Their scores grow with their similarity.</summary>
    public IEnumerable<ScoredHit> Score(List<Hit> neighbors) => neighbors
        .TakeWhile(hit => !(Ranks.ToNumber(hit.Rank) > _radius))
        .Select(hit => new ScoredHit(hit, SimilarityAt(Ranks.ToNumber(hit.Rank))));

    // The distance of IP and COSINE is 1 minus the product, which is from -1 to 1 for vectors of length 1.
    private double SimilarityAt(double distance) => _field.Vector!.Metric == DistanceMetric.L2 ? 1 / (1 + distance) : 1 - (distance / 2);

    // Redis 8.4.0 also takes the vector itself, which may start with a dollar sign.
    private byte[] PointIn(QueryOptions options) =>
        _point is [(byte)'$', .. var name] && (options.HasParameter(name) || _point.Length != _field.Vector!.Bytes)
            ? options.UseParameter(Encoding.UTF8.GetString(name))
            : _point;

    private void ReadOptions(string method, ArgumentCursor clause)
    {
        for (var arguments = new ArgumentCursor(clause.TakeList(method)); arguments.HasMore;)
        {
            string option = arguments.TakeKeyword();
            switch (method, option)
            {
                case ("KNN", "K"):
                    _count = arguments.TakeInteger(option, min: 1);
                    break;
                case ("KNN", "EF_RUNTIME"):
                    _tuning = $" {option} {arguments.TakeInteger(option, min: 1)}";
                    break;
                case ("RANGE", "RADIUS"):
                    _radius = arguments.TakeNumber(option) is >= 0 and var radius
                        ? radius
                        : throw new SearchException("Invalid RADIUS value");
                    break;
                case ("KNN", "SHARD_K_RATIO") or ("RANGE", "EPSILON"):
                    // They tune steps that don't exist here.
                    _ = arguments.TakeNumber(option) > 0 ? option : throw new SearchException($"Invalid {option} value");
                    break;
                case (_, "YIELD_SCORE_AS"):
                    ScoreName = arguments.Take(option);
                    break;
                default:
                    throw new SearchException($"Unknown argument `{option}` in {method}");
            }
        }
    }

    // A number counts the expression and its hints. Without one, only the expression follows.
    private static byte[] ReadFilter(ArgumentCursor clause)
    {
        if (clause.Rest is not [[_, ..] first, ..] || first.AsSpan().ContainsAnyExceptInRange((byte)'0', (byte)'9'))
        {
            return clause.Take("FILTER");
        }

        var arguments = new ArgumentCursor(clause.TakeList("FILTER"));
        byte[] filter = arguments.Take("FILTER");
        while (arguments.HasMore)
        {
            string hint = arguments.TakeKeyword();
            bool isValid = hint == "POLICY" ? arguments.TakeKeyword(hint) is "ADHOC" or "BATCHES"
                : hint == "BATCH_SIZE" ? arguments.TakeInteger(hint) > 0
                : throw new SearchException($"Unknown argument `{hint}` in FILTER");
            _ = isValid ? hint : throw new SearchException($"Invalid {hint} value");
        }

        return filter;
    }
}
