namespace Holdfast.Simulation;

/// <summary>What can go wrong in a world.</summary>
public enum FaultKind
{
    /// <summary>Single frames are lost.</summary>
    FrameLoss,

    /// <summary>Single frames arrive twice.</summary>
    FrameDuplication,

    /// <summary>Single frames are overtaken by later ones.</summary>
    FrameReordering,

    /// <summary>A link delays all its frames by a long time.</summary>
    Clog,

    /// <summary>A connection breaks and loses the end of what was under way.</summary>
    ConnectionBreak,

    /// <summary>The nodes fall into two parts that do not hear each other.</summary>
    Partition,

    /// <summary>One part hears the other but is not heard.</summary>
    OneWayPartition,

    /// <summary>A node that leads a group is cut off from all others.</summary>
    IsolatedLeader,

    /// <summary>A link goes up and down quickly.</summary>
    FlappingLink,

    /// <summary>A node's process and machine crash; it starts again later.</summary>
    Crash,

    /// <summary>A node crashes in the middle of a piece of disk work.</summary>
    CrashInDiskWork,

    /// <summary>All nodes lose power at once.</summary>
    PowerLoss,

    /// <summary>A crash lost writes that were not synced. Follows from crashes.</summary>
    LostUnsyncedWrite,

    /// <summary>A crash kept some sectors of an unsynced write and not others. Follows from crashes.</summary>
    TornWrite,

    /// <summary>A crash lost a creation, renaming or removal whose folder was not synced. Follows from crashes.</summary>
    LostFolderChange,

    /// <summary>A node stands still for a while, then finds all its inputs at once.</summary>
    Pause,

    /// <summary>A node's wall clock is set forward or back, or set right again.</summary>
    ClockJump,

    /// <summary>The wall clocks of most nodes are set forward or back at once, all by as much.</summary>
    MajorityClockJump,

    /// <summary>A disk takes many times longer.</summary>
    SlowDisk,

    /// <summary>A disk answers nothing for a while.</summary>
    HungDisk,

    /// <summary>A disk has almost no space left.</summary>
    FullDisk,

    /// <summary>A sync fails, and what it should have made durable is gone from the cache.</summary>
    FailedSync,

    /// <summary>A bit of what was durable flips.</summary>
    BitFlip,

    /// <summary>A disk says that a write is durable that it never made.</summary>
    LostWrite,

    /// <summary>A disk makes a write at another place of the file than the right one.</summary>
    MisdirectedWrite,

    /// <summary>
    /// A node's data is gone when it starts again. The cluster had all its replicas then, so nothing that it acknowledged may be lost, and the node is
    /// taken back.
    /// </summary>
    WipedDisk,

    /// <summary>
    /// Two leaders of a group take turns, each cut off before its entries are committed, as in figure 8 of the Raft paper. Counted
    /// when the story came to its end.
    /// </summary>
    FigureEight,

    /// <summary>A node's data is gone after a majority that needed it acknowledged writes, and it can vote at once. Only when asked for.</summary>
    WipedVoter,

    /// <summary>Nodes lose their data, and crash, while the cluster forms. Only when asked for.</summary>
    LostFounder,

    /// <summary>
    /// A node starts on an older copy of its disk after a majority that needed it acknowledged writes. Counted when the story came to its
    /// end. Only when asked for.
    /// </summary>
    RestoredCopy,

    /// <summary>
    /// A bit flips in the memory of a replica, and nodes crash while it is being rebuilt. Counted when it has the state of the others again. Only
    /// when asked for.
    /// </summary>
    SpoiledState,

    /// <summary>
    /// All nodes start with an older program, the first or the last one, and get the newest one by one; the last is put back twice. Counted when the cluster has reached the
    /// newest feature level.
    /// </summary>
    Upgrade,

    /// <summary>Those crash that a transaction over partitions needs which is under way: who decides it, who has prepared it, or all.</summary>
    CrashInTransaction,

    /// <summary>
    /// A partition that a transaction needs has no majority until long after the transaction's end, while replicas move. Counted when the story came to its
    /// end. Only when asked for.
    /// </summary>
    StrandedTransaction,

    /// <summary>A leader is asked to hand over.</summary>
    LeadershipTransfer,

    /// <summary>A group's membership is changed.</summary>
    MembershipChange,

    /// <summary>The map wants a replica on another node.</summary>
    ReplicaMove,

    /// <summary>One of those crash that a move needs which is under way: the leader of group 0, or a node that gets or gives up the replica.</summary>
    CrashInMove,

    /// <summary>A new node joins the cluster.</summary>
    NodeJoins,

    /// <summary>A node gives up its replicas, and gets some again later.</summary>
    NodeDrained,

    /// <summary>A node is to leave the cluster for good.</summary>
    NodeRemoved,

    /// <summary>A story: a node starts with an empty directory while its own, which a group needs, is mislaid. Only when asked for.</summary>
    MislaidDisk,

    /// <summary>A snapshot is taken and the log cut.</summary>
    ForcedSnapshot,

    /// <summary>The write path throws an exception, as when memory runs out. In soaks, and when asked for.</summary>
    ThrownException,
}
