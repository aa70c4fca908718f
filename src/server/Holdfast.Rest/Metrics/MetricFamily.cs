namespace Holdfast.Rest.Metrics;

/// <summary>Numbers that say the same of different things. Whoever monitors a node gets these, in whatever format.</summary>
/// <param name="Name">Its name, as Prometheus has it.</param>
/// <param name="Type"><c>counter</c>, <c>gauge</c>, <c>histogram</c> or <c>summary</c>.</param>
/// <param name="Help">What it says, in one line without a backslash.</param>
/// <param name="Samples">The numbers.</param>
public sealed record MetricFamily(string Name, string Type, string Help, IReadOnlyList<MetricSample> Samples);

/// <summary>One number.</summary>
/// <param name="Suffix">What its name has after the family's, such as <c>_count</c>; mostly empty.</param>
/// <param name="Value">The number.</param>
/// <param name="Labels">What it is about; the values are strings.</param>
public readonly record struct MetricSample(string Suffix, double Value, IReadOnlyList<KeyValuePair<string, object?>> Labels);
