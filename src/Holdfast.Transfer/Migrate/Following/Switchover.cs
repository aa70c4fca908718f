using System.Globalization;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Migrate.Changes;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>
/// Moves clients from a Redis to the cluster that follows it: stops writes on the Redis, applies the changes in flight, and ends
/// replication.
/// </summary>
internal sealed class Switchover(TimeProvider clock, IHoldfastClient client, HoldfastClientOptions options, RedisAddress server, ChangeApplier applier, ITransferProgress progress)
{
    /// <summary>How long writers wait at most before all is as it was.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan CatchUp = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Near = TimeSpan.FromMilliseconds(200);

    /// <summary>Ends with the record <see cref="MigrationState.Switched"/>, or with <see cref="MigrationState.Following"/> and a note that says why not.</summary>
    /// <param name="changes">What the server still sends.</param>
    /// <param name="history">The name of its changes' history.</param>
    /// <param name="hold">For how long the server is to take no writes.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task RunAsync(ChangeReader changes, string history, TimeSpan hold, CancellationToken cancellationToken)
    {
        try
        {
            await applier.SetAsync(record => record with { State = MigrationState.Switching, Note =
                "is waiting for the last changes" }, cancellationToken);
            await using RedisLink writer = await WritePause.FindWriterAsync(server, options, cancellationToken);
            await SwitchAsync(writer, changes, history, hold, cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or RedisErrorException or HoldfastException)
        {
            await GiveUpAsync(failure.Message, cancellationToken);
        }
    }

    /// <summary>The same without the server, which is lost: the cluster goes on with what it has.</summary>
    public async Task RunAloneAsync(string why, CancellationToken cancellationToken) =>
        await EndAsync(await WatchPosition.NowAsync(client, cancellationToken),
            $"has all changes that arrived before {server} was lost ({why})", record => record, cancellationToken);

    private async Task SwitchAsync(RedisLink writer, ChangeReader changes, string history, TimeSpan hold, CancellationToken cancellationToken)
    {
        // What has gathered is taken before anybody has to wait for it.
        long began = clock.GetTimestamp();
        while (await TakeAsync(changes, history, TimeSpan.Zero, cancellationToken) > 0 && changes.Behind > Near)
        {
            if (clock.GetElapsedTime(began) > CatchUp)
            {
                throw new IOException(
                    $"the cluster was still {changes.Behind.TotalSeconds:0.0} s behind after {CatchUp.TotalSeconds} s: switch when the "
                    + $"write load is lower");
            }
        }

        began = clock.GetTimestamp();
        long end = await WritePause.BeginAsync(writer, (long)hold.TotalMilliseconds, cancellationToken);
        try
        {
            while (changes.Through.Offset < end)
            {
                if (clock.GetElapsedTime(began) > Patience)
                {
                    throw new IOException($"the last changes did not arrive within {Patience.TotalSeconds} s");
                }

                await TakeAsync(changes, history, TimeSpan.FromMilliseconds(100), cancellationToken);
            }

            await EndAsync(
                new ReplicationPosition(history, changes.Through.Offset, changes.Through.Database), began, writer.Name, cancellationToken);
        }
        catch
        {
            await WritePause.EndAsync(writer, CancellationToken.None);
            throw;
        }
    }

    private async Task EndAsync(ReplicationPosition through, long began, string writer, CancellationToken cancellationToken)
    {
        string since = await WatchPosition.NowAsync(client, cancellationToken);
        string took = clock.GetElapsedTime(began).TotalSeconds.ToString("0.00", CultureInfo.InvariantCulture);
        await EndAsync(since,
            $"had received all changes {took} s after writes were paused on {writer}",
            record => record with { Place = through.ToString() }, cancellationToken);
    }

    private async Task EndAsync(string since, string note, Func<Migration, Migration> change, CancellationToken cancellationToken)
    {
        await applier.SetAsync(record => change(record) with { State = MigrationState.Switched, Since = since, Note = note }, cancellationToken);
        progress.Log($"the cluster has taken over: it {note}");
    }

    private async Task<int> TakeAsync(ChangeReader changes, string history, TimeSpan patience, CancellationToken cancellationToken)
    {
        IReadOnlyList<ReplayCommand> commands = await changes.TakeAsync(patience, cancellationToken);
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
