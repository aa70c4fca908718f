using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Events;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Views;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.SystemGroup;

/// <summary>
/// Makes the node follow the state of group 0: the map with its nodes, the users, the function libraries and the settings. A map takes
/// effect only once it is in the manifest.
/// </summary>
internal sealed class SystemFollower(
    EngineParts parts, FormationMachine formation, LevelRaiser levels, NodeReporter reporter, EventRecorder events)
{
    private readonly LocalNode _node = parts.Node;
    private readonly ManifestKeeper _manifest = parts.Manifest;
    private readonly ReplicaHost _replicas = parts.Replicas;
    private readonly SystemRecords _records = parts.Requests.Records;
    private readonly SystemRequests _requests = parts.Requests.SystemRequests;
    private bool _knowsUsers;
    private bool _isLeaving;

    /// <summary>Starts group 0 and, if the manifest has a map, the partitions. Called once the node knows its cluster.</summary>
    public void Start()
    {
        AdoptNodes();
        _replicas.StartSystem();
        if (_node.Manifest.Map is not null)
        {
            FollowMap();
        }

        AdoptAll();
    }

    /// <summary>Adopts whatever has changed in group 0.</summary>
    public void AdoptAll()
    {
        AdoptMap();
        AdoptSettings();
        AdoptUsers();
        AdoptLibraries();
        if (_node.PartitionCount == 0)
        {
            UpdatePartitionCount();
        }
    }

    public void AdoptMap()
    {
        // A manifest with a map implies that there is a log, and NodeRecovery refuses one without the other. So the log comes first.
        if (parts.Groups.System?.State is { Map: { } first } state
            && parts.Storage.Log.IsOnDisk
            && (_manifest.Next.Map is null || ClusterMaps.NewestOf(state)!.Version > ClusterMaps.NewestOf(_manifest.Next)!.Version))
        {
            SaveMap(first, state.NewestMap);
        }
    }

    public void AdoptUsers()
    {
        if (parts.Groups.System is not { State.Map: not null } system)
        {
            return;
        }

        if ((system.State.Users?.Version ?? 0) != _records.Users.Version)
        {
            ulong lastId = _records.RecentUserChanges.LastOrDefault();
            _records.SetUsers(system.State.Users);
            _requests.Users.Process();
            if (_records.RecentUserChanges.LastOrDefault() != lastId)
            {
                // The client that made this change waits until all nodes report the new version.
                reporter.Broadcast();
            }
        }

        // Serving any earlier could admit a user who was just removed. A new node has the map before it has received the users.
        if (!_knowsUsers && !(system.IsFilling && _node.Options.ProvesPeers) && !HasUnappliedChange(system.Raft))
        {
            _knowsUsers = true;
            UpdatePartitionCount();
        }
    }

    /// <summary>Adopts a newer map that another node sent directly (<see cref="MapAnnouncer"/>).</summary>
    public void ReceiveWelcome(ReadOnlySpan<byte> body)
    {
        if (ControlFrames.TryDecode(Welcome.Parser, body)?.Map is not { } map
            || map.Version <= ClusterMaps.NewestOf(_manifest.Next)?.Version)
        {
            return;
        }

        if (_manifest.Next.Map is { } first)
        {
            SaveMap(first, map);
        }
        else if (_manifest.Next.HasJoined)
        {
            // This node hasn't received group 0 yet, and the nodes that it knows may have left since it joined.
            _manifest.Save(next => next.NewestMap = map, AdoptNodes);
        }
    }

    /// <summary>Opens the node to clients once the cluster is open, the users are known, and all its engines know the map.</summary>
    public void UpdatePartitionCount() => _node.PartitionCount =
        _knowsUsers && _node is { IsOpen: true, Map: { } map }
        && Array.TrueForAll(parts.OtherEngines.Statuses, static other => other.KnowsMap)
            ? map.Partitions.Count
            : 0;

    /// <summary>
    /// Whether the log has an unapplied change of a user, or of a setting that changes results. After a restart, only a leader knows
    /// if it is committed.
    /// </summary>
    private static bool HasUnappliedChange(RaftNode raft)
    {
        for (LogIndex index = raft.Applied.Next; index <= raft.LastIndex; index = index.Next)
        {
            Entry entry = raft.EntriesFrom(index).Span[0];
            if (entry.Kind == EntryKind.Command && SystemCommand.Parser.ParseFrom(entry.Data.Span) is var command
                && (command.User is not null
                    || command.Settings?.Settings.Any(
                        static setting => setting.Name is SharedSettings.LuaNumberText or SharedSettings.SearchDialect) == true))
            {
                return true;
            }
        }

        return false;
    }

    private void SaveMap(ClusterMap first, ClusterMap? newest) => _manifest.Save(
        next =>
        {
            next.Map = first;

            // A joining node starts with a map that may be newer than those that it has replayed from group 0 so far.
            if (newest?.Version >= (next.NewestMap?.Version ?? 0))
            {
                next.NewestMap = newest;
            }
        },
        () =>
        {
            ClusterMap? previous = _node.Map;
            FollowMap();
            events.NoteNewMap(previous);
            _requests.Placement!.Process();
        });

    private void FollowMap()
    {
        if (!_replicas.HasStartedPartitions)
        {
            _replicas.StartPartitions();
        }

        formation.IsOver = true;
        ClusterMap map = _node.Map = ClusterMaps.NewestOf(_node.Manifest)!;
        AdoptNodes();
        _replicas.Follow(map);
        UpdatePartitionCount();
    }

    private void AdoptNodes()
    {
        CheckOwnMembership();
        Peer[] added = parts.PeerTracker.AdoptNodes(KeepAsProxy);
        levels.AdoptNodes();
        if (added.Length > 0)
        {
            reporter.Greet(added);
        }
    }

    /// <summary>Stops this node if it has been removed, or if another data directory has taken its place.</summary>
    private void CheckOwnMembership()
    {
        NodeRecord? self = ClusterNodes.Find(_node.Manifest, _node.Id);
        if (self is { Standing: NodeStanding.Left } && !_isLeaving)
        {
            _isLeaving = true;
            _manifest.Save(next => next.IsRemoved = true, () => parts.Host.WhenRemoved?.Invoke(NodeStoppedException.Removed(_node.Id)));
        }
        else if (self is not null && self.Member.Incarnation != _node.Manifest.Self.Incarnation)
        {
            throw NodeStoppedException.Replaced(self.Member);
        }
    }

    /// <summary>A node that has left still gets replies to what it forwarded, so that its clients learn the outcomes.</summary>
    private bool KeepAsProxy(Peer former)
    {
        bool hasLeft = ClusterNodes.Find(_node.Manifest, former.Id) is { Standing: NodeStanding.Left };
        if (hasLeft)
        {
            parts.Proxies.Add(former);
        }

        return hasLeft;
    }

    private void AdoptLibraries()
    {
        if (parts.Groups.System?.State.Libraries is { } state && state.Version != _records.Libraries.Version)
        {
            _records.SetLibraries(state);

            // The client that made the change waits until all nodes report the new version.
            reporter.Broadcast();
            _requests.Libraries.Process();
        }
    }

    private void AdoptSettings()
    {
        if (parts.Groups.System?.State.Settings is { } state && state.Version != _records.Settings.Version)
        {
            _records.SetSettings(state);
            parts.Memory.Adopt(_records.Settings);
            reporter.Broadcast();
            _requests.Settings.Process();
        }
    }
}
