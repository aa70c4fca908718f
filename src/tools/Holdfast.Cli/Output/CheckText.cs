using System.Globalization;
using Holdfast.Primitives;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Migrate.Checking;
using Spectre.Console;

namespace Holdfast.Cli.Output;

/// <summary>Prints the report of <c>migrate check</c> as tables.</summary>
internal static class CheckText
{
    private const int MostPatterns = 20;

    public static void Print(CheckReport report, TextWriter output, bool isTerminal)
    {
        IAnsiConsole console = Tables.ConsoleOf(output, isTerminal);
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{report.Server}: {report.Version}, up for {Units.Duration(TimeSpan.FromSeconds(report.UptimeSeconds))}, "
            + $"{Plural.Grouped(report.Keys, "key")}, {Units.Size(report.MemoryBytes)} of memory"));
        output.WriteLine();

        Table findings = new Table { Border = TableBorder.None, ShowHeaders = false }
            .AddColumn(new TableColumn("") { NoWrap = true, Padding = new Padding(0, 0, 2, 0) })
            .AddColumn(new TableColumn("") { NoWrap = true, Padding = new Padding(0, 0, 2, 0) })
            .AddColumn(new TableColumn("") { Padding = new Padding(0, 0, 0, 0) });
        foreach (Finding finding in report.Findings)
        {
            Color colour = ColourOf(finding.Kind);
            findings.AddRow(Tables.Cell(finding.Kind.ToString().ToLowerInvariant(), colour), Tables.Cell(finding.What, colour), Tables.Cell(finding.Why, null));
        }

        Tables.Write(console, output, findings);
        if (report.Patterns.Count > 0)
        {
            Tables.Write(console, output, TableOf(report));
        }

        output.WriteLine(Verdict(report));
    }

    private static string Verdict(CheckReport report) =>
        report.Findings.Count(finding => finding.Kind == FindingKind.Missing) is > 0 and var missing
            ? $"Holdfast lacks {(missing == 1 ? "one feature" : $"{missing} features")} that applications use on this server."
        : report.Findings.Any(finding => finding.Kind == FindingKind.Unseen)
            ? "No missing features were found, but some checks could not run."
        : "No missing features were found.";

    private static Color ColourOf(FindingKind kind) => kind switch
    {
        FindingKind.Missing => Color.Red,
        FindingKind.Fine => Color.Green,
        _ => Color.Yellow,
    };

    private static Table TableOf(CheckReport report)
    {
        Table table = Tables.TableOf("keys", "share", "type", "average", "largest", "most elements", "expire");
        foreach (KeyPattern pattern in report.Patterns.Take(MostPatterns))
        {
            string expiring = pattern.Expiring == pattern.Keys ? "all" : Share(pattern.Expiring, pattern.Keys);
            string longest = Units.Duration(TimeSpan.FromMilliseconds(pattern.LongestMs), roundsUp: true);
            table.AddRow(
                Tables.Cell(pattern.Pattern, null),
                Tables.Cell(Share(pattern.Keys, report.SampledKeys), null),
                Tables.Cell(string.Join(", ", pattern.Types), null),
                Tables.Cell(Units.Size(pattern.Bytes / pattern.Keys), null),
                Tables.Cell(Units.Size(pattern.LargestBytes), null),
                Tables.Cell(pattern.MostElements == 0 ? "-" : Tables.Number(pattern.MostElements), null),
                Tables.Cell(pattern.Expiring == 0 ? "never" : $"{expiring} within {longest}", null));
        }

        if (report.Patterns.Skip(MostPatterns).Sum(pattern => pattern.Keys) is > 0 and var others)
        {
            table.AddRow(Tables.Cell("others", null), Tables.Cell(Share(others, report.SampledKeys), null));
        }

        return table;
    }

    private static string Share(long count, long all) => (double)count / all is var share && share < 0.01 ? "<1%" : share.ToString("0%", CultureInfo.InvariantCulture);
}
