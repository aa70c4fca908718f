using System.Globalization;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.Transfer.Files;
using Holdfast.Transfer.Migrate.Indexes;
using Holdfast.Transfer.Replay;
using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>Replaces the keys, functions and indexes of a cluster by those of a dump, with postponed deadlines.</summary>
internal sealed class RedisCopy(IHoldfastClient client, FollowedCluster cluster, SkipReport skipReport, ITransferProgress progress, TimeProvider clock)
{
    /// <summary>A copy updates the record this often, and counts as abandoned after three times as long.</summary>
    public static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(5);

    /// <summary>For how long the cluster may take nothing.</summary>
    private static readonly TimeSpan RetryFor = TimeSpan.FromMinutes(10);

    /// <summary>The types and properties in the dump that a cluster doesn't have.</summary>
    public UnknownFields Unknown { get; } = new();

    /// <summary>Reads a dump to its end, so that one which can't be read changes nothing.</summary>
    /// <exception cref="TransferException">It is damaged, or too new.</exception>
    public static async Task<DumpSummary> CheckAsync(Stream dump, CancellationToken cancellationToken)
    {
        try
        {
            dump.Position = 0;
            return await RdbRecordReader.CheckAsync(dump, cancellationToken);
        }
        catch (RdbFormatException damaged)
        {
            throw new TransferException($"the dump can't be read at byte {damaged.Offset}: {damaged.Message}");
        }
    }

    /// <summary>Returns the number of keys that were copied.</summary>
    public async Task<long> RunAsync(
        Stream dump, DumpSummary summary, IndexList indexes, ChangeApplier applier, CancellationToken cancellationToken)
    {
        await applier.ClearAsync(cancellationToken);

        // Before the keys, which may fill the memory. The cluster would then refuse the libraries until some is freed.
        await LoadAsync([Word("FUNCTION"), Word("FLUSH")], cancellationToken);
        foreach (byte[] library in summary.Libraries)
        {
            await LoadAsync([Word("FUNCTION"), Word("LOAD"), Word("REPLACE"), library], cancellationToken);
        }

        await CreateIndexesAsync(indexes, cancellationToken);
        dump.Position = 0;
        var importer = new Importer(client, RetryFor, skipReport, applier.Evictions, clock) { OnKey = applier.Guard.Add };
        List<SourceKey> unknownKeys = [];
        var records = new RdbRecordReader(Unknown, skipReport, clock)
        {
            Later = new PostponedDeadlines(applier.Record.LaterMs),
            SkipsLibraries = true,
            SkipsIndexes = true,
            OnUnknownKey = (key, type) =>
            {
                skipReport.AddKey(key, $"Holdfast can't store this {type} value");
                unknownKeys.Add(key);
            },
        };
        using var lost = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        void Show(long keys) => progress.ShowStatus(string.Create(CultureInfo.InvariantCulture, $"copying: {keys:N0} keys"));
        Task copying = importer.RunAsync(records.ReadAsync(dump, lost.Token), Show, lost.Token);
        try
        {
            while (await Task.WhenAny(copying, Task.Delay(Heartbeat, clock, cancellationToken)) != copying)
            {
                await applier.SetAsync(record => record, cancellationToken);
            }
        }
        catch
        {
            await lost.CancelAsync();
            await copying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        await copying;
        skipReport.Missing.Add([.. importer.Oversized, .. unknownKeys]);
        return importer.Acknowledged;
    }

    private async Task CreateIndexesAsync(IndexList indexes, CancellationToken cancellationToken)
    {
        if (indexes.Error is { } unlisted)
        {
            skipReport.AddCommand(new ReplayCommand([Word("FT.CREATE"), Word("*")], 0), $"can't list the search indexes: {unlisted}");
        }

        foreach (IndexInfo index in indexes.All)
        {
            var create = new ReplayCommand(index.Commands[0], 0);
            string? error = index.Problem
                ?? (await cluster.CallAsync(0, index.Commands, cancellationToken)).FirstOrDefault(static reply => reply.IsError)?.Text;
            if (error is not null && !IndexCommands.IsRepeated(create, error))
            {
                skipReport.AddCommand(create, error);
            }
        }

        if (indexes.All.Count > 0)
        {
            progress.Log("Redis before 8.10 does not report the aliases of search indexes: if you use any, add them with FT.ALIASADD");
        }
    }

    private async Task LoadAsync(byte[][] words, CancellationToken cancellationToken)
    {
        RedisReply reply = (await cluster.CallAsync(0, [words], cancellationToken))[0];
        if (reply.IsError)
        {
            skipReport.AddCommand(new ReplayCommand([words[0], words[^1]], 0), reply.Text!);
        }
    }
}
