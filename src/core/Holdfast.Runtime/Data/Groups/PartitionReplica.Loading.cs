using Holdfast.Keyspace;
using Holdfast.Runtime.Durability.Startup;

namespace Holdfast.Runtime.Data.Groups;

/// <content>After a start or a received snapshot, the replica takes part in its group before it has its state.</content>
internal sealed partial class PartitionReplica
{
    private GroupLoad? _load;
    private long _droppedBytes;

    /// <inheritdoc/>
    public override bool IsLoading => _load is not null;

    /// <summary>Whether it has been loading since the node started, so that the memory of its state is not known.</summary>
    public bool IsLoadingAtStart { get; private set; }

    /// <summary>The state is to come from the disk. An earlier load is abandoned.</summary>
    public void AwaitLoad(GroupLoad load)
    {
        AbandonLoad();
        _load = load;
        IsLoadingAtStart |= !load.IsReceived;
        Raft.DiscardState();
    }

    /// <summary>Puts an empty state in place until the load ends. Returns the former one, whose memory is the caller's to free.</summary>
    public KeyspaceState DropState(KeyspaceState empty)
    {
        _droppedBytes = MemoryBytes;
        return Machine.Replace(empty);
    }

    /// <summary>The state has come; null where it turned out to be spoiled.</summary>
    public void EndLoad(KeyspaceState? state)
    {
        PeakMemoryBytes = _load?.PeakBytes ?? 0;
        (_load, IsLoadingAtStart) = (null, false);
        if (state is not null)
        {
            _droppedBytes = 0;
            Machine.Replace(state).Dispose();
            Raft.RestoreState();
        }
    }

    /// <summary>The state that is being loaded is not needed any more.</summary>
    public void AbandonLoad()
    {
        _load?.Abandon();
        _load = null;
    }
}
