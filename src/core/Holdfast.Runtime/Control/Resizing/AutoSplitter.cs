using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Resizing;

/// <summary>Plans, cancels and starts automatic splits on the leader of group 0. The time is in the map, so it outlives a leader.</summary>
internal sealed class AutoSplitter(EngineParts parts, IClusterViewSource view)
{
    /// <summary>Called every second.</summary>
    public void Tick()
    {
        if (parts.Groups.System is { IsLeader: true, IsCurrent: true } system
            && parts.Node is { IsOpen: true, FeatureLevel: >= FeatureLevels.Resizing }
            && parts.WallClock.SettledMs is > 0 and long nowMs
            && !parts.Proposer.IsMapInFlight
            && ClusterMaps.NewestOf(system.State) is { } map
            && Decide(map, parts.Node.Manifest.Formation, nowMs) is { } next)
        {
            parts.Proposer.Propose(new SystemCommand { Map = next });
        }
    }

    private ClusterMap? Decide(ClusterMap map, Formation formation, long nowMs)
    {
        // A node that is down may be the one that is being replaced, even if it doesn't count as dead yet.
        int suited = AutoPartitions.IsOn(map, formation) ? AutoPartitions.SuitedCount(map, formation, parts.Peers.IsUp) : 0;
        bool needsSplit = suited > AutoPartitions.CurrentCount(map);
        if (needsSplit != (map.SplitAtMs > 0))
        {
            ClusterMap next = ClusterMaps.After(map, formation);
            next.SplitAtMs = needsSplit ? nowMs + parts.Options.SplitAfterMs : 0;
            return next;
        }

        if (!needsSplit || nowMs < map.SplitAtMs || map.IsPaused)
        {
            return null;
        }

        ClusterMap split = ResizeMaps.Begin(map, formation, suited, maxSlotBytes: 0, nowMs);
        return ResizeRequests.FindRefusal(split, view.Latest) is null ? split : null;
    }
}
