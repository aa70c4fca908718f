namespace Holdfast.Primitives;

/// <summary>Mistakes that the simulator plants in a node, to prove that its checkers find them. A real node has none.</summary>
public sealed record PlantedBugs
{
    /// <summary>None.</summary>
    public static readonly PlantedBugs None = new();

    /// <summary>Entries of earlier terms are committed by counting (Ongaro figure 3.7).</summary>
    public bool CommitsOldTermEntries { get; init; }

    /// <summary>Learners get entries that aren't committed.</summary>
    public bool SendsUncommittedToLearners { get; init; }

    /// <summary>Reads are granted without a round that confirms leadership.</summary>
    public bool GrantsReadsWithoutRound { get; init; }

    /// <summary>A replica answers linearizable reads without asking the leader how far it is.</summary>
    public bool SkipsReadIndex { get; init; }

    /// <summary>A node takes part whatever others know of its directory.</summary>
    public bool TrustsOldCopies { get; init; }

    /// <summary>A node that has heard from all others forms the cluster, whatever they know.</summary>
    public bool FormsInOneRound { get; init; }

    /// <summary>A node begins replicas again that it lost with its disk.</summary>
    public bool BeginsLostReplicas { get; init; }

    /// <summary>An empty directory takes the place of one that a group needs.</summary>
    public bool ReplacesNeededDisks { get; init; }

    /// <summary>A leader stamps with what its own clock says.</summary>
    public bool StampsByOwnClock { get; init; }

    /// <summary>A read takes a key to be gone by this node's own clock.</summary>
    public bool ReadsByOwnClock { get; init; }

    /// <summary>What a session sends again is carried out again.</summary>
    public bool ForgetsSessions { get; init; }

    /// <summary>A leader does not know the tokens that an earlier one took.</summary>
    public bool ForgetsTokensOfOthers { get; init; }

    /// <summary>Operations of a batch are entries of their own.</summary>
    public bool SplitsBatches { get; init; }

    /// <summary>Who begins with a snapshot knows no sessions and no tokens.</summary>
    public bool LosesSessionsInSnapshots { get; init; }

    /// <summary>What comes with a snapshot is not told to watches.</summary>
    public bool SkipsChangesOfSnapshots { get; init; }

    /// <summary>Reads don't wait for names that a transaction holds which may be committed.</summary>
    public bool ReadsPastLocks { get; init; }

    /// <summary>Who reads the state as it was at an earlier moment gets what is there now.</summary>
    public bool ShowsNowForMoments { get; init; }

    /// <summary>Who begins with a snapshot knows what was prepared, but does not lock its names.</summary>
    public bool LosesLocksInSnapshots { get; init; }

    /// <summary>A partition takes a transaction that nobody finishes for committed, and does not ask its home.</summary>
    public bool TakesOpenForCommitted { get; init; }

    /// <summary>A partition takes a transaction that nobody finishes for aborted, and does not ask its home.</summary>
    public bool TakesOpenForAborted { get; init; }

    /// <summary>What was prepared is carried out each time that a partition is told to.</summary>
    public bool FinishesAgain { get; init; }

    /// <summary>A partition forgets at once that a transaction is over.</summary>
    public bool ForgetsEndedTransactions { get; init; }

    /// <summary>The home of a transaction is a partition that is led where somebody asked for it, so that another attempt may have another.</summary>
    public bool ChangesHomes { get; init; }

    /// <summary>A watch that waits is told of the last change alone.</summary>
    public bool TellsLastChangeAlone { get; init; }

    /// <summary>A field of a large collection gets its value in a block that others have, too.</summary>
    public bool ChangesSharedBlocks { get; init; }

    /// <summary>Who begins with a snapshot does not know what was done to collections before.</summary>
    public bool LosesEditsOfSnapshots { get; init; }

    /// <summary>Who was to take an element and did not come keeps it from all others who wait.</summary>
    public bool KeepsTurns { get; init; }

    /// <summary>A move across partitions commits the steps that it guessed, although their results call for other ones.</summary>
    public bool CommitsGuessedMoves { get; init; }

    /// <summary>A lock is released whatever its token is.</summary>
    public bool ReleasesLocksOfOthers { get; init; }

    /// <summary>A lock is evicted like any other key.</summary>
    public bool EvictsLocks { get; init; }

    /// <summary>A key is evicted though a transaction has prepared something with it.</summary>
    public bool EvictsKeysOfTransactions { get; init; }

    /// <summary>A stream without entries takes its next ID from the clock alone.</summary>
    public bool ForgetsLastStreamId { get; init; }

    /// <summary>Of several entries that a consumer gets, the last one stays new to its group.</summary>
    public bool DeliversAgain { get; init; }

    /// <summary>After a change of leader a read is retried although a later write of its connection may be applied.</summary>
    public bool RetriesOvertakenReads { get; init; }

    /// <summary>A forwarded read is retried while any client's earlier write is open, and so sees later writes of its own client.</summary>
    public bool RetriesReadsBehindOtherClients { get; init; }

    /// <summary>A request that waits for a transaction's lock is overtaken by the next one of its connection.</summary>
    public bool OvertakesLockWaiters { get; init; }

    /// <summary>A native connection's batch over several partitions is not ordered with its other requests.</summary>
    public bool PipelinesOvertakeTransactions { get; init; }

    /// <summary>A message is published before the earlier writes of its connection have taken effect.</summary>
    public bool PublishesEarly { get; init; }

    /// <summary>A script starts before the earlier commands of its connection have taken effect.</summary>
    public bool StartsScriptsEarly { get; init; }
}
