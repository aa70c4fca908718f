using System.Buffers;
using System.Net.Sockets;
using Holdfast.Net.Listening;
using Holdfast.Net.Loop;
using Holdfast.Net.Tests.Support;

namespace Holdfast.Net.Tests.Loop;

public sealed class BackPressureTests
{
    private const int ReplyBytes = 64 * 1024;

    [Fact]
    public void A_handler_that_paused_for_a_long_reply_is_told_that_it_left_though_the_kernel_took_it_at_once()
    {
        const int longBytes = OutputChunk.StandardBytes + 1;
        using var test = new TestLoop();
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                connection.Output.Write(new byte[longBytes]);
                connection.Pause();
                return data.Length;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);

        Assert.Equal(longBytes, client.ReceiveExactly(longBytes).Length);
        Eventually.True(() => handler.DrainedCalls > 0, "the handler learns that its output has drained");
    }

    [Fact]
    public void Long_payloads_keep_their_place_whether_the_kernel_takes_all_of_them_or_a_part_or_none()
    {
        byte[] payload = [.. Enumerable.Range(0, 1 << 20).Select(i => (byte)(i % 251))];
        const int payloads = 32;
        using var test = new TestLoop();
        (long Written, long Pending) counted = default;
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                for (int i = 0; i < payloads; i++)
                {
                    connection.Output.Write([(byte)i]);
                    connection.Output.WriteLong(payload);
                }

                counted = (connection.WrittenOutput, connection.PendingOutput);
                return data.Length;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);
        Eventually.True(() => handler.DataCalls > 0, "the request has come");
        test.OnLoop(() => { });
        Assert.Equal(payloads * (1L + payload.Length), counted.Written);
        Assert.InRange(counted.Pending, 1, counted.Written - payloads);
        for (int i = 0; i < payloads; i++)
        {
            Assert.Equal([(byte)i], client.ReceiveExactly(1));
            Assert.True(payload.AsSpan().SequenceEqual(client.ReceiveExactly(payload.Length)));
        }
    }

    [Fact]
    public void Deferred_output_keeps_its_place_and_counts_in_full_until_its_last_part_is_sent()
    {
        const int Parts = 64;
        const int PartBytes = 1 << 20;
        using var test = new TestLoop();
        LoopConnection? served = null;
        int fetched = 0;
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                served = connection;
                connection.Output.Write("<"u8);
                connection.Output.WriteLater(Produce(), Parts * PartBytes);
                connection.Output.WriteLater(["="u8.ToArray()], heldBytes: 1);
                connection.Output.Write(">"u8);
                return data.Length;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);

        Assert.Equal("<"u8.ToArray(), client.ReceiveExactly(1));
        for (int i = 0; i < Parts; i++)
        {
            Assert.False(client.ReceiveExactly(PartBytes).AsSpan().ContainsAnyExcept((byte)i));
            if (i == 0)
            {
                (int Fetched, long Pending) early = default;
                test.OnLoop(() => { early = (fetched, served!.PendingOutput); });
                Assert.InRange(early.Fetched, 1, Parts - 1);
                Assert.Equal((Parts * PartBytes) + 2, early.Pending);
            }
        }

        Assert.Equal("=>"u8.ToArray(), client.ReceiveExactly(2));
        Eventually.True(() => handler.DrainedCalls > 0, "the handler learns that its output has drained");

        IEnumerable<ReadOnlyMemory<byte>> Produce()
        {
            byte[] part = new byte[PartBytes];
            while (fetched < Parts)
            {
                part.AsSpan().Fill((byte)fetched++);
                yield return part;
            }
        }
    }

    [Fact]
    public void A_client_that_does_not_read_its_replies_is_not_read_from()
    {
        const int requests = 1000;
        using var test = new TestLoop();
        long highest = 0;
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                int consumed = 0;
                while (consumed < data.Length && !connection.IsOutputHigh)
                {
                    connection.Output.Write(new byte[ReplyBytes]);
                    consumed++;
                }

                highest = Math.Max(highest, connection.PendingOutput);
                return consumed;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        byte[] all = new byte[requests];
        all.AsSpan().Fill((byte)'*');
        client.Send(all);
        Eventually.True(() => handler.Connection is { IsPaused: true }, "high output pauses the input");
        Assert.Equal(requests * ReplyBytes, client.ReceiveExactly(requests * ReplyBytes).Length);
        Eventually.True(() => handler.DrainedCalls > 0, "the handler learns that its output has drained");
        Assert.True(highest <= (1024 * 1024) + ReplyBytes, $"{highest} bytes waited");
    }

    [Fact]
    public void More_output_than_allowed_closes_the_connection()
    {
        using var test = new TestLoop();
        var handler = new TestHandler
        {
            Open = connection => connection.OutputLimit = 1024 * 1024,
            Data = (connection, data) =>
            {
                connection.Output.Write(new byte[64 * 1024 * 1024]);
                return data.Length;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8);
        Eventually.True(() => !handler.Closed.IsEmpty, "the connection is closed");
        Assert.Equal([CloseReason.OutputLimit], handler.Closed);
    }

    [Fact]
    public void More_unconsumed_input_than_allowed_closes_the_connection()
    {
        using var test = new TestLoop();
        var handler = new TestHandler { InputLimit = 100_000, Data = (_, _) => 0 };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*"u8.ToArray().Concat(new byte[99_998]).ToArray());
        Eventually.True(() => handler.DataCalls > 0, "the handler sees the input");
        Assert.Empty(handler.Closed);
        client.Send("x"u8);
        Eventually.True(() => !handler.Closed.IsEmpty, "the connection is closed");
        Assert.Equal([CloseReason.InputLimit], handler.Closed);
    }

    [Fact]
    public async Task Input_does_not_pile_up_while_a_handler_finds_out_bit_by_bit_how_long_a_message_is()
    {
        const int message = 80_000;
        const int messages = 500;
        using var test = new TestLoop();
        int taken = 0;
        var handler = new TestHandler
        {
            InputLimit = 1 << 20,
            Data = (connection, data) =>
            {
                if (data.Length < message)
                {
                    connection.Await(data.Length + 70);
                    return 0;
                }

                if (++taken == messages)
                {
                    connection.Output.Write("."u8);
                }

                return message;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        byte[] all = new byte[message * messages];
        all[0] = (byte)'*';
        Task sending = Task.Run(() => client.Send(all));
        Assert.Equal("."u8, client.ReceiveExactly(1));
        await sending.WaitAsync(Eventually.Patience);
        Assert.Empty(handler.Closed);
    }

    [Fact]
    public async Task Input_does_not_pile_up_while_a_handler_pauses_within_each_portion()
    {
        const int total = 10_000_000;
        using var test = new TestLoop();
        int taken = 0;
        int buffered = 0;
        bool hasProbed = false;
        var handler = new TestHandler
        {
            InputLimit = total,
            Data = (connection, data) =>
            {
                buffered = Math.Max(buffered, data.Length);
                if (taken > total / 10 && !hasProbed)
                {
                    // A handler that consumes nothing is given all that is buffered.
                    hasProbed = true;
                    return 0;
                }

                int consumed = Math.Min(data.Length, 10_000);
                taken += consumed;
                if (taken == total)
                {
                    connection.Output.Write("."u8);
                }

                // As a session does whose pipeline is full: its replies then make the connection listen again before the redelivery.
                connection.Pause();
                connection.Resume();
                connection.ReadAheadBytes ^= 1;
                return consumed;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        byte[] all = new byte[total];
        all[0] = (byte)'*';
        Task sending = Task.Run(() => client.Send(all));
        Assert.Equal("."u8, client.ReceiveExactly(1));
        await sending.WaitAsync(Eventually.Patience);
        Assert.InRange(buffered, 1, 256 * 1024);
    }

    [Fact]
    public void A_paused_connection_delivers_nothing_and_a_resumed_one_delivers_what_was_left()
    {
        using var test = new TestLoop();
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                connection.Output.Write(data[..1]);
                connection.Pause();
                return 1;
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        client.Send("*abc"u8);
        for (int i = 0; i < 4; i++)
        {
            Assert.Equal("*abc"u8.Slice(i, 1), client.ReceiveExactly(1));
            Assert.Equal(i + 1, handler.DataCalls);
            Assert.Equal(0, client.Available);
            test.OnLoop(() => handler.Connection!.Resume());
        }
    }

    [Fact]
    public void What_a_paused_connection_may_read_ahead_is_taken_and_delivered_later()
    {
        const int sent = 40 * 1024 * 1024;
        using var test = new TestLoop();
        long delivered = 0;
        var handler = new TestHandler
        {
            InputLimit = 100 * 1024 * 1024,
            Open = connection => connection.ReadAheadBytes = sent,
            Data = (connection, data) =>
            {
                if (delivered == 0)
                {
                    connection.Pause();
                }

                delivered += data.Length;
                return data.Length;
            },
            EndOfInput = connection =>
            {
                connection.Output.Write("."u8);
                connection.Close();
            },
        };
        using PortListener listener = test.Listen(handler);
        using Socket client = TestClient.Connect(listener);
        byte[] all = new byte[sent];
        all[0] = (byte)'*';
        client.Send(all);
        client.Shutdown(SocketShutdown.Send);
        Assert.Equal(1, handler.DataCalls);
        test.OnLoop(() => handler.Connection!.Resume());
        Assert.Equal("."u8, client.ReceiveToEnd());
        Assert.Equal(sent, delivered);
    }

    [Fact]
    public async Task A_busy_connection_does_not_starve_another()
    {
        using var test = new TestLoop();
        using PortListener listener = test.Listen(_ => new TestHandler { Data = (connection, data) => Swallow(connection, data) });
        using Socket busy = TestClient.Connect(listener);
        using Socket other = TestClient.Connect(listener);
        using var stop = new CancellationTokenSource();
        Task flood = Task.Run(() =>
        {
            byte[] block = new byte[1024 * 1024];
            block.AsSpan().Fill((byte)'*');
            while (!stop.IsCancellationRequested)
            {
                busy.Send(block);
            }
        });
        for (int i = 0; i < 100; i++)
        {
            other.Send("*\n"u8);
            Assert.Equal("+"u8, other.ReceiveExactly(1));
        }

        await stop.CancelAsync();
        await flood.WaitAsync(Eventually.Patience);
    }

    private static int Swallow(LoopConnection connection, ReadOnlySpan<byte> data)
    {
        if (data[^1] == '\n')
        {
            connection.Output.Write("+"u8);
        }

        return data.Length;
    }
}
