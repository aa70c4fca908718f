using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Net.Tls;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Tls;

/// <summary>
/// Keeps TLS up to date: looks at its files every few seconds, and takes what they say once they fit together. It goes by their content, since whoever
/// renews them may replace files, links or directories.
/// </summary>
internal sealed class TlsKeeper : IDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Warning = TimeSpan.FromDays(14);
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromDays(1);

    private readonly TlsOptions _options;
    private readonly ILogger _log;
    private readonly Timer _timer;
    private string _current;
    private string? _unfit;
    private string? _saidUnfit;
    private DateTimeOffset _warned;

    private TlsKeeper(TlsOptions options, TlsFiles files, ILogger log)
    {
        _options = options;
        _log = log;
        _current = files.Fingerprint;
        Settings = new TlsSettings(options.Mode, files.ToIdentity()) { PeerCertificate = options.PeerCertificate };
        WarnOfEnd();
        _timer = new Timer(static keeper => ((TlsKeeper)keeper!).Look(), this, Period, Timeout.InfiniteTimeSpan);
    }

    /// <summary>What connections use.</summary>
    public TlsSettings Settings { get; }

    /// <summary>How long the certificate is still valid; negative once it has ended.</summary>
    public TimeSpan UntilEnd => End - DateTimeOffset.UtcNow;

    private DateTimeOffset End => new(Settings.Identity.Certificate.NotAfter);

    /// <summary>Reads the files and keeps looking at them; null without TLS.</summary>
    /// <param name="options">The files.</param>
    /// <param name="log">Is told what an operator should know.</param>
    /// <exception cref="NodeStoppedException">They can't be used.</exception>
    public static TlsKeeper? Start(TlsOptions options, ILogger log)
    {
        if (options.Mode == TlsMode.Off)
        {
            return null;
        }

        try
        {
            return new TlsKeeper(options, TlsFiles.Read(options), log);
        }
        catch (TlsFileException failure)
        {
            throw new NodeStoppedException($"can't enable TLS: {failure.Message}", failure);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        try
        {
            TlsFiles files = TlsFiles.Read(_options);
            if (files.Fingerprint == _current)
            {
                _unfit = _saidUnfit = null;
            }
            else
            {
                Take(files);
            }
        }
        catch (TlsFileException failure)
        {
            Refuse(failure.Message, failure.Message);
        }

        WarnOfEnd();
        _timer.Change(Period, Timeout.InfiniteTimeSpan);
    }

    private void Take(TlsFiles files)
    {
        TlsIdentity identity;
        try
        {
            identity = files.ToIdentity();
        }
        catch (TlsFileException failure)
        {
            Refuse(files.Fingerprint, failure.Message);
            return;
        }

        X509Certificate2 certificate = identity.Certificate;
        DateTimeOffset begin = new(certificate.NotBefore);
        DateTimeOffset end = new(certificate.NotAfter);
        DateTimeOffset now = DateTimeOffset.UtcNow;
        if (now < begin || now > end)
        {
            Refuse(files.Fingerprint,
                $"the certificate in {_options.CertificateFile} is expired or not valid yet: it is valid from {Day(begin)} to {Day(end)}");
            return;
        }

        if (FindRegression(Settings.Identity, identity) is { } problem)
        {
            Refuse(files.Fingerprint, $"the certificate in {_options.CertificateFile} {problem}");
            return;
        }

        Settings.Identity = identity;
        _current = files.Fingerprint;
        _unfit = _saidUnfit = null;
        _warned = default;
        string validUntil = Day(end);
        _log.CertificateReloaded(certificate.Subject, validUntil);
    }

    /// <summary>Why clients or other nodes would reject the next certificate although they accept the current one.</summary>
    private string? FindRegression(TlsIdentity current, TlsIdentity next) =>
        current.IsForServers && !next.IsForServers ? "is not a server certificate: its extended key usage lacks serverAuth"
        : _options.PeerCertificate is not null && current.IsConfirmedByOwn && !next.IsConfirmedByOwn
            ? $"fails verification as a client certificate against {_options.AuthorityFile}, so the other nodes would refuse this node"
        : null;

    /// <summary>Keeps what there is. It is said once, and only of files that were unfit twice: one may be replaced a moment before the other.</summary>
    private void Refuse(string state, string why)
    {
        if (_unfit == state && _saidUnfit != state)
        {
            _saidUnfit = state;
            _log.CertificateRejected(Day(End), why);
        }

        _unfit = state;
    }

    private void WarnOfEnd()
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        if (UntilEnd < Warning && now - _warned >= WarningPeriod)
        {
            _warned = now;
            if (UntilEnd < TimeSpan.Zero)
            {
                _log.CertificateExpired(_options.CertificateFile!, Day(End));
            }
            else
            {
                _log.CertificateExpiring(_options.CertificateFile!, Day(End));
            }
        }
    }

    private static string Day(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture) + " UTC";
}
