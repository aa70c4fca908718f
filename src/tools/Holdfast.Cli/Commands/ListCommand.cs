using System.CommandLine;
using System.Text;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Client;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Commands;

/// <summary><c>list [PREFIX]</c></summary>
internal sealed class ListCommand : ClientCommand
{
    private static readonly Option<bool> KeysOnly = new("--keys-only") { Description = "Print only the keys" };
    private static readonly Option<ulong?> Limit = Switches.Number<ulong>("--limit",
        "Maximum number of keys to print", "a non-negative integer");

    public ListCommand(CliHost host)
        : base(host, "list", "List keys and values, sorted by key. A tab separates them, and unprintable bytes appear as \\xNN.")
    {
        Arguments.Add(Switches.Prefix);
        Options.Add(KeysOnly);
        Options.Add(Limit);
        Options.Add(Switches.Json);
        this.AddFreshness();
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        bool keysOnly = call.Flags.GetValue(KeysOnly);
        var options = new ListOptions
        {
            Prefix = Encoding.UTF8.GetBytes(call.Flags.GetValue(Switches.Prefix) ?? string.Empty),
            KeysOnly = keysOnly,
            AllTypes = true,
            Limit = call.Flags.GetValue(Limit) is { } limit ? (long)Math.Min(limit, long.MaxValue) : null,
            Stale = call.Flags.GetValue(Switches.Stale),
            MaxStaleness = call.Flags.GetValue(Switches.MaxStaleness),
            FromReplica = call.Flags.GetValue(Switches.FromReplica),
        };
        await foreach (ListItem item in call.Client.ListAsync(options, cancellationToken))
        {
            call.Say(call.Json ? JsonText.Item(item, keysOnly)
                : keysOnly ? PlainText.Of(item.Key)
                : item.Type == KeyType.Json ? $"{PlainText.Of(item.Key)}\t({item.Type.Name()})"
                : $"{PlainText.Of(item.Key)}\t{(item.Type == KeyType.String ? PlainText.Of(item.Value) : PlainText.Of(item.Type, item.Elements))}");
        }

        return ExitStatus.Done;
    }
}
