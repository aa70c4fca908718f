using Holdfast.Api;
using Holdfast.Runtime.Data.Writes;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>Keeps <see cref="Admission"/> informed of the conditions under which writes must be refused or delayed.</summary>
internal sealed class CapacityMonitor(
    Admission admission, SpaceKeeper space, NodeTotals totals, OtherEngines others, PeerTable peers, EngineOptions options)
{
    private bool _isMajorityFull;

    /// <summary>Whether the log was waiting for disk space at the last update.</summary>
    public bool IsLogHeld => admission.IsLogHeld;

    /// <inheritdoc cref="Engine.ReportDisk"/>
    public void ReportDisk(DiskHealth health)
    {
        space.Measured(health, others.Statuses.Sum(static other => other.ReservedBytes), options.PartitionEngines);

        // A write can't commit while a majority of the disks is full, so it is refused before it is replicated.
        _isMajorityFull = peers.All.Count(peer => peer.Report?.DiskState == (uint)DiskState.Full) * 2 > peers.All.Count + 1;
        UpdateAdmission();
    }

    public void UpdateAdmission()
    {
        admission.IsDiskFull = space.IsFull || _isMajorityFull;
        admission.IsLogHeld = space.IsLogHeld;
        admission.IsLoading = totals.LoadingCount > 0;
    }
}
