using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.Reads;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions.Merging;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>
/// Starts a client's batch with its strategy, on the node that received it (docs/adr/0057). A batch that only reads bypasses the log.
/// One that writes to several partitions gets a home that it shares with others, so that they can be merged.
/// </summary>
/// <param name="options">What the node was started with.</param>
/// <param name="table">The partitions and their leaders.</param>
/// <param name="counts">Counts the strategies.</param>
/// <param name="reads">Serves read-only batches over several partitions.</param>
/// <param name="drafts">Serves those with a command that spans partitions.</param>
/// <param name="isOfEngine">Whether this engine routes a partition's requests.</param>
/// <param name="route">Routes a request as it is, and releases it.</param>
internal sealed class BatchDispatcher(
    EngineOptions options,
    RoutingTable table,
    RequestCounts counts,
    ReadOnlyTransactions reads,
    ScriptRunner drafts,
    Predicate<PartitionId> isOfEngine,
    Action<PendingRequest> route)
{
    private const int MaxNarrowPartitions = 4;

    /// <summary>Takes a batch or refuses an internal request; false if it is to be routed as it is.</summary>
    public bool TryTake(ref LeaderRequest call)
    {
        ref readonly Request batch = ref call.Request;
        ReadOnlySpan<byte> encoded = call.Encoded;
        (EngineSession session, long deadlineMicros) = (call.Session, call.DeadlineMicros);

        // Scripts commit in a session of transactions. Their writes have chosen a home, but their reads need no log either.
        bool isDispatched = session.IsForwarder
            || (session.IsOfTransactions && !(batch.Operation == Operation.Batch && BatchCheck.OnlyReads(batch)));
        if (batch.Operation == Operation.ReadBatch && !isDispatched)
        {
            // Front ends check a user's rights to the keys of a batch, but not of this.
            session.Refuse(
                options.Self, batch.Id, FaultCode.BadRequest, Outcome.NotApplied, "only nodes can send ReadBatch; use Batch instead");
            return true;
        }

        if (batch.Operation == Operation.ReadBatch || (isDispatched && !session.IsCounted)
            || table.Layout is not { } layout || batch.Partition.Value >= layout.Partitions
            || RequestCheck.Refuse(batch, layout, table.PartitionBy, table.MaxValueBytes, out bool isSpread) is not null)
        {
            return false;
        }

        (call.IsChecked, call.IsSpread) = (true, isSpread);
        RequestStrategy strategy = StrategyClassifier.Classify(batch, isSpread, layout, table.PartitionBy, takesLocks: false);
        if (session.IsCounted)
        {
            counts.Add(strategy);
        }

        // A retry with a session number or token must meet the first attempt in the log of its own key's partition.
        if (isDispatched || !batch.Session.IsNone || !batch.Token.IsEmpty)
        {
            return false;
        }

        PartitionId home = table.PartitionOf(batch);
        switch (strategy)
        {
            case RequestStrategy.Direct when BatchCheck.OnlyReads(batch):
                // It stays in the client's session, which keeps it in order with the client's other requests to the partition.
                Request read = ReadOnlyTransactions.RequestFor(home, batch.Value, batch) with { Id = batch.Id };
                route(PendingRequest.Of(session, read, deadlineMicros));
                return true;
            case RequestStrategy.Read:
                reads.Begin(PendingRequest.Keep(session, encoded, batch, deadlineMicros), layout);
                return true;
            case RequestStrategy.Computed when BatchCheck.OnlyReads(batch)
                && new ComputedBatch(options, encoded, session.Reply) is { Keys.Count: <= Limits.MaxCopiedKeys } job:
                drafts.Begin(job, deadlineMicros);
                return true;
            default:
                return TryShareHome(session, batch, strategy, home, deadlineMicros);
        }
    }

    /// <summary>Moves a batch that can be merged to the home that it shares with others. A pack that can't be merged is refused.</summary>
    private bool TryShareHome(EngineSession session, in Request batch, RequestStrategy strategy, PartitionId home, long deadlineMicros)
    {
        // The revision of the whole reply belongs to the batch's own home. A pack's requests use only those of their operations.
        bool isPack = PipelinePack.IsPack(batch);
        if ((batch.Flags & RequestFlags.WithoutRevisions) == RequestFlags.None && !isPack && !BatchCheck.OnlyReads(batch))
        {
            return false;
        }

        // A woken client's pop must stay at the key that it was woken for.
        bool canMerge = (strategy == RequestStrategy.Independent || (strategy == RequestStrategy.Computed && isPack))
            && BlockedClients.RankOf(batch) == 0 && MergeRules.CanMerge(batch);
        if (!canMerge)
        {
            if (isPack)
            {
                session.Reply(MergeRules.PackRefusal with { Id = batch.Id, ServedBy = options.Self });
            }

            return isPack;
        }

        PartitionId shared = SharedHome(batch, home);
        if (shared == home)
        {
            return false;
        }

        // A batch's own key is neither read nor locked. Nodes of 0.4.0 ignore the binding, and find the home by that key.
        Request moved = batch;
        moved.Key = table.KeyIn(shared);
        (moved.Partition, moved.Binding) = (shared, Binding.Home);
        route(PendingRequest.Of(session, moved, deadlineMicros));
        return true;
    }

    /// <summary>
    /// A partition on the same nodes as a key of the batch, so that it has a quorum whenever the batch can commit. Batches with few
    /// partitions often compete for their first key, and must meet at one home. Wide ones agree on the first home that any key allows.
    /// </summary>
    private PartitionId SharedHome(in Request batch, PartitionId home)
    {
        PartitionId narrow = FindHomeBeside(home, before: home);
        PartitionId wide = narrow;
        Span<uint> used = stackalloc uint[MaxNarrowPartitions + 1];
        int count = 0;
        for (ReadOnlySpan<byte> rest = batch.Value; narrow.Value > 0 && MergeRules.TryTake(ref rest, out Request operation);)
        {
            // Nothing has checked the binding of an operation.
            PartitionId partition = table.PartitionOf(operation with { Binding = Binding.None });
            wide = FindHomeBeside(partition, before: wide);
            if (count < used.Length && !used[..count].Contains(partition.Value))
            {
                used[count++] = partition.Value;
            }
        }

        return count > MaxNarrowPartitions ? wide : narrow;
    }

    /// <summary>The first partition with slots, a leader, and the same nodes as <paramref name="used"/>, if it is an earlier one.</summary>
    private PartitionId FindHomeBeside(PartitionId used, PartitionId before)
    {
        for (uint p = 0; p < before.Value; p++)
        {
            var other = new PartitionId(p);
            if (table.Layout!.SlotsOf(other).Count > 0 && isOfEngine(other) && table.LeaderOf(other) is not null
                && table.AreOnSameNodes(other, used))
            {
                return other;
            }
        }

        return before;
    }
}
