using System.Buffers;
using System.Collections.Concurrent;
using System.Net.Sockets;
using Holdfast.Net.Listening;
using Holdfast.Net.Loop;
using Holdfast.Net.Tests.Support;

namespace Holdfast.Net.Tests.Loop;

public sealed class HoldingTests
{
    [Theory]
    [InlineData(true, 100, 100)]
    [InlineData(false, 100, 0)]
    [InlineData(true, 16 * 1024, 0)]
    public void A_little_output_waits_if_more_is_expected_and_is_sent_even_if_none_comes(bool expectsMore, int bytes, long expectedHeld)
    {
        using var test = new TestLoop();
        using var heldAfterFlush = new BlockingCollection<long>();
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                connection.Output.Write(new byte[bytes]);
                connection.ExpectsMoreOutput = expectsMore;
                connection.Loop.PostAfterOutput(new LoopWork(() => heldAfterFlush.Add(connection.PendingOutput)));
                return data.Length;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        for (int request = 0; request < 3; request++)
        {
            client.Send("*"u8);
            Assert.Equal(bytes, client.ReceiveExactly(bytes).Length);
            Assert.Equal(expectedHeld, heldAfterFlush.Take());
        }
    }

    [Theory]
    [InlineData(100, 100)]
    [InlineData(99, 0)]
    public void After_many_sends_a_message_waits_unless_a_reply_follows_it(int messageBytes, long expectedHeld)
    {
        using var test = new TestLoop();
        using var heldAfterFlush = new BlockingCollection<long>();
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                // The extra time keeps the wait from ending before this iteration's flush, even on a busy machine.
                connection.Loop.MessagePace.CountSend();
                connection.Loop.MessagePace.EndIteration(connection.Loop.NowMicros + 1_000_000);
                connection.Output.Write(new byte[100]);
                connection.CountMessage(messageBytes);
                connection.Loop.PostAfterOutput(new LoopWork(() => heldAfterFlush.Add(connection.PendingOutput)));
                return data.Length;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);

        client.Send("*"u8);

        Assert.Equal(100, client.ReceiveExactly(100).Length);
        Assert.Equal(expectedHeld, heldAfterFlush.Take());
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 5_100)]
    [InlineData(5, 5_500)]
    [InlineData(10_000, 6_000)]
    public void The_wait_of_messages_grows_with_the_number_of_sends_up_to_a_millisecond(int sends, long expectedMicros)
    {
        var pace = new MessagePace();
        for (int i = 0; i < sends; i++)
        {
            pace.CountSend();
        }

        pace.EndIteration(nowMicros: 5_000);
        pace.EndIteration(nowMicros: 9_000);

        Assert.Equal(expectedMicros, pace.NextMicros);
    }
}
