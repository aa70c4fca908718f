using Holdfast.Api;
using Holdfast.Client.Calls;
using Holdfast.Client.Retry;
using Holdfast.Primitives;

namespace Holdfast.Client.Cluster;

/// <summary>
/// Identifies the cluster. A recovery changes its epoch, and a resize its partitions. After a standby's takeover, a new connection can lead
/// to another cluster, which has other partitions. Thread-safe.
/// </summary>
internal sealed class ClusterIdentity(ClusterApi api, Caller caller, HoldfastClientOptions options)
{
    private volatile Known? _known;

    // The count of reconnects at which the layout was known to be the connection's.
    private long _layoutReconnects;

    /// <summary>
    /// The cluster's id, and the layout that a node returned last, or else the one that it has unless it was resized. That is safe to
    /// start with, since a partition that has taken part in a move refuses its version. Only then does the client request the real one.
    /// </summary>
    /// <exception cref="HoldfastException">No node returned the number of partitions in time.</exception>
    public async ValueTask<(string? Id, SlotLayout Layout)> AssumeAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _layoutReconnects) != caller.Reconnects || caller.WillReconnect)
        {
            // While DNS changes, HTTP can reach another cluster than the calls do.
            await TryReadLayoutAsync(timeout, cancellationToken).ConfigureAwait(false);
            Volatile.Write(ref _layoutReconnects, caller.Reconnects);
        }

        if (_known?.Reconnects != caller.Reconnects)
        {
            await AskAsync(timeout, cancellationToken).ConfigureAwait(false);
        }

        Known known = _known!;
        return (known.Id, caller.Layout ?? known.FirstLayout);
    }

    /// <summary>Requests the layout; null if the node is too old to move slots.</summary>
    public async Task<SlotLayout?> TryReadLayoutAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await caller.ReadLayoutAsync(timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (HoldfastException refusal) when (refusal.Code is FaultCode.Unsupported or FaultCode.Forbidden)
        {
            return null;
        }
    }

    /// <summary>Checks that the replies so far came from the cluster whose layout was assumed. They could lack keys otherwise.</summary>
    /// <exception cref="HoldfastException">They may have come from another.</exception>
    public async ValueTask ConfirmAsync(string? id, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        if (_known!.Reconnects != caller.Reconnects)
        {
            await AskAsync(timeout, cancellationToken).ConfigureAwait(false);
        }

        if (_known.Id != id)
        {
            throw new HoldfastException(
                new Fault(FaultCode.NoLeader, Outcome.Unknown, "the endpoints began to lead to another cluster during the call; repeat it"));
        }
    }

    /// <summary>The cluster as it is; asked until a node knows it, at most for <paramref name="timeout"/>.</summary>
    /// <exception cref="HoldfastException">No node told it in time.</exception>
    public async ValueTask<ClusterInfo> AskAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var deadline = new Deadline(options.Clock, timeout ?? options.Timeout);
        var rules = RetryRules.Of(options, isWrite: false, repeatable: true, deadline);
        var policy = new RetryPolicy(rules, (ulong)Random.Shared.NextInt64());
        while (true)
        {
            RetryDecision decision;
            try
            {
                long reconnects = caller.Reconnects;
                ClusterInfo cluster = await api.GetAsync("/v1/cluster", ClusterJson.Default.ClusterInfo, cancellationToken)
                    .ConfigureAwait(false);
                if (cluster.Partitions > 0)
                {
                    if (_known is { } former && former.Id != cluster.Id)
                    {
                        Volatile.Write(ref _layoutReconnects, -1);
                    }

                    _known = new Known(cluster.Id, new SlotLayout(cluster.Partitions), reconnects);
                    return cluster;
                }

                var starting = new Fault(FaultCode.Starting, Outcome.NotApplied, "the node is starting and has not joined its cluster yet");
                decision = policy.AfterFault(starting, deadline.NowMs);
            }
            catch (HoldfastException exception)
            {
                decision = exception.Unreachable
                    ? policy.AfterUnreachable(exception.Fault.Detail, deadline.NowMs)
                    : policy.AfterFault(exception.Fault, deadline.NowMs);
                if (!decision.Again)
                {
                    throw;
                }
            }

            if (!decision.Again)
            {
                throw new HoldfastException(decision.Fault);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(decision.DelayMs), options.Clock, cancellationToken).ConfigureAwait(false);
        }
    }

    private sealed record Known(string? Id, SlotLayout FirstLayout, long Reconnects);
}
