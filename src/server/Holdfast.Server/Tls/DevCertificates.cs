using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Disk;

namespace Holdfast.Server.Tls;

/// <summary>
/// A certificate for this machine, to try TLS with one command. Nobody keeps the key of the authority that confirms it: who trusts that authority, in a browser
/// for one, trusts this certificate and never another.
/// </summary>
internal static class DevCertificates
{
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";

    /// <summary>Longer is refused by some clients.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(800);

    private static readonly TimeSpan LeastLeft = TimeSpan.FromDays(30);

    /// <summary>Where the authority is that clients are to trust.</summary>
    public static string AuthorityIn(string data) => Path.Combine(data, "tls", "ca.pem");

    /// <summary>The options with the certificate in a data directory, which is made where there is none that lasts.</summary>
    /// <exception cref="IOException">The certificate can't be created or written.</exception>
    public static TlsOptions Use(string data, TlsOptions options)
    {
        string certificate = Path.Combine(data, "tls", "cert.pem");
        string key = Path.Combine(data, "tls", "key.pem");
        if (!Lasts(certificate) || !File.Exists(key))
        {
            try
            {
                Make(AuthorityIn(data), certificate, key);
            }
            catch (CryptographicException failure)
            {
                throw new IOException($"this system can't create a certificate; pass one with --tls-cert: {failure.Message}", failure);
            }
        }

        return options with { CertificateFile = certificate, KeyFile = key };
    }

    private static bool Lasts(string file)
    {
        if (!File.Exists(file))
        {
            return false;
        }

        using X509Certificate2 found = X509CertificateLoader.LoadCertificateFromFile(file);
        return found.NotAfter - DateTime.Now > LeastLeft;
    }

    private static void Make(string authorityFile, string certificateFile, string keyFile)
    {
        DateTimeOffset begin = DateTimeOffset.UtcNow.AddDays(-1);
        DateTimeOffset end = begin + Lifetime;
        using var authorityKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var root = new CertificateRequest($"CN=Holdfast dev on {Environment.MachineName}", authorityKey, HashAlgorithmName.SHA256);
        root.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: true, 0, critical: true));
        root.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        root.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(root.PublicKey, critical: false));
        using X509Certificate2 authority = root.CreateSelfSigned(begin, end);

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("localhost");
        names.AddIpAddress(IPAddress.Loopback);
        names.AddIpAddress(IPAddress.IPv6Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerUse)], critical: false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        using X509Certificate2 certificate = request.Create(authority, begin, end, [1]);

        Directory.CreateDirectory(Path.GetDirectoryName(keyFile)!);
        File.Delete(keyFile);
        var owned = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        using (var file = new StreamWriter(PrivateFiles.Open(keyFile, owned)) { NewLine = "\n" })
        {
            file.WriteLine(key.ExportPkcs8PrivateKeyPem());
        }

        File.WriteAllText(authorityFile, authority.ExportCertificatePem() + "\n");
        File.WriteAllText(certificateFile, certificate.ExportCertificatePem() + "\n");
    }
}
