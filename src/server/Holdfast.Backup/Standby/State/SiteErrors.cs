using Holdfast.Api;
using Holdfast.Backup.Cluster;

namespace Holdfast.Backup.Standby.State;

/// <summary>The refusals of requests about sites.</summary>
internal static class SiteErrors
{
    public static BackupRefusedException Of(FaultCode code, string detail) => new(new Fault(code, Outcome.NotApplied, detail));

    /// <summary>A site that was rebuilt empty at the same address must not wipe its standby.</summary>
    public static void RequireCluster(string id, ClusterView view)
    {
        if (id != view.Id)
        {
            throw Of(FaultCode.AlreadyExists, $"another cluster is at this address now: its id is {view.Id}, and not {id}");
        }
    }
}
