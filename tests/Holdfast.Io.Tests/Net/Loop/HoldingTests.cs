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
}
