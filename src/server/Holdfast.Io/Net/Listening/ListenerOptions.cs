using System.Net;
using Holdfast.Net.Kestrel;
using Holdfast.Net.Loop;
using Holdfast.Net.Tls;

namespace Holdfast.Net.Listening;

/// <summary>The settings of a <see cref="PortListener"/>.</summary>
public sealed record ListenerOptions
{
    /// <summary>Both addresses of loopback; of the two it is enough that a machine has one.</summary>
    public static readonly IReadOnlyList<IPAddress> Loopback = [IPAddress.Loopback, IPAddress.IPv6Loopback];

    /// <summary>The addresses to listen on, see <see cref="AddressesFor"/>. With port 0 the first picks the port of all.</summary>
    public required IReadOnlyList<IPEndPoint> Addresses { get; init; }

    /// <summary>
    /// Makes the handler of a connection that stays on the loop: <see cref="Protocol.Resp"/>, <see cref="Protocol.Peer"/> or
    /// <see cref="Protocol.NativeClient"/>. Null refuses the connection. Called on the loop's thread.
    /// </summary>
    public required Func<Protocol, IConnectionHandler?> Handlers { get; init; }

    /// <summary>Where HTTP connections go; null refuses them.</summary>
    public HandoffListenerFactory? Http { get; init; }

    /// <summary>
    /// Which protocols the port serves; null serves all that have somewhere to go. A port for one protocol still looks at the
    /// first bytes, so that a client of another is refused instead of misunderstood.
    /// </summary>
    public IReadOnlySet<Protocol>? Only { get; init; }

    /// <summary>The most clients at once, those handed to HTTP included.</summary>
    public required ClientLimit Clients { get; init; }

    /// <summary>How TLS is spoken; null refuses it.</summary>
    public TlsSettings? Tls { get; init; }

    /// <summary>Whether this port refuses plaintext, even if others accept it.</summary>
    public bool RequiresTls { get; init; }

    /// <summary>Whether a TLS client must present a certificate that a trusted CA has signed.</summary>
    public bool RequiresClientCertificate { get; init; }

    /// <summary>A Unix socket to listen on instead of <see cref="Addresses"/>; null is none.</summary>
    public UnixSocketFile? UnixSocket { get; init; }

    /// <summary>
    /// How long a connection may take to show its protocol once it has begun to, in microseconds. Where Redis is served it may begin when it likes.
    /// </summary>
    public long SilenceMicros { get; init; } = 60_000_000;

    /// <summary>The kernel's queue of connections not yet accepted.</summary>
    public int Backlog { get; init; } = 4096;

    /// <summary>The addresses for a port: those of <paramref name="bind"/>, or loopback when there are none.</summary>
    public static IReadOnlyList<IPEndPoint> AddressesFor(IReadOnlyList<IPAddress> bind, int port) =>
        [.. (bind.Count == 0 ? Loopback : bind).Distinct().Select(address => new IPEndPoint(address, port))];
}
