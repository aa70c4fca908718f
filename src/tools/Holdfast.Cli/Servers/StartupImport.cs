using Holdfast.Cli.Hosting;
using Holdfast.Cli.Http;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Server;
using Holdfast.Transfer;
using Holdfast.Transfer.Files;
using Holdfast.Transfer.Files.Commands;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Replay;

namespace Holdfast.Cli;

/// <summary>Imports Redis's data at a node's first start. It fails at any loss that was not accepted.</summary>
internal static class StartupImport
{
    private static readonly TimeSpan RetryFor = TimeSpan.FromSeconds(60);

    /// <inheritdoc cref="RedisImporter"/>
    public static async Task<string> RunAsync(RedisImportRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await ImportAsync(request, cancellationToken);
        }
        catch (Exception failure) when (failure is BadLineException or HoldfastException or FormatException or ImportStoppedException
            or RdbFormatException or InvalidDataException or InvalidTextException or TransferException or RedisErrorException)
        {
            string reason = failure switch
            {
                BadLineException bad => $"line {bad.Line}: {bad.Message}",
                RdbFormatException damaged => $"at byte {damaged.Offset}: {damaged.Message}",
                HoldfastException refusal => FailureText.Of(refusal),
                _ => failure.Message,
            };
            throw new IOException(reason, failure);
        }
    }

    private static async Task<string> ImportAsync(RedisImportRequest request, CancellationToken cancellationToken)
    {
        await using Stream file = Open(request);
        var options = new HoldfastClientOptions { Endpoints = [request.Node], User = "default", Secret = request.Secret };
        await using var client = new HoldfastClient(options);
        await using var target = new ImportTarget(options, RetryFor, TimeProvider.System);
        await using ClusterInventory cluster = ClusterHttp.OpenInventory(client, options);
        var losses = new Losses(InventoryItems.Parse(request.AcceptedLoss ?? "")!);
        string? skipped = null;
        var source = new ImportSource
        {
            Form = FileFormat.Aof,
            Role = AppendOnlyRole.Last,
            SkipReport = new SkipReport(line => skipped ??= line),
        };
        var import = new FileImport(cluster, target, RetryFor, source, losses, static _ => { }, static _ => { });
        await import.RunAsync(file, cancellationToken);

        string? loss = losses.Refusal is { } refusal ? $"it would be incomplete{(skipped is null ? "" : $" ({skipped})")}: {refusal}"
            : skipped is not null && losses.AcceptedSummary is null ? $"it would be incomplete ({skipped})"
            : import.CutOffLine is { } line && !request.LoadsTruncated ? $"it is truncated at line {line}, and aof-load-truncated is off"
            : null;
        string?[] summary =
        [
            Plural.Of(import.Records.Acknowledged, "key"),
            import.Commands is { } commands ? Plural.Of(commands.Done, "command") : null,
            import.CutOffLine is { } cut ? $"up to the incomplete command at line {cut}" : null,
            import.Evictions.Summary,
            losses.AcceptedSummary is { } accepted ? $"accepted loss: {accepted}" : null,
        ];
        return loss is null ? string.Join(", ", summary.OfType<string>()) : throw new IOException(loss);
    }

    /// <summary>The importer detects formats, so it would take an emptied file for one without keys.</summary>
    private static Stream Open(RedisImportRequest request)
    {
        if (!request.IsAppendOnly)
        {
            using FileStream dump = InputFile.Open(request.Path);
            byte[] start = new byte[16];
            return RdbFileReader.IsOne(start.AsSpan(0, dump.ReadAtLeast(start, start.Length, throwOnEndOfStream: false)))
                ? InputFile.Open(request.Path)
                : throw new FormatException("it is not an RDB file");
        }

        Stream input = AppendOnlyFiles.Open(request.Path).Input;
        if (input is not JoinedFiles && Path.GetExtension(request.Path) == ".manifest")
        {
            input.Dispose();
            throw new FormatException("the manifest lists no files");
        }

        return input;
    }
}
