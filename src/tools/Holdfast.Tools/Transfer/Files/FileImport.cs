using System.Runtime.CompilerServices;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Transfer.Eviction;
using Holdfast.Transfer.Files.Commands;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Migrate.Indexes;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Files;

/// <summary>Imports what a file has: its records, and then its commands. What the cluster can't take becomes a loss.</summary>
internal sealed class FileImport(
    ClusterInventory cluster, ImportTarget target, TimeSpan retryFor, ImportSource source, Losses losses, Action<long> showCount,
    Action<string> showStatus)
{
    private readonly IHoldfastClient _client = cluster.Client;
    private readonly InventoryWriter _others = new(cluster, losses);
    private EvictionGuard? _guard;

    public UnknownFields Unknown { get; } = new();

    public EvictionReport Evictions { get; } = new(source.Clock);

    public Importer Records =>
        field ??= new(_client, retryFor, source.SkipReport, Evictions, source.Clock) { OnKey = key => _guard?.Add(key) };

    /// <summary>What runs the commands; null until they begin.</summary>
    public CommandSender? Commands { get; private set; }

    /// <summary>Whether keys of the file don't expire yet, because more of its append-only file is to come.</summary>
    public bool HasPostponedDeadlines { get; private set; }

    /// <summary>The line of the last command of an append-only file, if the file ends in the middle of it.</summary>
    public long? CutOffLine { get; private set; }

    /// <exception cref="BadLineException">A line can't be read, or its command failed.</exception>
    public async Task RunAsync(Stream input, CancellationToken cancellationToken)
    {
        ImportContent content = await ImportReader.OpenAsync(input, source, Unknown, cancellationToken);
        if (content.Mark is { Length: > 0 } mark)
        {
            target.Mark = mark;
            await target.CheckAsync(cancellationToken);
        }

        await Evictions.UpdateAsync(_client, cancellationToken);
        _guard = content.OpenCommands is null ? null : BeginGuard();

        HasPostponedDeadlines = content.HasPostponedDeadlines;
        await Records.RunAsync(KeysOfAsync(content.Records, cancellationToken), showCount, cancellationToken);
        source.SkipReport.Missing.Add(Records.Oversized);
        if (content.OpenCommands is { } open)
        {
            await RunAsync(await open(), cancellationToken);
        }

        if (HasPostponedDeadlines && source.Role != AppendOnlyRole.Continued)
        {
            await new DeadlineRestorer(_client, PostponedDeadlines.OfImport, lastOf: null)
                .RunAsync(done => showStatus($"{done:N0} expiration times"), cancellationToken);
            HasPostponedDeadlines = false;
        }

        await target.RemoveMarkAsync(cancellationToken);
        await Evictions.SettleAsync(_client, cancellationToken);
        CollectLosses();
    }

    private void CollectLosses()
    {
        _others.Complete();
        Unknown.ReportTo(losses);
        if (source.SkipReport.HasKeys)
        {
            losses.Add(InventoryItem.Keys, "skipped the keys named above");
        }

        foreach (string name in source.SkipReport.Names.Where(static name => name != "SCRIPT"))
        {
            losses.Add(InventoryItems.OfCommand(name), $"skipped {name} commands");
        }
    }

    /// <summary>Returns the records of keys, and writes the others in their place in the file.</summary>
    private async IAsyncEnumerable<KeyRecord> KeysOfAsync(
        IAsyncEnumerable<KeyRecord> records, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (KeyRecord record in records.WithCancellation(cancellationToken))
        {
            if (record.Other is { } other)
            {
                await (other.ToCommands() is [_, ..] commands
                    ? DefineAsync(other, commands, cancellationToken)
                    : _others.WriteAsync(other, cancellationToken));
            }

            if (record.Key.Length > 0)
            {
                yield return record;
            }
        }
    }

    private async Task DefineAsync(InventoryRecord record, IReadOnlyList<byte[][]> commands, CancellationToken cancellationToken)
    {
        foreach (byte[][] words in commands)
        {
            if (await target.DefineAsync(words, cancellationToken) is { IsError: true } refusal
                && !(words == commands[0] && await HasIndexAsync(record, cancellationToken)))
            {
                losses.Add(record.Item, $"{record}: {refusal.Text}");
                return;
            }
        }
    }

    /// <summary>Whether the record is an index that exists with the same definition, as after an earlier import.</summary>
    private async Task<bool> HasIndexAsync(InventoryRecord record, CancellationToken cancellationToken)
    {
        if (record is not { Item: InventoryItem.Indexes, Arguments: [var name, ..] arguments })
        {
            return false;
        }

        RedisReply info = await target.DefineAsync([CommandWords.Word("FT.INFO"), name], cancellationToken);
        return RedisInventory.RecordOf(new IndexInfo(name, info)).Arguments?.SequenceEqual(arguments, BytesComparer.Instance) == true;
    }

    private EvictionGuard BeginGuard()
    {
        if (source.FromLine > 1 && Evictions.State is { HasPolicy: true, Total: > 0 })
        {
            throw new TransferException(
                "the cluster has evicted keys, so the commands after --from-line could recreate one with only a part of its value: "
                + "delete the imported keys, then start over with --from-line 1");
        }

        var guard = new EvictionGuard(target, Evictions);
        guard.Begin();
        return guard;
    }

    private async Task RunAsync(CommandFile file, CancellationToken cancellationToken)
    {
        // An earlier part, or an earlier run, may have postponed deadlines.
        HasPostponedDeadlines |= file.Kind == CommandFileKind.AppendOnly
            || (file.Kind == CommandFileKind.LikeAppendOnly && target.HasStartLine);
        Commands = new CommandSender(target, _guard!, source.SkipReport, Unknown, source.Clock);
        try
        {
            await Commands.RunAsync(file, source.FromLine, done => showStatus($"{done:N0} commands"), cancellationToken);
        }
        catch (BadLineException cut) when (cut.IsAtEnd && file.Kind != CommandFileKind.Script && source.Role != AppendOnlyRole.Continued)
        {
            // A crash leaves such a file, and Redis loads it up to there.
            CutOffLine = cut.Line;
        }
        finally
        {
            HasPostponedDeadlines |= Commands.HasMovedDeadlines;
        }
    }
}
