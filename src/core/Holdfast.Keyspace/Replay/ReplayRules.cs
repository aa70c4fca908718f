using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The rules of the state machine that differ between feature levels. A logged command must apply as it did when it was written, even
/// if it only failed, so these never change. Below <see cref="FeatureLevels.Oldest"/>, they only serve to replay stored logs.
/// </summary>
/// <param name="Level">The partition's feature level.</param>
/// <param name="Shares">The most limit shares that it has had. Stored results stay when slots leave, so their limit must not fall.</param>
internal readonly record struct ReplayRules(uint Level, int Shares = 1)
{
    /// <summary>How many times the partition gets the limits for stored results and absence marks.</summary>
    public int LimitShares => Level >= FeatureLevels.ScaledLimits ? Shares : 1;

    /// <summary>Changes name the transaction that they belong to.</summary>
    public bool NamesTransactions => Level >= 5;

    /// <summary>Snapshots may hold collections.</summary>
    public bool HasCollections => Level >= 7;

    /// <summary>Long strings are overwritten in place, and the history holds what was overwritten.</summary>
    public bool HasStringDeltas => Level >= 13;

    /// <summary>Functions have the options and results of Redis 8 instead of Redis 7.0.</summary>
    public bool FollowsRedis8 => Level >= 15;

    /// <summary>Hash fields may have deadlines, and compact hashes keep their insertion order.</summary>
    public bool HasFieldExpiry => Level >= 15;

    /// <summary>Changes record their causes.</summary>
    public bool RecordsCauses => Level >= 15;

    /// <summary>Calls may carry a node's stream settings, and XSETID checks the highest deleted ID.</summary>
    public bool HasStreamSettings => Level >= 16;

    /// <summary>The history names the fields of a hash that one command both creates and empties.</summary>
    public bool ListsTransientHashes => Level >= 16;

    /// <summary>Ordinary commands can't write the keys that are reserved for spaces.</summary>
    public bool GuardsSpaces => Level >= 17;

    /// <summary>A prepared transaction can't write those keys when it commits either.</summary>
    public bool GuardsCommits => Level >= 18;

    /// <summary>A transaction on a space has a work limit, and a leader may free history by size.</summary>
    public bool HasBoundedSpaces => Level >= 18;

    /// <summary>A space has a lease clock instead of <see cref="LeaseGrace"/>, and remembers compacted changes.</summary>
    public bool HasSpaceNotes => Level >= 18;

    /// <summary>The draft of a space can be removed before it expires.</summary>
    public bool DiscardsDrafts => Level >= 18;

    /// <summary>A limit that stops one operation aborts its whole batch, and trims have no <see cref="TrimBounds"/>.</summary>
    public bool HasAtomicLimits => Level >= 18;

    /// <summary>Batches, results, sessions, SORT, LCS and stream reads have their higher limits.</summary>
    public bool HasHigherLimits => Level >= 18;

    /// <summary>XREADGROUP may carry a limit of bytes.</summary>
    public bool HasGroupByteLimits => Level >= 18;

    /// <summary>Floats are not read, combined and formatted as in Redis 7.4 and later. See also <see cref="DegreesText"/>.</summary>
    public bool HasLegacyFloats => Level < 18;

    /// <summary>A prepare locks its keys even if its trial fails, so that only the leader runs the trial.</summary>
    public bool HasLocalTrials => Level >= 18;

    /// <summary>A flush is a transaction in the history, and leaves the deletion of many keys to later entries.</summary>
    public bool HasPendingFlushes => Level >= 18;

    /// <summary>An idempotency token is kept for a minute longer than clients may resend it.</summary>
    public bool HasTokenMargin => Level >= 18;

    /// <summary>An edit may remove a range of a sorted set by rank.</summary>
    public bool HasRankRemovals => Level >= 18;

    /// <summary>A large collection is described in parts.</summary>
    public bool DescribesInParts => Level >= 18;

    /// <summary>Leaders propose only commands that decode, so there are no <see cref="DamagedCommands"/>.</summary>
    public bool HasCheckedCommands => Level >= FeatureLevels.CheckedCommands;

    /// <summary>Reads and claims of streams are cut short only by a byte limit that the call carries.</summary>
    public bool HasWholeStreamReads => Level >= FeatureLevels.WholeStreamReads;

    /// <summary>A decision that fails in its home partition stores its answer too, which locates the failed operation.</summary>
    public bool KeepsAnswersOfFailures => Level >= FeatureLevels.Resizing;

    /// <summary>Hashes of up to 512 fields keep their insertion order.</summary>
    public bool HasLongerOrderedHashes => Level >= FeatureLevels.LongerOrderedHashes;

    /// <summary>The history lists the fields of an expired hash, or says that the list is incomplete.</summary>
    public bool ListsExpiredFields => Level >= FeatureLevels.ListedExpiredFields;

    /// <summary>An absent space starts at the <see cref="RecordStore.SpaceFloor"/>.</summary>
    public bool HasSpaceFloor => Level >= FeatureLevels.SpaceFloor;

    /// <summary>The record of the catalog stays when the last index is dropped, so that its version never repeats.</summary>
    public bool KeepsEmptiedCatalog => Level >= FeatureLevels.ChangeTimes;

    /// <summary>The catalog may exceed the limits of 0.4.0, and a call may replace only a part of it.</summary>
    public bool HasLargeCatalogs => Level >= FeatureLevels.LargeCatalogs;

    /// <summary>The history has only the first elements of a copy that is too large to describe.</summary>
    public bool HasBriefCopies => Level >= FeatureLevels.BriefCopies;

    /// <summary>A write to one element splits a long JSON array of numbers into items.</summary>
    public bool SplitsNumberArrays => Level >= FeatureLevels.SplitNumberArrays;

    /// <summary>Slots can move: the history may have markers, and absence marks name their slots.</summary>
    public bool HasHandOvers => Level >= FeatureLevels.Resizing;
}
