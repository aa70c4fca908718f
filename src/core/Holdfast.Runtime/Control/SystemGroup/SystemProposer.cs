using Google.Protobuf;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Users;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Control.SystemGroup;

/// <summary>
/// Proposes changes of the map, the users, the libraries and the settings to group 0, here or at its leader. Each change builds on
/// the newest version of its record, so only one of each kind is in flight.
/// </summary>
internal sealed class SystemProposer(LocalNode node, GroupSet groups, PeerTable peers) : ISystemGroup
{
    private EntryId _lastMap;
    private EntryId _lastUser;
    private EntryId _lastLibraries;
    private EntryId _lastSettings;

    /// <inheritdoc/>
    public uint FeatureLevel => Math.Max(node.FeatureLevel, FeatureLevels.Oldest);

    /// <inheritdoc/>
    public uint SupportedLevel => node.SupportedLevel;

    /// <summary>The leader of group 0; null if it is unknown, or this node.</summary>
    public Peer? Leader => groups.System?.Raft.Leader is { } leader ? peers.Find(leader.Node) : null;

    /// <summary>Whether this node leads group 0, and the last map that it proposed is not applied yet.</summary>
    public bool IsMapInFlight => groups.System?.Raft is { } raft && _lastMap.Term == raft.Term && _lastMap.Index > raft.Applied;

    /// <summary>How many proposals of a map this leader has dropped, because another one came first.</summary>
    public long LostMaps { get; private set; }

    /// <inheritdoc/>
    public bool IsHeld(long nowMicros) => !node.IsOpen || (groups.System is { } system && node.IsHeld(system, nowMicros));

    /// <inheritdoc/>
    public void Propose(SystemCommand command)
    {
        if (groups.System is not { IsLeader: true } system)
        {
            Leader?.SendReport(node.Frame(FrameKind.SystemCommand, command));
        }
        else if (command.Map is { } map && (IsMapInFlight || map.Version != ClusterMaps.NewestOf(system.State)?.Version + 1))
        {
            LostMaps++;
        }
        else if (command.Map is not null)
        {
            _lastMap = groups.ProposeOnce(system, _lastMap, command.ToByteArray());
        }
        else if (command.User is { } user && FeatureLevel >= UserRecords.LevelOf(user))
        {
            // An outdated change would have no effect, and a current one would be dropped while it is in flight.
            if (user.Version > (system.State.Users?.Version ?? 0))
            {
                _lastUser = groups.ProposeOnce(system, _lastUser, command.ToByteArray());
            }
        }
        else if (command.Libraries is not null)
        {
            _lastLibraries = groups.ProposeOnce(system, _lastLibraries, command.ToByteArray());
        }
        else if (command.Settings is not null)
        {
            _lastSettings = groups.ProposeOnce(system, _lastSettings, command.ToByteArray());
        }
    }

    /// <summary>
    /// Handles a command from a node or a proxy. A node sends it to the leader, so it travels no further. A proxy doesn't know the
    /// leader, and can't change the map.
    /// </summary>
    public void Receive(SystemCommand command, bool isFromProxy)
    {
        bool isAllowed = command.User is not null
            || command.Libraries is not null
            || command.Settings is not null
            || (command.Map is not null && !isFromProxy);
        if (isAllowed && node.IsOpen && (isFromProxy || groups.System is { IsLeader: true }))
        {
            Propose(command);
        }
    }
}
