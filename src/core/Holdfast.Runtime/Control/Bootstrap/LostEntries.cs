using System.Globalization;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>
/// Detects an older copy of a data directory from what its replicas once acknowledged. This is exact to the last entry.
/// </summary>
internal static class LostEntries
{
    /// <summary>Describes an entry that a replica here acknowledged to a peer and now lacks; null if there is none.</summary>
    public static string? Find(EngineOptions options, GroupSet groups, NodeId peer, NodeReport report)
    {
        foreach (GroupReport led in options.Bugs.TrustsOldCopies ? [] : report.Led.Concat(report.Confirmed))
        {
            if (groups.Find(new GroupId(led.Group))?.Raft is not { } raft)
            {
                continue;
            }

            ulong match = led.Replicas.FirstOrDefault(known => known.Replica == raft.Id.Value)?.Match ?? 0;
            if (match > 0 && (led.Term > raft.Term.Value || (led.Term == raft.Term.Value && match > raft.LastIndex.Value)))
            {
                return string.Create(
                    CultureInfo.InvariantCulture,
                    $"this node acknowledged entry {match} of Raft group {led.Group} to node {peer} in term {led.Term}, "
                    + $"but this node's log now ends at entry {raft.LastIndex} in term {raft.Term}");
            }
        }

        return null;
    }
}
