using Holdfast.Disk;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Runtime.Durability.Recovery;
using Microsoft.Extensions.Logging;
using Endpoint = Holdfast.Client.Endpoint;

namespace Holdfast.Server.Hosting;

/// <summary>Which node a server is: as the operator says, else as its directory does, else as the cluster does that it joins.</summary>
internal static class NodeIdentity
{
    /// <summary>Finds it out. A cluster that doesn't answer is waited for.</summary>
    /// <exception cref="NodeStoppedException">The cluster refuses the node, or could not reach it.</exception>
    /// <exception cref="DiskException">The directory can't be used.</exception>
    public static async Task<NodeId> FindAsync(ServerOptions options, ILogger log, CancellationToken cancellationToken)
    {
        if (options.Id is { } given)
        {
            return new NodeId(given);
        }

        using (var disk = new RealDisk(options.Data, options.Fsync))
        {
            if (NodeRecovery.OwnerOf(disk) is { } owner)
            {
                return owner;
            }
        }

        return options.Joins ? await AskAsync(options, await OwnAddress.OfJoiningAsync(options), log, cancellationToken) : default;
    }

    private static async Task<NodeId> AskAsync(ServerOptions options, Endpoint address, ILogger log, CancellationToken cancellationToken)
    {
        if (options.Peers.All(peer => peer == address))
        {
            throw new NodeStoppedException(
                $"--join {address} is this node's own address: give the address of a node in the running cluster");
        }

        var manager = ServiceManager.OfProcess(log);
        await using var monitor = new StatusMonitor(now => manager.Look("a node of the cluster to join", now));
        using var applicant = new Applicant(options, address, log);
        return await applicant.AskAsync(cancellationToken);
    }
}
