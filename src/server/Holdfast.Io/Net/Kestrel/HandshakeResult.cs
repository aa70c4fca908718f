using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Holdfast.Net.Kestrel;

/// <summary>Tells requests what the loop's TLS handshake found out, as Kestrel's own TLS would.</summary>
internal sealed class HandshakeResult(X509Certificate2? certificate, ReadOnlyMemory<byte> protocol) : ITlsConnectionFeature, ITlsApplicationProtocolFeature
{
    public X509Certificate2? ClientCertificate { get; set; } = certificate;

    public ReadOnlyMemory<byte> ApplicationProtocol => protocol;

    public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) => Task.FromResult(ClientCertificate);
}
