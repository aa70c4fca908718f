using System.CommandLine;
using System.Text.Json;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Http;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Migrate;
using Holdfast.Transfer.Migrate.Comparing;

namespace Holdfast.Cli.Commands;

/// <summary><c>migrate compare SERVER</c></summary>
internal sealed class MigrateCompareCommand : ClientCommand
{
    private const uint DefaultLimit = 20;

    private static readonly Option<uint?> Sample = Switches.Number<uint>("--sample",
        "Compare only this many randomly chosen keys [default: all keys]", "a number of keys");
    private static readonly Option<uint?> Limit = Switches.Number<uint>("--limit",
        $"Maximum number of differing keys to list [default: {DefaultLimit}]", "a number of keys");

    public MigrateCompareCommand(CliHost host)
        : base(host, "compare", "Compare the keys on a Redis server with those in the cluster. Writes may continue on both.")
    {
        OldServer.AddTo(this);
        Options.Add(Sample);
        Options.Add(Limit);
        Options.Add(Switches.Json);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        HoldfastClientOptions cluster =
            await SecretOwner.AddToAsync(ClientSettings.Options(call.Settings, patient: false), cancellationToken);
        var progress = new ProgressLine(call.Host.Error, call.Host.ErrorIsTerminal, call.Host.Clock, "keys");
        ComparisonResult found;
        try
        {
            await MigrationLogin.CheckAsync(OldServer.AddressIn(call), cluster, cancellationToken);
            TimeSpan later = await TellStateAsync(call, cluster, cancellationToken);
            var comparison = new Comparison(
                async stop => new ServerPair(await OldServer.OpenAsync(call, stop), await RedisLink.OpenAsync(cluster, stop)), later, call.Flags.GetValue(Sample), call.Host.Clock, progress.Show);
            found = await comparison.RunAsync(cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or RedisErrorException)
        {
            throw new CommandFailedException($"the comparison ended early: {failure.Message}", ExitStatus.Refused);
        }
        finally
        {
            progress.Clear();
        }

        var report = ComparisonReport.Of(found, call.Flags.GetValue(Limit) ?? DefaultLimit);
        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(report, ComparisonJson.Default.ComparisonReport));
        }
        else
        {
            ComparisonText.Print(report, call.Host.Out, call.Host.OutputIsTerminal, progress.Elapsed);
        }

        return report.Same ? ExitStatus.Done : ExitStatus.Failed;
    }

    /// <summary>A cluster that has only some of the keys yet can't be the same. Gives how much later its keys expire.</summary>
    private static async Task<TimeSpan> TellStateAsync(Invocation call, HoldfastClientOptions cluster, CancellationToken cancellationToken)
    {
        await using RedisLink here = await RedisLink.OpenAsync(cluster, cancellationToken);
        if ((await here.CallAsync(["GET", Migration.Key], cancellationToken)).OrThrow().Bytes is not { } bytes)
        {
            return TimeSpan.Zero;
        }

        var record = Migration.Parse(bytes);
        if (record.State == MigrationState.Copying)
        {
            await call.Host.Error.WriteLineAsync(
                "the initial copy is still in progress: keys that are not copied yet will show as missing in the cluster");
        }

        return TimeSpan.FromMilliseconds(record.LaterMs);
    }
}
