using System.CommandLine;
using System.Text.RegularExpressions;
using Holdfast.Cli.Help;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Shell;
using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Commands;

public sealed partial class HelpTests
{
    [Fact]
    public void A_command_line_creates_only_the_command_that_it_names()
    {
        CliHost host = new CliRun().CreateHost(Stream.Null, TextWriter.Null, TextWriter.Null);

        Assert.All(
            CommandTree.OfProgram(host).Subcommands,
            command => Assert.Equal(command.Name, Assert.Single(CommandTree.OfProgram(host, command.Name).Subcommands).Name));
    }

    [Fact]
    public async Task Every_command_shows_its_flags_and_an_example_that_parses()
    {
        RootCommand root = CommandTree.OfProgram(new CliRun().CreateHost(Stream.Null, TextWriter.Null, TextWriter.Null));
        foreach (Command command in WithSubcommands(root))
        {
            string path = CommandTree.PathOf(command);
            string page = await HelpAsync(path);
            Assert.True(Examples.Of(command).Any(), $"'{path}' needs an example in Examples.cs");
            foreach (string example in Examples.Of(command))
            {
                ParseResult parsed = root.Parse(ShellWords.Split(example));
                Assert.True(parsed.Errors.Count == 0, $"{example}: {string.Join("; ", parsed.Errors)}");
                Assert.Contains(parsed.CommandResult.Command, WithSubcommands(command));
                Assert.Contains($"holdfast {example}\n", page, StringComparison.Ordinal);

                // The parser takes an unknown flag for an optional argument.
                IEnumerable<string> flags = ShellWords.Split(example).TakeWhile(word => word != "--")
                    .Where(word => word.StartsWith("--", StringComparison.Ordinal));
                Assert.All(flags, flag => Assert.Contains(parsed.CommandResult.Command.Options, known => known.Name == flag));
            }

            Assert.All(command.Options.Where(flag => !flag.Hidden), flag => Assert.Matches($"(?m)^  (-\\S+, )*{flag.Name}\\b", page));
            Assert.All(command.Subcommands, subcommand => Assert.Contains($"\n  {subcommand.Name} ", page, StringComparison.Ordinal));
            Assert.All(page.Split('\n'), line => Assert.InRange(line.Length, 0, 120));
        }
    }

    [Fact]
    public async Task Server_flags_are_grouped_and_their_defaults_are_labeled()
    {
        string page = await HelpAsync("server");

        Assert.Matches(@"\nNetwork:\n  --port <port> +Port for all protocols \[default: 8000\]\n", page);
        Assert.Matches(@"\nSecurity:\n  --insecure  +Allow", page);
        Assert.Contains("--tls [<mode>]", page, StringComparison.Ordinal);
        Assert.DoesNotContain("--disk-faults", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_defaults_in_the_server_help_are_the_ones_in_effect()
    {
        MatchCollection defaults = LiteralDefault().Matches(await HelpAsync("server"));
        string[] flags = [.. defaults.SelectMany(match => new[] { match.Groups["flag"].Value, match.Groups["value"].Value })];
        CliRun plain = new(), spelledOut = new();

        Assert.Equal(0, await plain.RunAsync("server"));
        Assert.Equal(0, await spelledOut.RunAsync(["server", .. flags]));

        Assert.InRange(defaults.Count, 15, 41);
        Assert.Equivalent(plain.Server! with { Weight = 1 }, spelledOut.Server! with { Given = [], RedisSettings = [] }, strict: true);
    }

    [Theory]
    [InlineData(true, "--insecure")]
    [InlineData(true, "--insecure", "true")]
    [InlineData(true, "--insecure=true")]
    [InlineData(false, "--insecure", "false")]
    public async Task A_switch_also_accepts_a_value(bool expected, params string[] flag)
    {
        var cli = new CliRun();

        Assert.Equal(0, await cli.RunAsync(["server", .. flag]));
        Assert.Equal(expected, cli.Server!.Insecure);
    }

    [Theory]
    [InlineData(true, "--tls")]
    [InlineData(true, "--tls", "require")]
    [InlineData(false, "--tls", "off")]
    public async Task The_TLS_switch_may_come_before_the_key(bool expected, params string[] flag)
    {
        var cli = new CliRun();

        Assert.Equal(0, await cli.RunAsync(["put", .. flag, "k", "v"]));
        Assert.Equal(expected, Assert.Single(cli.Connected).UseTls);
        Assert.NotNull(await cli.Client.GetAsync("k"u8.ToArray()));
    }

    private static IEnumerable<Command> WithSubcommands(Command command) =>
        command.Subcommands.SelectMany(WithSubcommands).Prepend(command);

    private static async Task<string> HelpAsync(string path)
    {
        var cli = new CliRun();
        Assert.Equal(0, await cli.RunAsync([.. ShellWords.Split(path), "--help"]));
        return cli.Output;
    }

    /// <summary>A flag whose default is a value rather than a description.</summary>
    [GeneratedRegex(@"\n  (?<flag>--[a-z-]+)(?:[^\n]|\n   )*?\[default: (?!detected|localhost)(?<value>[\w-]+)\]",
        RegexOptions.None, 60_000)]
    private static partial Regex LiteralDefault();
}
