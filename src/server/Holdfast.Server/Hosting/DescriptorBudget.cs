using System.Globalization;
using Holdfast.Net.Linux;
using Holdfast.Net.Listening;
using Holdfast.Runtime;

namespace Holdfast.Server.Hosting;

/// <summary>
/// Shares out the descriptors that the process may have: a node whose log finds none left has to stop, so clients get only what nodes can do without.
/// </summary>
internal static class DescriptorBudget
{
    /// <summary>More clients than that would rather run out of memory.</summary>
    private const int MostClients = 30_000;

    /// <summary>About what a connection uses without a reservation in the budget.</summary>
    private const int ClientBytes = 8 << 10;

    /// <summary>What .NET has open, two for each of its libraries that were needed, and the program itself.</summary>
    private const int Runtime = 256;

    /// <summary>What an engine has open beside connections, at the most: segments of the log, snapshots that are written and sent, its ports, its poller.</summary>
    private const int Files = 32;

    /// <summary>Three connections each way, and as many that are about to replace them.</summary>
    private const int ConnectionsOfPeer = 12;

    /// <summary>Where the limit is low, clients get one in so many of those that are left, and connections between nodes the rest.</summary>
    private const int LeastShare = 2;

    /// <summary>What to raise a limit to that is too low.</summary>
    private const int Usual = 1024;

    /// <summary>The clients that the nodes of this process take together.</summary>
    /// <exception cref="NodeStoppedException">Nodes would find no descriptor left for their logs.</exception>
    public static ClientLimit ClientsOf(IReadOnlyCollection<FrontOptions> nodes)
    {
        int limit = Descriptors.RaiseLimit();
        int least = Runtime + (Files * nodes.Sum(EnginesOf));
        int others = nodes.Sum(node => (ConnectionsOfPeer * node.Peers.Count * EnginesOf(node)) + (PortsOf(node) * PortListener.MaxSurplus));
        int clients = Math.Max(limit - least - others, (limit - least) / LeastShare);
        int byMemory = (int)Math.Min(MostClients, nodes.Sum(NodeBudget.BytesOf) / ClientBytes);
        return clients > 0
            ? new ClientLimit(Math.Min(clients, nodes.Min(node => node.MaxClients) ?? byMemory))
            : throw new NodeStoppedException(string.Create(
                CultureInfo.InvariantCulture,
                $"the open file limit is {limit}, but this process needs more than {least}: raise the limit (ulimit -n {Usual})"));
    }

    private static int EnginesOf(FrontOptions node) => node is ServerOptions server ? NodeSettings.EnginesOf(server) : 1;

    private static int PortsOf(FrontOptions node) =>
        1 + new[] { node.HttpPort, node.RespPort, node.PeerPort, node.SentinelPort, node.Tls.Port }.Count(port => port is not null)
        + node.EtcdPorts.Count + node.EtcdMetricsPorts.Count + (node.UnixSocket is null ? 0 : 1)
        + (node is ServerOptions server
            ? new[] { NodeSettings.ClusterPortOf(server), NodeSettings.ReplicaPortOf(server) }.Count(port => port is not null)
            : 0);
}
