using System.Buffers;
using System.Runtime.InteropServices;

namespace Holdfast.Search;

/// <summary>The parameters of a vector field.</summary>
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

        Coder = new VectorCoder(Type, Dimensions, Metric);
    }

    public string Algorithm { get; }

    public bool HasGraph => Algorithm == "HNSW";

    public string TypeName => Type.Name;

    /// <summary>Whether nodes below feature level 19 can't parse its type.</summary>
    public bool IsNewType => Type != VectorType.Float32 && Type != VectorType.Float64;

    public int Dimensions { get; private set; }

    public DistanceMetric Metric { get; private set; }

    public int M { get; private set; } = 16;

    public int EfConstruction { get; private set; } = 200;

    /// <summary>Null for the default.</summary>
    public int? EfRuntime { get; private set; }

    internal VectorType Type { get; private set; } = VectorType.Float32;

    internal VectorCoder Coder { get; }

    internal int Bytes => Dimensions * Type.Bytes;

    private bool IsDouble => Type == VectorType.Float64;

    // Smaller types are compared as FLOAT32.
    private int PreparedBytes => Dimensions * Math.Max(sizeof(float), Type.Bytes);

    /// <summary>Reads <c>EF_RUNTIME</c>. Earlier releases have accepted any number, so one below 1 selects the default.</summary>
    internal static int? TakeWidth(ArgumentCursor arguments) =>
        arguments.TakeNumber("EF_RUNTIME") is >= 1 and var width ? (int)Math.Min(width, int.MaxValue) : null;

    /// <summary>Converts a vector to the point that <see cref="Distance"/> takes.</summary>
    internal byte[] Prepare(ReadOnlySpan<byte> vector)
    {
        byte[] point = new byte[PreparedBytes];
        Prepare(vector, point);
        return point;
    }

    /// <summary>The exact distance, or any number above the bound if it is above it.</summary>
    internal double Distance(ReadOnlySpan<byte> point, ReadOnlySpan<byte> vector, double bound)
    {
        if (Metric != DistanceMetric.Cosine && Bytes == PreparedBytes)
        {
            return Compare(point, vector, bound);
        }

        byte[] other = ArrayPool<byte>.Shared.Rent(PreparedBytes);
        Prepare(vector, other.AsSpan(0, PreparedBytes));
        double distance = Compare(point, other.AsSpan(0, PreparedBytes), bound);
        ArrayPool<byte>.Shared.Return(other);
        return distance;
    }

    private double Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right, double bound) =>
        IsDouble ? VectorMath<double>.Distance(Metric, left, right, bound) : VectorMath<float>.Distance(Metric, left, right, bound);

    private void Prepare(ReadOnlySpan<byte> vector, Span<byte> point)
    {
        if (IsDouble)
        {
            vector.CopyTo(point);
        }
        else
        {
            Type.Read(vector, MemoryMarshal.Cast<byte, float>(point));
        }

        if (Metric == DistanceMetric.Cosine && IsDouble)
        {
            VectorMath<double>.Normalize(point);
        }
        else if (Metric == DistanceMetric.Cosine)
        {
            VectorMath<float>.Normalize(point);
        }
    }

    private void Read(string option, ArgumentCursor arguments)
    {
        switch (option)
        {
            case "TYPE":
                string type = arguments.TakeKeyword(option);
                Type = VectorType.Find(type) ?? throw SearchException.Unsupported($"vectors of {type}");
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
            case "EF_RUNTIME":
                EfRuntime = TakeWidth(arguments);
                break;
            case "EPSILON" or "INITIAL_CAP" or "BLOCK_SIZE":
                _ = arguments.TakeNumber(option);
                break;
            default:
                throw ArgumentCursor.Invalid($"algorithm {Algorithm}", option);
        }
    }
}
