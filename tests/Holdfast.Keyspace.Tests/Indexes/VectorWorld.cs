using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Search;
using static Holdfast.Keyspace.Tests.Indexes.IndexedPartitions;

namespace Holdfast.Keyspace.Tests.Indexes;

/// <summary>A key of the model. A hash has one vector.</summary>
internal sealed record VectorKey(int Part, params double[][] Vectors);

/// <summary>One partition with an HNSW field <c>v</c> and a number <c>part</c>, and a model of its keys.</summary>
internal sealed class VectorWorld(
    int dimensions, string metric = "L2", string type = "FLOAT32", bool isJson = false, int sliceSteps = KeyspaceOptions.DefaultSliceSteps)
    : IDisposable
{
    private readonly IndexedPartitions _keyspace = new(
        (isJson ? "ON JSON SCHEMA $.part AS part NUMERIC $.v[*] AS v" : "SCHEMA part NUMERIC v")
        + $" VECTOR HNSW 10 TYPE {type} DIM {dimensions} DISTANCE_METRIC {metric} M 8 EF_CONSTRUCTION 40",
        sliceSteps: sliceSteps, minGraphVectors: 50);

    public Dictionary<string, VectorKey> Keys { get; } = [];

    public KeyspaceState State => _keyspace.States[0];

    public IndexedPartitions Keyspace => _keyspace;

    public IndexStatus Status => IndexStatus.Read(_keyspace.Read(0, _keyspace.Request() with { Result = IndexResult.Status }));

    public static (string Key, double Distance)[] HitsOf(IEnumerable<Hit> hits) => [.. hits.Select(static hit =>
    {
        List<(ArraySegment<byte> Name, ArraySegment<byte> Value)> fields = [];
        hit.ReadFields(fields);
        return (Text(hit.Key), Text(fields[0].Value) is not "inf" and var text ? ModelKey.Parse(text) : double.PositiveInfinity);
    })];

    public void Set(string key, VectorKey value)
    {
        Keys[key] = value;
        IEnumerable<string> lists = value.Vectors.Select(static vector =>
            $"[{string.Join(',', vector.Select(static number => number.ToString(CultureInfo.InvariantCulture)))}]");
        _keyspace.ApplyToAll(isJson
            ? Call(Function.JsonSet, key, "$", $$"""{"part":{{value.Part}},"v":[{{string.Join(',', lists)}}]}""")
            : Call(Function.HSet, key, "part", $"{value.Part}", "v", Blob(value.Vectors[0])));
    }

    public void Delete(string key)
    {
        if (Keys.Remove(key))
        {
            _keyspace.ApplyToAll(isJson ? Call(Function.JsonDel, key, "$") : Call(Function.HDel, key, "part", "v"));
        }
    }

    /// <summary>Finishes all background work, and returns its steps.</summary>
    public long Settle()
    {
        long before = State.Indexes.Steps;
        while (State.Indexes.HasWork)
        {
            State.Indexes.RunSlice();
        }

        State.Reclaim(long.MaxValue);
        return State.Indexes.Steps - before;
    }

    /// <summary>The arguments of a query that names its distance <c>d</c>, and its point <c>p</c>.</summary>
    public string[] Arguments(string query, double[] point) =>
        [query, "RETURN", "1", "d", "LIMIT", "0", "1000", "PARAMS", "2", "p", Blob(point), "DIALECT", "2"];

    public (string Key, double Distance)[] Search(string query, double[] point) => HitsOf(_keyspace.Search(Arguments(query, point)).Hits!);

    public double Distance(VectorKey key, double[] point) => key.Vectors.Min(vector => metric switch
    {
        "L2" => vector.Zip(point, static (x, y) => (x - y) * (x - y)).Sum(),
        "IP" => 1 - Product(vector, point),
        _ => 1 - (Product(vector, point) / Math.Max(double.Epsilon, Math.Sqrt(Product(vector, vector) * Product(point, point)))),
    });

    public void Dispose() => _keyspace.Dispose();

    private static double Product(double[] left, double[] right) => left.Zip(right, static (x, y) => x * y).Sum();

    private static string Blob<T>(double[] vector)
        where T : unmanaged, INumberBase<T> => Text(MemoryMarshal.AsBytes(Array.ConvertAll(vector, T.CreateTruncating).AsSpan()));

    private string Blob(double[] vector) => type switch
    {
        "FLOAT32" => Blob<float>(vector),
        "FLOAT64" => Blob<double>(vector),
        "FLOAT16" => Blob<Half>(vector),
        "BFLOAT16" => Blob<BFloat16>(vector),
        "INT8" => Blob<sbyte>(vector),
        _ => Blob<byte>(vector),
    };
}
