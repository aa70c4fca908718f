namespace Holdfast.Primitives;

/// <summary>
/// A cluster's feature level says which formats its nodes may write: those that the program with the lowest one reads. It is raised once
/// all nodes know the next, and never lowered. Level 0 is what the first released version reads and writes.
/// </summary>
public static class FeatureLevels
{
    /// <summary>The highest level that this program knows.</summary>
    public const uint Newest = 19;

    /// <summary>
    /// The level of the previous release, and the lowest at which clients and peers are served. Lower levels occur only in stored data,
    /// and in a new cluster or partition until it has logged its first level.
    /// </summary>
    public const uint Oldest = 18;

    /// <summary>The first level at which every leader checks that a command decodes before it proposes it.</summary>
    public const uint CheckedCommands = 19;

    /// <summary>The first level at which commands and frames may travel in pieces, and the size limits are the higher ones.</summary>
    public const uint Pieces = 18;

    /// <summary>The first level at which a prepare locks its keys even if its trial fails, so that only the leader runs that.</summary>
    public const uint LocalTrials = 18;

    /// <summary>The first level at which a coordinator may ask for a finish without results.</summary>
    public const uint BareFinishes = 18;

    /// <summary>The first level at which a node can ask another whether it still has a forwarded request.</summary>
    public const uint Probes = 18;

    /// <summary>The first level at which leaders report the keys that slow requests hold, and ages show which requests are large.</summary>
    public const uint BlockedKeys = 18;

    /// <summary>The first level at which SORT, LCS, XREADGROUP and XAUTOCLAIM have their higher limits.</summary>
    public const uint LargerCalls = 18;

    /// <summary>The first level at which a logged TOUCH or STRLEN is a use, and a reply for an absent key shows the policy.</summary>
    public const uint Touches = 18;

    /// <summary>The first level at which the flush of one database locks only that database.</summary>
    public const uint DatabaseLocks = 18;

    /// <summary>The first level at which a flush of many keys leaves their deletion to later entries.</summary>
    public const uint PendingFlushes = 18;

    /// <summary>The first level at which partitions store marks for the absent keys that clients watch.</summary>
    public const uint AbsenceMarks = 18;

    /// <summary>The first level at which leaders reserve keys, execute requests and copy collections for the drafts of any node.</summary>
    public const uint RemoteKeys = 18;

    /// <summary>The first level at which leaders log a commit at the time that it names.</summary>
    public const uint ScheduledCommits = 18;

    /// <summary>The first level at which MGET, EXISTS, TOUCH and DEL are one request, and pipelines can be ordered across keys.</summary>
    public const uint AtomicCommands = 18;

    /// <summary>The first level at which users may have ACL selectors.</summary>
    public const uint Selectors = 18;

    /// <summary>The first level at which users other than the default one may have the rule <c>nopass</c>.</summary>
    public const uint NamedUsersWithoutSecrets = 18;

    /// <summary>The first level at which several users may have the same secret.</summary>
    public const uint SharedSecrets = 18;

    /// <summary>The first level at which a space may be private, and have its own users and roles.</summary>
    public const uint SpaceAccess = 18;

    /// <summary>The first level at which a user's record lists the console sessions that have logged out.</summary>
    public const uint EndedSessions = 19;

    /// <summary>The first level at which keys may hold spaces, the keyspaces of the etcd API.</summary>
    public const uint Spaces = 17;

    /// <summary>The first level at which a transaction on a space has a work limit, and a leader may free history by size.</summary>
    public const uint BoundedSpaces = 18;

    /// <summary>The first level at which a space has a lease clock and remembers compacted changes, and its replies name a term.</summary>
    public const uint SpaceNotes = 18;

    /// <summary>The first level at which clients can activate alarms in a space.</summary>
    public const uint ActivatedAlarms = 18;

    /// <summary>The draft of a space can be removed before it expires.</summary>
    public const uint DiscardedDrafts = 18;

    /// <summary>The first level at which a prepared transaction refuses writes to the keys of spaces also when it commits.</summary>
    public const uint GuardedCommits = 18;

    /// <summary>The first level at which a limit that stops one operation of a batch aborts the whole batch.</summary>
    public const uint AtomicLimits = 18;

    /// <summary>The first level at which DBSIZE, KEYS, SCAN and RANDOMKEY in a transaction are operations of its batch.</summary>
    public const uint Listings = 18;

    /// <summary>The first level at which a forwarded script may have entries in KEYS that are too long to be keys.</summary>
    public const uint DataInKeys = 18;

    /// <summary>The first level at which the result of a forwarded script reports on its commands, for MONITOR and tracking.</summary>
    public const uint MonitoredScripts = 18;

    /// <summary>The first level at which a batch may carry pub/sub messages for its leader to publish.</summary>
    public const uint CommitMessages = 18;

    /// <summary>The first level at which a command may carry its leader's limit for results.</summary>
    public const uint ResultLimits = 18;

    /// <summary>The first level at which results hold numbers in the short text of Redis 8, and scripts can use that text.</summary>
    /// <remarks>From this level on, commands also read and combine floats as Redis 7.4 does.</remarks>
    public const uint NumberText = 18;

    /// <summary>The first level at which an idempotency token is kept for a minute longer than clients may resend it.</summary>
    public const uint TokenMargin = 18;

    /// <summary>The first level at which calls may carry a node's stream settings, and XSETID checks the highest deleted ID.</summary>
    public const uint StreamSettings = 16;

    /// <summary>The first level at which the history names the fields of a hash that one command both creates and empties.</summary>
    public const uint TransientHashes = 16;

    /// <summary>The first level at which logs may hold the commands and options that Redis added after 7.0.</summary>
    public const uint NewerRedis = 15;

    /// <summary>The first level at which hash fields may have deadlines, and compact hashes keep their insertion order.</summary>
    public const uint FieldExpiry = 15;

    /// <summary>The first level at which logs may hold the empty key, keys above 4 KiB, larger batches and longer calls.</summary>
    public const uint LargeRequests = 15;

    /// <summary>The first level at which changes record their causes, for keyspace notifications.</summary>
    public const uint KeyEvents = 15;

    /// <summary>The first level at which group 0 stores settings, and slow hashes of short passwords.</summary>
    public const uint SharedSettings = 15;

    /// <summary>The first level at which logs may hold calls of functions: those on strings and bitmaps.</summary>
    public const uint Functions = 1;

    /// <summary>The first level at which replicas compare their states, with an entry in the log.</summary>
    public const uint StateChecks = 1;

    /// <summary>The first level at which nodes may join or leave, and replicas may move.</summary>
    public const uint ReplicaMoves = 1;

    /// <summary>The first level at which group 0 stores users.</summary>
    public const uint Users = 2;

    /// <summary>The first level at which group 0 stores events.</summary>
    public const uint Events = 3;

    /// <summary>The first level at which a batch may have keys in several partitions.</summary>
    public const uint Transactions = 4;

    /// <summary>The first level at which a transaction may be about all keys.</summary>
    public const uint WholeTransactions = 5;

    /// <summary>The first level at which changes name the transaction that they belong to.</summary>
    public const uint NamedTransactions = 5;

    /// <summary>The first level at which a partition's revisions may go on at a later one, as a restore needs.</summary>
    public const uint RaisedRevisions = 6;

    /// <summary>The first level at which keys may hold lists, sets, sorted sets and hashes.</summary>
    public const uint Collections = 7;

    /// <summary>The first level at which keys may be locks.</summary>
    public const uint Locks = 8;

    /// <summary>
    /// The first level at which transactions over partitions are merged into rounds, and read-only batches bypass the log.
    /// </summary>
    public const uint MergedRounds = 14;

    /// <summary>The first level at which there may be libraries of functions for scripts.</summary>
    public const uint Libraries = 9;

    /// <summary>The first level at which long strings are overwritten in place, and snapshots hold what was overwritten.</summary>
    public const uint StringDeltas = 13;

    /// <summary>The first level at which logs may hold calls of DELIFEQ.</summary>
    public const uint DeleteIfEqual = 13;

    /// <summary>The first level at which the key that signs browser sessions may be replaced.</summary>
    public const uint SessionKeyRotation = 12;

    /// <summary>The first level at which a leader runs a long write before it proposes it, and announces that in the log.</summary>
    public const uint EarlyRuns = 12;

    /// <summary>The first level at which the cluster map may gather the leaders on one node.</summary>
    public const uint GatheredLeaders = 13;

    /// <summary>The first level at which all nodes report their CPU use, so that forwarded writes may gather the leaders.</summary>
    public const uint GatheredWrites = 18;

    /// <summary>The first level at which scripts are forwarded to a leader, and batches may hold their effects.</summary>
    public const uint LeaderScripts = 14;

    /// <summary>The first level at which a leader declines a pop that would overtake blocked clients.</summary>
    public const uint GuardedPops = 15;

    /// <summary>The first level at which an incremental backup may hold a whole partition in place of its changes.</summary>
    public const uint PartitionBackups = 18;

    /// <summary>The first level at which backups read and store long strings in parts.</summary>
    public const uint StringParts = 18;

    /// <summary>The first level at which reads and claims of streams are cut short only by a byte limit that the call carries.</summary>
    public const uint WholeStreamReads = 19;

    /// <summary>The first level at which hashes of up to 512 fields keep their insertion order.</summary>
    public const uint LongerOrderedHashes = 19;

    /// <summary>The first level at which the history lists the fields of an expired hash, or says that the list is incomplete.</summary>
    public const uint ListedExpiredFields = 19;

    /// <summary>The first level at which the cluster stores the settings for memory, streams and clients.</summary>
    public const uint ServiceSettings = 19;

    /// <summary>The first level at which every leader reports the progress of its followers on request.</summary>
    public const uint FollowerProgress = 19;

    /// <summary>The first level at which every node accepts reads that don't count as uses of their keys.</summary>
    public const uint NoTouch = 19;

    /// <summary>The cluster map lists the restores that have not finished.</summary>
    public const uint UnfinishedRestores = 19;

    /// <summary>The first level at which keys may hold JSON documents.</summary>
    public const uint Documents = 18;

    /// <summary>A selector may name a category that only Redis has, such as <c>@bloom</c>.</summary>
    public const uint UnsupportedCategories = 19;

    /// <summary>The first level at which partitions store index definitions.</summary>
    public const uint Indexes = 18;

    /// <summary>The first level at which the shared settings may hold the default dialect of queries.</summary>
    public const uint SearchDialect = 19;

    /// <summary>The first level at which a long write may act at the time at which its leader started it.</summary>
    public const uint StartTimes = 18;

    /// <summary>The first level at which an edit may remove a range of a sorted set by rank.</summary>
    public const uint RankRemovals = 18;

    /// <summary>The first level at which keys may hold streams.</summary>
    public const uint Streams = 10;

    /// <summary>The first level at which a leader may evict keys.</summary>
    public const uint Eviction = 10;

    /// <summary>The first level that a data directory with the logs of several engines is prepared for.</summary>
    public const uint Engines = 11;

    /// <summary>
    /// The first level at which the home partition of a transaction may prepare, as pops and moves across partitions need.
    /// </summary>
    public const uint PreparedHome = 12;
}
