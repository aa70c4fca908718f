using System.Buffers;
using System.Net.Sockets;
using Holdfast.Buffers;
using Holdfast.Net.Listening;
using Holdfast.Net.Loop;
using Holdfast.Net.Tests.Support;

namespace Holdfast.Net.Tests.Loop;

/// <summary>Connections in a budget of 8 MiB: 1 MiB for requests and 2 MiB for replies.</summary>
public sealed class BudgetTests : IDisposable
{
    private const int RequestBytes = 600_000;

    private readonly BufferBudget _budget = new(8 << 20);
    private readonly TestLoop _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public async Task Large_requests_wait_for_memory_and_all_complete()
    {
        long peak = 0;
        using PortListener listener = _test.Listen(Requests(() => peak = Math.Max(peak, _budget.Requests.UsedBytes)));
        using (var full = new Reservation(_budget.Requests))
        {
            full.Claim(2 << 20, null);
            Task[] clients = [.. Enumerable.Range(0, 12).Select(_ => Task.Factory.StartNew(
                () => Complete(listener), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))];
            Eventually.True(() => _budget.Requests.Waits == clients.Length, "all clients wait");
            full.Dispose();
            await Task.WhenAll(clients);
        }

        Assert.InRange(peak, RequestBytes, _budget.Requests.LimitBytes + RequestBytes);
        Eventually.True(() => _budget.Requests.UsedBytes == 0, "nothing stays reserved");
    }

    [Fact]
    public void A_client_that_stops_in_the_middle_of_a_request_is_closed_when_others_wait()
    {
        TestHandler handler = Requests(() => { });
        using PortListener listener = _test.Listen(handler);
        using Socket first = TestClient.Connect(listener), second = TestClient.Connect(listener);
        first.Send("*"u8);
        second.Send("*"u8);
        Eventually.True(() => _budget.Requests.UsedBytes == 2 * RequestBytes, "both have reserved their requests");
        using var other = new Reservation(_budget.Requests);
        Claim waiting = other.Claim(RequestBytes, null);

        Eventually.True(() => Sweep() && waiting.IsGranted, "the stalled clients are closed");
        Eventually.True(() => handler.Closed.Contains(CloseReason.StalledInput), "the handler learns why");
    }

    [Theory]
    [InlineData(6 << 20, false)]
    [InlineData(32 << 20, true)]
    public void A_client_that_does_not_read_is_closed_when_others_wait_or_at_the_hard_limit(int replyBytes, bool isClosedImmediately)
    {
        var handler = new TestHandler
        {
            Open = connection => connection.UseBudget(_budget),
            Data = (connection, data) =>
            {
                connection.Output.Write(new byte[replyBytes]);
                return data.Length;
            },
        };
        using PortListener listener = _test.Listen(handler);
        using Socket client = TestClient.Create(listener.EndPoints[0]);
        client.ReceiveBufferSize = 4096;
        client.Connect(listener.EndPoints[0]);
        client.Send("*"u8);
        Eventually.True(() => handler.DataCalls > 0, "the reply is written");
        if (!isClosedImmediately)
        {
            using Reservation overdrawn = new(_budget.Replies), waiting = new(_budget.Replies);
            _test.OnLoop(() => Assert.Empty(handler.Closed));
            overdrawn.Claim(4 << 20, null);
            waiting.Claim(1, null);
            Eventually.True(() => Sweep() && !handler.Closed.IsEmpty, "the client is evicted");
        }

        Eventually.True(() => handler.Closed.Contains(CloseReason.OutputLimit), "the client is closed");
        Eventually.True(() => _budget.Replies.UsedBytes == 0, "its memory is free");
    }

    [Fact]
    public void A_client_that_reads_slowly_from_a_full_socket_is_not_closed()
    {
        const int StepBytes = 200_000;
        var handler = new TestHandler
        {
            Open = connection => connection.UseBudget(_budget),
            Data = (connection, data) =>
            {
                connection.Output.Write(new byte[6 << 20]);
                return data.Length;
            },
        };
        using PortListener listener = _test.Listen(handler);
        using Socket client = TestClient.Create(listener.EndPoints[0]);
        client.ReceiveBufferSize = 32 << 10;
        client.Connect(listener.EndPoints[0]);
        client.Send("*"u8);
        Eventually.True(() => handler.DataCalls > 0, "the reply is written");
        using Reservation overdrawn = new(_budget.Replies), waiting = new(_budget.Replies);
        _test.OnLoop(() => overdrawn.Claim(4 << 20, null));
        waiting.Claim(1, null);

        // The kernel takes nothing more from the node until the client has read over a megabyte.
        for (int i = 0; i < 10; i++)
        {
            client.ReceiveExactly(StepBytes);
            Sweep();
        }

        _test.OnLoop(() => Assert.Empty(handler.Closed));
    }

    private static void Complete(PortListener listener)
    {
        using Socket client = TestClient.Connect(listener);
        client.Send([(byte)'*', .. new byte[RequestBytes - 1]]);
        Assert.Equal("+"u8.ToArray(), client.ReceiveExactly(1));
    }

    private bool Sweep()
    {
        _test.OnLoop(_budget.Sweep);
        return true;
    }

    private TestHandler Requests(Action onRequest) => new()
    {
        Open = connection => connection.UseBudget(_budget),
        Data = (connection, data) =>
        {
            if (data.Length < RequestBytes)
            {
                connection.Await(RequestBytes);
                return 0;
            }

            onRequest();
            connection.Output.Write("+"u8);
            return RequestBytes;
        },
    };
}
