using System.Security.Cryptography.X509Certificates;

namespace Holdfast.Net.Tls;

/// <summary>What a handshake found out.</summary>
/// <param name="AcceptorHash">The SHA-256 of the certificate that the accepting side showed: both sides have the same, unless somebody stands between them.</param>
/// <param name="Confirmed">The other side's certificate when an authority of this side confirms it.</param>
/// <param name="Problem">Why the certificate that it showed isn't confirmed; null when it is, or when there was none.</param>
internal sealed record TlsFacts(byte[] AcceptorHash, X509Certificate2? Confirmed, string? Problem)
{
    /// <summary>Whether the other side's certificate is confirmed and has this name, among its DNS names or as its common name.</summary>
    internal bool Names(string name) => Confirmed is not null
        && (Confirmed.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(names => names.EnumerateDnsNames()).Contains(name, StringComparer.OrdinalIgnoreCase)
            || string.Equals(Confirmed.GetNameInfo(X509NameType.SimpleName, forIssuer: false), name, StringComparison.OrdinalIgnoreCase));
}
