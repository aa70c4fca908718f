using System.Buffers;
using System.Net.Sockets;
using Holdfast.Net.Listening;
using Holdfast.Net.Loop;
using Holdfast.Net.Tests.Support;

namespace Holdfast.Net.Tests.Loop;

public sealed class MovingTests
{
    [Fact]
    public async Task A_connection_that_moves_all_the_time_loses_nothing_that_was_unconsumed_or_unsent()
    {
        const int piece = 8 * 1024;
        using TestLoop one = new(), other = new();
        int strayed = 0;
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                strayed += connection.Loop.IsLoopThread ? 0 : 1;
                connection.OutputHighWater = long.MaxValue;
                connection.Output.Write(data[..Math.Min(piece, data.Length)]);
                connection.MoveTo(connection.Loop == one.Loop ? other.Loop : one.Loop);
                return Math.Min(piece, data.Length);
            },
        };
        using PortListener listener = one.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        byte[] sent = [(byte)'*', .. Enumerable.Range(0, 8 << 20).Select(i => (byte)(i % 251))];

        // More than the sockets hold comes back before any of it is read.
        await client.SendAsync(sent);
        client.Shutdown(SocketShutdown.Send);
        Assert.True(sent.AsSpan().SequenceEqual(client.ReceiveToEnd()));
        Assert.True(handler.DataCalls >= sent.Length / piece);
        Assert.Equal(0, strayed);
    }

    [Fact]
    public void Work_for_a_connection_runs_on_the_loop_that_it_is_on_by_then()
    {
        const int posts = 2_000;
        using TestLoop one = new(), other = new();
        var handler = new TestHandler();
        using PortListener listener = one.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);
        client.ReceiveExactly(1);
        LoopConnection connection = handler.Connection!;
        HashSet<EventLoop> seen = [];
        int ran = 0;
        for (int i = 0; i < posts; i++)
        {
            connection.Post(new LoopWork(() =>
            {
                seen.Add(connection.Loop);
                connection.Output.Write(connection.Loop.IsLoopThread ? "+"u8 : "-"u8);
                connection.MoveTo(connection.Loop == one.Loop ? other.Loop : one.Loop);
                ran++;
            }));
            if (i % 100 == 99)
            {
                Assert.Equal(Enumerable.Repeat((byte)'+', 100), client.ReceiveExactly(100));
            }
        }

        Eventually.True(() => Volatile.Read(ref ran) == posts, "all work has run");
        Assert.Equal(2, seen.Count);
    }

    [Fact]
    public void A_connection_that_closes_before_it_has_moved_ends_where_it_was()
    {
        using TestLoop one = new(), other = new();
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                connection.MoveTo(other.Loop);
                connection.Output.Write(data);
                connection.Close();
                return data.Length;
            },
        };
        using PortListener listener = one.Listen(handler);
        using (Socket client = TestClient.Connect(listener))
        {
            client.Send("*last"u8);
            Assert.Equal("*last"u8, client.ReceiveToEnd());
        }

        Eventually.True(() => !handler.Closed.IsEmpty, "it closes");
        Assert.Same(one.Loop, handler.Connection!.Loop);
    }
}
