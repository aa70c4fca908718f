using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Holdfast.Net.Listening;
using Holdfast.Net.Loop;
using Holdfast.Net.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Net.Tests.Loop;

public sealed class ClosingTests
{
    [Fact]
    public void A_last_reply_arrives_although_the_client_has_sent_more_than_was_read()
    {
        byte[] reply = EchoTests.RandomMessage(3 * 1024 * 1024);
        using var test = new TestLoop();
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                connection.Output.Write(reply);
                connection.Close();
                return 1;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        byte[] request = new byte[200_000];
        request[0] = (byte)'*';
        client.Send(request);
        Assert.Equal(reply, client.ReceiveToEnd());
        client.Dispose();
        Eventually.True(() => !handler.Closed.IsEmpty, "the handler hears of the end");
        Assert.Equal([CloseReason.Requested], handler.Closed);
        Assert.Equal(1, handler.DataCalls);
    }

    [Fact]
    public void A_last_reply_arrives_although_the_client_sends_everything_before_it_reads()
    {
        // More than the kernel buffers in either direction.
        byte[] large = new byte[32 * 1024 * 1024];
        large[0] = (byte)'*';
        using var test = new TestLoop();
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                connection.Output.Write(large);
                connection.Close();
                return 1;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send(large);
        client.Shutdown(SocketShutdown.Send);
        Assert.Equal(large.Length, client.ReceiveToEnd().Length);
    }

    [Fact]
    public void Held_output_arrives_together_with_the_close()
    {
        using var test = new TestLoop();
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                connection.IsOutputHeld = true;
                connection.Output.Write("last"u8);
                return data.Length;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);
        Eventually.True(() => handler.DataCalls == 1, "the handler has replied");
        test.OnLoop(() => { });
        test.OnLoop(() =>
        {
            Assert.Equal(4, handler.Connection!.PendingOutput);
            handler.Connection.Close();
        });
        Assert.Equal("last"u8, client.ReceiveExactly(4));
        Assert.True(client.Poll(0, SelectMode.SelectRead));
        Assert.Empty(client.ReceiveToEnd());
    }

    [Fact]
    public void A_client_that_ends_its_side_still_gets_a_late_reply()
    {
        using var test = new TestLoop();
        using var ended = new ManualResetEventSlim();
        var handler = new TestHandler { Data = (_, data) => data.Length, EndOfInput = _ => ended.Set() };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*get"u8);
        client.Shutdown(SocketShutdown.Send);
        Eventually.Set(ended, "the handler hears that no more comes");
        test.OnLoop(() =>
        {
            handler.Connection!.Output.Write("late"u8);
            handler.Connection!.Close();
        });
        Assert.Equal("late"u8, client.ReceiveToEnd());
        Eventually.True(() => handler.Closed.SequenceEqual([CloseReason.Requested]), "the handler hears of the end");
    }

    [Fact]
    public void A_reset_is_told_as_such()
    {
        using var test = new TestLoop();
        var handler = new TestHandler();
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);
        client.ReceiveExactly(1);
        client.LingerState = new LingerOption(true, 0);
        client.Dispose();
        Eventually.True(() => !handler.Closed.IsEmpty, "the handler hears of the reset");
        Assert.Equal([CloseReason.Reset], handler.Closed);
        Assert.NotEqual(0, handler.Connection!.LastErrno);
    }

    [Fact]
    public void A_handler_can_finish_the_input_that_arrived_before_a_reset()
    {
        using var test = new TestLoop();
        List<byte> received = [];
        var handler = new TestHandler
        {
            FinishesInputAfterReset = true,
            Data = (connection, data) =>
            {
                received.Add(data[0]);
                connection.Output.Write(data[..1]);
                connection.Pause();
                return 1;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*a"u8);
        client.ReceiveExactly(1);
        client.Send("bc"u8);
        client.LingerState = new LingerOption(true, 0);
        client.Dispose();
        Eventually.True(() => handler.DrainedCalls > 0, "the reset drops the output");
        Assert.Empty(handler.Closed);

        Eventually.True(
            () =>
            {
                test.OnLoop(handler.Connection!.Resume);
                return !handler.Closed.IsEmpty;
            },
            "the connection closes after its input");

        Assert.Equal("*abc"u8, received.ToArray());
        Assert.Equal([CloseReason.Reset], handler.Closed);
    }

    [Fact]
    public void A_reset_of_a_paused_connection_is_noticed()
    {
        using var test = new TestLoop();
        var handler = new TestHandler { Open = connection => connection.Pause() };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);
        Eventually.True(() => handler.Connection is not null, "the connection is open");
        client.LingerState = new LingerOption(true, 0);
        client.Dispose();
        Eventually.True(() => !handler.Closed.IsEmpty, "the handler hears of the reset");
        Assert.Equal(0, handler.DataCalls);
    }

    [Fact]
    public void A_handler_that_throws_loses_its_own_connection_only()
    {
        using var test = new TestLoop();
        using PortListener listener = test.Listen(_ => new TestHandler
        {
            Data = (connection, data) => data.Contains((byte)'!')
                ? throw new FormatException("as asked")
                : EchoTests.EchoLines(connection, data),
        });
        using Socket broken = TestClient.Connect(listener);
        using Socket other = TestClient.Connect(listener);
        other.Send("*1\n"u8);
        other.ReceiveExactly(3);
        broken.Send("*!"u8);
        broken.ExpectEnd();
        other.Send("*2\n"u8);
        Assert.Equal("*2\n"u8, other.ReceiveExactly(3));
        Assert.IsType<FormatException>(Assert.Single(test.Observer.HandlerFailures));
    }

    [Fact]
    public void A_broken_invariant_stops_the_loop_and_closes_what_it_held()
    {
        using var test = new TestLoop { ExpectsFatal = true };
        var handler = new TestHandler { Data = (_, _) => throw Invariant.Unreachable("as asked") };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);
        client.ExpectEnd();
        Eventually.True(() => !test.Observer.Fatal.IsEmpty, "the host hears of it");
        Assert.IsType<InvariantViolationException>(Assert.Single(test.Observer.Fatal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_invariant_of_a_client_handler_closes_only_its_connection(bool inPostedWork)
    {
        using var test = new TestLoop();
        int Break(LoopConnection connection, ReadOnlySpan<byte> data)
        {
            Invariant.Require(inPostedWork, "as asked");
            connection.Post(new LoopWork(() => Invariant.Unreachable("as asked")));
            return data.Length;
        }

        using PortListener listener = test.Listen(new TestHandler { InvariantsAreFatal = false, Data = Break });
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);
        client.ExpectEnd();
        Assert.IsType<InvariantViolationException>(Assert.Single(test.Observer.HandlerFailures));
    }

    [Fact]
    public void A_failure_of_the_engine_stops_the_loop_from_a_client_handler_too()
    {
        using var test = new TestLoop { ExpectsFatal = true };
        var failure = new EngineFailedException(new InvariantViolationException("as asked"));
        using PortListener listener = test.Listen(new TestHandler { InvariantsAreFatal = false, Data = (_, _) => throw failure });
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);
        Eventually.True(() => test.Observer.Fatal.Contains(failure), "the host hears of it");
    }

    [Fact]
    public void A_failure_that_a_handler_swallowed_stops_the_loop_before_its_output_is_sent()
    {
        using var test = new TestLoop { ExpectsFatal = true };
        var failure = new EngineFailedException(new FormatException());
        using PortListener listener = test.Listen(new TestHandler
        {
            Data = (connection, data) =>
            {
                connection.Output.Write(data);
                connection.Loop.Fail(failure);
                return data.Length;
            },
        });
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);
        client.ExpectEnd();
        Assert.Contains(failure, test.Observer.Fatal);
    }

    [Fact]
    public void A_closed_connection_is_not_kept_until_its_timeout()
    {
        WeakReference? closed = null;
        using var test = new TestLoop(closeMicros: 3_600_000_000);
        using PortListener listener = test.Listen(_ => new TestHandler
        {
            Data = (connection, data) =>
            {
                closed = new WeakReference(connection);
                connection.Close();
                return data.Length;
            },
        });
        using (Socket client = TestClient.Connect(listener))
        {
            client.Send("*"u8);
            client.ExpectEnd();
        }

        Eventually.True(
            () =>
            {
                GC.Collect();
                return !closed!.IsAlive;
            },
            "the connection is collected");
    }

    [Fact]
    public void Canceled_timers_do_not_accumulate()
    {
        var timers = new TimerQueue();
        int runs = 0;
        timers.AddCancelable(2, new ActionWork(() => runs++));
        for (int i = 0; i < 10_000; i++)
        {
            timers.AddCancelable(1, new ActionWork(() => runs++)).Cancel();
        }

        Assert.InRange(timers.Count, 1, 300);
        timers.RunDue(2);
        Assert.Equal((1, 0), (runs, timers.Count));
    }

    [Fact]
    public void A_loop_that_stops_tells_its_handlers_and_closes_its_connections()
    {
        var handler = new TestHandler();
        using var test = new TestLoop();
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);
        client.ReceiveExactly(1);
        test.Loop.Dispose();
        client.ExpectEnd();
        Assert.Equal([CloseReason.LoopStopped], handler.Closed);
        test.Loop.Post(new ActionWork(() => throw Invariant.Unreachable("a stopped loop runs nothing")));
    }

    [Fact]
    public void Output_of_a_closed_connection_is_dropped()
    {
        using var test = new TestLoop();
        var handler = new TestHandler();
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);
        client.ReceiveExactly(1);
        test.OnLoop(() =>
        {
            handler.Connection!.Abort();
            handler.Connection.Output.Write(new byte[100_000]);
            Assert.Equal(0, handler.Connection.PendingOutput);
        });
        client.ExpectEnd();
    }

    [Fact]
    public void An_attempt_to_connect_that_nobody_answers_is_told_with_its_error()
    {
        using var test = new TestLoop();
        var handler = new TestHandler();
        using PortListener listener = test.Listen(handler);
        IPEndPoint nobody = listener.EndPoints[0];
        listener.Dispose();
        test.OnLoop(() => test.Loop.Connect(nobody, handler));
        Eventually.True(() => handler.Closed.SequenceEqual([CloseReason.ConnectFailed]), "the attempt fails");
        Assert.Null(handler.Connection);
    }

    [Fact]
    public void Two_loops_talk_over_a_socket_that_was_attached()
    {
        using var test = new TestLoop();
        using PortListener listener = test.Listen(_ => new TestHandler());
        byte[] got = [];
        var handler = new TestHandler
        {
            Open = connection => connection.Output.Write("*hello"u8),
            Data = (_, data) =>
            {
                Volatile.Write(ref got, data.ToArray());
                return 0;
            },
        };
        Socket socket = TestClient.Connect(listener);
        test.OnLoop(() => test.Loop.Attach(socket, handler));
        Eventually.True(() => Volatile.Read(ref got).AsSpan().SequenceEqual("*hello"u8), "the echo comes back");
    }
}
