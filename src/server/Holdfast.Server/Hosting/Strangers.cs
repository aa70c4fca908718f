using Holdfast.Api;
using Holdfast.Net.Loop;

namespace Holdfast.Server.Hosting;

/// <summary>The addresses of nodes that don't go together with this one. Only the loop's thread uses it.</summary>
/// <param name="hasSecret">Whether this one has any.</param>
internal sealed class Strangers(bool hasSecret)
{
    /// <summary>Each attempt to connect finds it anew, at least each few seconds.</summary>
    private static readonly TimeSpan Lasting = TimeSpan.FromSeconds(10);

    /// <summary>A starting or stopping node ends handshakes without a reply, like one without TLS, but only briefly.</summary>
    private static readonly TimeSpan MinTlsFailureTime = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, (DateTimeOffset First, DateTimeOffset Last, RefusalReason Reason)> _met = [];

    /// <summary>One was met.</summary>
    public void Meet(string address, RefusalReason reason)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        bool isKnown = _met.TryGetValue(address, out var met) && met.Reason == reason;
        _met[address] = (isKnown ? met.First : now, now, reason);
    }

    /// <summary>Those that were met lately, as problems of the cluster.</summary>
    public IEnumerable<ProblemView> Find()
    {
        foreach ((string address, (DateTimeOffset first, DateTimeOffset last, RefusalReason reason)) in _met.ToArray())
        {
            if (DateTimeOffset.UtcNow - last > Lasting)
            {
                _met.Remove(address);
                continue;
            }

            if (reason == RefusalReason.TlsRequired && last - first < MinTlsFailureTime)
            {
                continue;
            }

            yield return reason switch
            {
                RefusalReason.TlsRequired => new ProblemView(
                    "tls-mode", first,
                    $"this node and the node at {address} can't connect: one requires TLS and the other has TLS off",
                    "restart both nodes with a certificate and --tls allow, then switch to --tls require"),
                RefusalReason.PeerCertificateUnknown => new ProblemView(
                    "other-certificate", first,
                    $"this node and the node at {address} don't accept each other's certificates",
                    "start both nodes with the same --tls-ca and --peer-certificate NAME, and give each a certificate for NAME"),
                _ when hasSecret => new ProblemView(
                    "other-secret", first, $"the node at {address} doesn't know the cluster's secret", "start both nodes with the same --cluster-secret-file"),
                _ => new ProblemView(
                    "no-secret", first,
                    $"the node at {address} requires the cluster secret, but this node has none",
                    "start this node with a copy of the other node's --cluster-secret-file"),
            };
        }
    }
}
