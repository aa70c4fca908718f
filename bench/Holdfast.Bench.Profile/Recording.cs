using System.Globalization;

namespace Holdfast.Bench.Profile;

/// <summary>
/// Parses the text file that a .NET process writes on exit if <c>DOTNET_WritePGOData</c> is set. The format is defined by
/// <c>PgoManager::WritePgoData</c> in dotnet/runtime.
/// </summary>
internal static class Recording
{
    /// <exception cref="FormatException">The file is incomplete or has another format.</exception>
    public static List<RecordedMethod> Parse(IEnumerable<string> lines)
    {
        var rest = new Queue<string>(lines);
        Take(rest, "*** START PGO Data");
        List<RecordedMethod> methods = [];
        while (!rest.TryPeek(out string? next) || next != "*** END PGO Data ***")
        {
            methods.Add(ParseMethod(rest));
        }

        return methods;
    }

    private static RecordedMethod ParseMethod(Queue<string> rest)
    {
        if (Take(rest, "@@@ ").Split(' ') is not ["codehash", _, "methodhash", _, "ilSize", string ilSize, "records", string records])
        {
            throw new FormatException("a method's header has unknown fields");
        }

        (string name, string signature) = (Take(rest, "MethodName: "), Take(rest, "Signature: "));
        List<Probe> probes = [];
        for (int i = Convert.ToInt32(records, 16); i > 0; i--)
        {
            ParseProbe(rest, probes);
        }

        return new RecordedMethod(name, signature, Convert.ToInt32(ilSize, 16), probes);
    }

    private static void ParseProbe(Queue<string> rest, List<Probe> probes)
    {
        if (Take(rest, "Schema InstrumentationKind ").Split(' ') is not [string number, "ILOffset", string offset, "Count", string count,
            "Other", string other])
        {
            throw new FormatException("a probe's header has unknown fields");
        }

        var probe = new Probe((ProbeKind)Number(number), (int)Number(offset), (int)Number(other), Count: 0, Samples: []);
        string[] values = [.. Enumerable.Range(0, (int)Number(count)).Select(_ => Take(rest, ""))];
        if (probe.IsHistogram)
        {
            IEnumerable<string> names = values.Select(value => value.Split(' ', 2)[1]).Where(name => name != "NULL");
            probes.Add(probe with { Count = probes[^1].Count, Samples = [.. names] });
        }
        else if (Enum.IsDefined(probe.Kind))
        {
            string[] halves = values[0].Split(' ');
            probes.Add(probe with { Count = Number(halves[0]) + (Number(halves[1]) << 32) });
        }
    }

    private static long Number(string text) => uint.Parse(text, CultureInfo.InvariantCulture);

    private static string Take(Queue<string> rest, string prefix) =>
        !rest.TryDequeue(out string? line) ? throw new FormatException("the recording is incomplete")
        : line.StartsWith(prefix, StringComparison.Ordinal) ? line[prefix.Length..]
        : throw new FormatException($"expected a line that starts with '{prefix}', but found '{line}'");
}
