using System.Globalization;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Migrate.Indexes;
using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>The Redis that a cluster follows.</summary>
internal sealed class FollowedServer(RedisAddress server, HoldfastClientOptions options, IHoldfastClient cluster)
{
    /// <summary>The part of the cluster's keys that a server still has to have when it was started anew.</summary>
    private const double LeastLeft = 0.9;

    /// <summary>Whether INFO showed that the server has the history that the cluster has followed.</summary>
    private bool _isSuccessor;

    /// <summary>Finds out whether it is there: one that comes back is waited for, but not one that isn't there at the start.</summary>
    /// <exception cref="TransferException">It isn't, or refuses the login.</exception>
    public async Task FindAsync(CancellationToken cancellationToken)
    {
        try
        {
            await using RedisLink link = await RedisLink.OpenAsync(server, options, cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or RedisErrorException)
        {
            throw new TransferException(failure.Message, TransferFailure.Unavailable);
        }
    }

    /// <summary>Requests its changes from where the cluster is, or everything.</summary>
    /// <param name="record">Where the cluster is.</param>
    /// <param name="nowMs">The time.</param>
    /// <param name="needsCopy">Whether to request everything in any case.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <inheritdoc cref="ReplicationLink.OpenAsync" path="/exception"/>
    public async Task<ReplicationLink> FollowAsync(Migration record, long nowMs, bool needsCopy, CancellationToken cancellationToken)
    {
        ReplicationPosition after = PlaceOf(record);
        if (after != ReplicationPosition.None && await CountIfRestartedAsync(after.History, cancellationToken) is { } keys)
        {
            await KeepFromLossAsync(keys, cancellationToken);
        }

        // After a long break keys may have expired here whose life the server has extended.
        bool canResume = !needsCopy && after.Database >= 0 && nowMs - record.AppliedAtMs < record.LaterMs / 2;
        return await ReplicationLink.OpenAsync(server, options, canResume ? after : ReplicationPosition.None, cancellationToken);
    }

    /// <summary>Checks a dump before it replaces what the cluster has. That protects users without the right to INFO, too.</summary>
    /// <exception cref="IOException">The server seems to have lost its data.</exception>
    public async Task CheckDumpAsync(Migration record, string history, long keys, CancellationToken cancellationToken)
    {
        if (PlaceOf(record) is var after && after != ReplicationPosition.None && after.History != history && !_isSuccessor)
        {
            await KeepFromLossAsync(keys, cancellationToken);
        }
    }

    /// <summary>Reads its current index definitions. A dump has them only in the search module's private format.</summary>
    public async Task<IndexList> ReadIndexesAsync(CancellationToken cancellationToken)
    {
        await using RedisLink link = await RedisLink.OpenAsync(server, options, cancellationToken);
        return await IndexList.ReadAsync(link, excluded: [], cancellationToken);
    }

    private static ReplicationPosition PlaceOf(Migration record) =>
        record.State == MigrationState.Copying ? ReplicationPosition.None : ReplicationPosition.Parse(record.Place);

    /// <summary>The number of its keys if it doesn't know a history; null if it does, or refuses INFO.</summary>
    private async Task<long?> CountIfRestartedAsync(string history, CancellationToken cancellationToken)
    {
        await using RedisLink link = await RedisLink.OpenAsync(server, options, cancellationToken);
        RedisReply reply = await link.CallAsync(["INFO"], cancellationToken);
        var info = new RedisInfo(reply.IsError ? "" : reply.Text!);
        if (info.Number("loading") == 1 || info.Text("master_link_status") == "down")
        {
            throw new IOException($"{server} can't serve replicas yet: it is loading its data, or has lost its primary");
        }

        _isSuccessor = info.Text("master_replid") == history || info.Text("master_replid2") == history;
        return reply.IsError || _isSuccessor ? null : info.Databases.Sum(database => database.Keys);
    }

    /// <summary>A Redis that started again without its data must not empty the cluster, too.</summary>
    private async Task KeepFromLossAsync(long there, CancellationToken cancellationToken)
    {
        // Without the record itself.
        long here = await cluster.CountAsync(cancellationToken: cancellationToken) - 1;
        if (there < here * LeastLeft)
        {
            throw new IOException(string.Create(
                CultureInfo.InvariantCulture,
                $"{server} restarted with only {Plural.Grouped(there, "key")}, so the data in the cluster ("
                + $"{Plural.Grouped(here, "key")}) was not replaced: to replace it anyway, "
                + $"delete the key holdfast:migration and rerun with --replace"));
        }
    }
}
