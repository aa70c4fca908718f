using System.CommandLine;
using System.Text;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Shell;
using Holdfast.Cli.Shell.RedisMode;
using Holdfast.Cli.Shell.Syntax;

namespace Holdfast.Cli.Commands;

/// <summary><c>shell</c>: runs Redis commands and Holdfast commands from a terminal or a pipe.</summary>
internal sealed class ShellCommand : ClientCommand
{
    private static readonly Option<bool> Raw = new("--raw")
    {
        Description = "Print Redis replies without quotes and numbering (the default if the output is not a terminal)",
    };

    private static readonly Option<bool> NoRaw = new("--no-raw") { Description = "Format Redis replies as on a terminal" };

    public ShellCommand(CliHost host)
        : base(host, "shell", "Run Redis commands and holdfast commands, with history, completion and syntax hints")
    {
        Options.Add(Raw);
        Options.Add(NoRaw);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        if (call.Flags.GetValue(Raw) && call.Flags.GetValue(NoRaw))
        {
            throw new UsageException("--raw and --no-raw cannot be used together");
        }

        bool isRaw = call.Flags.GetValue(Raw) || !(call.Flags.GetValue(NoRaw) || call.Host.OutputIsTerminal);
        var state = new ConnectionState();
        var commands = new HoldfastCommands(call, state);
        await using var redis = new RedisSession(call.Host, () => commands.Options, state, new ReplyPrinter(call.Host, isRaw));
        var runner = new LineRunner(call.Host, commands, redis, state);
        return call.Host.Terminal is { } terminal
            ? await TalkAsync(terminal, call.Host, runner, new LineAssistant(commands, state), cancellationToken)
            : await ReadScriptAsync(call.Host, runner, cancellationToken);
    }

    private static async Task<int> TalkAsync(
        ITerminal terminal, CliHost host, LineRunner runner, LineAssistant assistant, CancellationToken cancellationToken)
    {
        LineHistory history = LineHistory.DefaultPath(host.Variable) is { } path ? LineHistory.InFile(path) : LineHistory.InMemory();
        var editor = new LineEditor(terminal, history, assistant.CompleteAsync, assistant.Hint);
        while (await editor.ReadAsync(runner.Prompt, cancellationToken) is { } line)
        {
            if (await runner.RunAsync(Encoding.UTF8.GetBytes(line), cancellationToken) is null)
            {
                break;
            }
        }

        return ExitStatus.Done;
    }

    /// <summary>Runs all lines, even after a failure, and returns the worst status.</summary>
    private static async Task<int> ReadScriptAsync(CliHost host, LineRunner runner, CancellationToken cancellationToken)
    {
        int worst = ExitStatus.Done;
        await foreach (byte[] line in ScriptLines.ReadAsync(host.Input, cancellationToken))
        {
            if (await runner.RunAsync(line, cancellationToken) is not { } status)
            {
                break;
            }

            worst = Math.Max(worst, status);
        }

        return worst == ExitStatus.Usage ? ExitStatus.Failed : worst;
    }
}
