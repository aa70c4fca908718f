using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>The sessions of an engine whose reads wait for the node's budget.</summary>
internal sealed class ReplyPacers
{
    private readonly RoutingTable _table;
    private readonly IRequestRouter _router;
    private readonly List<ReplyPacer> _delaying = [];
    private volatile bool _hasWork;

    public ReplyPacers(BudgetShare share, RoutingTable table, IRequestRouter router)
    {
        (Share, _table, _router) = (share, table, router);
        Wake = () => _hasWork = true;
    }

    /// <summary>The budget for replies.</summary>
    public BudgetShare Share { get; }

    /// <summary>The engine's time.</summary>
    public long NowMicros { get; set; }

    /// <summary>Makes the engine call <see cref="Resume"/> soon. Any thread may call it.</summary>
    public Action Wake { get; }

    /// <summary>How many sessions wait.</summary>
    public int Count => _delaying.Count;

    /// <summary>Whether <see cref="Resume"/> should be called without delay.</summary>
    public bool HasWork => _hasWork;

    /// <summary>A pacer has met a reply that doesn't fit.</summary>
    public ReplyPacer.Delay Begin(ReplyPacer pacer)
    {
        _delaying.Add(pacer);
        return new ReplyPacer.Delay();
    }

    /// <summary>Routes the waiting requests whose replies have memory now.</summary>
    public void Resume()
    {
        if (_hasWork || _delaying.Count > 0)
        {
            _hasWork = false;
            _delaying.RemoveAll(static pacer => !pacer.Resume());
        }
    }

    /// <summary>Routes requests that have waited.</summary>
    public void Route(EngineSession session, ReadOnlySpan<byte> requests) => _router.Route(session, requests);

    /// <summary>The partition that serves a read; null if it may use several.</summary>
    public PartitionId? PartitionOf(in Request read) =>
        read.Operation == Operation.Batch ? null
        : read.Operation.HasKey() ? _table.Layout?.PartitionOf(SlotHash.Of(read.Key, _table.PartitionBy))
        : read.Partition;
}
