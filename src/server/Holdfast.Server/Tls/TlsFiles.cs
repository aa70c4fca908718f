using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Net.Tls;

namespace Holdfast.Server.Tls;

/// <summary>The files of TLS as they were at one moment.</summary>
/// <param name="options">Where they are.</param>
/// <param name="certificates">The certificate's text.</param>
/// <param name="key">The key's text.</param>
/// <param name="authorities">The text of the authorities; null where there are none.</param>
internal sealed class TlsFiles(TlsOptions options, string certificates, string key, string? authorities)
{
    /// <summary>Tells contents apart.</summary>
    public string Fingerprint { get; } = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{certificates}\0{key}\0{authorities}")));

    /// <summary>Reads them.</summary>
    /// <exception cref="TlsFileException">One can't be read.</exception>
    public static TlsFiles Read(TlsOptions options)
    {
        string certificates = ReadText(options.CertificateFile!);
        string key = options.KeyFile is { } file ? ReadText(file) : certificates;
        return new TlsFiles(options, certificates, key, options.AuthorityFile is { } bundle ? ReadText(bundle) : null);
    }

    /// <summary>What they say, if it fits together.</summary>
    /// <exception cref="TlsFileException">It doesn't; the message says why.</exception>
    public TlsIdentity ToIdentity()
    {
        string? problem;
        try
        {
            TlsIdentity identity = Load();
            problem = identity.FindHandshakeProblem();
            if (problem is null)
            {
                return identity;
            }
        }
        catch (Exception failure) when (failure is not TlsFileException)
        {
            // .NET reports certificates that it can't use with many types of exceptions, and none of them may stop a running node.
            problem = failure.Message;
        }

        throw new TlsFileException($"a test TLS handshake with the certificate in {options.CertificateFile} failed: {problem}");
    }

    private TlsIdentity Load()
    {
        X509Certificate2Collection chain = Parse(certificates, options.CertificateFile!);
        X509Certificate2 certificate = WithKey();
        chain.RemoveAt(0);
        return new TlsIdentity(certificate, chain, authorities is null ? null : Parse(authorities, options.AuthorityFile!));
    }

    private static string ReadText(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new TlsFileException($"can't read {path}: {failure.Message}", failure);
        }
    }

    private static X509Certificate2Collection Parse(string text, string path)
    {
        var found = new X509Certificate2Collection();
        try
        {
            found.ImportFromPem(text);
        }
        catch (CryptographicException failure)
        {
            throw new TlsFileException($"{path} is damaged: {failure.Message}", failure);
        }

        return found.Count > 0 ? found : throw new TlsFileException($"{path} contains no PEM certificate (-----BEGIN CERTIFICATE-----)");
    }

    private X509Certificate2 WithKey()
    {
        string keyFile = options.KeyFile ?? options.CertificateFile!;
        if (key.Contains("ENCRYPTED", StringComparison.Ordinal))
        {
            throw new TlsFileException(
                $"the private key in {keyFile} is encrypted: store it without a password, "
                + "in a file that only the node's operating system user can read");
        }

        try
        {
            return X509Certificate2.CreateFromPem(certificates, key);
        }
        catch (Exception failure) when (failure is CryptographicException or ArgumentException)
        {
            throw new TlsFileException(
                $"the private key in {keyFile} does not match the certificate in {options.CertificateFile}: {failure.Message}", failure);
        }
    }
}

/// <summary>A file of TLS can't be used.</summary>
internal sealed class TlsFileException(string message, Exception? cause = null) : Exception(message, cause);
