using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions.Merging;
using Holdfast.Runtime.Data.Writes;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>Where a transaction is in its life cycle, which <see cref="TwoPhaseCommit"/> describes. The order matters.</summary>
internal enum TransactionPhase : byte
{
    /// <summary>It waits for its turn at the coordinator.</summary>
    Queued,

    /// <summary>Its last attempt was aborted, and the next one starts after a pause.</summary>
    BackingOff,

    /// <summary>It runs on a draft.</summary>
    Computing,

    /// <summary>Its prepares are in flight.</summary>
    Preparing,

    /// <summary>Its decision is in flight.</summary>
    Deciding,

    /// <summary>It has committed, and the other partitions apply it.</summary>
    Finishing,

    /// <summary>It is a member of a merged round, which takes the steps for it.</summary>
    Merged,

    /// <summary>The coordinator has nothing more to do.</summary>
    Ended,
}

/// <summary>A batch across partitions at its coordinator, through all its attempts.</summary>
internal sealed class Transaction(PendingRequest request, PartitionReplica home, SpreadBatch? batch, TransactionAge age)
{
    /// <summary>The <see cref="Cohort"/> of transactions that were not in a failed round.</summary>
    public const long Newcomers = 0;

    /// <summary>The same for the pops of woken clients. Their rounds go first, so no other transaction may join them.</summary>
    public const long Woken = -1;

    /// <summary>The request.</summary>
    public PendingRequest Request { get; } = request;

    /// <inheritdoc cref="BlockedClients.RankOf"/>
    public ulong Rank { get; } = BlockedClients.RankOf(request.Decode());

    /// <summary>The replica that leads its home partition.</summary>
    public PartitionReplica Home => home;

    /// <summary>Its operations by partition. If it is computed, these are the effects of the current attempt.</summary>
    public SpreadBatch Batch { get; private set; } = batch ?? SpreadBatch.Nothing;

    /// <summary>The layout that <see cref="Batch"/> was made with.</summary>
    public required SlotLayout Layout { get; set; }

    /// <summary>Whether it backs off after <see cref="FaultCode.Moved"/>, and so starts again as soon as there is another layout.</summary>
    public bool AwaitsLayout { get; set; }

    /// <summary>Whether an attempt has steps in flight.</summary>
    public bool IsRunning => Phase is >= TransactionPhase.Preparing and <= TransactionPhase.Finishing;

    /// <summary>Whether its results didn't fit beside those of others (<see cref="PartResults"/>).</summary>
    public bool NeedsOverdraft { get; set; }

    /// <summary>The reply that was computed with the operations; else empty.</summary>
    public ReadOnlyMemory<byte> Computed { get; set; }

    /// <summary>The encoded reply if the attempt has failed; else empty.</summary>
    public ReadOnlyMemory<byte> Failure { get; set; }

    /// <summary>Whether its operations are computed from its keys.</summary>
    public bool IsComputed { get; private set; } = batch is null;

    /// <summary>The <see cref="Api.Request.TimeMs"/> of the current attempt's prepares.</summary>
    public ulong TimeMs { get; set; } = request.Decode().TimeMs;

    /// <summary>The <see cref="Api.Request.Writer"/> of its steps.</summary>
    public uint Writer { get; } = request.Decode().Writer;

    /// <summary>How many of its attempts have failed because a key of its draft had changed.</summary>
    public int Conflicts { get; set; }

    /// <summary>The partition without a leader whose transaction has last kept one of its keys locked.</summary>
    public PartitionId? LostHome { get; set; }

    /// <summary>Whether it needs all results before the decision, or must act at the same time in all partitions.</summary>
    public bool NeedsAllPrepares => Batch.NeedsAllPrepares || TimeMs != 0;

    /// <summary>Whether its reply is <see cref="Computed"/>, and not made of the results of its commit.</summary>
    public bool HasComputedReply => IsComputed || NeedsAllPrepares;

    /// <summary>What the current attempt does to all keys, if anything.</summary>
    public TransactionFlags Scope { get; private set; } =
        batch?.Flush?.Flags ?? (batch is { Cuts: true } ? TransactionFlags.Cuts : TransactionFlags.None);

    /// <summary>The databases that the current attempt flushes, if any.</summary>
    public FlushScope? Flush { get; private set; } = batch?.Flush;

    /// <summary>Whether its request has <see cref="Api.Request.Messages"/>.</summary>
    public bool HasMessages { get; } = !request.Decode().Messages.IsEmpty;

    /// <summary>The <see cref="Api.Request.ReplyLimit"/> of its request; for a merged round, the lowest of its members.</summary>
    public int ReplyLimit { get; } = request.Decode().ReplyLimit;

    /// <summary>The items that report the receivers of its messages, once the decision has published them; else null.</summary>
    public byte[]? Receivers { get; set; }

    /// <summary>How many keys its flush has removed.</summary>
    public long Removed { get; set; }

    /// <summary>When it arrived.</summary>
    public TransactionAge Age { get; set; } = age;

    /// <summary>Its id in the queue, which stays the same through all attempts.</summary>
    public TransactionId Ticket { get; } = TicketOf(age);

    /// <summary>The current attempt.</summary>
    public TransactionId Id { get; set; }

    /// <summary>When that ends, in ms since the Unix epoch.</summary>
    public ulong EndMs { get; set; }

    /// <summary>The engine's time until which large work may prolong the attempt. It is before <see cref="EndMs"/>.</summary>
    public long PreparesUntilMicros { get; set; }

    /// <summary>How many attempts there were.</summary>
    public int Attempts { get; set; }

    /// <summary>How long the partitions may take to prepare in the current attempt.</summary>
    public long AttemptMicros { get; set; }

    /// <summary>Where it is in its life cycle.</summary>
    public TransactionPhase Phase { get; set; }

    /// <summary>When the next attempt begins, or its finishes are resent, in the engine's time.</summary>
    public long NextMicros { get; set; }

    /// <summary>Whether it flushes some databases, and the others stay available meanwhile.</summary>
    public bool LocksOnlyDatabase => Scope == (TransactionFlags.Flushes | TransactionFlags.OfDatabase);

    /// <summary>Whether its client has a reply.</summary>
    public bool IsAnswered { get; set; }

    /// <summary>Whether its request has a session number or token, under which the home partition keeps its result.</summary>
    public bool IsKept { get; } = request.Decode() is var decoded && !(decoded.Session.IsNone && decoded.Token.IsEmpty);

    /// <summary>Whether its token's slot has left the home partition, which then can't decide it.</summary>
    public bool HasLostHome =>
        Request.Decode() is { Token.IsEmpty: false } batch && !home.Machine.Slots.Contains(home.Machine.TokenSlotOf(batch));

    /// <summary>Whether the home partition has decided an earlier copy of its request.</summary>
    public bool IsRetry => IsKept && home.Machine.IsRetry(Request.Decode());

    /// <summary>
    /// Whether it is a retry of a decided transaction. If those locked their keys again, they would keep the queue long, and so cause more
    /// retries. A pack has to prepare, because only that shows that all partitions have applied it.
    /// </summary>
    public bool NeedsOnlyStoredReply => !IsPack && IsRetry;

    /// <summary>
    /// Whether the client is answered at the commit, and not when all partitions have applied it. A pack is not: its connection's next
    /// write could enter a partition's log before the pack's own writes, and watchers would see them out of order. But the commit applies
    /// a pack that uses only the home partition.
    /// </summary>
    public bool IsAnsweredAtCommit => !Others.Any() || (!IsPack && (Request.Operation == Operation.Cut || !NeedsRevisions));

    /// <summary>Whether its client wants the revisions that only the finishes can report.</summary>
    public bool NeedsRevisions { get; } = (request.Decode().Flags & RequestFlags.WithoutRevisions) == RequestFlags.None;

    /// <summary>Whether it has committed, and asks for finishes without results because those of the prepares suffice.</summary>
    public bool HasAllResults { get; set; }

    /// <summary>Whether all partitions have prepared a round with it. Any earlier attempt of its request is then finished there.</summary>
    public bool WasPrepared { get; set; }

    /// <summary>Whether the current attempt goes to its decision without prepares, so that there is nothing to abort.</summary>
    public bool SkipsPrepares { get; set; }

    /// <summary>Whether the decision of the current attempt waits for the home partition to confirm its quorum.</summary>
    public bool AwaitsQuorum { get; set; }

    /// <summary>Whether it is a <see cref="PipelinePack"/>. That runs in a merged round, or is refused.</summary>
    public bool IsPack { get; } = request.Operation == Operation.Batch && PipelinePack.IsPack(request.Decode());

    /// <summary>If it has no client of its own and takes the steps of a merged round: that round.</summary>
    public MergedRound? Round { get; init; }

    /// <summary>It merges only with transactions of the same cohort; null if it runs alone.</summary>
    public long? Cohort { get; set; }

    /// <summary>How many merged rounds were aborted with it as a member.</summary>
    public int FailedRounds { get; set; }

    /// <summary>Spreads the steps of the current attempt over time, if the attempt has many keys; else null.</summary>
    public StepPacer? Pacer { get; set; }

    /// <summary>Whether it claims its keys in the <see cref="TransactionQueue"/>.</summary>
    public bool IsQueued { get; set; }

    /// <summary>Whether it waits outside that queue, because it needs an unavailable partition.</summary>
    public bool IsStalled { get; set; }

    /// <summary>The partitions that its draft reads, as far as they are known.</summary>
    public PartitionId[] DraftPartitions { get; set; } = [];

    /// <summary>The earliest time at which it leaves the queue again, after a failed round.</summary>
    public long NotBeforeMicros { get; set; }

    /// <summary>When it times out at the latest, even if its request has more time.</summary>
    public long LatestMicros { get; set; } = long.MaxValue;

    /// <summary>When it last left the queue, in the engine's time.</summary>
    public long StartedMicros { get; set; }

    /// <summary>The transactions that get a reply from its outcome: the members of its round, or itself.</summary>
    public IReadOnlyList<Transaction> Clients => Round?.Members ?? [this];

    /// <summary>The part of the home partition.</summary>
    public SpreadBatch.Part HomePart => Batch.Parts[0];

    /// <summary>Whether all prepares of the current attempt have succeeded, and the home has a quorum. Valid until the decision.</summary>
    public bool IsPrepared => !AwaitsQuorum && Preparing.All(static part => part.IsDone);

    /// <summary>The parts of all partitions but the home one.</summary>
    public IEnumerable<SpreadBatch.Part> Others => Batch.Parts.Skip(1);

    /// <summary>The parts of the partitions that prepare in the current attempt.</summary>
    public IEnumerable<SpreadBatch.Part> Preparing => NeedsAllPrepares ? Batch.Parts : Others;

    /// <summary>See <see cref="SpreadBatch.OtherResultBytes"/>. Zero if the reply is computed and not made of these results.</summary>
    public long OtherResultBytes => HasComputedReply ? 0 : Batch.OtherResultBytes;

    /// <summary>What its steps need when memory is full.</summary>
    public MemoryClaim Claim { get; private set; } = MemoryClaim.ForSteps(request.Decode(), isComputed: batch is null);

    /// <summary>Whether some partitions have yet to be sent its current prepare or finish.</summary>
    public bool HasUnsentSteps => Phase is TransactionPhase.Preparing or TransactionPhase.Finishing && Pacer is { HasUnsent: true };

    /// <summary>The partitions that it is known to need.</summary>
    public IEnumerable<PartitionId> Partitions =>
        Batch.Parts.Select(static part => part.Partition).Concat(DraftPartitions).Append(home.Group.Partition);

    /// <summary>The <see cref="Ticket"/> of the transaction with this age.</summary>
    public static TransactionId TicketOf(TransactionAge age) => new(age.Ms, age.Tie);

    /// <summary>Whether it is known to need a partition that has no leader.</summary>
    public bool NeedsUnavailablePartition(PartitionAvailability availability) =>
        availability.HasDoubts && ((LostHome is { } lost && availability.IsInDoubt(lost)) || Partitions.Any(availability.IsUnavailable));

    /// <summary>Splits the batch again if the layout has changed. The home stays even without a key, because it keeps the result.</summary>
    public void FollowLayout(RoutingTable table)
    {
        if (Layout == table.Layout || Round is not null)
        {
            return;
        }

        Layout = table.Layout!;
        if (!IsComputed)
        {
            var parts = SpreadBatch.TrySplit(Request.Decode(), home.Group.Partition, Layout, table.PartitionBy);
            (Batch, IsComputed, Cohort) = (parts ?? SpreadBatch.Nothing, parts is null, parts is null ? null : Cohort);
            Claim = MemoryClaim.ForSteps(Request.Decode(), IsComputed);
        }
    }

    /// <summary>Sets the computed operations of the current attempt, what it does to all keys, and its reply.</summary>
    public void Compute(SpreadBatch operations, TransactionFlags scope, ReadOnlyMemory<byte> reply, FlushScope? flush = null) =>
        (Batch, Scope, Computed, Flush, TimeMs) = (operations, scope, reply, flush, 0);

    /// <summary>The fields that all steps of the current attempt have.</summary>
    public TransactionBody Describe(TransactionFlags flags = TransactionFlags.None)
    {
        var step = new TransactionBody { Id = Id, EndMs = EndMs, Home = home.Group.Partition, Age = Age, Flags = flags };
        if (step.Is(TransactionFlags.Flushes))
        {
            Flush!.Value.Describe(ref step);
            step.LocksOnlyDatabase = LocksOnlyDatabase;
        }

        return step;
    }
}
