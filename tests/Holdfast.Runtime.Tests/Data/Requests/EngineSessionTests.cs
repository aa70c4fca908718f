using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Requests;

public class EngineSessionTests
{
    private readonly RecordingRouter _router = new();
    private readonly RecordingSink _sink = new();

    [Fact]
    public void A_request_that_a_sink_submits_while_it_gets_replies_is_answered_too()
    {
        var session = new EngineSession(_router, _sink, isForwarder: false);
        _sink.Then = reply =>
        {
            if (reply.Id < 3)
            {
                session.Submit(Fakes.Requests.Get(reply.Id + 1, "key"));
            }
        };
        session.Submit(Fakes.Requests.Get(1, "key"));

        while (_router.WithReplies.TryDequeue(out EngineSession? next))
        {
            next.Deliver();
        }

        Assert.Equal([1UL, 2UL, 3UL], _sink.Replies.Select(reply => reply.Id));
    }

    [Fact]
    public void A_closed_session_gets_no_replies()
    {
        var session = new EngineSession(_router, _sink, isForwarder: false);
        session.Submit(Fakes.Requests.Get(1, "key"));
        session.Dispose();
        session.Submit(Fakes.Requests.Get(2, "key"));
        session.Deliver();

        Assert.Empty(_sink.Replies);
    }

    [Fact]
    public void Long_replies_keep_their_order_with_later_ones()
    {
        var session = new EngineSession(_router, _sink, isForwarder: false);
        byte[] page = new byte[700_000];
        for (ulong id = 1; id <= 3; id++)
        {
            session.Reply(new Reply { Id = id, Payload = page });
        }

        session.Reply(new Reply { Id = 4 });
        session.Deliver();
        Assert.Equal([1UL, 2UL, 3UL, 4UL], _sink.Replies.Select(reply => reply.Id));
    }

    [Fact]
    public void Long_replies_take_no_new_memory_each()
    {
        var sink = new CountingSink();
        var session = new EngineSession(_router, sink, isForwarder: false);
        byte[] value = new byte[2 << 20];
        ManagedBytes bytes = ManagedBytes.Begin();
        for (int i = 0; i < 20; i++)
        {
            session.Reply(new Reply { Payload = value });
            session.Deliver();
        }

        Assert.Equal(20L * (Reply.HeaderBytes + value.Length), sink.Bytes);
        Assert.InRange(bytes.Allocated, 0, 5L * value.Length);
    }

    [Fact]
    public void The_last_proposal_counts_only_in_its_own_term_and_partition()
    {
        var session = new EngineSession(_router, _sink, isForwarder: false);
        session.Proposed(new PartitionId(2), new Consensus.EntryId(new Term(4), new LogIndex(9)), partitions: 3);

        Assert.Equal(new LogIndex(9), session.LastProposed(new PartitionId(2), new Term(4)));
        Assert.Equal(LogIndex.Zero, session.LastProposed(new PartitionId(2), new Term(5)));
        Assert.Equal(LogIndex.Zero, session.LastProposed(new PartitionId(1), new Term(4)));
    }

    private sealed class CountingSink : IReplySink
    {
        public long Bytes { get; private set; }

        public void OnReplies(ReadOnlySpan<byte> replies) => Bytes += replies.Length;
    }
}
