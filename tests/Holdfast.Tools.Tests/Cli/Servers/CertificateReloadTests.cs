using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Cli.Tests.Support;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Server;
using Holdfast.Server.Tls;

namespace Holdfast.Cli.Tests.Servers;

public sealed class CertificateReloadTests : IDisposable
{
    private const string NoHandshake = "a test TLS handshake";

    private readonly TemporaryDirectory _directory = new();
    private readonly TestAuthority _authority = TestAuthority.Create("authority");

    public void Dispose()
    {
        _authority.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public Task A_renewed_certificate_that_would_not_work_is_refused_and_the_old_one_kept() => Task.WhenAll(
        AssertRefusedAsync("weak", WeakKey(), NoHandshake),
        AssertRefusedAsync("agreement", With(new X509KeyUsageExtension(X509KeyUsageFlags.KeyAgreement, critical: false)), NoHandshake),
        AssertRefusedAsync("client", With(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.2")], false)), "lacks serverAuth"),
        AssertRefusedAsync("stranger", With(new X509BasicConstraintsExtension()), "the other nodes would refuse this node"));

    [Fact]
    public void A_node_does_not_start_with_a_certificate_that_no_handshake_can_use()
    {
        var options = new TlsOptions { Mode = TlsMode.Require, CertificateFile = _directory.Write("weak.pem", WeakKey()) };
        NodeStoppedException stopped = Assert.Throws<NodeStoppedException>(() => TlsKeeper.Start(options, TestLog.To(Assert.Fail)));

        Assert.Contains(NoHandshake, stopped.Message, StringComparison.Ordinal);
    }

    private static string WeakKey()
    {
#pragma warning disable CA5385 // The key is meant to be too weak.
        using var key = RSA.Create(768);
#pragma warning restore CA5385
        var signer = X509SignatureGenerator.CreateForRSA(key, RSASignaturePadding.Pkcs1);
        return PemOf(new CertificateRequest("CN=weak", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1), key, signer);
    }

    private static string With(X509Extension extension)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=new", key, HashAlgorithmName.SHA256) { CertificateExtensions = { extension } };
        return PemOf(request, key, X509SignatureGenerator.CreateForECDsa(key));
    }

    private static string PemOf(CertificateRequest request, AsymmetricAlgorithm key, X509SignatureGenerator signer)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using X509Certificate2 certificate = request.Create(request.SubjectName, signer, now.AddDays(-1), now.AddDays(99), [1]);
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    private async Task AssertRefusedAsync(string name, string renewed, string reason)
    {
        using X509Certificate2 good = _authority.Issue("old");
        using ECDsa key = good.GetECDsaPrivateKey()!;
        var options = new TlsOptions
        {
            Mode = TlsMode.Require,
            CertificateFile = _directory.Write(name, $"{good.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n"),
            AuthorityFile = _directory.Write(name + ".ca", _authority.Pem),
            PeerCertificate = "old",
        };
        var logged = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        using TlsKeeper keeper = TlsKeeper.Start(options, TestLog.To(line => logged.TrySetResult(line)))!;
        _directory.Write(name, renewed);

        Assert.Contains(reason, await logged.Task.WaitAsync(ServedNode.Patience), StringComparison.Ordinal);
        Assert.Equal("CN=old", keeper.Settings.Identity.Certificate.Subject);
    }
}
