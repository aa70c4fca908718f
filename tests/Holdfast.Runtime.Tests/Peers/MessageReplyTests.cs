using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Tests.Peers;

/// <summary>How a node sends its acknowledgments of pub/sub messages.</summary>
public sealed class MessageReplyTests
{
    private const long Full = 16 << 20;

    private readonly Transport _transport = new();
    private readonly Peer _peer;

    public MessageReplyTests() =>
        _peer = new Peer(_transport, default, new Member(), static kind => new PeerFrame(kind, default, default, 1));

    [Theory]
    [InlineData(0, 0, TransportLane.Bulk)]
    [InlineData(Full, 0, TransportLane.Bulk)]
    [InlineData(0, Full, TransportLane.Requests)]
    [InlineData(Full, Full, TransportLane.Requests)]
    public void Acknowledgments_take_one_frame_on_the_connection_of_messages_unless_it_is_busy(long entries, long bulk, TransportLane lane)
    {
        (_transport.EntryBytes, _transport.BulkBytes) = (entries, bulk);

        Acknowledge(messages: 3);

        Assert.Equal([(lane, PeerFrame.HeaderBytes + (3 * Reply.HeaderBytes))], _transport.Sent);
    }

    [Fact]
    public void Acknowledgments_that_fill_several_frames_stay_on_one_connection()
    {
        Acknowledge(messages: 3_000);

        Assert.Equal([TransportLane.Bulk], _transport.Sent.Select(static frame => frame.Lane).Distinct());
    }

    [Fact]
    public void A_peer_that_reads_nothing_gets_only_a_few_mebibytes_of_acknowledgments()
    {
        (_transport.EntryBytes, _transport.BulkBytes) = (Full, Full);

        Acknowledge(messages: (8 << 20) / Reply.HeaderBytes);

        Assert.InRange(_transport.Sent.Sum(static frame => frame.Bytes), 1, 5 << 20);
    }

    private void Acknowledge(int messages)
    {
        for (int i = 0; i < messages; i++)
        {
            _peer.ReplyToMessage(new Reply { Outcome = Outcome.Done });
        }

        _peer.Flush();
    }

    private sealed class Transport : ITransport
    {
        public long EntryBytes { get; set; }

        public long BulkBytes { get; set; }

        public List<(TransportLane Lane, int Bytes)> Sent { get; } = [];

        public PeerHandle Open(string address) => default;

        public void Close(PeerHandle peer)
        {
        }

        public bool Send(PeerHandle peer, TransportLane lane, ReadOnlySpan<byte> frame)
        {
            Sent.Add((lane, frame.Length));
            return true;
        }

        public long Unsent(PeerHandle peer, TransportLane lane) => lane == TransportLane.Bulk ? BulkBytes : EntryBytes;
    }
}
