using System.Net;
using System.Net.Sockets;
using Holdfast.Net.Linux;

namespace Holdfast.Net.Listening;

/// <summary>An address that is bound and listened on, not yet accepted from.</summary>
internal readonly record struct BoundAddress(int Fd, IPEndPoint EndPoint)
{
    private const int AttemptsWithFreePorts = 16;

    /// <summary>
    /// Binds all addresses or none. With port 0 the first address picks the port of all; that port may be taken on another
    /// address, so a few are tried. Loopback is what the machine has of 127.0.0.1 and ::1 where both are wanted: many containers have no IPv6.
    /// </summary>
    internal static IReadOnlyList<BoundAddress> BindAll(IReadOnlyList<IPEndPoint> addresses, int backlog)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return BindOnce(addresses, backlog);
            }
            catch (SocketException failure) when (
                failure.SocketErrorCode == SocketError.AddressAlreadyInUse
                && addresses[0].Port == 0
                && attempt < AttemptsWithFreePorts)
            {
                // The kernel draws another port next time.
            }
        }
    }

    private static List<BoundAddress> BindOnce(IReadOnlyList<IPEndPoint> addresses, int backlog)
    {
        var bound = new List<BoundAddress>(addresses.Count);
        bool takesIpv4 = addresses.All(address => address.AddressFamily == AddressFamily.InterNetworkV6);
        bool hasLoopback = false;
        SocketException? missing = null;
        try
        {
            foreach (IPEndPoint address in addresses)
            {
                int port = address.Port == 0 && bound.Count > 0 ? bound[0].EndPoint.Port : address.Port;
                try
                {
                    int fd = Listen(address.Address, port, takesIpv4, backlog, out IPEndPoint endPoint);
                    bound.Add(new BoundAddress(fd, endPoint));
                    hasLoopback |= IsLoopback(address);
                }
                catch (SocketException failure) when (IsLoopback(address) && IsMissing(failure) && addresses.Count(IsLoopback) > 1)
                {
                    missing = failure;
                }
            }

            return missing is null || hasLoopback ? bound : throw missing;
        }
        catch (SocketException)
        {
            foreach (BoundAddress address in bound)
            {
                TcpSocket.Close(address.Fd);
            }

            throw;
        }
    }

    /// <summary>The address that stands for all of IPv6 stands for those of IPv4 too, unless some of these are named.</summary>
    private static int Listen(IPAddress address, int port, bool takesIpv4, int backlog, out IPEndPoint bound)
    {
        bool isAll = takesIpv4 && address.Equals(IPAddress.IPv6Any);
        return TcpSocket.Listen(new IPEndPoint(isAll && !Socket.OSSupportsIPv6 ? IPAddress.Any : address, port), isAll, backlog, out bound);
    }

    private static bool IsLoopback(IPEndPoint endPoint) => ListenerOptions.Loopback.Contains(endPoint.Address);

    private static bool IsMissing(SocketException failure) =>
        failure.SocketErrorCode is SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported;
}
