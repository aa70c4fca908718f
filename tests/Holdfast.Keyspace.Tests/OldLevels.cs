namespace Holdfast.Keyspace.Tests;

/// <summary>The released feature levels at which the state machine changed, stated independently of <see cref="ReplayRules"/>.</summary>
internal static class OldLevels
{
    public const uint Transactions = 4;
    public const uint NamedTransactions = 5;
    public const uint Eviction = 10;
    public const uint StringDeltas = 13;
    public const uint FieldExpiry = 15;
    public const uint KeyEvents = 15;
    public const uint AbsenceMarks = 18;
    public const uint ActivatedAlarms = 18;
    public const uint AtomicLimits = 18;
    public const uint BoundedSpaces = 18;
    public const uint DiscardedDrafts = 18;
    public const uint GuardedCommits = 18;
    public const uint LargerCalls = 18;
    public const uint LocalTrials = 18;
    public const uint PendingFlushes = 18;
    public const uint Pieces = 18;
    public const uint RankRemovals = 18;
    public const uint SpaceNotes = 18;
}
