using Holdfast.Api;
using Holdfast.Client;

namespace Holdfast.Resp.Monitoring;

/// <summary>The master that a replica reports in ROLE and INFO: the primary of a standby, or the Sentinel master of this cluster.</summary>
internal sealed record Upstream(string Host, int Port, bool IsUp, bool IsCopying)
{
    /// <summary>Null if the port presents a master.</summary>
    public static Upstream? Of(RespServer server, bool isReplicaPort)
    {
        if (server.IsStandby)
        {
            StandbyView? status = server.Cluster.Current.Standby;
            Endpoint first = Endpoint.TryParse(status?.Primary.Split(',')[0] ?? "", out Endpoint? known) ? known : new("?", 0);
            return new Upstream(first.Host, first.Port, status?.State == StandbyState.Following, status?.State == StandbyState.Copying);
        }

        return isReplicaPort && server.Sentinel.Describe().Master is var master
            ? new Upstream(master.Node.Host, master.Port, !master.IsDown, IsCopying: false)
            : null;
    }
}
