using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// What a keyspace is built with. All replicas of a partition must have equal options: the limits decide whether a command
/// applies, and the seed decides the order of iteration.
/// </summary>
public sealed record KeyspaceOptions
{
    /// <summary>The longest key that the record format can hold, in bytes.</summary>
    public const int MaxKeyBytesLimit = Api.Limits.MaxKeyBytes;

    /// <summary>About twice the size of one partly filled page of each size class.</summary>
    public const long DefaultMinCompactedBytes = 2 << 20;

    /// <summary>The longest value that the record format can hold, in bytes.</summary>
    public const int MaxValueBytesLimit = 512 << 20;

    /// <summary>A few milliseconds of work.</summary>
    public const int DefaultSliceSteps = 250_000;

    /// <summary>A scan of so many vectors takes about as long as a search of their graph.</summary>
    public const int DefaultMinGraphVectors = 1000;

    /// <summary>Keeps a short log entry from causing much work. Part of what the log means: never changes.</summary>
    public const int DefaultMaxBatchWorkBytes = 1 << 30;

    /// <summary>The same below level 18.</summary>
    public const int MaxSmallBatchWorkBytes = 64 << 20;

    /// <summary>The cluster-wide seed of key hashes, checksums and so of the order of <see cref="KeyspaceState.Scan"/>.</summary>
    public required ulong HashSeed { get; init; }

    /// <summary>How many times the partition gets each limit that grows with its slots, until its first hand-over.</summary>
    public int LimitShares { get; init; } = 1;

    /// <summary>The longest key accepted, in bytes.</summary>
    public int MaxKeyBytes { get; init; } = MaxKeyBytesLimit;

    /// <summary>The longest value, until a <see cref="CommandKind.ValueLimit"/> raises it.</summary>
    public int MaxValueBytes { get; init; } = 16 << 20;

    /// <summary>The longest result of a call or a batch, in bytes. Only tests lower it.</summary>
    public int MaxReplyBytes { get; init; } = Api.Limits.MaxReplyBytes;

    /// <summary>
    /// The longest result that this node can buffer, if that is below <see cref="MaxReplyBytes"/>; otherwise 0. It limits only reads, so
    /// replicas may differ. A command is limited by its own <see cref="Command.ResultLimit"/>.
    /// </summary>
    public int ReadResultLimit { get; init; }

    /// <summary>The bytes of values that a call or a batch may read and copy. Only tests lower it.</summary>
    public int MaxBatchWorkBytes { get; init; } = DefaultMaxBatchWorkBytes;

    /// <summary>
    /// How many bytes of changes are kept for watches: the oldest go first, as commands are applied. 0 keeps none.
    /// </summary>
    public long MaxHistoryBytes { get; init; } = 64 << 20;

    /// <summary>How long changes are kept for watches, in ms of group time.</summary>
    public ulong HistoryMs { get; init; } = 600_000;

    /// <summary>
    /// The steps, about 20 ns each, after which a <see cref="LongCall"/> lets other work run. It changes no result, so replicas may differ.
    /// </summary>
    public int SliceSteps { get; init; } = DefaultSliceSteps;

    /// <summary>An HNSW field with fewer vectors is scanned.</summary>
    public int MinGraphVectors { get; init; } = DefaultMinGraphVectors;

    /// <summary>
    /// A heap with less unused memory is not compacted. Zero, for tests, moves all pieces in every pass. Replicas may differ in it.
    /// </summary>
    public long MinCompactedBytes { get; init; } = DefaultMinCompactedBytes;

    /// <summary>
    /// Whether the keyspace holds temporary copies for a script or a transaction, and is never replicated or stored. It can borrow values,
    /// needs no feature level for field expiry, events or edits in place, and its history has no values of strings.
    /// </summary>
    public bool IsScratch { get; init; }

    /// <summary>The bits of key hashes that are used: all, but in tests of collisions.</summary>
    internal ulong HashMask { get; init; } = ulong.MaxValue;

#if SHIPPING
    internal PlantedBugs Bugs { get; } = PlantedBugs.None;
#else
    /// <summary>Bugs that the simulator plants.</summary>
    public PlantedBugs Bugs { get; init; } = PlantedBugs.None;
#endif

    internal SipHash13 Hasher => SipHash13.OfSeed(HashSeed, HashMask);

    internal void Validate()
    {
        Invariant.Require(MaxKeyBytes is >= 1 and <= MaxKeyBytesLimit, "the longest key fits a record");
        Invariant.Require(MaxHistoryBytes >= 0, "the history has 0 bytes at least");
        Invariant.Require(MaxValueBytes is >= 0 and <= MaxValueBytesLimit, "the longest value is 0..512 MiB");
    }
}
