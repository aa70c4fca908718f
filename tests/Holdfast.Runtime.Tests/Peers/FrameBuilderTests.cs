using System.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Tests.Peers;

public sealed class FrameBuilderTests
{
    private const int ItemBytes = 1_000;

    private readonly Connection _connection = new();

    [Fact]
    public void Frames_that_wait_for_a_connection_leave_before_newer_ones()
    {
        FrameBuilder frames = Builder(waitingBytes: 10 * ItemBytes);
        Send(frames, 1, 2);
        _connection.IsUp = true;
        Send(frames, 3);
        Assert.Equal([1, 2, 3], _connection.Items);
    }

    [Fact]
    public void Frames_beyond_the_bound_are_dropped_and_there_is_room_again_once_the_others_left()
    {
        FrameBuilder frames = Builder(waitingBytes: 2 * ItemBytes);
        Send(frames, 1, 2, 3);
        _connection.IsUp = true;
        frames.Flush();
        _connection.IsUp = false;
        Send(frames, 4, 5, 6);
        _connection.IsUp = true;
        frames.Flush();
        Assert.Equal([1, 2, 4, 5], _connection.Items);
    }

    [Fact]
    public void Where_nothing_waits_the_sender_is_told_which_frame_was_dropped()
    {
        List<ulong> dropped = [];
        FrameBuilder frames = Builder(waitingBytes: 0);
        frames.Dropped = dropped.Add;
        Send(frames, 1, 2);
        _connection.IsUp = true;
        Send(frames, 3);
        Assert.Equal([0UL, 1UL], dropped);
        Assert.Equal([3], _connection.Items);
    }

    private static void Send(FrameBuilder frames, params byte[] items)
    {
        foreach (byte item in items)
        {
            frames.BeginItem().Write(Enumerable.Repeat(item, ItemBytes).ToArray());
            frames.EndItem();
            frames.Flush();
        }
    }

    private FrameBuilder Builder(long waitingBytes) =>
        new(_connection, default, TransportLane.Requests, new PeerFrame(FrameKind.Replies, default, default, 1), waitingBytes);

    private sealed class Connection : ITransport
    {
        public bool IsUp { get; set; }

        public List<byte> Items { get; } = [];

        public PeerHandle Open(string address) => throw new NotSupportedException();

        public void Close(PeerHandle peer) => throw new NotSupportedException();

        public bool Send(PeerHandle peer, TransportLane lane, ReadOnlySpan<byte> frame)
        {
            if (IsUp)
            {
                Items.Add(frame[^1]);
            }

            return IsUp;
        }

        public long Unsent(PeerHandle peer, TransportLane lane) => IsUp ? 0 : long.MaxValue;
    }
}
