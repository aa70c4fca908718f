namespace Holdfast.Search;

/// <summary>The parameters of a vector field. Every algorithm is searched exactly, so those of a graph are only reported.</summary>
public sealed class VectorFormat
{
    private const int MaxDimensions = 16_384;

    internal VectorFormat(ArgumentCursor field)
    {
        Algorithm = field.TakeKeyword("VECTOR");
        var arguments = new ArgumentCursor(
            Algorithm is "FLAT" or "HNSW" ? field.TakeList(Algorithm) : throw SearchException.Unsupported($"the algorithm {Algorithm}"));
        HashSet<string> missing = ["TYPE", "DIM", "DISTANCE_METRIC"];
        while (arguments.HasMore)
        {
            string option = arguments.TakeKeyword();
            missing.Remove(option);
            Read(option, arguments);
        }

        if (missing.Count > 0)
        {
            throw new SearchException($"Missing mandatory parameter: cannot create {Algorithm} index without {string.Join(", ", missing)}");
        }
    }

    public string Algorithm { get; }

    /// <summary>Whether the numbers have 64 bits instead of 32.</summary>
    public bool IsDouble { get; private set; }

    public int Dimensions { get; private set; }

    public DistanceMetric Metric { get; private set; }

    public int M { get; private set; } = 16;

    public int EfConstruction { get; private set; } = 200;

    internal int Bytes => Dimensions * (IsDouble ? sizeof(double) : sizeof(float));

    /// <summary>Converts a vector to the form that <see cref="Distance"/> takes.</summary>
    internal void Prepare(Span<byte> vector)
    {
        if (Metric == DistanceMetric.Cosine && IsDouble)
        {
            VectorMath<double>.Normalize(vector);
        }
        else if (Metric == DistanceMetric.Cosine)
        {
            VectorMath<float>.Normalize(vector);
        }
    }

    /// <summary>The distance to the nearest of a key's vectors, or any number above the bound if it is above it.</summary>
    internal double Distance(ReadOnlySpan<byte> point, ReadOnlySpan<byte> vectors, double bound)
    {
        double least = double.PositiveInfinity;
        for (; !vectors.IsEmpty; vectors = vectors[point.Length..])
        {
            least = Math.Min(least, IsDouble
                ? VectorMath<double>.Distance(Metric, point, vectors[..point.Length], bound)
                : VectorMath<float>.Distance(Metric, point, vectors[..point.Length], bound));
        }

        return least;
    }

    private void Read(string option, ArgumentCursor arguments)
    {
        switch (option)
        {
            case "TYPE":
                string type = arguments.TakeKeyword(option);
                IsDouble = type is "FLOAT32" or "FLOAT64" ? type == "FLOAT64" : throw SearchException.Unsupported($"vectors of {type}");
                break;
            case "DIM":
                Dimensions = arguments.TakeInteger(option, 1, MaxDimensions);
                break;
            case "DISTANCE_METRIC":
                Metric = arguments.TakeKeyword(option) switch
                {
                    "L2" => DistanceMetric.L2,
                    "IP" => DistanceMetric.IP,
                    "COSINE" => DistanceMetric.Cosine,
                    _ => throw ArgumentCursor.Invalid(option, "Expected L2, IP or COSINE"),
                };
                break;
            case "M":
                M = arguments.TakeInteger(option);
                break;
            case "EF_CONSTRUCTION":
                EfConstruction = arguments.TakeInteger(option);
                break;
            case "EF_RUNTIME" or "EPSILON" or "INITIAL_CAP" or "BLOCK_SIZE":
                _ = arguments.TakeNumber(option);
                break;
            default:
                throw ArgumentCursor.Invalid($"algorithm {Algorithm}", option);
        }
    }
}
