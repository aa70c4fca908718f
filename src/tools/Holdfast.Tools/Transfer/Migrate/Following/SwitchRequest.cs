using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>What asks a follower, wherever it runs, to let clients switch: a key that soon expires.</summary>
/// <param name="Hold">For how long the old server is to take no writes; zero when it is lost, and the cluster is to go on with what it has.</param>
internal sealed record SwitchRequest(TimeSpan Hold)
{
    /// <summary>For how long it is valid: a follower looks each second.</summary>
    public static TimeSpan Patience { get; } = TimeSpan.FromSeconds(15);

    /// <summary>The items that the operator accepts to lose.</summary>
    public IReadOnlyCollection<InventoryItem> Accepted { get; init; } = [];

    /// <summary>Stores the request: the hold in ms, a space, and the accepted losses.</summary>
    public Task PutAsync(IHoldfastClient client, CancellationToken cancellationToken)
    {
        string text = string.Create(CultureInfo.InvariantCulture, $"{(long)Hold.TotalMilliseconds} {InventoryItems.Format(Accepted)}");
        var options = new WriteOptions { TimeToLive = Patience, RetryUnknown = true };
        return client.PutAsync(Migration.SwitchKey, Encoding.ASCII.GetBytes(text), options, cancellationToken);
    }

    /// <summary>Takes a request, if there is one.</summary>
    public static async Task<SwitchRequest?> TakeAsync(IHoldfastClient client, CancellationToken cancellationToken)
    {
        try
        {
            if (await client.GetAsync(Migration.SwitchKey, cancellationToken: cancellationToken) is not { } request
                || !Utf8Parser.TryParse(request.Value, out long holdMs, out int length))
            {
                return null;
            }

            await client.DeleteAsync(Migration.SwitchKey, cancellationToken: cancellationToken);
            return new SwitchRequest(TimeSpan.FromMilliseconds(holdMs))
            {
                Accepted = InventoryItems.Parse(Encoding.ASCII.GetString(request.Value[length..])) ?? [],
            };
        }
        catch (HoldfastException failure) when (failure.Code.Row().IsPassing)
        {
            // A follower outlives what its cluster suffers, and looks again.
            return null;
        }
    }
}
