using System.CommandLine;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Http;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Migrate;
using Holdfast.Transfer.Migrate.Comparing;
using Holdfast.Transfer.Redis;

namespace Holdfast.Cli.Commands;

/// <summary><c>migrate compare SERVER</c></summary>
internal sealed class MigrateCompareCommand : ClientCommand
{
    private const uint DefaultLimit = 20;

    private static readonly Option<uint?> Sample = Switches.Number<uint>("--sample",
        "Compare only this many randomly chosen keys [default: all keys]", "a number of keys");
    private static readonly Option<uint?> Limit = Switches.Number<uint>("--limit",
        $"Maximum number of differing keys to list [default: {DefaultLimit}]", "a number of keys");

    private static readonly Option<bool> Users = new("--users") { Description = "Also compare the users of two Holdfast clusters" };

    public MigrateCompareCommand(CliHost host)
        : base(host, "compare", "Compare the data of a Redis server or another cluster with this one. Writes may continue on both.")
    {
        OldServer.AddTo(this);
        Options.Add(Sample);
        Options.Add(Limit);
        Options.Add(Users);
        Options.Add(AcceptLoss.Flag);
        Options.Add(Switches.Json);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        HoldfastClientOptions cluster =
            await SecretOwner.AddToAsync(ClientSettings.Options(call.Settings, patient: false), cancellationToken);
        var progress = new ProgressLine(call.Host.Error, call.Host.ErrorIsTerminal, call.Host.Clock, "keys");
        HoldfastClientOptions? other = OldServer.HoldfastIn(call, cluster);
        other = other is null ? null : await SecretOwner.AddToAsync(other, cancellationToken);
        Task<RedisLink> OpenOldAsync(CancellationToken stop) =>
            other is null ? OldServer.OpenAsync(call, stop) : RedisLink.OpenAsync(other, stop);
        ComparisonResult found;
        IReadOnlyList<InventoryDifference> others;
        try
        {
            await (other is null ? MigrationLogin.CheckAsync(OldServer.AddressIn(call), cluster, cancellationToken) : Task.CompletedTask);
            bool hasStandby = other is not null && await HasStandbyAsync(call, other, cancellationToken);

            // A standby has its primary's record, and the same deadlines.
            Migration? migration = hasStandby ? null : await ReadMigrationAsync(call, cluster, cancellationToken);
            var comparison = new Comparison(
                async stop => new ServerPair(await OpenOldAsync(stop), await RedisLink.OpenAsync(cluster, stop)),
                TimeSpan.FromMilliseconds(migration?.LaterMs ?? 0), call.Flags.GetValue(Sample), call.Host.Clock, progress.Show)
            {
                IsCopying = migration?.State == MigrationState.Copying,
            };
            found = await comparison.RunAsync(cancellationToken);

            // A standby gets revisions above its primary's when it takes over.
            IEnumerable<InventoryItem> items = ItemsOf(call, withRevision: other is not null && !hasStandby);
            others = await CompareOthersAsync(
                call, cluster, other ?? await FindClusterAsync(call, cluster, cancellationToken), items, cancellationToken);
        }
        catch (RedisErrorException loading) when (loading.Code == "LOADING")
        {
            throw new CommandFailedException(
                "the comparison ended early, because one side is still loading its data: compare again when the copy is complete",
                ExitStatus.Refused);
        }
        catch (Exception failure) when (failure is IOException or RedisErrorException)
        {
            throw new CommandFailedException($"the comparison ended early: {failure.Message}", ExitStatus.Refused);
        }
        finally
        {
            progress.Clear();
        }

        var report = ComparisonReport.Of(found, others, call.Flags.GetValue(Limit) ?? DefaultLimit);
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

    private static IEnumerable<InventoryItem> ItemsOf(Invocation call, bool withRevision) => InventoryItems.All
        .Except([InventoryItem.Keys, InventoryItem.Deadlines, .. call.NewLosses().Accepted])
        .Where(item => item == InventoryItem.Users ? call.Flags.GetValue(Users) : withRevision || item != InventoryItem.Revision);

    private static async Task<bool> HasStandbyAsync(Invocation call, HoldfastClientOptions other, CancellationToken cancellationToken)
    {
        await using ClientLease old = call.Host.Connect(other);
        bool isStandby = (await call.Client.GetClusterAsync(cancellationToken)).Standby is not null;
        try
        {
            return (await old.Client.GetClusterAsync(cancellationToken)).Standby is not null || isStandby;
        }
        catch (HoldfastException refused) when (refused.Code == FaultCode.LoginRequired)
        {
            throw new CommandFailedException("the source needs a login: set REDISCLI_AUTH to a user's secret there", ExitStatus.Refused);
        }
    }

    private static async Task<IReadOnlyList<InventoryDifference>> CompareOthersAsync(
        Invocation call, HoldfastClientOptions cluster, HoldfastClientOptions? other, IEnumerable<InventoryItem> items,
        CancellationToken cancellationToken)
    {
        await using ClusterInventory here = ClusterHttp.OpenInventory(call.Client, cluster);
        if (other is null)
        {
            return call.Flags.GetValue(Users)
                ? throw new UsageException("--users needs another Holdfast cluster; 'migrate check' lists the users of a Redis")
                : await new InventoryComparison(new RedisInventory(stop => OldServer.OpenAsync(call, stop)), here)
                    .RunAsync(items.Intersect([InventoryItem.Functions, InventoryItem.Indexes]), cancellationToken);
        }

        await using ClientLease old = call.Host.Connect(other);
        await using ClusterInventory there = ClusterHttp.OpenInventory(old.Client, other);
        return await new InventoryComparison(there, here).RunAsync(items, cancellationToken);
    }

    /// <summary>The options for a Holdfast cluster that was given by a Redis URL; null if the server is a Redis.</summary>
    private static async Task<HoldfastClientOptions?> FindClusterAsync(
        Invocation call, HoldfastClientOptions cluster, CancellationToken cancellationToken)
    {
        await using RedisLink old = await OldServer.OpenAsync(call, cancellationToken);
        RedisReply info = await old.CallAsync(["INFO", "server"], cancellationToken);
        RedisAddress address = OldServer.AddressIn(call);
        return new RedisInfo(info.Text ?? "").Text("holdfast_version") is null ? null : cluster with
        {
            Endpoints = [address.Endpoint],
            UseTls = address.UseTls,
            User = address.User ?? (address.Secret is null ? null : "default"),
            Secret = address.Secret,
            AuthorityFile = address.AuthorityFile,
            ClientCertificates = address.ClientCertificates,
        };
    }

    /// <summary>The cluster's migration, if it has one. Warns if that has not copied all keys yet.</summary>
    private static async Task<Migration?> ReadMigrationAsync(
        Invocation call, HoldfastClientOptions cluster, CancellationToken cancellationToken)
    {
        await using RedisLink here = await RedisLink.OpenAsync(cluster, cancellationToken);
        if ((await here.CallAsync(["GET", Migration.Key], cancellationToken)).OrThrow().Bytes is not { } bytes)
        {
            return null;
        }

        var record = Migration.Parse(bytes);
        if (record.State == MigrationState.Copying)
        {
            await call.Host.Error.WriteLineAsync(
                "the initial copy is still in progress: keys that are not copied yet will show as missing in the cluster",
                CancellationToken.None);
        }

        return record;
    }
}
