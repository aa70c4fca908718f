using Holdfast.Client;
using Holdfast.Primitives;

namespace Holdfast.Transfer.Eviction;

/// <summary>What a server says about eviction.</summary>
/// <param name="HasPolicy">Whether it evicts keys at its memory limit.</param>
/// <param name="Total">The keys that it has evicted since it started.</param>
internal readonly record struct EvictionState(bool HasPolicy, long Total);

/// <summary>Counts the keys that the destination of a transfer evicts. One caller, except for <see cref="AddNoticed"/>.</summary>
internal sealed class EvictionReport(TimeProvider clock)
{
    /// <summary>The nodes of a cluster report their counts once a second.</summary>
    private static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(1.5);

    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(30);

    private long _counted;
    private long _noticed;
    private long _logged;
    private long? _loggedAt;

    /// <summary>The last state that the server gave; null if it never did.</summary>
    public EvictionState? State { get; private set; }

    /// <summary>False only if the server is known to have no eviction policy.</summary>
    public bool MayEvict => State?.HasPolicy != false;

    /// <summary>The keys that were evicted since the first update, whoever wrote them.</summary>
    public long Count => Math.Max(_counted, Interlocked.Read(ref _noticed));

    /// <summary>The line for the operator; null if nothing was evicted.</summary>
    public string? Summary => Count == 0 ? null
        : $"the destination reached its memory limit and evicted {Plural.Grouped(Count, "key")}; each copied key is whole or absent";

    /// <summary>Counts a key that the transfer found missing, for when the server's count is late or unavailable.</summary>
    public void AddNoticed() => Interlocked.Increment(ref _noticed);

    /// <summary>Takes the server's present state.</summary>
    public void Update(EvictionState now)
    {
        // The total falls when a node restarts.
        _counted += Math.Max(0, now.Total - (State ?? now).Total);
        State = now;
    }

    /// <summary>Reads a cluster's present state. Nothing changes if the cluster can't be reached, or the user may not see it.</summary>
    public async Task UpdateAsync(IHoldfastClient client, CancellationToken cancellationToken)
    {
        try
        {
            // A node that is starting lists no nodes, which doesn't mean that there is no policy.
            if (await client.GetNodesAsync(cancellationToken) is { Count: > 0 } nodes)
            {
                Update(new EvictionState(nodes.Any(node => node.MaxmemoryPolicy is not null), nodes.Sum(node => node.EvictedKeys)));
            }
        }
        catch (HoldfastException)
        {
            // The transfer's own requests report a failure that lasts.
        }
    }

    /// <summary>As <see cref="UpdateAsync"/>, once all nodes have reported their evictions up to now.</summary>
    public async Task SettleAsync(IHoldfastClient client, CancellationToken cancellationToken)
    {
        if (State?.HasPolicy == true)
        {
            await Task.Delay(ReportDelay, clock, cancellationToken);
            await UpdateAsync(client, cancellationToken);
        }
    }

    /// <summary>Logs the count if it has grown: now and then, and at the end.</summary>
    public void Log(ITransferProgress progress, bool isLast = false)
    {
        if (Count > _logged && (isLast || _loggedAt is not { } at || clock.GetElapsedTime(at) >= LogInterval))
        {
            (_logged, _loggedAt) = (Count, clock.GetTimestamp());
            progress.Log(Summary!);
        }
    }
}
