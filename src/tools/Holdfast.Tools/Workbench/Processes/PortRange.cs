using System.Net;
using System.Net.Sockets;

namespace Holdfast.Workbench.Processes;

/// <summary>A range of loopback ports in which to look for free ones.</summary>
/// <param name="First">The lowest port.</param>
/// <param name="Count">The number of ports.</param>
public sealed record PortRange(int First, int Count)
{
    /// <summary>Lies below the ports that systems give to outgoing connections, so a port stays free while its node is down.</summary>
    public static PortRange Default { get; } = new(11_000, 19_000);

    /// <summary>Finds consecutive ports that nothing listens on, and returns the first.</summary>
    /// <param name="count">The number of ports.</param>
    /// <param name="pairedOffset">If not zero, the port this far above each one must be free too.</param>
    public int FindFree(int count = 1, int pairedOffset = 0)
    {
        while (true)
        {
            int first = Random.Shared.Next(First, First + Count - count + 1);
            if (Enumerable.Range(first, count).All(port => IsFree(port) && (pairedOffset == 0 || IsFree(port + pairedOffset))))
            {
                return first;
            }
        }
    }

    private static bool IsFree(int port) => IsFree(IPAddress.Loopback, port) && IsFree(IPAddress.IPv6Loopback, port);

    private static bool IsFree(IPAddress address, int port)
    {
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, port));
            return true;
        }
        catch (SocketException failure)
        {
            // Windows denies access to the ports that Hyper-V reserves. Other errors mean that the machine lacks the address.
            return failure.SocketErrorCode is not (SocketError.AddressAlreadyInUse or SocketError.AccessDenied);
        }
    }
}
