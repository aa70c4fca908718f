using Holdfast.Client;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>A position in a cluster's change history.</summary>
internal static class WatchPosition
{
    /// <summary>A token that is after all changes of all acknowledged writes.</summary>
    /// <exception cref="HoldfastException">The cluster doesn't reply.</exception>
    public static async Task<string> AfterAcknowledgedAsync(IHoldfastClient client, CancellationToken cancellationToken)
    {
        // A large flush is acknowledged before it has deleted all keys. A count waits until it has.
        await client.CountAsync(cancellationToken: cancellationToken);
        return await NowAsync(client, cancellationToken);
    }

    /// <summary>The token of a watch that gets all changes from now on.</summary>
    /// <exception cref="HoldfastException">The cluster doesn't tell it.</exception>
    public static async Task<string> NowAsync(IHoldfastClient client, CancellationToken cancellationToken)
    {
        await foreach (WatchEvent told in client.WatchAsync(cancellationToken: cancellationToken))
        {
            if (told.Token is { } token)
            {
                return token;
            }
        }

        throw new InvalidOperationException("the watch ended unexpectedly");
    }
}
