using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Client.Calls;

namespace Holdfast.Client.Connections;

/// <summary>Opens connections as the options ask for: TCP, and on it TLS.</summary>
internal static class ClientStream
{
    /// <summary>A connection to an endpoint.</summary>
    /// <exception cref="SocketException">Nobody takes it.</exception>
    /// <exception cref="TlsException">TLS came to nothing; the message says why.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static async Task<Stream> OpenAsync(Endpoint endpoint, HoldfastClientOptions options, CancellationToken cancellationToken)
    {
        Socket socket = await Dialer.ConnectAsync(endpoint, options, cancellationToken).ConfigureAwait(false);
        var stream = new NetworkStream(socket, ownsSocket: true);
        try
        {
            KeepAlive(socket);
            return options.UseTls ? await SecureAsync(stream, endpoint, options, cancellationToken).ConfigureAwait(false) : stream;
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static async Task<Stream> SecureAsync(Stream stream, Endpoint endpoint, HoldfastClientOptions options, CancellationToken cancellationToken)
    {
        string? distrust = null;
        bool Judge(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
        {
            bool isTrusted = options.CertificateValidation?.Invoke(sender, certificate, chain, errors) ?? errors == SslPolicyErrors.None;
            distrust = isTrusted ? null : Describe(endpoint, chain, errors);
            return isTrusted;
        }

        var secured = new SslStream(stream, leaveInnerStreamOpen: false, Judge);
        try
        {
            await secured.AuthenticateAsClientAsync(SettingsOf(endpoint, options), cancellationToken).ConfigureAwait(false);
            return secured;
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException)
        {
            await secured.DisposeAsync().ConfigureAwait(false);
            throw distrust is null
                ? new TlsException($"the TLS handshake failed; check that the node uses TLS on this port ({failure.Message})", failure)
                : new TlsException($"its certificate is not trusted: {distrust}", failure) { Cause = FailureCause.UntrustedCertificate };
        }
        catch
        {
            await secured.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Made for each connection, so that a client that runs for long takes renewed files.</summary>
    private static SslClientAuthenticationOptions SettingsOf(Endpoint endpoint, HoldfastClientOptions options)
    {
        var settings = new SslClientAuthenticationOptions { TargetHost = endpoint.Host };
        if (options.AuthorityFile is { } file)
        {
            settings.CertificateChainPolicy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            try
            {
                settings.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(file);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException)
            {
                throw new TlsException($"can't read the CA certificates in {file}: {failure.Message}", failure);
            }
        }

        if (options.ClientCertificates is [{ } own, ..] all)
        {
            settings.ClientCertificateContext = SslStreamCertificateContext.Create(own, all, offline: true);
        }

        return settings;
    }

    private static string Describe(Endpoint endpoint, X509Chain? chain, SslPolicyErrors errors)
    {
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
        {
            return $"it is not valid for {endpoint.Host}";
        }

        string problems = string.Join("; ", chain?.ChainStatus.Select(status => status.StatusInformation.Trim()).Distinct() ?? []);
        return problems.Length > 0 ? problems : "the CertificateValidation callback rejected it";
    }

    /// <summary>A machine that is gone sends no reset: probes find that out within some 10 s.</summary>
    private static void KeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 5);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 2);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3);
        }
        catch (SocketException unknown) when (unknown.SocketErrorCode is SocketError.ProtocolOption or SocketError.InvalidArgument)
        {
            // Windows Server 2016 and Wine lack these options, and keep their default times.
        }
    }
}

/// <summary>There is no connection for a reason that has to do with TLS; the message is for a person.</summary>
internal sealed class TlsException(string message, Exception? inner) : IOException(message, inner)
{
    public FailureCause Cause { get; init; } = FailureCause.Tls;

    public static TlsException Required() => new("the node accepts only TLS on this port", null) { Cause = FailureCause.TlsRequired };
}
