using System.Net.Sockets;
using Holdfast.Net.Listening;
using Holdfast.Net.Loop;
using Holdfast.Net.Tests.Support;

namespace Holdfast.Net.Tests.Loop;

public sealed class LargeReadsTests
{
    private const int Clients = 40;
    private const int RequestBytes = 80_000;

    [Fact]
    public void One_iteration_reads_only_a_few_large_requests_and_all_get_their_turn()
    {
        using var test = new TestLoop(largeReadBytes: RequestBytes / 4);
        var iterations = new IterationCounter();
        test.OnLoop(() => test.Loop.SetTask(iterations));
        List<int> receivedIn = [];
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                if (data.Length < RequestBytes)
                {
                    connection.Await(RequestBytes);
                    return 0;
                }

                receivedIn.Add(iterations.Count);
                connection.Output.GetSpan(1)[0] = data[^1];
                connection.Output.Advance(1);
                return data.Length;
            },
        };
        using PortListener listener = test.Listen(handler);
        Socket[] clients = [.. Enumerable.Range(0, Clients).Select(_ => TestClient.Connect(listener))];
        foreach (Socket client in clients)
        {
            client.SendBufferSize = 2 * RequestBytes;
            client.Send("*"u8);
        }

        Eventually.True(() => handler.DataCalls == Clients, "all requests have started");

        test.OnLoop(() =>
        {
            for (byte i = 0; i < Clients; i++)
            {
                clients[i].Send([.. new byte[RequestBytes - 2], i]);
            }
        });

        for (byte i = 0; i < Clients; i++)
        {
            Assert.Equal([i], clients[i].ReceiveExactly(1));
            clients[i].Dispose();
        }

        Assert.InRange(receivedIn.CountBy(static iteration => iteration).Max(static count => count.Value), 1, 4);
    }

    private sealed class IterationCounter : ILoopTask
    {
        public int Count { get; private set; }

        public bool MayPoll => false;

        public void Begin(long nowMicros)
        {
        }

        public void Run(long nowMicros) => Count++;

        public long End() => long.MaxValue;
    }
}
