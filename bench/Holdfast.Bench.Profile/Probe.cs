namespace Holdfast.Bench.Profile;

/// <summary>The values of .NET's <c>PgoInstrumentationKind</c> that the profile keeps.</summary>
internal enum ProbeKind
{
    /// <summary>How often a virtual call or a cast ran. Its samples follow.</summary>
    CallCount = 130,

    /// <summary>Samples of the types that the call or cast saw.</summary>
    Types = 195,

    /// <summary>Samples of the methods that the call reached.</summary>
    Methods = 196,

    /// <summary>How often a branch was taken.</summary>
    EdgeCount = 386,
}

/// <summary>A counter or histogram at one offset in a method.</summary>
/// <param name="Kind">The kind of measurement.</param>
/// <param name="IlOffset">The offset in the IL code.</param>
/// <param name="Other">The target of a branch, or flags.</param>
/// <param name="Count">How often that offset was reached.</param>
/// <param name="Samples">Names of types or methods. Empty for the kinds that only count.</param>
internal sealed record Probe(ProbeKind Kind, int IlOffset, int Other, long Count, IReadOnlyList<string> Samples)
{
    /// <summary>The number of samples that the runtime keeps for a call.</summary>
    public const int SampleCapacity = 32;

    /// <summary>Whether the probe has samples instead of a count of its own.</summary>
    public bool IsHistogram => Kind is ProbeKind.Types or ProbeKind.Methods;

    /// <summary>Merges several recordings of one probe. A recording's samples weigh as much as its count.</summary>
    public static Probe Merge(IReadOnlyList<Probe> probes)
    {
        long total = probes.Sum(probe => probe.Count);
        IEnumerable<string> samples = probes
            .Where(probe => probe.Count > 0)
            .SelectMany(probe => probe.Samples.Select(name => (Name: name, Share: (double)probe.Count / total / probe.Samples.Count)))
            .GroupBy(sample => sample.Name, sample => sample.Share, StringComparer.Ordinal)
            .OrderByDescending(shares => shares.Sum())
            .SelectMany(shares => Enumerable.Repeat(shares.Key, (int)Math.Round(shares.Sum() * SampleCapacity)));
        return probes[0] with { Count = total, Samples = [.. samples.Take(SampleCapacity)] };
    }
}
