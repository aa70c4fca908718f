using System.Net;
using System.Net.Sockets;

namespace Holdfast.Client.Connections;

/// <summary>Connects to a host that may have several addresses, of which some may be dead.</summary>
internal static class Dialer
{
    /// <summary>A socket to the first address that takes a connection.</summary>
    /// <exception cref="SocketException">The host has no address, or none takes the connection.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static async Task<Socket> ConnectAsync(Endpoint endpoint, HoldfastClientOptions options, CancellationToken cancellationToken)
    {
        IPAddress[] addresses = await Dns.GetHostAddressesAsync(endpoint.Host, cancellationToken).ConfigureAwait(false);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Socket? first = null;
        SocketError failure = SocketError.HostNotFound;

        async Task<Socket?> TryAsync(IPAddress address)
        {
            Socket? socket = null;
            try
            {
                socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                await socket.ConnectAsync(new IPEndPoint(address, endpoint.Port), over.Token).ConfigureAwait(false);
                if (!over.IsCancellationRequested && Interlocked.CompareExchange(ref first, socket, null) is null)
                {
                    return socket;
                }
            }
            catch (SocketException exception)
            {
                failure = exception.SocketErrorCode;
            }
            catch (OperationCanceledException)
            {
                // Another address was quicker, or nobody waits any more.
            }

            socket?.Dispose();
            return null;
        }

        try
        {
            return await Race.FirstAsync(addresses, TryAsync, options.HeadStart, options.Clock, cancellationToken)
                .ConfigureAwait(false) ?? throw new SocketException((int)failure);
        }
        catch (OperationCanceledException)
        {
            Interlocked.Exchange(ref first, null)?.Dispose();
            throw;
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
        }
    }
}
