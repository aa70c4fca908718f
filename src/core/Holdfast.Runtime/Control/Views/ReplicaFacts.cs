using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Control.Views;

/// <summary>A replica on this node at one moment, whichever engine has it.</summary>
internal readonly struct ReplicaFacts(PartitionReplica replica)
{
    public PartitionId Partition { get; } = replica.Group.Partition;

    public ReplicaId Id { get; } = replica.Raft.Id;

    public RoleKind Role { get; } = replica.Raft.Role;

    public NodeId? Leader { get; } = replica.Raft.Leader?.Node;

    public Term Term { get; } = replica.Raft.Term;

    public LogIndex Last { get; } = replica.Raft.LastIndex;

    public LogIndex Commit { get; } = replica.Raft.Commit;

    public LogIndex Applied { get; } = replica.Raft.Applied;

    /// <inheritdoc cref="Replica.LastLedMicros"/>
    public long LastLedMicros { get; } = replica.LastLedMicros;

    /// <inheritdoc cref="Replica.LedUntilMicros"/>
    public long? LedUntilMicros { get; } = replica.LedUntilMicros;

    /// <summary>Whether it has led since this process started.</summary>
    public bool HasLed { get; } = replica.LeaderSinceMicros > 0;

    public bool IsVoter { get; } = replica.Raft.Configuration.IsVoter(replica.Raft.Id);

    public bool BeganEmpty { get; } = replica.BeganEmpty;

    public bool IsCurrent { get; } = replica.IsCurrent;

    public bool IsSound { get; } = replica.IsSound;

    public bool IsLoading { get; } = replica.IsLoading;

    /// <inheritdoc cref="PartitionReplica.IsLoadingAtStart"/>
    public bool IsLoadingAtStart { get; } = replica.IsLoadingAtStart;

    /// <summary>Whether it has yet to catch up. A quarantined one doesn't count: it votes, and other nodes serve for it.</summary>
    public bool IsCatchingUp => (IsSound || IsLoading) && !IsCurrent;

    public bool IsLeftOut { get; } = replica.IsLeftOut;

    public bool IsOpen { get; } = replica.IsOpen;

    public long Keys { get; } = replica.Machine.State.Count;

    public long KeysWithDeadline { get; } = replica.Machine.State.CountWithDeadline;

    public IReadOnlyList<DatabaseTally> Databases { get; } = replica.Machine.State.Databases;

    public IReadOnlyList<SpaceTally> Spaces { get; } = replica.SpaceMemory.Tally(replica.Machine.State);

    public IReadOnlyList<SpaceTally> EmptySpaces { get; } = replica.Machine.State.TallySpaces(empty: true);

    public ExpiryTally Expired { get; } = replica.Machine.State.Expired.Tally;

    public long Bytes { get; } = replica.StateBytes;

    public bool IsLeader => Role == RoleKind.Leader;
}
