using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Scripting;
using Holdfast.Runtime.Data.Transactions.Merging;
using Holdfast.Runtime.Data.Transactions.Plans;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>How far a transaction is.</summary>
internal enum TransactionPhase : byte
{
    /// <summary>Others came before it that are under way here with one of its keys.</summary>
    Waits,

    /// <summary>It gave way, and begins anew in a moment.</summary>
    Rests,

    /// <summary>It runs on a draft, because one of its operations is about several partitions.</summary>
    Computes,

    /// <summary>The partitions but the home one prepare.</summary>
    Prepares,

    /// <summary>The home partition decides.</summary>
    Decides,

    /// <summary>It is committed: the other partitions carry it out.</summary>
    Finishes,

    /// <summary>It is a member of a merged round, which takes the steps for it.</summary>
    Merged,

    /// <summary>Nothing more is to be done.</summary>
    Over,
}

/// <summary>A batch over several partitions that is under way, through all its attempts.</summary>
internal sealed class Transaction(PendingRequest request, PartitionReplica home, SpreadBatch? batch, TransactionAge age)
{
    /// <summary>The <see cref="Cohort"/> of transactions that were not in a failed round.</summary>
    public const long Newcomers = 0;

    private BlockedKeyCheck _blockedKeys;

    /// <summary>Who asked, and for what.</summary>
    public PendingRequest Request { get; } = request;

    /// <inheritdoc cref="BlockedClients.RankOf"/>
    public ulong Rank { get; } = BlockedClients.RankOf(request.Decode());

    /// <summary>The replica that leads its home partition.</summary>
    public PartitionReplica Home => home;

    /// <summary>Its operations, as the partitions can do them; of those that are computed, the ones of the present attempt.</summary>
    public SpreadBatch Batch { get; private set; } = batch ?? SpreadBatch.Nothing;

    /// <summary>The layout that <see cref="Batch"/> and <see cref="Plan"/> were made with.</summary>
    public required SlotLayout Layout { get; set; }

    /// <summary>Whether it rests after <see cref="FaultCode.Moved"/>, and so starts again as soon as there is another layout.</summary>
    public bool AwaitsLayout { get; set; }

    /// <summary>Whether an attempt has steps in flight.</summary>
    public bool IsRunning => Phase is >= TransactionPhase.Prepares and <= TransactionPhase.Finishes;

    /// <summary>Whether its results didn't fit beside those of others (<see cref="PartResults"/>).</summary>
    public bool NeedsOverdraft { get; set; }

    /// <summary>The batch as steps on single keys, if it pops or moves elements; else null.</summary>
    public BatchPlan? Plan { get; set; }

    /// <summary>Whether the current attempt is a round of <see cref="Plan"/>, in which the home partition prepares too.</summary>
    public bool IsPlanned { get; set; }

    /// <summary>How many rounds of the plan were prepared since it last ran on a draft.</summary>
    public int Rounds { get; set; }

    /// <summary>The size limit that ruled out the plan or the draft, leaving only the other way; else null.</summary>
    public string? ExceededLimit { get; set; }

    /// <summary>The reply that was computed with the operations; else empty.</summary>
    public ReadOnlyMemory<byte> Computed { get; set; }

    /// <summary>The reply to the whole, where a partition could not prepare; empty as long as none failed.</summary>
    public ReadOnlyMemory<byte> Failure { get; set; }

    /// <summary>Whether its operations are computed from its keys.</summary>
    public bool IsComputed { get; private set; } = batch is null;

    /// <summary>The <see cref="Api.Request.TimeMs"/> of the current attempt's prepares.</summary>
    public ulong TimeMs { get; set; } = request.Decode().TimeMs;

    /// <summary>Schedules the attempts of its draft; null before the first.</summary>
    public CommitSchedule? Schedule { get; set; }

    /// <summary>Whether it needs all results before the decision, or must act at the same time in all partitions.</summary>
    public bool NeedsAllPrepares => Batch.NeedsAllPrepares || TimeMs != 0;

    /// <summary>Whether the home partition prepares too.</summary>
    public bool PreparesHome => IsPlanned || NeedsAllPrepares;

    /// <summary>Whether its reply is <see cref="Computed"/>, and not made of the results of its commit.</summary>
    public bool HasComputedReply => IsComputed || NeedsAllPrepares;

    /// <summary>What the present attempt does to all keys, if anything.</summary>
    public TransactionFlags Scope { get; private set; } =
        batch?.Flush?.Flags ?? (batch is { Cuts: true } ? TransactionFlags.Cuts : TransactionFlags.None);

    /// <summary>The databases that the present attempt flushes, if any.</summary>
    public FlushScope? Flush { get; private set; } = batch?.Flush;

    /// <summary>Whether its request has <see cref="Api.Request.Messages"/>.</summary>
    public bool HasMessages { get; } = !request.Decode().Messages.IsEmpty;

    /// <summary>The <see cref="Api.Request.ReplyLimit"/> of its request; for a merged round, the lowest of its members.</summary>
    public int ReplyLimit { get; } = request.Decode().ReplyLimit;

    /// <summary>The items that report the receivers of its messages, once the decision has published them; else null.</summary>
    public byte[]? Receivers { get; set; }

    /// <summary>How many keys it has removed with all others.</summary>
    public long Removed { get; set; }

    /// <summary>When it was first asked for.</summary>
    public TransactionAge Age { get; set; } = age;

    /// <summary>By what it is known among those under way here, through all attempts.</summary>
    public TransactionId Ticket { get; } = TicketOf(age);

    /// <summary>The present attempt.</summary>
    public TransactionId Id { get; set; }

    /// <summary>When that ends, in ms since the Unix epoch.</summary>
    public ulong EndMs { get; set; }

    /// <summary>The engine's time until which large work may prolong the attempt. It is before <see cref="EndMs"/>.</summary>
    public long PreparesUntilMicros { get; set; }

    /// <summary>How many attempts there were.</summary>
    public int Attempts { get; set; }

    /// <summary>How long the partitions may take to prepare in the current attempt.</summary>
    public long AttemptMicros { get; set; }

    /// <summary>How far it is.</summary>
    public TransactionPhase Phase { get; set; }

    /// <summary>When the next attempt begins, or what is not answered is asked again, in the engine's time.</summary>
    public long NextMicros { get; set; }

    /// <summary>Whether it flushes some databases, and the others stay available meanwhile.</summary>
    public bool LocksOnlyDatabase => Scope == (TransactionFlags.Flushes | TransactionFlags.OfDatabase);

    /// <summary>Whether whoever asked has an answer.</summary>
    public bool IsAnswered { get; set; }

    /// <summary>Whether its request has a session number or token, under which the home partition keeps its result.</summary>
    public bool IsKept { get; } = request.Decode() is var asked && !(asked.Session.IsNone && asked.Token.IsEmpty);

    /// <summary>Whether its token's slot has left the home partition, which then can't decide it.</summary>
    public bool HasLostHome =>
        Request.Decode() is { Token.IsEmpty: false } batch && !home.Machine.Slots.Contains(home.Machine.TokenSlotOf(batch));

    /// <summary>Whether the home partition has decided an earlier copy of its request.</summary>
    public bool IsRetry => IsKept && home.Machine.IsRetry(Request.Decode());

    /// <summary>
    /// Whether the client is answered at the commit, and not when all partitions have applied it. A pack is not: its connection's next
    /// write could enter a partition's log before the pack's own writes, and watchers would see them out of order. But the commit applies
    /// a pack that uses only the home partition.
    /// </summary>
    public bool IsAnsweredAtCommit => IsPack ? !Others.Any() : Request.Operation == Operation.Cut || !NeedsRevisions;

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

    /// <summary>Whether it is a <see cref="PipelinePack"/>. That runs in a merged round or as a plan, or is refused.</summary>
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

    /// <summary>Whether it waits outside that queue, because it needs an unavailable partition or a blocked key.</summary>
    public bool IsStalled { get; set; }

    /// <summary>The partitions that its draft reads, once it has run on one.</summary>
    public PartitionId[] DraftPartitions { get; set; } = [];

    /// <summary>The earliest time at which it leaves the queue again, after a failed round.</summary>
    public long NotBeforeMicros { get; set; }

    /// <summary>When it times out at the latest, even if its request has more time.</summary>
    public long LatestMicros { get; set; } = long.MaxValue;

    /// <summary>When it last left the queue, in the engine's time.</summary>
    public long StartedMicros { get; set; }

    /// <summary>The transactions that get a reply from its outcome: the members of its round, or itself.</summary>
    public IReadOnlyList<Transaction> Clients => Round?.Members ?? [this];

    /// <summary>The parts of all partitions but the home one.</summary>
    public IEnumerable<SpreadBatch.Part> Others => Batch.Parts.Skip(1);

    /// <summary>The parts of the partitions that prepare in the current attempt.</summary>
    public IEnumerable<SpreadBatch.Part> Preparing => PreparesHome ? Batch.Parts : Others;

    /// <summary>See <see cref="SpreadBatch.OtherResultBytes"/>. Zero if the reply is computed and not made of these results.</summary>
    public long OtherResultBytes => HasComputedReply ? 0 : Batch.OtherResultBytes;

    /// <summary>What its steps need when memory is full.</summary>
    public MemoryClaim Claim { get; private set; } = MemoryClaim.ForSteps(request.Decode(), isComputed: batch is null);

    /// <summary>Whether some partitions have yet to be sent its current prepare or finish.</summary>
    public bool HasUnsentSteps => Phase is TransactionPhase.Prepares or TransactionPhase.Finishes && Pacer is { HasUnsent: true };

    /// <summary>The partitions that it is known to need.</summary>
    public IEnumerable<PartitionId> Partitions =>
        Batch.Parts.Select(static part => part.Partition).Concat(DraftPartitions).Append(home.Group.Partition);

    /// <summary>The <see cref="Ticket"/> of the transaction with this age.</summary>
    public static TransactionId TicketOf(TransactionAge age) => new(age.Ms, age.Tie);

    /// <summary>Whether it holds no locks, and needs a blocked key.</summary>
    public bool NeedsBlockedKey(BlockedKeys keys, NameLocks claims, long nowMicros) =>
        _blockedKeys.IsBlocked(this, keys, claims, nowMicros);

    /// <summary>Replaces the split of a batch that is not computed. Null if an operation now has keys in several partitions.</summary>
    public void Split(SpreadBatch? parts)
    {
        (Batch, IsComputed, Cohort) = (parts ?? SpreadBatch.Nothing, parts is null, parts is null ? null : Cohort);
        Claim = MemoryClaim.ForSteps(Request.Decode(), IsComputed);
    }

    /// <summary>The operations of the present attempt were computed, with what it does to all keys and the reply to the whole.</summary>
    public void Compute(SpreadBatch operations, TransactionFlags scope, ReadOnlyMemory<byte> reply, FlushScope? flush = null) =>
        (Batch, Scope, Computed, Flush, TimeMs) = (operations, scope, reply, flush, 0);

    /// <summary>What each step of the present attempt says of it.</summary>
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
