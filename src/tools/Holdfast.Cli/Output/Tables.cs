using System.Globalization;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Transfer.Formatting;
using Spectre.Console;

namespace Holdfast.Cli.Output;

/// <summary>How commands print tables: in colour and within its width on a terminal, plain elsewhere.</summary>
internal static class Tables
{
    /// <summary>Bypasses the escaping of <paramref name="output"/> to write colors: give it only text from <see cref="Cell"/>.</summary>
    public static IAnsiConsole ConsoleOf(TextWriter output, bool isTerminal)
    {
        IAnsiConsole console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = isTerminal ? AnsiSupport.Detect : AnsiSupport.No,
            ColorSystem = isTerminal ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
            Interactive = InteractionSupport.No,
            Out = new AnsiConsoleOutput(SafeWriter.Unwrap(output)),
        });
        if (!isTerminal)
        {
            // A pipe has no width to wrap at.
            console.Profile.Width = 1000;
        }

        return console;
    }

    public static Table TableOf(params ReadOnlySpan<string> headings)
    {
        var table = new Table { Border = TableBorder.None, ShowHeaders = true };
        foreach (string heading in headings)
        {
            table.AddColumn(new TableColumn(new Text(heading)) { NoWrap = true, Padding = new Padding(0, 0, 2, 0) });
        }

        return table;
    }

    /// <summary>The moves, one a line.</summary>
    public static Table OfMoves(IReadOnlyList<MoveInfo> moves)
    {
        Table table = TableOf("partition", "from", "to", "why", "state");
        foreach (MoveInfo move in moves)
        {
            table.AddRow(
                Cell(Number(move.Partition), null), Cell(NodeOf(move.From), null), Cell(NodeOf(move.To), null), Cell(move.Reason, null), Cell(move.State, null));
        }

        return table;
    }

    public static void Write(IAnsiConsole console, TextWriter output, Table table)
    {
        console.Write(table);
        output.WriteLine();
    }

    public static Text Cell(string text, Color? colour) =>
        new(SafeText.Escape(text), colour is { } known ? new Style(known) : Style.Plain);

    public static Color? Colour(string? state) => state switch
    {
        "ok" or "up" => Color.Green,
        "down" or "failed" or "unavailable" or "no-leader" => Color.Red,
        null => null,
        _ => Color.Yellow,
    };

    public static string Number<T>(T number)
        where T : IFormattable => number.ToString(null, CultureInfo.InvariantCulture);

    /// <summary>A node that may be none.</summary>
    public static string NodeOf(uint? node) => node is { } id ? Number(id) : "-";

    public static string Memory(NodeInfo node) =>
        node.MaxMemoryBytes > 0 ? $"{Units.Size(node.MemoryBytes)} of {Units.Size(node.MaxMemoryBytes)}" : Units.Size(node.MemoryBytes);
}
