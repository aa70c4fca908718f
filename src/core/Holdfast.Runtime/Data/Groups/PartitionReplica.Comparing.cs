using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Reads;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Durability.Checksums;

namespace Holdfast.Runtime.Data.Groups;

/// <content>Whether the state is that of the other replicas.</content>
internal sealed partial class PartitionReplica
{
    /// <summary>How the state compares with the others'.</summary>
    public Comparison Comparison { get; } = new();

    /// <summary>Whether it leads with a sound state. That is enough to finish old transactions and to raise the feature level.</summary>
    public bool Leads => IsLeader && IsSound;

    /// <summary>Whether clients may use its state: it is sound, and has reached <see cref="FeatureLevels.Oldest"/>.</summary>
    public bool IsOpen => IsSound && Machine.State.FeatureLevel >= FeatureLevels.Oldest;

    /// <summary>Whether it leads and is open. Until then, requests wait as they do for an election.</summary>
    public bool Serves => IsLeader && IsOpen;

    /// <inheritdoc/>
    public override bool IsSound => Comparison.Quarantine is null && !IsLoading;

    /// <summary>Not of a memory that changed by itself either: after a restart nothing would tell that state from a sound one.</summary>
    public override bool MaySnapshot =>
        !IsLoading && (Comparison.Quarantine is null ? !Comparison.IsDamaged : Comparison.Quarantine is { IsFinal: true, IsOnDisk: true });

    /// <summary>
    /// Gives up all that waits here, since the state can't be trusted any more, or goes. What became of writes under way can't be told without it; the
    /// reads go to <paramref name="reads"/>.
    /// </summary>
    public void GiveUp(List<PendingRequest> reads)
    {
        RefuseThrough(new LogIndex(ulong.MaxValue), IsGone ? "the partition moved off this node; the write may have been applied"
            : IsLoading ? ReplacedDetail
            : "this node's replica of the partition was found to differ from the other replicas; the write may have been applied");
        FailReadsBeforeWrites();
        Retries.TakeReady(reads);
        Reads.TakeStranded(reads);
        HasLeaderRequests = HasDelayedLeftovers = false;
        ReplicaReads.Reset(reads);
        SpaceReads.TakeAll(reads);
        LongWork.Abort();
        _changeWaiters.TakeAll(reads);
        Blocked.TakeAll(reads);
        reads.AddRange(Locks.TakeWaiting());
    }

    private void Compare(LogIndex index, ReadOnlySpan<byte> command)
    {
        if (CommandCodec.IsCompare(command))
        {
            Comparison.Sums.NoteOwn(Raft.Id, index, Machine.State.Checksum);
        }
    }
}
