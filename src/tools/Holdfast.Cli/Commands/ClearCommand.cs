using System.CommandLine;
using System.Text;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Shell;
using Holdfast.Client;

namespace Holdfast.Cli.Commands;

/// <summary><c>clear [PREFIX]</c></summary>
internal sealed class ClearCommand : ClientCommand
{
    private static readonly Option<bool> All = new("--all", "--yes")
    {
        Description = "Delete all keys without asking for confirmation (applies only if no prefix is given)",
    };

    public ClearCommand(CliHost host)
        : base(host, "clear", "Delete all keys, or the keys with a prefix")
    {
        Arguments.Add(Switches.Prefix);
        Options.Add(All);
        Options.Add(Switches.Json);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        byte[] prefix = Encoding.UTF8.GetBytes(call.Flags.GetValue(Switches.Prefix) ?? string.Empty);
        if (prefix.Length == 0 && !call.Flags.GetValue(All))
        {
            Confirm(call.Host.Terminal);
        }

        long deleted = await call.Client.ClearAsync(prefix, new WriteOptions { ExactlyOnce = true }, cancellationToken);
        call.Say(call.Json ? JsonText.Object(("deleted", deleted)) : $"{deleted} deleted");
        return ExitStatus.Done;
    }

    /// <summary>A script whose variable is empty means no key at all; a person can be asked.</summary>
    private static void Confirm(ITerminal? terminal)
    {
        if (terminal is null)
        {
            throw new UsageException("a missing or empty prefix would delete all keys: give a prefix, or add --all to confirm");
        }

        if (!terminal.Confirm("Delete all keys in the cluster?"))
        {
            throw new CommandFailedException("nothing was deleted");
        }
    }
}
