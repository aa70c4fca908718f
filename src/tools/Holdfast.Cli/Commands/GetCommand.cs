using System.CommandLine;
using System.Runtime.CompilerServices;
using System.Text;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Client;
using Holdfast.Client.Calls;
using Holdfast.Disk;
using Holdfast.Transfer.Files;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Commands;

/// <summary><c>get KEY</c></summary>
internal sealed class GetCommand : ClientCommand
{
    private static readonly Option<bool> Raw = new("--raw") { Description = "Do not print a newline after a string" };

    public GetCommand(CliHost host)
        : base(host, "get", "Print the value of a key. A collection is printed with one element per line.")
    {
        Arguments.Add(Switches.Key);
        Options.Add(Raw);
        Options.Add(Switches.File);
        Options.Add(Switches.Json);
        this.AddFreshness();
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        byte[] key = Encoding.UTF8.GetBytes(call.Flags.GetRequiredValue(Switches.Key));
        var options = new ReadOptions
        {
            Stale = call.Flags.GetValue(Switches.Stale),
            MaxStaleness = call.Flags.GetValue(Switches.MaxStaleness),
            FromReplica = call.Flags.GetValue(Switches.FromReplica),
        };
        await using IAsyncEnumerator<ListItem> parts = ReadAsync(call.Client, key, options, cancellationToken)
            .JoinDocumentsAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
        if (!await parts.MoveNextAsync())
        {
            throw new CommandFailedException($"the key '{PlainText.Of(key)}' does not exist");
        }

        if (call.Json)
        {
            await PrintJsonAsync(call, parts);
            return ExitStatus.Done;
        }

        string? file = call.Flags.GetValue(Switches.File);
        await using AtomicFile? target = file is null or "-" ? null : AtomicFile.Create(file, keepsPermissions: true);
        Stream output = target?.Stream ?? call.Host.Output;
        bool newline = !call.Flags.GetValue(Raw) && file is null;
        do
        {
            ListItem part = parts.Current;
            byte[]? whole = part.Type switch { KeyType.String => part.Value, KeyType.Json => ListedDocuments.TextOf(part), _ => null };
            byte[] bytes = whole is null ? CollectionText.Of(part) : newline ? [.. whole, (byte)'\n'] : whole;
            await output.WriteAsync(bytes, cancellationToken);
        }
        while (await parts.MoveNextAsync());

        target?.Commit();
        return ExitStatus.Done;
    }

    private static async Task PrintJsonAsync(Invocation call, IAsyncEnumerator<ListItem> parts)
    {
        if (parts.Current.Type == KeyType.String)
        {
            call.Say(JsonText.Item(parts.Current));
            return;
        }

        using var json = new CollectionJson(parts.Current);
        do
        {
            await call.Host.Out.WriteAsync(json.Continue(parts.Current));
        }
        while (await parts.MoveNextAsync());

        call.Say(json.End());
    }

    /// <summary>A string as one item, a collection as one item per page, or nothing if the key doesn't exist.</summary>
    private static async IAsyncEnumerable<ListItem> ReadAsync(
        IHoldfastClient client, byte[] key, ReadOptions read, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var only = new ListOptions
        {
            Start = key,
            End = (byte[])[.. key, 0],
            WithElements = true,
            Stale = read.Stale,
            MaxStaleness = read.MaxStaleness,
            FromReplica = read.FromReplica,
        };
        ListItem? first;
        try
        {
            first = await client.GetAsync(key, read, cancellationToken) is { } stored
                ? new ListItem(key, stored.Value, stored.Revision, stored.TimeToLive)
                : null;
        }
        catch (HoldfastException failure) when (failure.Cause == FailureCause.WrongType)
        {
            first = await client.ListAsync(only, cancellationToken).FirstOrDefaultAsync(cancellationToken);
        }

        if (first is { Next: 0 })
        {
            yield return first;
        }
        else if (first is not null)
        {
            // Without a snapshot, a write between two pages ends the read. Only leaders keep snapshots.
            bool fromLeader = !read.Stale && read.MaxStaleness is null && !read.FromReplica;
            await foreach (ListItem page in client.ListAsync(only with { Snapshot = fromLeader }, cancellationToken))
            {
                yield return page;
            }
        }
    }
}
