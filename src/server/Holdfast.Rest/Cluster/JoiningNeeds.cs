using System.Text.Json.Serialization;
using Holdfast.Primitives;

namespace Holdfast.Rest.Cluster;

/// <summary>What a new node or a proxy has to be started with so that this one hears it.</summary>
/// <param name="Tls">How this node speaks TLS.</param>
/// <param name="Authority">Whether certificates have to come from an authority of the operator's.</param>
/// <param name="PeerCertificate">The name that the certificates of all nodes have; null where they need none.</param>
/// <param name="ClusterSecret">Whether there is a secret to prove.</param>
public sealed record JoiningNeeds(TlsMode Tls, bool Authority, string? PeerCertificate, bool ClusterSecret)
{
    /// <summary>Further arguments for a node's command line (<see cref="JoiningFlags"/>).</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Flags { get; init; }
}
