using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Backpressure;

/// <summary>
/// Large values asked for through a node that does not lead their partition. The network of the tests refuses a frame that the real one would not take,
/// and tells how much waits on the way.
/// </summary>
public sealed class LargeReplyTests : IDisposable
{
    private const int Mebibyte = 1 << 20;

    private readonly RecordingSink _sink = new();
    private TestCluster _cluster = Form(Limits.MaxReplyBytes);
    private long _mostUnsent;

    private uint Leader => _cluster.LeaderOf(0) ?? throw new InvalidOperationException("no leader");

    private uint Asked => (Leader + 1) % 3;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Many_reads_at_once_of_values_that_one_frame_can_not_hold_are_all_answered()
    {
        string value = Put("key", 4 * Mebibyte);
        AskForMany("key", 16);

        _cluster.Until(() => _sink.Replies.Count == 16);
        Assert.All(_sink.Replies, reply => Assert.Equal(value, reply.Payload));
    }

    [Fact]
    public void A_node_that_reads_slowly_is_owed_little_at_a_time_and_gets_all_in_the_end()
    {
        Put("key", 4 * Mebibyte);
        _cluster.Network.Bandwidth = (from, to) => to == TestCluster.AddressOf(Asked) ? Mebibyte : long.MaxValue;
        AskForMany("key", 16);

        _cluster.Until(() => Watch() && _sink.Replies.Count == 16);
        Assert.All(_sink.Replies, reply => Assert.Equal(4 * Mebibyte, reply.Payload.Length));
        Assert.InRange(_mostUnsent, 4 * Mebibyte, 9 * Mebibyte);
    }

    [Fact]
    public void A_node_that_does_not_read_holds_up_nobody_else_and_its_requests_end_at_their_deadline()
    {
        Put("key", 4 * Mebibyte);
        string asked = TestCluster.AddressOf(Asked);
        _cluster.Network.Bandwidth = (from, to) => to == asked ? 0 : long.MaxValue;
        AskForMany("key", 16, timeoutMs: 500);
        _cluster.Steps(20);
        var own = new RecordingSink();
        using IRequestSession session = _cluster[Leader].Engine.Open(own);
        session.Submit(Fakes.Requests.Put(1, "key", "new"));
        session.Submit(Fakes.Requests.Get(2, "key"));

        _cluster.Until(() => Watch() && own.Replies.Count == 2 && _sink.Replies.Count == 16);
        Assert.Equal("new", own.Find(2)!.Payload);
        Assert.All(_sink.Replies, reply => Assert.Equal(FaultCode.Timeout, reply.Fault));
        Assert.InRange(_mostUnsent, 4 * Mebibyte, 9 * Mebibyte);
    }

    [Fact]
    public void Answers_that_are_lost_with_the_connection_from_the_leader_alone_are_asked_for_again()
    {
        Put("key", Mebibyte);
        string leader = TestCluster.AddressOf(Leader);
        _cluster.Network.Loses = (from, lane, _) => from.Address == leader && lane == TransportLane.Requests;
        AskForMany("key", 8);
        _cluster.Steps(20);
        Assert.Empty(_sink.Replies);

        _cluster.Network.Loses = (_, _, _) => false;
        _cluster[Asked].Ended(leader);
        _cluster.Steps(200);
        Assert.Equal(8, _sink.Replies.Count);
        Assert.All(_sink.Replies, reply => Assert.Equal(Mebibyte, reply.Payload.Length));
    }

    [Fact]
    public void A_read_shows_nothing_of_what_its_connection_wrote_after_it_though_it_had_to_wait_for_room()
    {
        Put("key", 4 * Mebibyte);
        _cluster.Network.Bandwidth = (from, to) => to == TestCluster.AddressOf(Asked) ? Mebibyte : long.MaxValue;
        IRequestSession session = AskForMany("key", 8);
        _cluster.Steps(3);
        session.Submit(Fakes.Requests.Put(100, "key", "new"));
        session.Submit(Fakes.Requests.Get(101, "key"));

        _cluster.Until(() => _sink.Replies.Count == 10);
        Assert.All(_sink.Replies.Where(reply => reply.Id < 100), reply => Assert.Equal(4 * Mebibyte, reply.Payload.Length));
        Assert.Equal("new", _sink.Find(101)!.Payload);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_batch_that_shows_more_than_a_reply_holds_is_refused_and_changes_nothing()
    {
        _cluster.Dispose();
        _cluster = Form(maxReplyBytes: 31 * Mebibyte);
        Put("key", 16 * Mebibyte);
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Put, Key = "key"u8, Value = "new"u8, Flags = RequestFlags.ReturnOld });
        batch.Add(new Request { Operation = Operation.Get, Key = "key"u8 });
        KeptReply shown = Ask(batch);
        Assert.True(shown.IsDone, $"one long value is shown: {shown.Fault} {shown.Outcome} {shown.Payload[..Math.Min(shown.Payload.Length, 200)]}");

        Put("key", 16 * Mebibyte);
        batch.Reset();
        batch.Add(new Request { Operation = Operation.Get, Key = "key"u8 });
        batch.Add(new Request { Operation = Operation.Delete, Key = "key"u8, Flags = RequestFlags.ReturnOld });
        KeptReply refused = Ask(batch);
        Assert.Equal((FaultCode.ValueTooLarge, Outcome.NotApplied), (refused.Fault, refused.Outcome));

        AskForMany("key", 1);
        _cluster.Until(() => _sink.Replies.Count == 1);
        Assert.Equal(16 * Mebibyte, _sink.Replies[0].Payload.Length);
    }

    [Fact]
    public void Functions_that_read_large_values_take_turns_though_their_replies_are_short()
    {
        Put("key", 4 * Mebibyte);
        using IRequestSession session = _cluster[Leader].Engine.Open(_sink);

        // 4 MiB each, of which a turn takes 8.
        byte[] call = new byte[CallBody.HeaderBytes + CallBodyWriter.SizeOf("key"u8)];
        new CallBodyWriter(call, Function.BitCount, keys: 1, arguments: 1).Add("key"u8);
        for (ulong id = 1; id <= 10; id++)
        {
            session.Submit(Fakes.Requests.Encode(new Request { Id = id, Operation = Operation.Query, Key = "key"u8, Value = call }));
        }

        _cluster.Until(() => _sink.Replies.Count == 10);
        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, $"{reply}"));
        Assert.Equal(2, _sink.MostAtOnce);
    }

    [Theory]
    [InlineData(Limits.MaxShortKeyBytes, 2)]
    [InlineData(Limits.MaxKeyBytes, 11)]
    public void A_scan_of_long_keys_comes_in_pages_of_a_bounded_size(int keyBytes, int pages)
    {
        using IRequestSession session = _cluster[Asked].Engine.Open(_sink);
        const int Keys = 300;
        for (ulong i = 0; i < Keys; i++)
        {
            session.Submit(Fakes.Requests.Put(i, $"{i:d6}{new string('k', keyBytes - 6)}", "v"));
        }

        _cluster.Until(() => _sink.Replies.Count == Keys);
        long cursor = 0;
        int found = 0;
        do
        {
            _sink.Replies.Clear();
            session.Submit(Fakes.Requests.Encode(new Request
            {
                Operation = Operation.Scan,
                Argument = cursor,
                Revision = new Revision(10_000),
            }));
            _cluster.Until(() => _sink.Replies.Count == 1);
            Assert.InRange(_sink.Replies[0].Payload.Length, 0, pages * Limits.PageBytes);
            found += _sink.Replies[0].Payload.Length / keyBytes;
            cursor = _sink.Replies[0].Number;
        }
        while (cursor != 0);

        Assert.Equal(Keys, found);
    }

    private static TestCluster Form(int maxReplyBytes) =>
        TestCluster.Formed(3, partitions: 1, options => options with { MaxReplyBytes = maxReplyBytes }, segmentBytes: 64L * Mebibyte);

    private string Put(string key, int length)
    {
        string value = new('v', length);
        using IRequestSession session = _cluster[Leader].Engine.Open(_sink);
        session.Submit(Fakes.Requests.Put(1, key, value));
        _cluster.Until(() => _sink.Replies.Count == 1);
        Assert.True(_sink.Replies[0].IsDone, $"{_sink.Replies[0]}");
        _sink.Replies.Clear();
        return value;
    }

    private IRequestSession AskForMany(string key, int count, uint timeoutMs = 20_000)
    {
        IRequestSession session = _cluster[Asked].Engine.Open(_sink);
        for (int i = 0; i < count; i++)
        {
            session.Submit(Fakes.Requests.Get((ulong)i + 1, key, timeoutMs));
        }

        return session;
    }

    private KeptReply Ask(BatchBuilder batch)
    {
        _sink.Replies.Clear();
        using IRequestSession session = _cluster[Asked].Engine.Open(_sink);
        session.Submit(Fakes.Requests.Encode(batch.ToRequest("key"u8)));
        _cluster.Until(() => _sink.Replies.Count == 1);
        KeptReply reply = _sink.Replies[0];
        _sink.Replies.Clear();
        return reply;
    }

    private bool Watch()
    {
        _mostUnsent = Math.Max(_mostUnsent, _cluster.Network.Unsent(_cluster[Leader], TestCluster.AddressOf(Asked)));
        return true;
    }
}
