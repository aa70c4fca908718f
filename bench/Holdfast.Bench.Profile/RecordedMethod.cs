namespace Holdfast.Bench.Profile;

/// <summary>The probes of one method.</summary>
/// <param name="Name">The full name of the type, a dot, and the name of the method.</param>
/// <param name="Signature">The signature, as the runtime prints it.</param>
/// <param name="IlSize">The size of the method's code in bytes, which distinguishes overloads.</param>
/// <param name="Probes">The probes, in the order that the compiler expects.</param>
internal sealed record RecordedMethod(string Name, string Signature, int IlSize, IReadOnlyList<Probe> Probes)
{
    /// <summary>Whether the method has type parameters of its own. The recording doesn't name their arguments.</summary>
    public bool IsGeneric => Signature.Split(' ').Take(2).Contains("generic", StringComparer.Ordinal);

    /// <summary>How often the method's busiest place was reached.</summary>
    public long HighestCount => Probes.Select(probe => probe.Count).DefaultIfEmpty().Max();

    /// <summary>Merges the recordings of several processes, and sorts the methods by name.</summary>
    public static IEnumerable<RecordedMethod> Merge(IEnumerable<RecordedMethod> methods) => methods
        .GroupBy(method => $"{method.Name} {method.Signature} {method.IlSize}", StringComparer.Ordinal)
        .OrderBy(recordings => recordings.Key, StringComparer.Ordinal)
        .Select(MergeRecordings);

    private static RecordedMethod MergeRecordings(IEnumerable<RecordedMethod> recordings)
    {
        // The probes of a method can differ between processes, for example if a static field was constant in only one of them.
        RecordedMethod busiest = recordings.MaxBy(method => method.HighestCount)!;
        RecordedMethod[] alike = [.. recordings.Where(method => method.Layout().SequenceEqual(busiest.Layout()))];
        return busiest with { Probes = [.. busiest.Probes.Select((_, i) => Probe.Merge([.. alike.Select(method => method.Probes[i])]))] };
    }

    private IEnumerable<(ProbeKind, int, int)> Layout() => Probes.Select(probe => (probe.Kind, probe.IlOffset, probe.Other));
}
