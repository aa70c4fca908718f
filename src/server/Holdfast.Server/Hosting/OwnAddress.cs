using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Holdfast.Client;
using Holdfast.Runtime;

namespace Holdfast.Server.Hosting;

/// <summary>
/// The address that a node tells others when nobody said which. All addresses of a machine (<c>0.0.0.0</c>, <c>::</c>) are none that leads there
/// from another, so a node that listens on them all finds out what it is called.
/// </summary>
internal static class OwnAddress
{
    private const string ThisMachine = "localhost";
    private static readonly TimeSpan NamePatience = TimeSpan.FromSeconds(2);

    /// <summary>The address to tell.</summary>
    public static async Task<Endpoint> OfAsync(FrontOptions options)
    {
        int port = options.PeerPort ?? options.Port;
        return options.Advertise ?? new Endpoint(await HostOfAsync(options, port), port);
    }

    /// <summary>The same for a node that joins a cluster, which looks for it there from then on.</summary>
    /// <exception cref="NodeStoppedException">The others could not reach it.</exception>
    public static async Task<Endpoint> OfJoiningAsync(FrontOptions options)
    {
        if (options is { Advertise: null, OpenAddress: { } open } && IsAny(open))
        {
            throw new NodeStoppedException(
                $"--bind {open} is a wildcard address, so other nodes can't use it to reach this node: add --advertise HOST:PORT");
        }

        if (options is { Advertise: null, OpenAddress: null } && options.Peers.FirstOrDefault(peer => !IsLoopback(peer.Host)) is { } other)
        {
            throw new NodeStoppedException(
                $"{other} can't reach this node, which listens only on loopback: add --bind ADDRESS and --insecure, or add --advertise "
                + $"HOST:PORT if a tunnel or proxy forwards connections to this node");
        }

        return await OfAsync(options);
    }

    /// <summary>
    /// The port to tell clients for an additional port. Unless it is given, it is shifted like the main port. With a port for peers, the
    /// advertised address says nothing about the ports of clients.
    /// </summary>
    public static int AdvertisedPortOf(ServerOptions options, int port)
    {
        int shifted = options is { Advertise: { } advertised, PeerPort: null } ? port + advertised.Port - options.Port : port;
        return options.AdvertisedPorts.GetValueOrDefault(port, shifted is > 0 and <= ushort.MaxValue ? shifted : port);
    }

    /// <summary>Whether only this machine can reach a host.</summary>
    public static bool IsLoopback(string host) =>
        host == ThisMachine || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));

    private static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private static async Task<string> HostOfAsync(FrontOptions options, int port)
    {
        if (options.OpenAddress is not { } open)
        {
            bool isUsual = options.Bind.Count == 0 || options.Bind.Any(address => address.Equals(IPAddress.Loopback) || address.Equals(IPAddress.IPv6Loopback));
            return isUsual ? ThisMachine : options.Bind[0].ToString();
        }

        return IsAny(open)
            ? await AmongAsync(options.Peers, port) ?? OfMachine(open.AddressFamily)
            : open.ToString();
    }

    /// <summary>What the list of nodes calls this one when it stands there, else the address at which the others see it.</summary>
    private static async Task<string?> AmongAsync(IReadOnlyList<Endpoint> peers, int port)
    {
        IPAddress[][] found = await Task.WhenAll(peers.Select(peer => AddressesOfAsync(peer.Host)));
        string? seen = null;
        foreach ((Endpoint peer, IPAddress[] addresses) in peers.Zip(found))
        {
            foreach (IPAddress address in addresses)
            {
                IPAddress? source = SourceTowards(address);
                if (source is not null && peer.Port == port && (source.Equals(address) || IPAddress.IsLoopback(address)))
                {
                    return peer.Host;
                }

                seen ??= source is not null && IPAddress.IsLoopback(source) ? ThisMachine : source?.ToString();
            }
        }

        return seen;
    }

    private static async Task<IPAddress[]> AddressesOfAsync(string host)
    {
        using var patience = new CancellationTokenSource(NamePatience);
        try
        {
            return await Dns.GetHostAddressesAsync(host, patience.Token);
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            // A node that has not started yet may have no name yet.
            return [];
        }
    }

    /// <summary>The address that a machine sees when this one speaks to it. Connecting a datagram socket asks the routes, and sends nothing.</summary>
    private static IPAddress? SourceTowards(IPAddress address)
    {
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(address, port: 9);
            return (socket.LocalEndPoint as IPEndPoint)?.Address;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>An address of this machine that others may reach: rather one of a network that leads on, and of IPv4.</summary>
    private static string OfMachine(AddressFamily bound)
    {
        IEnumerable<IPAddress> addresses =
            from card in NetworkInterface.GetAllNetworkInterfaces()
            where card.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
            let properties = card.GetIPProperties()
            from own in properties.UnicastAddresses
            let address = own.Address
            where !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal
            where bound == AddressFamily.InterNetworkV6 || address.AddressFamily == bound
            orderby properties.GatewayAddresses.Count == 0, address.AddressFamily == AddressFamily.InterNetworkV6
            select address;
        return addresses.FirstOrDefault()?.ToString() ?? ThisMachine;
    }
}
