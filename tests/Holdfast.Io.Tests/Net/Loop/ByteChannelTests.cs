using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Holdfast.Net.Linux;
using Holdfast.Net.Loop;
using Holdfast.Net.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Net.Tests.Loop;

public sealed class ByteChannelTests : IDisposable
{
    private readonly TestLoop _test = new();
    private readonly RecordChannel _channel = new();
    private readonly SeededRandom _random = new(4);

    [Fact]
    public void A_greeting_is_answered_before_the_handler_hears_anything()
    {
        var handler = new TestHandler();
        using Socket client = Connect(handler);
        Greet(client);
        Assert.Equal(0, handler.DataCalls);
    }

    [Fact]
    public async Task Large_messages_pass_in_both_directions_however_records_and_reads_fall()
    {
        using Socket client = Connect(new TestHandler());
        Greet(client);
        byte[] message = new byte[8 * 1024 * 1024];
        new Random(1).NextBytes(message);
        Task sending = Task.Run(() =>
        {
            for (int sent = 0; sent < message.Length;)
            {
                int size = Math.Min(1 + _random.Next(RecordChannel.MostBytes), message.Length - sent);
                client.Send(RecordChannel.Record(message.AsSpan(sent, size)));
                sent += size;
            }
        });
        Assert.Equal(message, ReceiveRecords(client, message.Length));
        await sending.WaitAsync(Eventually.Patience);
    }

    [Fact]
    public void What_the_channel_holds_waits_through_a_pause()
    {
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                connection.Pause();
                connection.Output.Write(data[..1]);
                return 1;
            },
        };
        using Socket client = Connect(handler);
        client.Send([.. RecordChannel.Record("hello"u8), .. RecordChannel.Record("abc"u8), .. RecordChannel.Record("def"u8)]);
        ReceiveRecord(client);
        foreach (byte expected in "abcdef"u8)
        {
            Assert.Equal([expected], ReceiveRecord(client));
            _test.OnLoop(() => handler.Connection!.Resume());
        }
    }

    [Fact]
    public void All_output_leaves_before_an_orderly_close_and_the_channel_ends_with_the_connection()
    {
        const int size = 4 * 1024 * 1024;
        var handler = new TestHandler
        {
            Data = (connection, data) =>
            {
                connection.Output.Write(new byte[size]);
                connection.Close();
                return data.Length;
            },
        };
        using Socket client = Connect(handler);
        client.Send([.. RecordChannel.Record("hello"u8), .. RecordChannel.Record("all"u8)]);
        ReceiveRecord(client);
        ReceiveRecords(client, size);
        client.Close();
        Eventually.True(() => !handler.Closed.IsEmpty && _channel.IsDisposed, "the connection closes");
        Assert.Equal([CloseReason.Requested], handler.Closed);
    }

    public void Dispose() => _test.Dispose();

    private Socket Connect(TestHandler handler)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Socket client = TestClient.Connect((IPEndPoint)listener.LocalEndpoint);
        int fd = TcpSocket.TakeOver(listener.AcceptSocket());
        _test.OnLoop(() => _test.Loop.Adopt(fd, remote: null, handler, onGone: null, _channel));
        return client;
    }

    private static void Greet(Socket client)
    {
        client.Send(RecordChannel.Record("hello"u8));
        Assert.Equal("hello"u8, ReceiveRecord(client));
    }

    private static byte[] ReceiveRecords(Socket client, int count)
    {
        using var all = new MemoryStream();
        while (all.Length < count)
        {
            all.Write(ReceiveRecord(client));
        }

        return all.ToArray();
    }

    private static byte[] ReceiveRecord(Socket client)
    {
        int length = BinaryPrimitives.ReadUInt16LittleEndian(client.ReceiveExactly(2));
        return [.. client.ReceiveExactly(length).Select(hidden => (byte)~hidden)];
    }
}
