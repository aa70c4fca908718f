using Holdfast.Cli.Hosting;
using Holdfast.Primitives;
using Holdfast.Rest.Diagnostics;
using Holdfast.Transfer.Formatting;
using Spectre.Console;
using static Holdfast.Cli.Output.Tables;

namespace Holdfast.Cli.Diagnostics;

/// <summary>Prints a memory report. Estimates begin with <c>~</c>.</summary>
internal static class MemoryText
{
    private const int LargestKeys = 10;

    // The console warns at the same difference between the estimate and the cluster's counters.
    private const double MaxDeviation = 0.1;

    /// <summary>Prints the report, with prefixes of up to <paramref name="depth"/> segments.</summary>
    public static void Write(CliHost host, MemoryReportBody report, int depth)
    {
        foreach (string line in Summarize(report))
        {
            host.Out.WriteLine(line);
        }

        host.Out.WriteLine();
        string about = report.Exact ? "" : "~";
        string[] Figures(UsageBody usage) =>
        [
            about + Units.Size(usage.Bytes) + (report.Exact ? "" : DescribePrecision(usage)),
            about + KeyText.Count(usage.Keys),
            usage.KeysWithoutTtl == 0 ? "-" : about + Units.Size(usage.BytesWithoutTtl),
        ];
        WriteTable(host, ["size", "keys", "without TTL", "types", "prefix"], report.Prefixes.Where(row => row.Depth <= depth).Select(row =>
            (string[])[.. Figures(row.Usage), string.Join(',', row.Types), NameOf(row)]));
        WriteTable(host, ["size", "keys", "without TTL", "type"], report.Types.Select(row => (string[])[.. Figures(row.Usage), row.Type]));
        WriteTable(host, ["size", "keys", "of it vectors", "search index"], (report.Indexes ?? []).Select(static index => (string[])
        [
            Units.Size(index.Bytes), KeyText.Count(index.Keys), index.VectorBytes == 0 ? "-" : Units.Size(index.VectorBytes),
            KeyText.Of(index.Name),
        ]));
        string which = report.Exact ? "largest keys" : "largest measured keys";
        WriteKeys(host, which, report.Largest);
        WriteKeys(host, $"{which} without a TTL", report.Largest.Where(static key => key.TtlMs is null));
    }

    private static IEnumerable<string> Summarize(MemoryReportBody report)
    {
        string measured = Plural.Grouped(report.MeasuredKeys, "key");
        yield return report switch
        {
            { Exact: true } => $"Measured {measured}, without sampling. Sizes are for one replica.",
            { Complete: true } => $"Estimated from a random sample of {measured}. Sizes are for one replica. "
                + "A sample can miss a few very large keys; --all measures every key.",
            _ => $"Stopped at {KeyText.Count(report.Progress * 100)}%, and extrapolated from {measured}. "
                + "Keys that share a hash tag may be missing or overrated.",
        };
        yield return report is { TotalKeys: { } keys, TotalBytes: { } bytes }
            ? $"By its own counters, the cluster has {Plural.Grouped(keys, "key")} with {Units.Size(bytes)}."
            : "Only the keys that you may read are included.";
        if (report is not { Complete: true, Exact: false })
        {
            yield break;
        }

        // The node leaves out all margins if its counters contradict them.
        bool hasMargins = report.Types.Any(static row => row.Usage.MarginBytes is not null);
        long estimate = report.Types.Sum(static row => row.Usage.Bytes);
        if (report.TotalBytes is { } actual && (!hasMargins || Math.Abs(estimate - actual) > actual * MaxDeviation))
        {
            yield return $"Warning: The sample suggests {Units.Size(estimate)}, but the cluster holds {Units.Size(actual)}. "
                + $"It has probably {(estimate < actual ? "missed" : "overrated")} a few very large keys. Use --all to find them.";
        }
        else if (hasMargins)
        {
            yield return "The margins (±) have 95% confidence, unless such a key was missed.";
        }
    }

    private static string DescribePrecision(UsageBody usage) => usage switch
    {
        { MeasuredKeys: > 0 and < UsageBody.MinMeasuredKeys } => $" (from only {Plural.Of(usage.MeasuredKeys, "key")})",
        { MarginBytes: > 0 and long margin, Bytes: > 0 } => $" ±{KeyText.Count(Math.Ceiling(100.0 * margin / usage.Bytes))}%",
        _ => "",
    };

    private static string NameOf(PrefixUsageBody row) =>
        row.Depth == 0 ? $"(database {row.Prefix.Database})" : new string(' ', 2 * row.Depth) + KeyText.Of(row.Prefix);

    private static void WriteKeys(CliHost host, string title, IEnumerable<LargeKeyBody> keys) =>
        WriteTable(host, ["size", "type", "elements", "TTL", "db", title], keys.Take(LargestKeys).Select(static key => (string[])
        [
            Units.Size(key.Bytes), key.Type, key.Elements is { } elements ? KeyText.Count(elements) : "-",
            key.TtlMs is { } ms ? Units.Duration(TimeSpan.FromMilliseconds(Math.Min(ms, 1e14))) : "-",
            Number(key.Key.Database), KeyText.Of(key.Key),
        ]));

    private static void WriteTable(CliHost host, string[] headings, IEnumerable<string[]> rows)
    {
        Table table = TableOf(headings);
        foreach (string[] row in rows)
        {
            table.AddRow(row.Select(static text => Cell(text, null)));
        }

        if (table.Rows.Count > 0)
        {
            Output.Tables.Write(ConsoleOf(host.Out, host.OutputIsTerminal), host.Out, table);
        }
    }
}
