using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>A connection to each side, both in the same database.</summary>
/// <param name="there">To the old server.</param>
/// <param name="here">To the cluster.</param>
internal sealed class ServerPair(RedisLink there, RedisLink here) : IAsyncDisposable
{
    private int _database = -1;
    private bool? _hasFieldExpiry;

    public RedisLink There => there;

    public RedisLink Here => here;

    /// <summary>Goes to a database.</summary>
    /// <exception cref="RedisErrorException">One of them refuses.</exception>
    public async Task SelectAsync(int database, CancellationToken cancellationToken)
    {
        if (database != _database)
        {
            (await there.CallAsync(["SELECT", database], cancellationToken)).OrThrow();
            (await here.CallAsync(["SELECT", database], cancellationToken)).OrThrow();
            _database = database;
        }
    }

    /// <summary>Whether hash fields can expire on the old server.</summary>
    public async Task<bool> HasFieldExpiryAsync(CancellationToken cancellationToken) => _hasFieldExpiry ??=
        !FieldDeadlines.AreRefusedBy(await there.CallAsync(["HPEXPIRETIME", Migration.Key, "FIELDS", 1, "field"], cancellationToken));

    public async ValueTask DisposeAsync()
    {
        await there.DisposeAsync();
        await here.DisposeAsync();
    }
}
