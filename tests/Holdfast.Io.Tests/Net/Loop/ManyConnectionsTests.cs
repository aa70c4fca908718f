using System.Net.Sockets;
using Holdfast.Net.Listening;
using Holdfast.Net.Tests.Support;

namespace Holdfast.Net.Tests.Loop;

public sealed class ManyConnectionsTests
{
    [Fact]
    public void A_thousand_quiet_connections_are_served_and_closed_while_another_keeps_the_loop_busy()
    {
        using var test = new TestLoop();
        using PortListener listener = test.Listen(_ => new TestHandler());
        using Socket busy = TestClient.Connect(listener);
        Socket[] quiet = [.. Enumerable.Range(0, 1_000).Select(_ => TestClient.Connect(listener))];
        Array.ForEach(quiet, Echo);

        foreach (Socket client in quiet)
        {
            client.Send("*"u8);
            do
            {
                Echo(busy);
            }
            while (client.Available == 0);

            Assert.Equal("*"u8, client.ReceiveExactly(1));
        }

        Array.ForEach(quiet, client => client.Dispose());
        Eventually.True(() => listener.Connections == 1, "the quiet connections close");
    }

    private static void Echo(Socket client)
    {
        client.Send("*"u8);
        Assert.Equal("*"u8, client.ReceiveExactly(1));
    }
}
