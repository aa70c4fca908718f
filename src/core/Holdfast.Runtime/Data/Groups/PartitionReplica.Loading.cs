using Holdfast.Keyspace;
using Holdfast.Runtime.Durability.Startup;

namespace Holdfast.Runtime.Data.Groups;

/// <content>After a start the replica takes part in its group before it has its state.</content>
internal sealed partial class PartitionReplica
{
    private GroupLoad? _load;

    /// <inheritdoc/>
    public override bool IsLoading => _load is not null;

    /// <summary>The state is to come from the disk; until then there is an empty one.</summary>
    public void AwaitLoad(GroupLoad load)
    {
        _load = load;
        Raft.DiscardState();
    }

    /// <summary>The state has come; null where it turned out to be spoiled.</summary>
    public void EndLoad(KeyspaceState? state)
    {
        PeakMemoryBytes = _load?.PeakBytes ?? 0;
        _load = null;
        if (state is not null)
        {
            Machine.Replace(state);
            Raft.RestoreState();
        }
    }

    /// <summary>What the disk has is not needed any more: a snapshot came first, or the replica goes.</summary>
    public void AbandonLoad()
    {
        _load?.Abandon();
        _load = null;
    }
}
