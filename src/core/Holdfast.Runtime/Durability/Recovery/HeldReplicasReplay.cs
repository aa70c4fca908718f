using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Storage;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Recovery;

/// <summary>
/// Passes on what the log and the snapshots hold of the replicas that the node still has, under the numbers of their groups. What is left of others means
/// nothing: some of it may be deleted already. The partitions are dealt out to shares, each with a replay of its own, so that workers
/// go through them at once.
/// </summary>
internal sealed class HeldReplicasReplay : IRecordVisitor, ISnapshotVisitor
{
    /// <summary>Several shares a worker even out partitions of different sizes.</summary>
    private const int SharesOfWorker = 4;

    private readonly Manifest _manifest;
    private readonly List<GroupReplay> _shares;

    // By the number under which it is stored, the share of each partition that the node has. All else is of the first share.
    private readonly Dictionary<GroupId, int> _held = [];
    private readonly HashSet<GroupId> _leftBehind = [];

    /// <summary>Deals out the partitions.</summary>
    /// <param name="manifest">Says which replicas the node has.</param>
    /// <param name="replay">Is the first share, and has all groups after <see cref="Join"/>.</param>
    /// <param name="workers">How many shares can be visited at once.</param>
    public HeldReplicasReplay(Manifest manifest, GroupReplay replay, int workers)
    {
        _manifest = manifest;
        _shares = [replay];
        int shares = workers > 1 ? workers * SharesOfWorker : 1;
        for (uint partition = 0; partition < ClusterMaps.NewestOf(manifest)?.Partitions.Count; partition++)
        {
            GroupId group = new PartitionId(partition).Group;
            if (HostedReplicas.Find(manifest, group) is { } replica)
            {
                _held.Add(StoredGroup.Of(group, replica), _held.Count % shares);
            }
        }

        while (_shares.Count < Math.Min(shares, _held.Count))
        {
            _shares.Add(replay.Branch());
        }
    }

    /// <summary>The numbers under which there is something of replicas that the node gave up (<see cref="StoredGroup"/>).</summary>
    public IReadOnlyCollection<GroupId> LeftBehind => _leftBehind;

    /// <summary>Gives the first share all that the others have found.</summary>
    public void Join() => _shares[1..].ForEach(_shares[0].Join);

    /// <inheritdoc/>
    public int ShareOf(GroupId group) => _held.GetValueOrDefault(group);

    /// <inheritdoc/>
    public void Found(GroupId group, SnapshotId id, ReadOnlySpan<byte> meta, long payloadBytes) => ReplayOf(group)?.Found(StoredGroup.GroupOf(group), id, meta, payloadBytes);

    /// <inheritdoc/>
    public void Damaged(GroupId group, SnapshotId id, ReadOnlySpan<byte> meta, string what) => ReplayOf(group)?.Damaged(StoredGroup.GroupOf(group), id, meta, what);

    /// <inheritdoc/>
    public void State(GroupId group, ReadOnlySpan<byte> payload) => ReplayOf(group)?.State(StoredGroup.GroupOf(group), payload);

    /// <inheritdoc/>
    public void Entries(GroupId group, LogIndex first, LogIndex last, ReadOnlyMemory<byte> payload, RecordPlace place) =>
        ReplayOf(group)?.Entries(StoredGroup.GroupOf(group), first, last, payload, place);

    /// <inheritdoc/>
    public void Forgotten(GroupId group) => ReplayOf(group)?.Forgotten(StoredGroup.GroupOf(group));

    /// <inheritdoc/>
    public void AllForgotten() => _shares.ForEach(share => share.AllForgotten());

    /// <summary>The replay for what is stored under a number; null when that is of a replica that the node gave up.</summary>
    private GroupReplay? ReplayOf(GroupId stored)
    {
        if (_held.TryGetValue(stored, out int share) || StoredGroup.GroupOf(stored).IsSystem || _manifest.Map is null)
        {
            return _shares[share];
        }

        _leftBehind.Add(stored);
        return null;
    }
}
