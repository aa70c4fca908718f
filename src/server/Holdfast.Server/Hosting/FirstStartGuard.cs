using Holdfast.Runtime;
using Holdfast.Storage;

namespace Holdfast.Server.Hosting;

/// <summary>
/// Protects a single node that has lost its disk, and the cluster secret with it. The other nodes can't authenticate to it, so a peer with
/// another secret is the only sign of them. Anyone can pose as one, so it counts only while the first start holds its requests.
/// </summary>
/// <remarks>Create it before the secret and the manifest are.</remarks>
internal sealed class FirstStartGuard(ServerOptions options)
{
    /// <summary>Makes the next start count as the first one again. Otherwise a supervisor's restart would serve at once.</summary>
    private const string MarkerFile = "first-start";

    private readonly bool _createsSecret = options.ClusterSecretFile is { } secret && !File.Exists(secret)
        && !File.Exists(Path.Combine(options.Data, ManifestStore.FileName));

    /// <summary>Whether a peer has stopped the previous start.</summary>
    public bool IsRepeated { get; } = File.Exists(Path.Combine(options.Data, MarkerFile));

    /// <summary>Whether a peer with another secret stops this start.</summary>
    public bool IsOn => _createsSecret || IsRepeated;

    /// <summary>Called just before the engines start.</summary>
    public void ClearMarker() => File.Delete(Path.Combine(options.Data, MarkerFile));

    /// <summary>Marks the directory, and returns the failure that stops the node.</summary>
    public NodeStoppedException Stop(string peer)
    {
        string message = $"this node is new and has generated its own cluster secret, but a node or proxy at {peer} connected with "
            + "another one. If this node has lost its disk, empty the directory and start the node with --join ADDRESS of another node, "
            + "and with a copy of that node's secret as --cluster-secret-file. If it should form a new cluster, stop that peer or give it "
            + "this node's secret, and start this node again";
        try
        {
            File.WriteAllBytes(Path.Combine(options.Data, MarkerFile), []);
            return new(message);
        }
        catch (IOException failure)
        {
            return new(message, failure);
        }
    }
}
