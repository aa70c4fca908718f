using System.Globalization;
using System.Runtime.InteropServices;

namespace Holdfast.Keyspace.Tests.Indexes;

/// <summary>A hash or document of the model. A vector is stored as the number from which it is generated.</summary>
internal sealed class ModelKey
{
    /// <summary>Enough for the processor's vector instructions, with a remainder.</summary>
    public const int Dimensions = 35;

    /// <summary>A value of the numeric field that keeps its key out of the index.</summary>
    public const string NotANumber = "none";

    public Dictionary<string, (string Value, ulong DeadlineMs)> Fields { get; } = [];

    public ulong DeadlineMs { get; set; } = ulong.MaxValue;

    public double? Number => this["n"] is { } text ? Parse(text) : null;

    public string? this[string name] => Fields.GetValueOrDefault(name).Value;

    public static double Parse(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    // Small integers make all distances exact.
    public static double[] Vector(string number)
    {
        double seed = Parse(number);
        return [.. Enumerable.Range(2, Dimensions).Select(i => (seed % i % 5) - 2)];
    }

    public static string ToHashValue(string name, string value) => name switch
    {
        "l2" => IndexedPartitions.Text(MemoryMarshal.AsBytes<float>(Array.ConvertAll(Vector(value), static x => (float)x).AsSpan())),
        "ip" => IndexedPartitions.Text(MemoryMarshal.AsBytes<double>(Vector(value).AsSpan())),
        _ => value,
    };

    public static string ToJson(string name, string value) => name switch
    {
        "l2" or "ip" => $"[{string.Join(',', Vector(value))}]",
        "tag" => $"[{string.Join(',', value.Split(',').Select(static tag => $"\"{tag}\""))}]",
        "n" when value != NotANumber => value,
        _ => $"\"{value}\"",
    };

    /// <summary>The words of a text in lower case, without stop words.</summary>
    public string[] Words(string name) =>
        Array.FindAll(this[name]?.ToLowerInvariant().Split(' ', '.') ?? [], static word => word is not ("" or "the"));

    public double? Distance(string name, double[] point) => this[name] is not { } number ? null
        : name == "l2" ? Vector(number).Zip(point, static (x, y) => (x - y) * (x - y)).Sum()
        : 1 - Vector(number).Zip(point, static (x, y) => x * y).Sum();
}
