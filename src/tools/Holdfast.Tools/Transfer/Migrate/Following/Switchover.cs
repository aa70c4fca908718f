using System.Globalization;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Migrate.Changes;
using Holdfast.Transfer.Redis;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>
/// Moves clients from a Redis to the cluster that follows it: stops writes on the Redis, applies the changes in flight, and ends
/// replication.
/// </summary>
internal sealed class Switchover(TimeProvider clock, IHoldfastClient client, HoldfastClientOptions options, RedisAddress server, ChangeApplier applier, ITransferProgress progress)
{
    /// <summary>The switch is canceled if the last changes take longer.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan CatchUp = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Near = TimeSpan.FromMilliseconds(200);

    private bool _mayHaveFenced;

    /// <summary>Ends with the record <see cref="MigrationState.Switched"/>, or with <see cref="MigrationState.Following"/> and a note that says why not.</summary>
    /// <param name="changes">What the server still sends.</param>
    /// <param name="history">The name of its changes' history.</param>
    /// <param name="request">The operator's options.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task RunAsync(ChangeReader changes, string history, SwitchRequest request, CancellationToken cancellationToken)
    {
        try
        {
            await applier.SetAsync(record => record with { State = MigrationState.Switching, Note =
                "is waiting for the last changes" }, cancellationToken);
            await using RedisLink writer = await WritePause.FindWriterAsync(server, options, cancellationToken);
            await SwitchAsync(writer, changes, history, request, cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or RedisErrorException or HoldfastException)
        {
            await UndoAsync();
            await GiveUpAsync(failure.Message, cancellationToken);
        }
        finally
        {
            await UndoAsync();
        }
    }

    /// <summary>Lets the server accept writes again after a switch that didn't finish.</summary>
    public async Task LiftFenceAsync()
    {
        using var timeout = new CancellationTokenSource(GracePeriod.Length, clock);
        try
        {
            await using RedisLink writer = await WritePause.FindWriterAsync(server, options, timeout.Token);
            await WriteFence.LiftAsync(writer, timeout.Token);
        }
        catch (Exception failure) when (failure is IOException or RedisErrorException or OperationCanceledException)
        {
            progress.Log($"if {server} refuses writes with NOREPLICAS, reset its min-replicas-to-write: {failure.Message}");
        }
    }

    /// <summary>The same without the server, which is lost: the cluster goes on with what it has.</summary>
    public async Task RunAloneAsync(string why, CancellationToken cancellationToken) =>
        await EndAsync(
            $"has all changes that arrived before {server} was lost ({why})", record => record with { WasSourceLost = true },
            cancellationToken);

    private async Task SwitchAsync(
        RedisLink writer, ChangeReader changes, string history, SwitchRequest request, CancellationToken cancellationToken)
    {
        // What has gathered is taken before anybody has to wait for it.
        long started = clock.GetTimestamp();
        while (await TakeAsync(changes, history, TimeSpan.Zero, cancellationToken) > 0 && changes.Behind > Near)
        {
            if (clock.GetElapsedTime(started) > CatchUp)
            {
                throw new IOException(
                    $"the cluster was still {changes.Behind.TotalSeconds:0.0} s behind after {CatchUp.TotalSeconds} s: switch when the "
                    + $"write load is lower");
            }
        }

        started = clock.GetTimestamp();
        async Task TakeThroughAsync(long end)
        {
            while (changes.Through.Offset < end)
            {
                if (clock.GetElapsedTime(started) > MaxPause)
                {
                    throw new IOException($"the last changes did not arrive within {MaxPause.TotalSeconds} s");
                }

                await TakeAsync(changes, history, TimeSpan.FromMilliseconds(100), cancellationToken);
            }
        }

        // Before 6.2, the pause would delay this request too.
        string? runId = new RedisInfo((await writer.CallAsync(["INFO", "server"], cancellationToken)).Text ?? "").Text("run_id");

        // The pause comes first, so that writers only wait if the cluster can't catch up.
        long? paused = await WritePause.TryBeginAsync(writer, request.Hold, cancellationToken);
        try
        {
            await TakeThroughAsync(paused ?? 0);
            long? fenced = await TryFenceAsync(writer, request, cancellationToken);
            await TakeThroughAsync(fenced ?? paused ?? await WritePause.BeginForAllAsync(writer, request.Hold, cancellationToken));
            var losses = new Losses(request.Accepted);
            SkippedData.AddTo(losses, applier.Record);
            if (losses.Refusal is { } refusal)
            {
                throw new RedisErrorException(refusal);
            }

            if (fenced is not null)
            {
                await WritePause.DisconnectConsumersAsync(writer, cancellationToken);
                await WritePause.EndAsync(writer, cancellationToken);
            }

            bool isSaved = fenced is not null && await WriteFence.SaveAsync(writer, cancellationToken);
            var through = new ReplicationPosition(history, changes.Through.Offset, changes.Through.Database);
            string took = clock.GetElapsedTime(started).TotalSeconds.ToString("0.00", CultureInfo.InvariantCulture);
            await EndAsync(
                $"had received all changes {took} s after writes were paused on {writer.Name}",
                record => record with { Place = through.ToString(), IsFenced = fenced is not null, IsFenceSaved = isSaved, RunId = runId },
                cancellationToken);
        }
        catch
        {
            await WritePause.EndAsync(writer, CancellationToken.None);
            throw;
        }
    }

    /// <summary>Returns the offset of the last write before the fence; null if the operator accepts that there can be none.</summary>
    private async Task<long?> TryFenceAsync(RedisLink writer, SwitchRequest request, CancellationToken cancellationToken)
    {
        string refusal = "it has no such setting";
        try
        {
            _mayHaveFenced = true;
            _mayHaveFenced = await WriteFence.RaiseAsync(writer, cancellationToken) is not null;
        }
        catch (RedisErrorException failure)
        {
            (_mayHaveFenced, refusal) = (false, failure.Message);
        }

        return _mayHaveFenced
            ? new RedisInfo((await writer.CallAsync(["INFO", "replication"], cancellationToken)).OrThrow().Text!)
                .Number("master_repl_offset")
            : request.Accepted.Contains(InventoryItem.Keys) || request.Hold == TimeSpan.Zero ? null
            : throw new RedisErrorException(
                $"can't set min-replicas-to-write on {writer.Name} ({refusal}), so it would acknowledge writes that never reach the "
                + "cluster: allow CONFIG GET and CONFIG SET, or add --accept-loss keys");
    }

    private async Task UndoAsync()
    {
        if (_mayHaveFenced && applier.Record.State != MigrationState.Switched)
        {
            _mayHaveFenced = false;
            await LiftFenceAsync();
        }
    }

    private async Task EndAsync(string note, Func<Migration, Migration> change, CancellationToken cancellationToken)
    {
        (string since, SlotLayout layout) = await ReadPositionAsync(cancellationToken);
        byte[]? sinceLayout = layout.Version == 0 ? null : layout.ToBytes();
        await applier.SetAsync(
            record => change(record) with { State = MigrationState.Switched, Since = since, SinceLayout = sinceLayout, Note = note },
            cancellationToken);
        progress.Log($"the cluster has taken over: it {note}");
    }

    // A key's revision is compared with the position of its partition, so no slot may move between reading the two.
    private async Task<(string Token, SlotLayout Layout)> ReadPositionAsync(CancellationToken cancellationToken)
    {
        KeyOwners before = await KeyOwners.ReadAsync(client, earlier: null, cancellationToken);
        while (true)
        {
            string token = await WatchPosition.NowAsync(client, cancellationToken);
            KeyOwners after = await KeyOwners.ReadAsync(client, before, cancellationToken);
            if (after.Layout.Version == before.Layout.Version)
            {
                return (token, after.Layout);
            }

            before = after;
        }
    }

    private async Task<int> TakeAsync(ChangeReader changes, string history, TimeSpan timeout, CancellationToken cancellationToken)
    {
        IReadOnlyList<ReplayCommand> commands = await changes.TakeAsync(timeout, cancellationToken);
        if (commands.Count > 0)
        {
            await applier.ApplyAsync(commands, history, changes.Through, cancellationToken);
        }

        return commands.Count;
    }

    private async Task GiveUpAsync(string why, CancellationToken cancellationToken)
    {
        progress.Log($"the switch did not happen: {why}");
        await applier.SetAsync(record => record with { State = MigrationState.Following, Note = why }, cancellationToken);
    }
}
