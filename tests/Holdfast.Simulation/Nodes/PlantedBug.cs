namespace Holdfast.Simulation;

/// <summary>Known mistakes that can be planted in a node, to prove that the checkers would find them.</summary>
public enum PlantedBug
{
    /// <summary>None.</summary>
    None,

    /// <summary>A leader commits an entry of an earlier term by counting replicas (Ongaro §3.6.2, figure 3.7).</summary>
    CommitsOldTermEntry,

    /// <summary>A leader sends learners entries that aren't committed.</summary>
    LearnersGetUncommitted,

    /// <summary>A vote is answered without being durable, so a restarted node votes twice in a term.</summary>
    ForgetsVote,

    /// <summary>What was written counts as durable before the sync. The world plants it: the disk answers syncs without doing them.</summary>
    AcknowledgesBeforeSync,

    /// <summary>A read is answered without a round that confirms leadership.</summary>
    ReadsWithoutRound,

    /// <summary>A replica answers linearizable reads from what it has, and does not ask the leader how far that has to be.</summary>
    SkipsReadIndex,

    /// <summary>A node whose disk was wiped votes and acknowledges under its old id.</summary>
    WipedReplicaVotes,

    /// <summary>A node that starts on an older copy of its disk votes and acknowledges, whatever others know.</summary>
    OldCopyVotes,

    /// <summary>A node forms the cluster once it has heard from all others, whatever they know.</summary>
    FormsInOneRound,

    /// <summary>A node that lost its disk begins its former replicas again, which have promised something.</summary>
    BeginsLostReplicas,

    /// <summary>An empty directory takes the place of another for good, though a group needs that one.</summary>
    ReplacesNeededDisks,

    /// <summary>A read takes a key to be gone by the clock of the node that answers, instead of the time of the group.</summary>
    ReadsByOwnClock,

    /// <summary>A leader stamps with what its own clock says, whatever the others' say.</summary>
    StampsByOwnClock,

    /// <summary>An idempotency token is known to the leader that took it first and to no later one.</summary>
    ForgetsTokensOfOthers,

    /// <summary>A write in a session is carried out each time that it comes.</summary>
    ForgetsSessions,

    /// <summary>The operations of a batch are carried out one by one: others come in between, and what one did stays when a later one fails.</summary>
    SplitsBatches,

    /// <summary>Who begins with a snapshot, its own or a leader's, knows no sessions and no tokens.</summary>
    LosesSessionsInSnapshots,

    /// <summary>Who takes over a leader's snapshot tells nothing of the changes that it holds, and of no gap.</summary>
    SkipsChangesOfSnapshots,

    /// <summary>A watch that waits is told of the last change alone, when several come at once.</summary>
    TellsLastChangeAlone,

    /// <summary>A key is read between the steps of a transaction: it has its old value, though others have their new ones.</summary>
    ReadsPastLocks,

    /// <summary>A partition that is to show an earlier moment shows what it has now.</summary>
    ShowsNowForMoments,

    /// <summary>Who begins with a snapshot lets others change what a transaction has prepared.</summary>
    LosesLocksInSnapshots,

    /// <summary>A partition carries out what was prepared when nobody tells it what was decided.</summary>
    TakesOpenForCommitted,

    /// <summary>A partition drops what was prepared when nobody tells it what was decided.</summary>
    TakesOpenForAborted,

    /// <summary>What a transaction has prepared is carried out as often as a partition is told to.</summary>
    FinishesAgain,

    /// <summary>A partition forgets too soon that a transaction is over, so that a late step of it begins it again.</summary>
    ForgetsEndedTransactions,

    /// <summary>When a transaction is asked for again, another partition may decide it.</summary>
    ChangesHomes,

    /// <summary>At some moment a replica applies something that no other does.</summary>
    AppliesAlone,

    /// <summary>A node says that its directory is prepared for the next feature level before the disk has that.</summary>
    PreparedTooSoon,

    /// <summary>A change of a large collection is seen in its copies, too.</summary>
    ChangesSharedBlocks,

    /// <summary>Who begins with a snapshot tells watches nothing of what was done to collections before.</summary>
    LosesEditsOfSnapshots,

    /// <summary>When a client goes that was to take an element, others wait for it for ever.</summary>
    KeepsTurns,

    /// <summary>Who releases a lock that it has lost releases that of its next holder.</summary>
    ReleasesLocksOfOthers,

    /// <summary>A lock is evicted like any other key.</summary>
    EvictsLocks,

    /// <summary>A key is evicted though a transaction has prepared something with it.</summary>
    EvictsKeysOfTransactions,

    /// <summary>Watches are told of an eviction as if a client had deleted the key. The world plants it: they don't ask for the difference.</summary>
    TellsEvictionsAsDeletes,

    /// <summary>Full memory refuses writes, whatever the policy is.</summary>
    EvictsNothing,

    /// <summary>A node keeps more keys than its memory allows.</summary>
    EvictsTooLittle,

    /// <summary>A node leaves half of its memory unused.</summary>
    EvictsTooMuch,

    /// <summary>A stream that was trimmed to nothing takes its next ID from the clock alone.</summary>
    ForgetsLastStreamId,

    /// <summary>Of several entries that a consumer gets, the last one stays new to its group.</summary>
    DeliversAgain,

    /// <summary>After a change of leader a read is retried although a later write of its connection may be applied.</summary>
    RetriesOvertakenReads,

    /// <summary>A forwarded read is retried while another client's write waits for a lock, and sees its own later writes.</summary>
    RetriesReadsBehindOtherClients,

    /// <summary>A request that waits for a transaction's lock is overtaken by the next one of its connection.</summary>
    OvertakesLockWaiters,

    /// <summary>A native connection's batch over several partitions is not ordered with its other requests.</summary>
    PipelinesOvertakeTransactions,

    /// <summary>A message is published before the earlier writes of its connection have taken effect.</summary>
    PublishesEarly,

    /// <summary>The client's node publishes the messages of a script or a transaction when it gets the reply.</summary>
    PublishesAfterReply,

    /// <summary>A script starts before the earlier commands of its connection have taken effect.</summary>
    StartsScriptsEarly,

    /// <summary>Scripts take a leader's applied state for the newest, although it has proposed further writes.</summary>
    ScriptsIgnorePendingWrites,

    /// <summary>A forwarded script leaves no receipt, so it runs again when it is retried after a failover.</summary>
    ForgetsScriptReceipts,

    /// <summary>A merged round commits although one of its transactions has failed, so that one's other writes take effect.</summary>
    LeaksFailedMembers,

    /// <summary>The decision of a merged round knows only its first transaction by session number or token.</summary>
    ForgetsMergedRetries,

    /// <summary>A read-only transaction over partitions is answered although its keys have changed while it read them.</summary>
    SkipsReadValidation,

    /// <summary>A watched key that is absent again counts as unchanged, although it was created in between.</summary>
    IgnoresAbsenceMarks,

    /// <summary>A transaction continues after one of its commands has exceeded a limit, so its other writes take effect.</summary>
    ContinuesAfterLimits,

    /// <summary>A leader's lease grows with its own election timeout, although its followers may have shorter ones.</summary>
    StretchesLeases,

    /// <summary>An etcd watch stream reports the current revision as its progress, although earlier events are still to come.</summary>
    ReportsProgressEarly,

    /// <summary>An etcd watcher joins the shared feed although the feed is one revision ahead of it.</summary>
    LosesEventsOnRejoin,

    /// <summary>An abandoned etcd Lock call deletes its key, although a retry of the call holds the lock with that key.</summary>
    DeletesKeysOfLockRetries,

    /// <summary>An etcd transaction succeeds whatever its compares say.</summary>
    IgnoresCompares,

    /// <summary>The renewal of an etcd lease is confirmed, but leaves the deadline as it was.</summary>
    IgnoresRenewals,

    /// <summary>A new or resumed leader ends the etcd leases that nobody could renew.</summary>
    SkipsLeaseGrace,

    /// <summary>A leader gives every due etcd lease another grace period.</summary>
    ProlongsLeasesForever,

    /// <summary>A query runs before the changed keys are indexed.</summary>
    SkipsIndexDrain,

    /// <summary>A query doesn't wait for transactions that have locked indexed keys.</summary>
    SearchesPastLocks,

    /// <summary>A query doesn't check that the results of its partitions are of one instant.</summary>
    SkipsQueryProbes,

    /// <summary>A KNN query finds a new vector only once it is in the graph.</summary>
    HidesUnlinkedVectors,

    /// <summary>Undoing a batch makes the indexes forget which keys have changed.</summary>
    LosesIndexMarksOnUndo,

    /// <summary>A write that fails to encode leaves its bytes in front of the next command.</summary>
    KeepsFailedCommands,

    /// <summary>A reader passes the target's marker before it has read the source up to its marker.</summary>
    PassesMarkersEarly,

    /// <summary>The target of a hand-over doesn't raise its revision above the source's.</summary>
    KeepsRevisionOnTake,

    /// <summary>A snapshot in progress takes the keys of arriving slots for old ones.</summary>
    SnapshotsReturnedSlots,

    /// <summary>A partition serves reads of keys that it has given away, and takes them for absent.</summary>
    ReadsGivenSlots,

    /// <summary>A retry is refused because its key has moved, although the partition has its stored result.</summary>
    ChecksSlotsBeforeResults,

    /// <summary>A request for all keys of a partition is served whichever version it names.</summary>
    IgnoresSlotVersions,

    /// <summary>A partition applies the writes of clients after its cluster has yielded to its standby.</summary>
    IgnoresSiteFence,

    /// <summary>A standby serves reads while it applies a full copy or a flush in pieces.</summary>
    ReadsWhileLoading,
}
