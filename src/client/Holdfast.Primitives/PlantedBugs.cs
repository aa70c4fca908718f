namespace Holdfast.Primitives;

/// <summary>
/// Bugs that the simulator plants in a node, to prove that its checkers find them. In a shipping build (src/Directory.Build.props) this
/// type is not part of Primitives: each assembly that reads it has an internal copy, in which every switch is the constant false.
/// </summary>
#if SHIPPING
internal sealed record PlantedBugs
{
    private const bool Enabled = false;
#else
public sealed record PlantedBugs
{
    private const bool Enabled = true;
#endif

    /// <summary>None.</summary>
    public static readonly PlantedBugs None = new();

    /// <summary>Entries of earlier terms are committed by counting (Ongaro figure 3.7).</summary>
    public bool CommitsOldTermEntries { get => Enabled && field; init; }

    /// <summary>Learners get entries that aren't committed.</summary>
    public bool SendsUncommittedToLearners { get => Enabled && field; init; }

    /// <summary>Reads are granted without a round that confirms leadership.</summary>
    public bool GrantsReadsWithoutRound { get => Enabled && field; init; }

    /// <summary>A replica answers linearizable reads without asking the leader how far it is.</summary>
    public bool SkipsReadIndex { get => Enabled && field; init; }

    /// <summary>A node takes part whatever others know of its directory.</summary>
    public bool TrustsOldCopies { get => Enabled && field; init; }

    /// <summary>A node that has heard from all others forms the cluster, whatever they know.</summary>
    public bool FormsInOneRound { get => Enabled && field; init; }

    /// <summary>A node begins replicas again that it lost with its disk.</summary>
    public bool BeginsLostReplicas { get => Enabled && field; init; }

    /// <summary>An empty directory takes the place of one that a group needs.</summary>
    public bool ReplacesNeededDisks { get => Enabled && field; init; }

    /// <summary>A leader stamps with what its own clock says.</summary>
    public bool StampsByOwnClock { get => Enabled && field; init; }

    /// <summary>A read takes a key to be gone by this node's own clock.</summary>
    public bool ReadsByOwnClock { get => Enabled && field; init; }

    /// <summary>What a session sends again is carried out again.</summary>
    public bool ForgetsSessions { get => Enabled && field; init; }

    /// <summary>A leader does not know the tokens that an earlier one took.</summary>
    public bool ForgetsTokensOfOthers { get => Enabled && field; init; }

    /// <summary>Operations of a batch are entries of their own.</summary>
    public bool SplitsBatches { get => Enabled && field; init; }

    /// <summary>Who begins with a snapshot knows no sessions and no tokens.</summary>
    public bool LosesSessionsInSnapshots { get => Enabled && field; init; }

    /// <summary>What comes with a snapshot is not told to watches.</summary>
    public bool SkipsChangesOfSnapshots { get => Enabled && field; init; }

    /// <summary>Reads don't wait for names that a transaction holds which may be committed.</summary>
    public bool ReadsPastLocks { get => Enabled && field; init; }

    /// <summary>Who reads the state as it was at an earlier moment gets what is there now.</summary>
    public bool ShowsNowForMoments { get => Enabled && field; init; }

    /// <summary>Who begins with a snapshot knows what was prepared, but does not lock its names.</summary>
    public bool LosesLocksInSnapshots { get => Enabled && field; init; }

    /// <summary>A partition takes a transaction that nobody finishes for committed, and does not ask its home.</summary>
    public bool TakesOpenForCommitted { get => Enabled && field; init; }

    /// <summary>A partition takes a transaction that nobody finishes for aborted, and does not ask its home.</summary>
    public bool TakesOpenForAborted { get => Enabled && field; init; }

    /// <summary>What was prepared is carried out each time that a partition is told to.</summary>
    public bool FinishesAgain { get => Enabled && field; init; }

    /// <summary>A partition forgets at once that a transaction is over.</summary>
    public bool ForgetsEndedTransactions { get => Enabled && field; init; }

    /// <summary>The home of a transaction is a partition that is led where somebody asked for it, so that another attempt may have another.</summary>
    public bool ChangesHomes { get => Enabled && field; init; }

    /// <summary>A watch that waits is told of the last change alone.</summary>
    public bool TellsLastChangeAlone { get => Enabled && field; init; }

    /// <summary>An etcd watch stream reports the current revision as its progress, although events before it are still to come.</summary>
    public bool ReportsProgressEarly { get => Enabled && field; init; }

    /// <summary>An etcd watcher joins the shared feed although the feed is one revision ahead of it.</summary>
    public bool LosesEventsOnRejoin { get => Enabled && field; init; }

    /// <summary>An abandoned etcd Lock call deletes its key, although a retry of the call holds the lock with that key.</summary>
    public bool DeletesKeysOfLockRetries { get => Enabled && field; init; }

    /// <summary>An etcd transaction succeeds whatever its compares say.</summary>
    public bool IgnoresCompares { get => Enabled && field; init; }

    /// <summary>The renewal of an etcd lease is confirmed, but leaves the deadline as it was.</summary>
    public bool IgnoresRenewals { get => Enabled && field; init; }

    /// <summary>A new or resumed leader ends the etcd leases that nobody could renew.</summary>
    public bool SkipsLeaseGrace { get => Enabled && field; init; }

    /// <summary>A leader gives every due etcd lease another grace period.</summary>
    public bool ProlongsLeasesForever { get => Enabled && field; init; }

    /// <summary>A field of a large collection gets its value in a block that others have, too.</summary>
    public bool ChangesSharedBlocks { get => Enabled && field; init; }

    /// <summary>Who begins with a snapshot does not know what was done to collections before.</summary>
    public bool LosesEditsOfSnapshots { get => Enabled && field; init; }

    /// <summary>Who was to take an element and did not come keeps it from all others who wait.</summary>
    public bool KeepsTurns { get => Enabled && field; init; }

    /// <summary>A merged round commits although one of its transactions has failed, so that one's other writes take effect.</summary>
    public bool LeaksFailedMembers { get => Enabled && field; init; }

    /// <summary>The decision of a merged round knows only its first transaction by session number or token.</summary>
    public bool ForgetsMergedRetries { get => Enabled && field; init; }

    /// <summary>A read-only transaction over partitions is answered although its keys have changed while it read them.</summary>
    public bool SkipsReadValidation { get => Enabled && field; init; }

    /// <summary>A watched key that is absent again counts as unchanged, although it was created in between.</summary>
    public bool IgnoresAbsenceMarks { get => Enabled && field; init; }

    /// <summary>A lock is released whatever its token is.</summary>
    public bool ReleasesLocksOfOthers { get => Enabled && field; init; }

    /// <summary>A lock is evicted like any other key.</summary>
    public bool EvictsLocks { get => Enabled && field; init; }

    /// <summary>A key is evicted though a transaction has prepared something with it.</summary>
    public bool EvictsKeysOfTransactions { get => Enabled && field; init; }

    /// <summary>A stream without entries takes its next ID from the clock alone.</summary>
    public bool ForgetsLastStreamId { get => Enabled && field; init; }

    /// <summary>Of several entries that a consumer gets, the last one stays new to its group.</summary>
    public bool DeliversAgain { get => Enabled && field; init; }

    /// <summary>After a change of leader a read is retried although a later write of its connection may be applied.</summary>
    public bool RetriesOvertakenReads { get => Enabled && field; init; }

    /// <summary>A forwarded read is retried while any client's earlier write is open, and so sees later writes of its own client.</summary>
    public bool RetriesReadsBehindOtherClients { get => Enabled && field; init; }

    /// <summary>A request that waits for a transaction's lock is overtaken by the next one of its connection.</summary>
    public bool OvertakesLockWaiters { get => Enabled && field; init; }

    /// <summary>A native connection's batch over several partitions is not ordered with its other requests.</summary>
    public bool PipelinesOvertakeTransactions { get => Enabled && field; init; }

    /// <summary>A message is published before the earlier writes of its connection have taken effect.</summary>
    public bool PublishesEarly { get => Enabled && field; init; }

    /// <summary>The client's node publishes the messages of a script or a transaction when it gets the reply.</summary>
    public bool PublishesAfterReply { get => Enabled && field; init; }

    /// <summary>A script starts before the earlier commands of its connection have taken effect.</summary>
    public bool StartsScriptsEarly { get => Enabled && field; init; }

    /// <summary>A sequential batch continues after one of its operations has exceeded a limit.</summary>
    public bool ContinuesAfterLimits { get => Enabled && field; init; }

    /// <summary>Scripts take a leader's applied state for the newest, although it has proposed further writes.</summary>
    public bool ScriptsIgnorePendingWrites { get => Enabled && field; init; }

    /// <summary>A forwarded script leaves no receipt, so it runs again when it is retried after a failover.</summary>
    public bool ForgetsScriptReceipts { get => Enabled && field; init; }

    /// <summary>A leader's lease grows with its own election timeout, although its followers may have shorter ones.</summary>
    public bool StretchesLeases { get => Enabled && field; init; }

    /// <summary>A query doesn't first index the keys that have changed.</summary>
    public bool SkipsIndexDrain { get => Enabled && field; init; }

    /// <summary>A query and its probes don't wait for the transactions that have locked its keys.</summary>
    public bool SearchesPastLocks { get => Enabled && field; init; }

    /// <summary>A query doesn't check that the results of its partitions are of one instant.</summary>
    public bool SkipsQueryProbes { get => Enabled && field; init; }

    /// <summary>Queries don't compare the vectors that wait to be inserted into a graph.</summary>
    public bool HidesUnlinkedVectors { get => Enabled && field; init; }

    /// <summary>After an undo, no key is marked as changed, although an index has not read its earlier change yet.</summary>
    public bool LosesIndexMarksOnUndo { get => Enabled && field; init; }

    /// <summary>A write that fails to encode leaves its bytes in the buffer, and the next one is proposed without a check.</summary>
    public bool KeepsFailedCommands { get => Enabled && field; init; }

    /// <summary>The target of a hand-over doesn't raise its revision above the source's.</summary>
    public bool KeepsRevisionOnTake { get => Enabled && field; init; }

    /// <summary>A snapshot in progress takes the keys of arriving slots for old ones, because their revisions are low.</summary>
    public bool SnapshotsReturnedSlots { get => Enabled && field; init; }

    /// <summary>A partition serves reads of keys that it has given away, and takes them for absent.</summary>
    public bool ReadsGivenSlots { get => Enabled && field; init; }

    /// <summary>A retry is refused because its key has moved, although the partition has its stored result.</summary>
    public bool ChecksSlotsBeforeResults { get => Enabled && field; init; }

    /// <summary>A request for all keys of a partition is served whichever version it names.</summary>
    public bool IgnoresSlotVersions { get => Enabled && field; init; }

    /// <summary>The partitions of a standby apply the writes of clients, so only the front ends refuse them.</summary>
    public bool IgnoresSiteFence { get => Enabled && field; init; }

    /// <summary>The partitions of a standby serve reads while it applies changes in pieces.</summary>
    public bool ReadsWhileLoading { get => Enabled && field; init; }

    /// <summary>Called at points of the write path, where the simulator throws exceptions.</summary>
    public Action? FailurePoint { get => Enabled ? field : null; init; }
}
