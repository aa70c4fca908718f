using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Wire.Frames;
using Holdfast.Wire.Log;
using Holdfast.Wire.Messages;
using Holdfast.Wire.Tests.Support;

namespace Holdfast.Wire.Tests;

/// <summary>
/// What holds for whatever another node, or the log, gives: it is refused, or it means what is read of it, so that it is the same when it is
/// written again.
/// </summary>
public sealed class WirePropertyTests
{
    private const int Count = 20_000;

    [Fact]
    public void Damaged_messages_are_refused_or_mean_what_is_read_of_them()
    {
        var reader = new MessageReader();
        var second = new MessageReader();
        Seeds.Each(Count, random =>
        {
            byte[] bytes = [.. Enumerable.Range(0, random.Next(1, 4))
                .SelectMany(_ => SampleMessages.Encode(new GroupId(1), SampleMessages.Random((MessageKind)random.Next(1, 12), random)))];
            reader.Begin(Damage.Of(bytes, random));
            while (reader.TryRead(out GroupId group, out Message message, out bool malformed))
            {
                Assert.False(malformed);
                second.Begin(SampleMessages.Encode(group, message));
                Assert.True(second.TryRead(out GroupId sameGroup, out Message again, out _));
                Assert.Equal(group, sameGroup);
                Assert.Equal(SampleMessages.Describe(message), SampleMessages.Describe(again));
            }
        });
    }

    [Fact]
    public void A_damaged_frame_is_refused_or_means_what_is_read_of_it() => Seeds.Each(Count, random =>
    {
        var header = new PeerFrame((FrameKind)random.Next(1, 8), new NodeId((uint)random.Next(9)), new Incarnation(random.NextUInt64()), random.NextUInt64());
        byte[] frame = Damage.Of([.. Bytes.Of(header.Write), .. Damage.Bytes(random, 0, 20)], random);
        if (PeerFrame.TryRead(frame, out PeerFrame read, out ReadOnlySpan<byte> body))
        {
            Assert.Equal(frame.Length - PeerFrame.HeaderBytes, body.Length);
            Assert.True(PeerFrame.TryRead(Bytes.Of(read.Write), out PeerFrame again, out _));
            Assert.Equal(read, again);
        }
    });

    [Fact]
    public void Damaged_heartbeats_are_refused_or_mean_what_is_read_of_them() => Seeds.Each(Count, random =>
    {
        GroupHeartbeat[] beats = [.. Enumerable.Range(0, random.Next(5)).Select(group => new GroupHeartbeat(
            new GroupId((uint)group), new ReplicaId(random.NextUInt64()), new ReplicaId(random.NextUInt64()), new Term(3), random.NextUInt64()))];
        byte[] body = Damage.Of(Bytes.Of(output => HeartbeatFrame.Write(output, 42, beats)), random);
        List<GroupHeartbeat> read = [];
        if (HeartbeatFrame.TryRead(body, out ulong epoch, read))
        {
            Assert.Equal(body, Bytes.Of(output => HeartbeatFrame.Write(output, epoch, [.. read])));
        }
    });

    [Fact]
    public void Damaged_records_of_the_log_are_refused_or_mean_what_is_read_of_them() => Seeds.Each(Count, random =>
    {
        byte[] record = new byte[LogRecords.StateBytes];
        ReplicaId? vote = random.Chance(0.5) ? new ReplicaId(random.NextUInt64()) : null;
        LogRecords.EncodeState(new HardState(new Term(random.NextUInt64()), vote), new EntryId(new Term(2), new LogIndex(3)), record);
        if (LogRecords.TryDecodeState(Damage.Of(record, random), out HardState state, out EntryId restart))
        {
            LogRecords.EncodeState(state, restart, record);
            Assert.True(LogRecords.TryDecodeState(record, out HardState again, out EntryId sameRestart));
            Assert.Equal((state, restart), (again, sameRestart));
        }
    });
}
