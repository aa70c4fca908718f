using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Placement;
using Holdfast.Primitives;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>Which partition owned each key at some time.</summary>
internal sealed record KeyOwners(SlotLayout Layout, PartitionBy PartitionBy)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>The owners now. It waits for a move in progress, whose slots have no certain owner.</summary>
    /// <param name="client">The cluster.</param>
    /// <param name="earlier">An earlier result, which saves a request.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async Task<KeyOwners> ReadAsync(IHoldfastClient client, KeyOwners? earlier, CancellationToken cancellationToken)
    {
        PartitionBy by = earlier?.PartitionBy
            ?? ((await client.GetClusterAsync(cancellationToken)).PartitionBy == "first-level" ? PartitionBy.FirstLevel : PartitionBy.Key);
        SlotLayout layout;
        while ((layout = await ((HoldfastClient)client).GetLayoutAsync(cancellationToken)).Move is not null)
        {
            await Task.Delay(PollInterval, cancellationToken);
        }

        return new KeyOwners(layout, by);
    }

    public uint Of(byte[] key) => Layout.PartitionOf(SlotHash.Of(key, PartitionBy)).Value;
}
