using System.Net.Sockets;
using System.Text;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Hosting;

/// <summary>
/// Tells systemd that the program has started, and what it waits for, as sd_notify(3) says. Without an address, which <c>NOTIFY_SOCKET</c> has, nobody is told.
/// </summary>
internal sealed class ServiceManager(string? address, ILogger log)
{
    /// <summary>
    /// The first nodes of a cluster wait for the others, which may be started only once systemd has these: so a node that has waited for so long has
    /// started, too. One that restarts in a running cluster is ready earlier, and whoever restarts node by node can go on with the next one.
    /// </summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private DateTimeOffset? _waitsSince;
    private string? _status;
    private bool _hasStarted;

    /// <summary>The service manager of this process.</summary>
    public static ServiceManager OfProcess(ILogger log) => new(Environment.GetEnvironmentVariable("NOTIFY_SOCKET"), log);

    /// <summary>Takes, each second, what the program waits for before it can serve; null is nothing. While it loads its data it waits for no other node.</summary>
    public void Look(string? waitingFor, DateTimeOffset now, bool isLoading = false)
    {
        string status = waitingFor is null ? "serving" : $"waiting for {waitingFor}";
        _waitsSince = isLoading ? now : _waitsSince ?? now;
        bool starts = !_hasStarted && (waitingFor is null || now - _waitsSince >= Patience);
        if (starts || status != _status)
        {
            (_hasStarted, _status) = (_hasStarted || starts, status);
            Tell($"{(starts ? "READY=1\n" : string.Empty)}STATUS={status.ReplaceLineEndings(" ")}");
        }
    }

    /// <summary>Says that the program ends as it was told to.</summary>
    public void Stops() => Tell("STOPPING=1\nSTATUS=stopping");

    private void Tell(string state)
    {
        if (string.IsNullOrEmpty(address))
        {
            return;
        }

        try
        {
            // An @ stands for the zero byte that addresses without a file begin with.
            var manager = new UnixDomainSocketEndPoint(address[0] == '@' ? "\0" + address[1..] : address);
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.SendTo(Encoding.UTF8.GetBytes(state), manager);
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            log.ServiceManagerUnreachable(address, failure.Message);
        }
    }
}
