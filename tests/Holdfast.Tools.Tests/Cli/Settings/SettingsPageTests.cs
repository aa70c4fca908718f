using System.CommandLine;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Settings;

/// <summary>Generates docs/reference/settings.md from the settings tables.</summary>
public sealed partial class SettingsPageTests
{
    private const string Page = "docs/reference/settings.md";
    private const string Regenerate = "HOLDFAST_REWRITE=1 dotnet test tests/Holdfast.Tools.Tests --filter SettingsPage";

    private const string Introduction = $$"""
        # Settings

        <!-- Generated from src/tools/Holdfast.Cli/Settings. To update:
             {{Regenerate}} -->

        Each setting has a flag, an environment variable and a key in the configuration file. A flag overrides the variable, and the
        variable overrides the file. Flags that this page does not list, such as `--json`, work only on the command line.

        - A size is a number of bytes with an optional unit: `K`, `M`, `G` or `T`. `2G`, `2GB` and `2GiB` all use multiples of 1,024.
        - A time is an integer with a unit: `ms`, `s`, `m`, `h` or `d`.
        - A list is separated by commas. You can also repeat its flag, or use a JSON array in the file.
        - A switch needs no value as a flag. As a variable or in the file, it is `true` or `false`.

        `HOLDFAST_BACKEND=portable` makes a process on Linux use the slower network, disk and memory code of Windows and macOS.
        It has no flag, and `holdfast verify` passes it on to its nodes. The default on Linux is `linux`.

        ## Configuration file

        `--config FILE` or `HOLDFAST_CONFIG` names a JSON file:

            {"port": 8000, "peers": ["db2:8000", "db3:8000"], "max-memory": "2G"}

        Keys ignore case, dashes and underscores. Comments and trailing commas are allowed. An unknown key is an error. A command ignores
        the keys that belong to other commands, so a server and its clients can share one file. The encoding is UTF-8, or UTF-16 or UTF-32
        with a byte order mark.

        `holdfast server` also reads a [`redis.conf` and the flags of `redis-server`](../operations/redis-conf.md).

        ## Secrets

        These secrets have no flag, because other users on the machine can see command lines.

        | Environment variable | Meaning |
        | --- | --- |
        | `HOLDFAST_SECRET` | The secret (API key) that client commands log in with. The configuration key is `secret`. |
        | `HOLDFAST_ADMIN_SECRET` | On nodes and proxies: requires a login, and is the secret of the first user. At least 32 characters. |
        | `REDISCLI_AUTH` | The password of the old server in `holdfast migrate`. |

        """;

    private static readonly string[] ServerCommands = ["server", "proxy", "dev"];

    [Fact]
    public void The_settings_reference_matches_the_settings_tables() => GeneratedPage.AssertCurrent(Page, Generate(), Regenerate);

    private static string Generate()
    {
        RootCommand root = CommandTree.OfProgram(new CliRun().CreateHost(Stream.Null, TextWriter.Null, TextWriter.Null));
        ILookup<Setting, string> commands = root.Subcommands.Where(command => ServerCommands.Contains(command.Name))
            .SelectMany(command => command.Options.OfType<ISettingFlag>().Select(flag => (flag.Setting, command.Name)))
            .ToLookup(use => use.Setting, use => use.Name);
        Setting[] settings = [.. AllSettings.Known.Distinct().Where(setting => setting is { IsHidden: false, Refusal: null })];

        var page = new StringBuilder(Introduction.ReplaceLineEndings("\n"));
        page.Append("\n## Servers\n\nThese settings apply to `holdfast server`, `holdfast proxy` and `holdfast dev`.\n");
        AppendTables(page, settings.Where(commands.Contains), setting => string.Join(", ", commands[setting]));
        page.Append("\n## Clients\n\n")
            .Append("The benchmark settings apply to `holdfast bench`, and the old server settings to `holdfast migrate`.\n")
            .Append("The connection settings apply to the commands that connect to a cluster.\n");
        AppendTables(page, settings.Where(setting => !commands.Contains(setting)), commandsOf: null);
        return page.ToString();
    }

    private static void AppendTables(StringBuilder page, IEnumerable<Setting> settings, Func<Setting, string>? commandsOf)
    {
        string[] headings = ["Flag", "Environment variable", "Configuration key", "Default", "Meaning"];
        headings = commandsOf is null ? headings : [.. headings, "Commands"];
        foreach (IGrouping<Subject, Setting> group in settings.GroupBy(setting => setting.Help.Subject).OrderBy(group => group.Key))
        {
            page.Append("\n### ").Append(group.First().Help.Heading).Append("\n\n");
            AppendRow(page, headings);
            AppendRow(page, headings.Select(_ => "---"));
            foreach (Setting setting in group)
            {
                SettingHelp help = setting.Help;
                string[] cells =
                [
                    help.Value is null ? $"`{setting.FlagName}`" : $"`{setting.FlagName} <{help.Value}>`",
                    $"`{setting.VariableName}`",
                    $"`{setting.Name}`",
                    Code().Replace(help.Default ?? (help.Value is null ? "off" : "none"), "`$0`"),
                    Code().Replace(help.Meaning.TrimEnd('.') + ".", "`$0`"),
                ];
                AppendRow(page, commandsOf is null ? cells : [.. cells, commandsOf(setting)]);
            }
        }
    }

    private static void AppendRow(StringBuilder page, IEnumerable<string> cells) =>
        page.Append("| ").AppendJoin(" | ", cells.Select(cell => cell.Replace("|", "\\|", StringComparison.Ordinal))).Append(" |\n");

    /// <summary>Flags, variables, URLs and address patterns, which the page shows as code.</summary>
    [GeneratedRegex(@"--[a-z-]+|HOLDFAST_\w+|\w+://[\w/:]+|(?:HOST:PORT|NAME)(?:\[\S+\])?", RegexOptions.None, 60_000)]
    private static partial Regex Code();
}
