using System.CommandLine;
using System.Globalization;
using System.IO.Compression;
using System.Text;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Http;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Disk;
using Holdfast.Transfer.Files;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Cli.Commands;

/// <summary><c>export FILE</c></summary>
internal sealed class ExportCommand : ClientCommand
{
    private static readonly Argument<string> Target = new("file")
    {
        Description =
            "Output file, or - for standard output. The format is CSV for .csv, Redis commands for .resp, and JSON Lines otherwise. Add "
            + ".gz to compress.",
    };

    private static readonly Option<string?> Format = new("--format")
    {
        Description =
            "Output format: json, csv, redis (for 'redis-cli --pipe') or consul (for 'consul kv import') [default: chosen by file name]",
        HelpName = "name",
    };

    private static readonly Option<string?> KeyPrefix = new("--prefix")
    {
        Description = "Export only the keys with this prefix, and nothing else; \"\" selects all keys",
        HelpName = "prefix",
    };

    private const string Packed = ".gz";

    /// <summary>What is on standard output already can't be taken back, but a file is written anew when the moment that it shows was lost.</summary>
    private const int MostAttempts = 5;

    static ExportCommand() => Format.OneOf("json", "csv", "redis", "consul");

    public ExportCommand(CliHost host)
        : base(host, "export", "Export a consistent snapshot of the keys, and the cluster's other data, to a file", patient: true)
    {
        Arguments.Add(Target);
        Options.Add(Format);
        Options.Add(KeyPrefix);
        Options.Add(AcceptLoss.Flag);
        this.AddFreshness();
        Options.Add(ClientSettings.RetryFor.CreateFlag());
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        string path = call.Flags.GetRequiredValue(Target);
        FileFormat form = FormOf(path, call.Flags.GetValue(Format));
        var options = new ListOptions
        {
            Prefix = Encoding.UTF8.GetBytes(call.Flags.GetValue(KeyPrefix) ?? string.Empty),
            Stale = call.Flags.GetValue(Switches.Stale),
            MaxStaleness = call.Flags.GetValue(Switches.MaxStaleness),
            FromReplica = call.Flags.GetValue(Switches.FromReplica),
            Timeout = ClientSettings.RetryFor.In(call.Settings),
            WithElements = true,
        };
        options = options with { Snapshot = !options.Stale && options.MaxStaleness is null && !options.FromReplica };
        HoldfastClientOptions cluster =
            await SecretOwner.AddToAsync(ClientSettings.Options(call.Settings, patient: true), cancellationToken);
        await using ClusterInventory? inventory = call.Flags.GetValue(KeyPrefix) is null
            ? ClusterHttp.OpenInventory(call.Client, cluster, isStale: options.Stale || options.MaxStaleness is not null)
            : null;
        Losses losses = call.NewLosses();
        await RetryAsync(call, new Exporter(inventory, losses), path, form, options, cancellationToken);
        if (inventory is not null && !losses.Accepts(InventoryItem.Users) && await HasUsersAsync(inventory, cancellationToken))
        {
            await call.Host.Error.WriteLineAsync("holdfast: users are not exported; a backup keeps them", CancellationToken.None);
        }

        AcceptLoss.Check(call, losses, "export");
        return ExitStatus.Done;
    }

    // A cluster that refuses to list its users has some.
    private static async Task<bool> HasUsersAsync(ClusterInventory inventory, CancellationToken cancellationToken)
    {
        int count = 0;
        return await InventorySource.TryAsync(
            async () => count = (await inventory.ListAsync(InventoryItem.Users, cancellationToken)).Count) is not null || count > 1;
    }

    private static async Task RetryAsync(
        Invocation call, Exporter exporter, string path, FileFormat form, ListOptions options, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await ExportAsync(call, exporter, path, form, options, cancellationToken);
                return;
            }
            catch (HoldfastException failure) when (failure.Code == FaultCode.SnapshotGone && (path != "-" || !exporter.HasWritten) && attempt < MostAttempts)
            {
                await call.Host.Error.WriteLineAsync($"restarting the export: {failure.Fault.Detail}", CancellationToken.None);
            }
        }
    }

    private static FileFormat FormOf(string path, string? name)
    {
        string plain = path.EndsWith(Packed, StringComparison.OrdinalIgnoreCase) ? path[..^Packed.Length] : path;
        return name is not null ? Enum.Parse<FileFormat>(name, ignoreCase: true)
            : plain.EndsWith(".csv", StringComparison.OrdinalIgnoreCase) ? FileFormat.Csv
            : plain.EndsWith(".resp", StringComparison.OrdinalIgnoreCase) ? FileFormat.Redis
            : FileFormat.Json;
    }

    private static IRecordWriter WriterOf(FileFormat form, TimeProvider clock) => form switch
    {
        FileFormat.Csv => new CsvRecordWriter(clock),
        FileFormat.Consul => new ConsulRecordWriter(),
        FileFormat.Redis => new RespRecordWriter(clock),
        _ => new JsonRecordWriter(clock),
    };

    private static async Task ExportAsync(
        Invocation call, Exporter exporter, string path, FileFormat form, ListOptions options, CancellationToken cancellationToken)
    {
        var progress = new ProgressLine(call.Host.Error, call.Host.ErrorIsTerminal, call.Host.Clock, "pairs");
        using IRecordWriter writer = WriterOf(form, call.Host.Clock);
        IAsyncEnumerable<ListItem> items = call.Client.ListAsync(options, cancellationToken);
        long count;
        try
        {
            if (path == "-")
            {
                count = await exporter.WriteAsync(items, writer, call.Host.Output, progress.Show, cancellationToken);
            }
            else
            {
                await using AtomicFile file = AtomicFile.Create(path);
                if (path.EndsWith(Packed, StringComparison.OrdinalIgnoreCase))
                {
                    await using var packed = new GZipStream(file.Stream, CompressionLevel.Fastest, leaveOpen: true);
                    count = await exporter.WriteAsync(items, writer, packed, progress.Show, cancellationToken);
                }
                else
                {
                    count = await exporter.WriteAsync(items, writer, file.Stream, progress.Show, cancellationToken);
                }

                file.Commit();
            }
        }
        finally
        {
            progress.Clear();
        }

        // Standard output is the data's when it goes there.
        string seconds = progress.Elapsed.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
        await (path == "-" ? call.Host.Error : call.Host.Out).WriteLineAsync($"{count} exported, {seconds} s", CancellationToken.None);
    }
}
