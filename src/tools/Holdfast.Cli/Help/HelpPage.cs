using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Holdfast.Cli.Settings;

namespace Holdfast.Cli.Help;

/// <summary>Prints <c>--help</c>. It replaces the library's page, which can't group flags or show examples.</summary>
/// <param name="program">What the user types before a command; empty in the shell.</param>
/// <param name="width">Returns the terminal's width, or null if the output is not a terminal.</param>
internal sealed class HelpPage(string program, Func<int?> width) : SynchronousCommandLineAction
{
    private const int MinWidth = 60;
    private const int MaxWidth = 120;
    private const int MaxLabelWidth = 28;
    private const string Indent = "  ";
    private const string DefaultLabel = "[default:";

    public override bool ClearsParseErrors => true;

    public void Install(RootCommand root) => root.Options.OfType<HelpOption>().Single().Action = this;

    public override int Invoke(ParseResult parseResult)
    {
        Command command = parseResult.CommandResult.Command;
        TextWriter output = parseResult.InvocationConfiguration.Output;
        int columns = Math.Clamp((width() ?? MaxWidth) - 1, MinWidth, MaxWidth);
        List<Option> flags = [.. FlagsOf(command).Where(flag => !flag.Hidden)];

        WriteWrapped(output, "", command.Description ?? "", columns);
        WriteLines(output, "Usage", [UsageOf(command)]);
        WriteLines(output, "Examples", Examples.Of(command).Select(example => $"{program} {example}".TrimStart()));
        WriteTable(output, "Arguments", command.Arguments.Select(argument => ($"<{argument.Name}>", Describe(argument))), columns);
        WriteTable(output, "Commands", command.Subcommands.Select(known => (known.Name, known.Description ?? "")), columns);
        WriteTable(output, "Options", flags.Where(flag => flag is not ISettingFlag).Select(RowOf), columns);
        foreach (IGrouping<Subject, Option> group in flags.Where(flag => flag is ISettingFlag)
            .GroupBy(flag => HelpOf(flag).Subject).OrderBy(group => group.Key))
        {
            WriteTable(output, HelpOf(group.First()).Heading, group.Select(RowOf), columns);
        }

        if (flags.OfType<ISettingFlag>().FirstOrDefault()?.Setting is { } first)
        {
            output.WriteLine();
            WriteWrapped(
                output,
                "",
                "Except for those under \"Options\", flags can also be set by an environment variable or in the --config file. "
                + $"For example, {first.FlagName} can be set as {first.VariableName}, or as \"{first.Name}\" in the file.",
                columns);
        }

        return 0;
    }

    private static SettingHelp HelpOf(Option flag) => ((ISettingFlag)flag).Setting.Help;

    private static IEnumerable<Option> FlagsOf(Command command) =>
        command.Options.Concat(command.Parents.OfType<Command>().SelectMany(FlagsOf).Where(flag => flag.Recursive));

    private static string Describe(Argument argument) =>
        argument.HasDefaultValue ? $"{argument.Description} {DefaultLabel} {argument.GetDefaultValue()}]" : argument.Description ?? "";

    private static (string Label, string Text) RowOf(Option flag)
    {
        string names = string.Join(", ", flag.Aliases.Append(flag.Name).Where(name => name[0] == '-').OrderBy(name => name.Length)
            .ThenBy(name => name, StringComparer.Ordinal));
        string value = flag.Arity.MinimumNumberOfValues > 0 ? $" <{flag.HelpName ?? "value"}>"
            : flag.HelpName is { } optional ? $" [<{optional}>]"
            : "";
        return (names + value, flag.Required ? $"{flag.Description} [required]" : flag.Description ?? "");
    }

    private static void WriteLines(TextWriter output, string heading, IEnumerable<string> lines)
    {
        output.WriteLine();
        output.WriteLine($"{heading}:");
        foreach (string line in lines)
        {
            output.WriteLine(Indent + line);
        }
    }

    private static void WriteTable(TextWriter output, string heading, IEnumerable<(string Label, string Text)> table, int columns)
    {
        List<(string Label, string Text)> rows = [.. table];
        if (rows.Count == 0)
        {
            return;
        }

        WriteLines(output, heading, []);
        int labelWidth = Math.Min(MaxLabelWidth, rows.Max(row => row.Label.Length));
        foreach ((string label, string text) in rows)
        {
            bool fits = label.Length <= labelWidth;
            if (!fits)
            {
                output.WriteLine(Indent + label);
            }

            WriteWrapped(output, Indent + (fits ? label : "").PadRight(labelWidth) + Indent, text, columns);
        }
    }

    private static void WriteWrapped(TextWriter output, string margin, string text, int columns)
    {
        // A default that fits on one line is not split.
        int label = text.IndexOf(DefaultLabel, StringComparison.Ordinal);
        string[] words = label > 0 && margin.Length + text.Length - label <= columns
            ? [.. text[..(label - 1)].Split(' '), text[label..]]
            : text.Split(' ');
        string line = margin + words[0];
        foreach (string word in words.Skip(1))
        {
            if (line.Length + 1 + word.Length > columns)
            {
                output.WriteLine(line);
                line = new string(' ', margin.Length) + word;
            }
            else
            {
                line += " " + word;
            }
        }

        output.WriteLine(line);
    }

    private string UsageOf(Command command)
    {
        IEnumerable<string> arguments = command.Arguments.Select(argument =>
            argument.Arity.MaximumNumberOfValues > 1 ? $"-- <{argument.Name}>..."
            : argument.Arity.MinimumNumberOfValues == 0 || argument.HasDefaultValue ? $"[<{argument.Name}>]"
            : $"<{argument.Name}>");
        string subcommand = command.Subcommands.Count == 0 ? ""
            : command is RootCommand || command.Action is null ? "<command>"
            : "[<command>]";
        string[] words = [program, CommandTree.PathOf(command), subcommand, "[options]", .. arguments];
        return string.Join(' ', words.Where(word => word.Length > 0));
    }
}
