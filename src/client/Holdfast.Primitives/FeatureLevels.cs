namespace Holdfast.Primitives;

/// <summary>
/// A cluster's feature level says which formats its nodes may write. It rises once all nodes support the next one, and never falls.
/// Named levels up to <see cref="Oldest"/> only describe stored data. The rules for replaying old logs are in Keyspace's ReplayRules.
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

    /// <summary>The first level at which keys may hold lists, sets, sorted sets and hashes.</summary>
    public const uint Collections = 7;

    /// <summary>The first level at which keys may hold streams.</summary>
    public const uint Streams = 10;

    /// <summary>The first level at which keys may hold spaces, the keyspaces of the etcd API.</summary>
    public const uint Spaces = 17;

    /// <summary>The first level at which results hold numbers in the short text of Redis 8, and scripts can use that text.</summary>
    /// <remarks>From this level on, commands also read and combine floats as Redis 7.4 does.</remarks>
    public const uint NumberText = 18;

    /// <summary>The first level at which keys may hold JSON documents.</summary>
    public const uint Documents = 18;

    /// <summary>The first level at which slots can move between partitions, and partitions can be added.</summary>
    public const uint Resizing = 19;

    /// <summary>The first level at which a draft can stop the time of the partitions that it has locked.</summary>
    public const uint StoppedTime = 19;

    /// <summary>The first level at which every leader checks that a command decodes before it proposes it.</summary>
    public const uint CheckedCommands = 19;

    /// <summary>The first level at which a user's record lists the console sessions that have logged out.</summary>
    public const uint EndedSessions = 19;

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

    /// <summary>The first level at which a new space starts at its partition's revision, rounded down to whole trillions.</summary>
    public const uint SpaceFloor = 19;

    /// <summary>A selector may name a category that only Redis has, such as <c>@bloom</c>.</summary>
    public const uint UnsupportedCategories = 19;

    /// <summary>The first level at which the shared settings may hold the default dialect of queries.</summary>
    public const uint SearchDialect = 19;

    /// <summary>The first level at which every leader of group 0 keeps the partitions' leaders on the node that clients use.</summary>
    public const uint FollowedClients = 19;

    /// <summary>The first level at which a partition's limits for stored results and absence marks grow with its slots.</summary>
    public const uint ScaledLimits = 19;

    /// <summary>The first level at which every leader coordinates a pack that writes or publishes, even within one partition.</summary>
    public const uint PackedMessages = 19;

    /// <summary>The first level at which a pack may begin with checks, or read the idle time or frequency of keys.</summary>
    public const uint PackedChecksAndUses = 19;

    /// <summary>The first level at which a node can count its subscribed patterns for another, instead of listing them.</summary>
    public const uint PatternCounts = 19;

    /// <summary>The first level with even numbers of replicas, and at which the map records changes of the wanted count.</summary>
    public const uint ReplicaChanges = 19;

    /// <summary>The first level at which the changes in a history have their time to the millisecond, and readers can request it.</summary>
    public const uint ChangeTimes = 19;

    /// <summary>The first level at which a node sends signs of progress while it applies an entry that takes long.</summary>
    public const uint ProgressFrames = 19;

    /// <summary>The first level at which the history has only the first elements of a copy that backups don't need or can't use.</summary>
    public const uint BriefCopies = 19;

    /// <summary>The first level at which a write to one element splits a long JSON array of numbers into items.</summary>
    public const uint SplitNumberArrays = 19;

    /// <summary>The first level at which a search can read a snapshot, and a commit can depend on a search.</summary>
    public const uint AtomicSearches = 19;

    /// <summary>The first level at which the index catalog has its larger limits, and can be changed in part.</summary>
    public const uint LargeCatalogs = 19;

    /// <summary>The first level at which all nodes parse the newer index definitions, and return tag values and best scores.</summary>
    public const uint SearchOptions = 19;

    /// <summary>The first level at which a cluster can be a standby, or have one.</summary>
    public const uint Standby = 19;
}
