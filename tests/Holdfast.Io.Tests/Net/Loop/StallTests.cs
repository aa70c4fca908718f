using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Holdfast.Net.Listening;
using Holdfast.Net.Tests.Support;

namespace Holdfast.Net.Tests.Loop;

public sealed class StallTests
{
    private const long StallMicros = 1_000_000;
    private const string PeerGreeting = "HFP1P\x01\x01";

    private readonly ConcurrentQueue<string> _received = new();

    [Fact]
    public void A_stall_drops_the_unread_input_of_closed_clients_only()
    {
        using var test = new TestLoop(stallMicros: StallMicros);
        using PortListener listener = test.Listen(Recorder());
        using Socket closed = TestClient.Connect(listener);
        using Socket open = TestClient.Connect(listener);
        using Socket peer = TestClient.Connect(listener);
        using Socket silent = TestClient.Connect(listener);
        closed.Send("*first"u8);
        open.Send("*first"u8);
        peer.Send(Encoding.Latin1.GetBytes(PeerGreeting));
        Eventually.True(() => _received.Count == 3 && listener.Connections == 4, "all are connected");
        _received.Clear();

        test.OnLoop(() =>
        {
            open.Send("*open"u8);
            SendAndClose(closed, "*closed");
            SendAndClose(silent, "*silent");
            SendAndClose(peer, "peer");
            using Socket newClient = TestClient.Connect(listener);
            using Socket newPeer = TestClient.Connect(listener);
            SendAndClose(newClient, "*backlog");
            SendAndClose(newPeer, PeerGreeting);
            OutlastStall();
        });

        Eventually.True(() => _received.Count >= 3 && listener.Connections == 1, "only the open client is left");
        Assert.Equal(["*open", PeerGreeting, "peer"], _received.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_long_sleep_is_not_a_stall()
    {
        using var test = new TestLoop(stallMicros: StallMicros);
        using PortListener listener = test.Listen(Recorder());
        using Socket client = TestClient.Connect(listener);
        Eventually.True(() => listener.Connections == 1, "the client is accepted");
        OutlastStall();

        // TCP_CORK makes the input and the close arrive together.
        client.SetRawSocketOption(6, 3, BitConverter.GetBytes(1));
        SendAndClose(client, "*late");
        Eventually.True(() => listener.Connections == 0, "the client is gone");
        Assert.Equal(["*late"], _received);
    }

    private static void SendAndClose(Socket socket, string text)
    {
        socket.Send(Encoding.Latin1.GetBytes(text));
        socket.Shutdown(SocketShutdown.Send);
    }

    private static void OutlastStall()
    {
        long began = Stopwatch.GetTimestamp();
        Eventually.True(() => Stopwatch.GetElapsedTime(began).TotalMicroseconds > 1.2 * StallMicros, "the time passes");
    }

    private TestHandler Recorder() => new()
    {
        Data = (_, data) =>
        {
            _received.Enqueue(Encoding.Latin1.GetString(data));
            return data.Length;
        },
    };
}
