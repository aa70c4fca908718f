using System.Net;
using Holdfast.Cli.Shell;
using Holdfast.Client;
using Holdfast.Server;

namespace Holdfast.Cli.Commands;

/// <summary>What to type on a machine, so that a node starts there and joins the cluster.</summary>
internal static class NodeStart
{
    /// <summary>As many as a new node needs to find one that is up.</summary>
    private const int MostJoined = 3;

    /// <summary>The command.</summary>
    /// <param name="node">The new node's number.</param>
    /// <param name="place">Where the others reach it.</param>
    /// <param name="nodes">Those that are there.</param>
    /// <param name="joining">What a new one needs; null where the cluster doesn't say.</param>
    public static string Of(uint? node, string? place, IReadOnlyList<NodeInfo> nodes, JoiningInfo? joining)
    {
        IEnumerable<string> joined = nodes.Where(known => known.Id != node && known.State == "up").Select(known => known.Address).Take(MostJoined);
        Endpoint own = Endpoint.TryParse(place ?? "", out Endpoint? given) ? given : Endpoint.Default;
        string reach = own.Host == Endpoint.Default.Host ? ""
            : IPAddress.TryParse(own.Host, out IPAddress? address) && IPAddress.IsLoopback(address) ? $" --advertise {own}"
            : $" --bind ::{(IsGuarded(joining) ? "" : " --insecure")} --advertise {own}";
        string flags = string.Concat((joining?.Flags ?? []).Select(static word => $" {ShellWords.Quote(word)}"));
        return $"{ProgramName.Typed} server --id {node} --port {own.Port}{reach}{GuardOf(joining)}{flags}"
            + $" --join {string.Join(',', joined)}";
    }

    /// <summary>Else a node refuses to listen beyond its machine, unless it is told that this is meant.</summary>
    private static bool IsGuarded(JoiningInfo? joining) => joining is { Tls: not "off" } and ({ ClusterSecret: true } or { PeerCertificate: not null });

    /// <summary>The files have to be on its machine; these are names that stand for them.</summary>
    private static string GuardOf(JoiningInfo? joining) => joining is null ? "" : string.Concat(
        joining.Tls == "off" ? "" : " --tls-cert node.pem --tls-key node.key",
        joining.Tls == "require" ? " --tls require" : "",
        joining.Authority ? " --tls-ca ca.pem" : "",
        joining.PeerCertificate is { } name ? $" --peer-certificate {name}" : "",
        joining.ClusterSecret ? " --cluster-secret-file cluster-secret" : "");
}
