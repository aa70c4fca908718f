using System.Net.Sockets;
using System.Text;
using Holdfast.Cli.Tests.Support;
using Holdfast.Server.Hosting;

namespace Holdfast.Cli.Tests.Servers;

/// <summary>What systemd is told, at the socket that it names.</summary>
public sealed class ServiceManagerTests : IDisposable
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    private readonly TemporaryDirectory _directory = new();
    private readonly Socket _systemd = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { ReceiveTimeout = 10_000 };
    private readonly List<string> _said = [];

    public void Dispose()
    {
        _systemd.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void A_node_has_started_once_it_serves()
    {
        ServiceManager manager = Listen(_directory.PathOf("notify"));
        manager.Look("the node to start", Start);
        manager.Look("the node to start", Start);
        manager.Look(null, Start.AddSeconds(1));
        manager.Look(null, Start.AddSeconds(2));
        manager.Stops();

        Assert.Equal(["STATUS=waiting for the node to start", "READY=1\nSTATUS=serving", "STOPPING=1\nSTATUS=stopping"], Told(3));
        Assert.Equal(0, _systemd.Available);
        Assert.Empty(_said);
    }

    [Fact]
    public void One_that_loads_its_data_has_not_started_however_long_that_takes()
    {
        ServiceManager manager = Listen($"@holdfast-{Guid.NewGuid()}");
        manager.Look("its data", Start, isLoading: true);
        manager.Look("its data", Start.AddSeconds(60), isLoading: true);
        manager.Look("leaders", Start.AddSeconds(61));
        manager.Look(null, Start.AddSeconds(62));

        Assert.Equal(["STATUS=waiting for its data", "STATUS=waiting for leaders", "READY=1\nSTATUS=serving"], Told(3));
    }

    [Fact]
    public void One_that_waits_for_others_has_started_too_after_a_while_so_that_these_can_be_started()
    {
        ServiceManager manager = Listen($"@holdfast-{Guid.NewGuid()}");
        manager.Look("b:8000", Start);
        manager.Look("b:8000", Start.AddSeconds(9));
        manager.Look("b:8000", Start.AddSeconds(10));
        manager.Look(null, Start.AddSeconds(60));

        Assert.Equal(["STATUS=waiting for b:8000", "READY=1\nSTATUS=waiting for b:8000", "STATUS=serving"], Told(3));
    }

    [Fact]
    public void Without_systemd_nothing_is_said_and_an_address_that_leads_nowhere_is_named()
    {
        new ServiceManager(null, TestLog.To(_said.Add)).Look(null, Start);
        Assert.Empty(_said);

        new ServiceManager(_directory.PathOf("missing"), TestLog.To(_said.Add)).Look(null, Start);
        Assert.Contains(_directory.PathOf("missing"), Assert.Single(_said), StringComparison.Ordinal);
    }

    private ServiceManager Listen(string address)
    {
        _systemd.Bind(new UnixDomainSocketEndPoint(address.Replace('@', '\0')));
        return new ServiceManager(address, TestLog.To(_said.Add));
    }

    private string[] Told(int count) => [.. Enumerable.Range(0, count).Select(_ => Receive())];

    private string Receive()
    {
        byte[] buffer = new byte[1024];
        return Encoding.UTF8.GetString(buffer, 0, _systemd.Receive(buffer));
    }
}
