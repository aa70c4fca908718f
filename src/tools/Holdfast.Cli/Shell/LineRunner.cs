using System.Text;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Shell.RedisMode;
using Holdfast.Cli.Shell.Syntax;
using Holdfast.Transfer.Files.Commands;

namespace Holdfast.Cli.Shell;

/// <summary>Runs the lines of a shell.</summary>
internal sealed class LineRunner(CliHost host, HoldfastCommands commands, RedisSession redis, ConnectionState state)
{
    public string Prompt => $"holdfast{(state.Database == 0 ? "" : $"[{state.Database}]")}{(state.InTransaction ? "(TX)" : "")}> ";

    /// <summary>The exit status of one line; null if it ends the shell.</summary>
    public async Task<int?> RunAsync(byte[] line, CancellationToken cancellationToken)
    {
        string text = Encoding.UTF8.GetString(line);
        string[] start = [.. ShellWords.Scan(text).Take(2).Select(word => word.Text)];
        if (start is [] or [['#', ..], ..])
        {
            return ExitStatus.Done;
        }

        return start is [var word] && word.ToUpperInvariant() is "EXIT" or "QUIT"
            ? null
            : await host.Interrupts.RunAsync(
                token => CliApplication.ReportAsync(() => DispatchAsync(line, text, start, token), host, Voice.OfShell, token),
                cancellationToken);
    }

    private static List<string> Split(string text)
    {
        try
        {
            return ShellWords.Split(text);
        }
        catch (FormatException exception)
        {
            throw new UsageException(exception.Message);
        }
    }

    private async Task<int> DispatchAsync(byte[] line, string text, string[] start, CancellationToken cancellationToken)
    {
        if (start[0].Equals("help", StringComparison.OrdinalIgnoreCase))
        {
            return await HelpAsync(Split(text)[1..], cancellationToken);
        }

        try
        {
            if (!LineRouting.IsRedis(start, commands, state))
            {
                return await RunOwnAsync(Split(text), cancellationToken);
            }

            return InlineWords.TrySplit(line, out byte[][] words) is { } error
                ? throw new UsageException(error)
                : await redis.RunAsync(words, cancellationToken);
        }
        catch (UsageException) when (state.InTransaction)
        {
            // As in Redis, a command that can't be queued fails the whole transaction.
            await redis.DisconnectAsync();
            throw;
        }
    }

    private async Task<int> RunOwnAsync(List<string> words, CancellationToken cancellationToken)
    {
        switch (words[0])
        {
            case LineRouting.Prefix:
                return await commands.RunAsync(words[1..], cancellationToken);
            case "shell":
                throw new UsageException("this is already a shell");
            case not ['-' or '/' or '[', ..] when commands.Find(words[0]) is null:
                throw UnknownCommand(words[0]);
            case var name when state.InTransaction:
                throw new UsageException($"'{name}' can't be part of a transaction; use a Redis command");
            case "put" or "delete" or "list" or "clear" or "lock" or "import" or "export" when state.Database != 0:
                throw new UsageException(
                    $"'{words[0]}' ignores SELECT; use a Redis command in database {state.Database}, or run 'SELECT 0' first");
            case "watch" when words.Skip(1).All(word => !word.StartsWith('-')):
                await host.Error.WriteLineAsync(
                    "Printing changes until Ctrl-C. For the Redis command, type WATCH in upper case.", CancellationToken.None);
                break;
            default:
                break;
        }

        return await commands.RunAsync(words, cancellationToken);
    }

    private async Task<int> HelpAsync(List<string> topic, CancellationToken cancellationToken)
    {
        if (topic is [['@', .. var group]])
        {
            RedisHelp.PrintGroup(host.Out, group);
            return ExitStatus.Done;
        }

        if (topic.Count > 0 && LineRouting.IsRedis(topic, commands, state))
        {
            RedisHelp.Print(host.Out, RedisSyntax.Find(topic, out _) ?? throw UnknownCommand(topic[0]));
            return ExitStatus.Done;
        }

        int status = await commands.RunAsync(["help", .. topic.SkipWhile(word => word == LineRouting.Prefix)], cancellationToken);
        if (topic.Count == 0)
        {
            await host.Out.WriteAsync($"\n{LineRouting.Rule}\n", CancellationToken.None);
        }
        else if (RedisSyntax.Find(topic[0]) is { } namesake)
        {
            await host.Out.WriteAsync($"\nFor the Redis command, type {namesake.Name} in upper case.\n", CancellationToken.None);
        }

        return status;
    }

    private UsageException UnknownCommand(string name)
    {
        string[] known =
        [
            .. commands.Root.Subcommands.Select(command => command.Name),
            .. RedisSyntax.Commands.Select(command => command.Name.ToLowerInvariant()),
        ];
        string? meant = name.Length > RedisSyntax.MaxNameLength ? null : Suggestions.For(name, known);
        return new UsageException(
            $"unknown command '{name}'; {(meant is null ? "" : $"did you mean '{meant}'? ")}'help' lists the commands");
    }
}
