using Holdfast.Api;
using Holdfast.Client.Calls;
using Holdfast.Client.Retry;
using Holdfast.Primitives;

namespace Holdfast.Client.Cluster;

/// <summary>Identifies a cluster. Its id never changes, but a recovery changes its epoch, and a resize its partitions. Thread-safe.</summary>
internal sealed class ClusterIdentity(ClusterApi api, HoldfastClientOptions options)
{
    private volatile SlotLayout? _firstLayout;

    /// <summary>
    /// The layout that the cluster has unless it was resized. It is safe to start with, since a partition that has taken part in a move
    /// refuses its version. Only then does the client request the real one.
    /// </summary>
    /// <exception cref="HoldfastException">No node returned the number of partitions in time.</exception>
    public async ValueTask<SlotLayout> AssumeLayoutAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        if (_firstLayout is null)
        {
            await AskAsync(timeout, cancellationToken).ConfigureAwait(false);
        }

        return _firstLayout!;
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
                ClusterInfo cluster = await api.GetAsync("/v1/cluster", ClusterJson.Default.ClusterInfo, cancellationToken)
                    .ConfigureAwait(false);
                if (cluster.Partitions > 0)
                {
                    _firstLayout = new SlotLayout(cluster.Partitions);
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
}
