using System.Globalization;
using Holdfast.Primitives;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Migrate.Comparing;
using Spectre.Console;

namespace Holdfast.Cli.Output;

/// <summary>Prints the report of <c>migrate compare</c> as tables.</summary>
internal static class ComparisonText
{
    public static void Print(ComparisonReport report, TextWriter output, bool isTerminal, TimeSpan took)
    {
        IAnsiConsole console = Tables.ConsoleOf(output, isTerminal);
        Table counts = Tables.TableOf("database", "keys on old server", "keys in cluster");
        foreach (DatabaseCount count in report.Counts)
        {
            Color? colour = count.Differs ? Color.Red : null;
            counts.AddRow(
                Tables.Cell(Tables.Number(count.Database), colour),
                Tables.Cell(Count(count.There), colour),
                Tables.Cell(Count(count.Here), colour));
        }

        Tables.Write(console, output, counts);
        if (report.Differences.Count > 0)
        {
            Table differences = Tables.TableOf("differs", "database", "key", "how");
            foreach (ReportedDifference one in report.Differences)
            {
                differences.AddRow(
                    Tables.Cell(NameOf(one.Kind), Color.Red),
                    Tables.Cell(Tables.Number(one.Database), null),
                    Tables.Cell(one.Key, null),
                    Tables.Cell(one.How, null));
            }

            Tables.Write(console, output, differences);
        }

        if (report.Others.Count > 0)
        {
            Table others = Tables.TableOf("differs", "kind", "name", "how");
            foreach (InventoryDifference one in report.Others)
            {
                others.AddRow(
                    Tables.Cell(NameOf(one.Kind), Color.Red),
                    Tables.Cell(one.Item.Name(), null),
                    Tables.Cell(one.Name, null),
                    Tables.Cell(one.How, null));
            }

            Tables.Write(console, output, others);
        }

        if (report.Written > 0)
        {
            output.WriteLine(
                $"{Plural.Grouped(report.Written, "key was", "keys were")} modified too often to be compared: "
                + $"compare again under lighter load, or after pausing writes.");
        }

        output.WriteLine($"{Verdict(report)} ({took.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture)} s)");
    }

    private static string Count(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static string NameOf(DifferenceKind kind) => kind switch
    {
        DifferenceKind.MissingHere => "missing in cluster",
        DifferenceKind.MissingThere => "missing on old server",
        _ => kind.ToString().ToLowerInvariant(),
    };

    private static string Verdict(ComparisonReport report)
    {
        string different = Plural.Grouped(report.Different, "key differs", "keys differ");
        return !report.Ended ? $"{different} among the first {Count(report.Compared)}; the remaining keys were not compared."
            : report.Different > 0 ? $"{different}; {Plural.Grouped(report.Compared, "was", "were")} compared."
            : report.Counts.Any(static count => count.Differs) ? "The key counts differ."
            : !report.Same ? $"No key differs, but other data does; {Plural.Grouped(report.Compared, "key was", "keys were")} compared."
            : $"Nothing differs; {Plural.Grouped(report.Compared, "key was", "keys were")} compared.";
    }
}
