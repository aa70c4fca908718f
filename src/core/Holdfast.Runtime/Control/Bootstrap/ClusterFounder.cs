using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>Drives the formation of a new cluster, up to its first map.</summary>
internal sealed class ClusterFounder(FormationMachine formation, GroupSet groups, int maxValueBytes)
{
    private Term _proposedInTerm;

    public bool IsForming => !formation.IsOver;

    public void Tick(long nowMicros)
    {
        if (IsForming)
        {
            formation.Tick(nowMicros);
            ProposeFirstMap();
        }
    }

    /// <summary>
    /// A leader of group 0 that finds no map proposes the one that follows from the formation. It waits until no member could found
    /// another cluster, so that no data is forgotten if most disks are lost.
    /// </summary>
    public void ProposeFirstMap()
    {
        if (groups.System is { IsLeader: true, State.Map: null } system
            && formation is { IsEverywhere: true, Formed: { } formed }
            && _proposedInTerm != system.Raft.Term)
        {
            ClusterMap map = ClusterMaps.Initial(formed);
            map.FoundingLevel = formation.SupportedLevel;
            map.MaxValueBytes = formed.Settings.MaxValueBytes == Limits.MaxSmallValueBytes ? (uint)maxValueBytes : 0;
            var command = new SystemCommand { Bootstrap = new() { Formation = formed, Map = map } };
            if (system.Raft.Propose(command.ToByteArray(), out _) == ProposeResult.Accepted)
            {
                _proposedInTerm = system.Raft.Term;
            }

            groups.MarkDirty(system);
        }
    }
}
