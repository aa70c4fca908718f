using System.Text;
using Holdfast.Client;
using Holdfast.Transfer.Eviction;
using Holdfast.Transfer.Files.Commands;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Files;

/// <summary>Imports what a file has: its records, its functions and its commands, in this order.</summary>
internal sealed class FileImport(
    IHoldfastClient client, ImportTarget target, TimeSpan retryFor, ImportSource source, Action<long> showCount, Action<string> showStatus)
{
    private EvictionGuard? _guard;

    public UnknownFields Unknown { get; } = new();

    public EvictionReport Evictions { get; } = new(source.Clock);

    public Importer Records =>
        field ??= new(client, retryFor, source.SkipReport, Evictions, source.Clock) { OnKey = key => _guard?.Add(key) };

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

        await Evictions.UpdateAsync(client, cancellationToken);
        _guard = content.OpenCommands is null ? null : BeginGuard();

        // Before the keys, which may fill the memory. Redis loads a file in the same order.
        foreach (byte[] library in content.Libraries)
        {
            if (await target.LoadAsync(library, cancellationToken) is { IsError: true } refusal)
            {
                source.SkipReport.AddCommand(new ReplayCommand([Encoding.ASCII.GetBytes("FUNCTION"), library], 0), refusal.Text!);
            }
        }

        HasPostponedDeadlines = content.HasPostponedDeadlines;
        await Records.RunAsync(content.Records, showCount, cancellationToken);
        source.SkipReport.Missing.Add(Records.Oversized);
        if (content.OpenCommands is { } open)
        {
            await RunAsync(await open(), cancellationToken);
        }

        if (HasPostponedDeadlines && source.Role != AppendOnlyRole.Continued)
        {
            await new DeadlineRestorer(client, PostponedDeadlines.OfImport, since: null)
                .RunAsync(done => showStatus($"{done:N0} expiration times"), cancellationToken);
            HasPostponedDeadlines = false;
        }

        await target.RemoveMarkAsync(cancellationToken);
        await Evictions.SettleAsync(client, cancellationToken);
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
