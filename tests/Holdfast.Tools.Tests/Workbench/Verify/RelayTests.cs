using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Holdfast.Workbench.Processes;
using Holdfast.Workbench.Verify.Links;

namespace Holdfast.Workbench.Tests.Verify;

/// <summary>A relay between two sockets that stand for nodes.</summary>
public sealed class RelayTests : IAsyncDisposable
{
    private const uint Sender = 2;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly Link _link = new();
    private readonly Link _other = new() { IsCut = true };
    private readonly int _port = PortRange.Default.FindFree(2);
    private readonly TcpListener _node;
    private readonly Relay _relay;

    public RelayTests()
    {
        _node = new TcpListener(IPAddress.Loopback, _port);
        _node.Start();
        _relay = new Relay(_port + 1, _port, from => from == Sender ? _link : _other, TimeProvider.System);
    }

    public async ValueTask DisposeAsync()
    {
        await _relay.DisposeAsync();
        _node.Dispose();
    }

    [Fact]
    public async Task What_a_node_sends_arrives_over_the_link_from_it()
    {
        using TcpClient sender = await ConnectAsync();
        using TcpClient receiver = await _node.AcceptTcpClientAsync().WaitAsync(Patience);
        Assert.Equal(First(), await ReadAsync(receiver, First().Length));
        await sender.GetStream().WriteAsync("more"u8.ToArray());
        Assert.Equal("more"u8.ToArray(), await ReadAsync(receiver, 4));
    }

    [Fact]
    public async Task Nothing_passes_a_link_that_is_cut_until_it_is_mended()
    {
        using TcpClient sender = await ConnectAsync();
        using TcpClient receiver = await _node.AcceptTcpClientAsync().WaitAsync(Patience);
        await ReadAsync(receiver, First().Length);
        _link.IsCut = true;
        await sender.GetStream().WriteAsync("late"u8.ToArray());
        Task<byte[]> late = ReadAsync(receiver, 4);
        await Assert.ThrowsAsync<TimeoutException>(() => late.WaitAsync(TimeSpan.FromMilliseconds(200)));
        _link.IsCut = false;
        Assert.Equal("late"u8.ToArray(), await late.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_slow_link_holds_each_message_up()
    {
        _link.DelayMs = 100;
        long began = Stopwatch.GetTimestamp();
        using TcpClient sender = await ConnectAsync();
        using TcpClient receiver = await _node.AcceptTcpClientAsync().WaitAsync(Patience);
        await ReadAsync(receiver, First().Length);
        Assert.True(Stopwatch.GetElapsedTime(began) > TimeSpan.FromMilliseconds(95));
    }

    [Fact]
    public async Task When_the_node_is_gone_the_connection_ends()
    {
        _node.Stop();
        using TcpClient sender = await ConnectAsync();
        byte[] buffer = new byte[1];
        Assert.Equal(0, await sender.GetStream().ReadAsync(buffer).AsTask().WaitAsync(Patience));
    }

    /// <summary>As docs/internals/formats.md has it: a preamble, a length, and the head of a frame with the sender's id.</summary>
    private static byte[] First() => [.. "HFP1P"u8, 0, 1, 24, 0, 0, 0, 1, 1, 0, 0, (byte)Sender, 0, 0, 0, .. new byte[16]];

    private async Task<TcpClient> ConnectAsync()
    {
        var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, _port + 1);
        await client.GetStream().WriteAsync(First());
        return client;
    }

    private static async Task<byte[]> ReadAsync(TcpClient receiver, int length)
    {
        byte[] read = new byte[length];
        await receiver.GetStream().ReadExactlyAsync(read).AsTask().WaitAsync(Patience);
        return read;
    }
}
