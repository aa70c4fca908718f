using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Logins;

namespace Holdfast.Etcd;

/// <summary>What the etcd front end uses of its node or proxy.</summary>
internal sealed record NodeServices(
    IRequestGate Gate,
    GateCallPool Calls,
    HttpBudget Budget,
    IRouteMap Routes,
    IClusterViewSource Cluster,
    AccessControl Access,
    TokenLogins Logins,
    Incidents Incidents,
    SnapshotService Snapshots,
    CancellationToken Stopping)
{
    /// <summary>Whether the node knows its cluster, and so its users and partitions.</summary>
    public bool HasStarted => Gate.PartitionCount > 0;
}
