using System.Net;
using System.Net.Sockets;
using Holdfast.Net.Linux;
using Holdfast.Net.Portable;
using Holdfast.Net.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Net.Tests.Linux;

public sealed class TcpSocketTests
{
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public void An_accepted_socket_sends_at_once_and_watches_for_a_dead_client(string address)
    {
        int listener = TcpSocket.Listen(new IPEndPoint(IPAddress.Parse(address), 0), isDual: false, backlog: 1, out IPEndPoint bound);
        using Socket client = TestClient.Connect(bound);
        int fd = TcpSocket.Accept(listener, out IPEndPoint? remote);
        TcpSocket.Close(listener);
        using Socket accepted = Backend.IsPortable
            ? PortableSockets.Of(fd).Socket
            : new Socket(new SafeSocketHandle(fd, ownsHandle: true));
        Assert.True(accepted.NoDelay);
        Assert.NotEqual(0, accepted.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.Equal(client.LocalEndPoint, remote);
    }

    [Fact]
    public void A_socket_that_reached_itself_is_recognized()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Connect(socket.LocalEndPoint!);
        Assert.True(IsSelfConnected(socket));
    }

    [Fact]
    public void Two_ends_of_a_connection_are_not_taken_for_one()
    {
        int listener = TcpSocket.Listen(new IPEndPoint(IPAddress.Loopback, 0), isDual: false, backlog: 1, out IPEndPoint bound);
        Socket client = TestClient.Connect(bound);
        TcpSocket.Close(listener);
        Assert.False(IsSelfConnected(client));
    }

    [Fact]
    public async Task A_listener_that_is_about_to_close_queues_no_new_client_except_on_the_portable_back_end()
    {
        int listener = TcpSocket.Listen(new IPEndPoint(IPAddress.Loopback, 0), isDual: false, backlog: 1, out IPEndPoint bound);
        TcpSocket.ConnectNoMore(listener);
        using Socket client = TestClient.Create(bound);
        TimeSpan timeout = Backend.IsPortable ? Eventually.Patience : TimeSpan.FromMilliseconds(100);
        Exception? failure = await Record.ExceptionAsync(() => client.ConnectAsync(bound).WaitAsync(timeout));
        Assert.Equal(Backend.IsPortable ? null : typeof(TimeoutException), failure?.GetType());
        TcpSocket.Close(listener);
    }

    private static bool IsSelfConnected(Socket socket)
    {
        int fd = TcpSocket.TakeOver(socket);
        bool isSelfConnected = TcpSocket.IsSelfConnected(fd);
        TcpSocket.Close(fd);
        return isSelfConnected;
    }
}
