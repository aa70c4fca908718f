using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace Holdfast.Access;

/// <summary>Where a connection or call came from.</summary>
/// <param name="Address">Its address and port, for people.</param>
/// <param name="IsLocal">Whether it came from this machine.</param>
/// <param name="Protocol">What it speaks: <c>resp</c>, <c>http</c> or <c>native</c>.</param>
public sealed record Caller(string Address, bool IsLocal, string Protocol)
{
    /// <summary>What its certificate calls it, which an authority of this node confirmed; empty without one.</summary>
    public IReadOnlyList<string> CertificateNames { get; init; } = [];

    /// <summary>The space that an etcd client has connected to; null for all other clients.</summary>
    public string? Keyspace { get; init; }

    /// <summary>The other side of a connection.</summary>
    /// <param name="remote">Its address; null when the kernel no longer knew.</param>
    /// <param name="protocol">What it speaks.</param>
    /// <param name="certificate">Its certificate, if an authority of this node confirmed it.</param>
    public static Caller Of(IPEndPoint? remote, string protocol, X509Certificate2? certificate) =>
        new(remote?.ToString() ?? "?:0", remote is null || IPAddress.IsLoopback(remote.Address), protocol) { CertificateNames = Access.CertificateNames.Of(certificate) };
}
