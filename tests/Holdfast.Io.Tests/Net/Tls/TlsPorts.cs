using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Net.Listening;
using Holdfast.Net.Tests.Support;
using Holdfast.Net.Tls;
using Holdfast.Primitives;

namespace Holdfast.Net.Tests.Tls;

/// <summary>What tests of TLS need: an authority, identities by it, and clients that believe it.</summary>
internal sealed class TlsPorts : IDisposable
{
    internal TestAuthority Authority { get; } = TestAuthority.Create("test authority");

    /// <summary>Settings with a certificate by <see cref="Authority"/>.</summary>
    /// <param name="mode">How TLS is spoken.</param>
    /// <param name="asksClients">Whether clients are asked for a certificate by the same authority.</param>
    internal TlsSettings Settings(TlsMode mode = TlsMode.Allow, bool asksClients = false) =>
        new(mode, new TlsIdentity(Authority.Issue("node"), [], asksClients ? [Authority.Certificate] : null));

    /// <summary>Connects and shakes hands.</summary>
    internal async Task<SslStream> ConnectAsync(PortListener listener, X509Certificate2? certificate = null, X509Certificate2? intermediate = null)
    {
        Socket socket = TestClient.Connect(listener);
        var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
        using var patience = new CancellationTokenSource(Eventually.Patience);
        await stream.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = "localhost",
                CertificateChainPolicy = new X509ChainPolicy
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    CustomTrustStore = { Authority.Certificate },
                    RevocationMode = X509RevocationMode.NoCheck,
                },
                ClientCertificateContext = certificate is null ? null
                    : SslStreamCertificateContext.Create(certificate, intermediate is null ? [] : [intermediate], offline: true),
            },
            patience.Token);
        return stream;
    }

    public void Dispose() => Authority.Dispose();
}

internal static class TlsClient
{
    internal static async Task<byte[]> ReceiveExactlyAsync(this SslStream stream, int count)
    {
        byte[] bytes = new byte[count];
        using var patience = new CancellationTokenSource(Eventually.Patience);
        await stream.ReadExactlyAsync(bytes, patience.Token);
        return bytes;
    }

    internal static async Task<string> ReceiveTextAsync(this SslStream stream, int count) =>
        Encoding.ASCII.GetString(await stream.ReceiveExactlyAsync(count));

    internal static async Task<string> ReceiveToEndAsync(this SslStream stream)
    {
        using var all = new MemoryStream();
        using var patience = new CancellationTokenSource(Eventually.Patience);
        await stream.CopyToAsync(all, patience.Token);
        return Encoding.ASCII.GetString(all.ToArray());
    }
}
