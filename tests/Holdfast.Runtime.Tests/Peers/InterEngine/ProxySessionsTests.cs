using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Peers.InterEngine;

namespace Holdfast.Runtime.Tests.Peers.InterEngine;

public sealed class ProxySessionsTests : IEngineChannel, IReplySink, IDisposable
{
    private const int Here = 0;
    private const int There = 1;

    private readonly Queue<(int To, MessageBatch MessageBatch)> _onTheirWay = new();
    private readonly Side[] _sides;
    private readonly EngineSession _client;
    private readonly List<(ulong Id, int Bytes)> _replies = [];

    public ProxySessionsTests()
    {
        _sides = [new Side(new EngineOutbox(new EngineIndex(Here, 2), this)), new Side(new EngineOutbox(new EngineIndex(There, 2), this))];
        _client = new EngineSession(_sides[Here], this, isForwarder: false);
    }

    public bool HasRoom { get; private set; } = true;

    private EngineSession ProxySession => _sides[There].Asked[^1].Session;

    [Fact]
    public void Requests_come_to_one_stand_in_in_their_order_and_its_replies_to_the_session()
    {
        Submit(_client, Fakes.Requests.Put(7, "small", "value"));
        Submit(_client, Fakes.Requests.Put(3, "large", new string('x', 3 * MessageBatch.CapacityBytes)));
        Submit(_client, Fakes.Requests.Put(5, "small", "value"));
        Assert.Equal([7UL, 3, 5], _sides[There].Asked.Select(asked => asked.Id));
        Assert.Single(_sides[There].Asked.Select(asked => asked.Session).Distinct());

        Answer(5, bytes: 10);
        Answer(3, bytes: 3 * MessageBatch.CapacityBytes);
        Assert.Equal([(5UL, 10), (3UL, 3 * MessageBatch.CapacityBytes)], _replies);
    }

    [Fact]
    public void A_stand_in_is_what_its_session_is()
    {
        Submit(new EngineSession(_sides[Here], this, isForwarder: true), Fakes.Requests.Put(1, "key", "value"));
        Assert.Equal((true, false, false), (ProxySession.IsForwarder, ProxySession.IsCounted, ProxySession.IsOfTransactions));
        Submit(
            new EngineSession(_sides[Here], this, isForwarder: false) { IsOfTransactions = true },
            Fakes.Requests.Put(1, "key", "value"));
        Assert.Equal((false, true, true), (ProxySession.IsForwarder, ProxySession.IsCounted, ProxySession.IsOfTransactions));
    }

    [Fact]
    public void Reads_wait_at_the_other_engine_while_their_client_does_not_take_its_replies()
    {
        Submit(_client, Fakes.Requests.Put(1, "key", "value"));
        HasRoom = false;
        Answer(1, bytes: 2 << 20);
        Assert.False(ProxySession.TakesReplies);

        HasRoom = true;
        Settle();
        Assert.True(ProxySession.TakesReplies);
    }

    [Fact]
    public void A_stand_in_ends_with_its_session()
    {
        Submit(_client, Fakes.Requests.Put(1, "key", "value"));
        _client.Dispose();
        Answer(1, bytes: 2 << 20);
        Assert.True(ProxySession.IsClosed);
        Assert.Empty(_replies);
    }

    [Fact]
    public void The_other_engine_learns_that_the_sender_is_silent()
    {
        Submit(_client, Fakes.Requests.Put(1, "key", "value"));
        _client.NoteSilent(nowMicros: 7);
        Settle();
        Assert.Equal(42, ProxySession.SilentAtMicros);
    }

    [Fact]
    public void What_an_engine_has_not_read_is_counted_until_it_has()
    {
        _sides[Here].ProxySessions.Submit(There, _client, Fakes.Requests.Put(1, "key", new string('x', 1 << 20)));
        _sides[Here].Outbox.Flush();
        Assert.InRange(_sides[Here].Outbox.UnreadBy(There), 1 << 20, 2 << 20);
        Settle();
        Assert.Equal(0, _sides[Here].Outbox.UnreadBy(There));
    }

    public void Dispose() => _client.Dispose();

    void IEngineChannel.Send(int engine, EngineMessage message) => _onTheirWay.Enqueue((engine, (MessageBatch)message));

    void IReplySink.OnReplies(ReadOnlySpan<byte> replies)
    {
        for (; Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done; replies = replies[consumed..])
        {
            _replies.Add((reply.Id, reply.Payload.Length));
        }
    }

    private void Submit(EngineSession session, byte[] request)
    {
        _sides[Here].ProxySessions.Submit(There, session, request);
        Settle();
    }

    private void Answer(ulong id, int bytes)
    {
        ProxySession.Reply(new Reply { Id = id, Payload = new byte[bytes] });
        Settle();
    }

    private void Settle()
    {
        do
        {
            while (_onTheirWay.TryDequeue(out (int To, MessageBatch MessageBatch) next))
            {
                for (ReadOnlySpan<byte> items = next.MessageBatch.Items; !items.IsEmpty;)
                {
                    ReadOnlySpan<byte> bytes = MessageBatch.Take(ref items, out ItemHead head);
                    _sides[next.To].ProxySessions.Receive(next.MessageBatch.From, head, bytes, nowMicros: 42);
                }

                next.MessageBatch.IsRead = true;
            }

            Array.ForEach(_sides, side => side.EndTurn());
        }
        while (_onTheirWay.Count > 0);
    }

    /// <summary>An engine that answers nothing by itself.</summary>
    private sealed class Side(EngineOutbox outbox) : IRequestRouter
    {
        private readonly Queue<EngineSession> _withReplies = new();

        public EngineOutbox Outbox => outbox;

        public ProxySessions ProxySessions => field ??= new ProxySessions(outbox, this, engines: 2);

        public List<(EngineSession Session, ulong Id)> Asked { get; } = [];

        public ConnectionQueues Replies { get; } = new(new BudgetShare("replies", BufferBudget.AmpleBytes), engines: 1);

        public RequestBuffers Buffers { get; } = new();

        public RequestCounts Counts { get; } = new();

        public void EndTurn()
        {
            while (_withReplies.TryDequeue(out EngineSession? session))
            {
                session.Deliver();
            }

            ProxySessions.SendCredits();
            outbox.Flush();
        }

        public void Route(EngineSession session, ReadOnlySpan<byte> requests)
        {
            Assert.Equal(OperationStatus.Done, Request.TryRead(requests, out Request request, out _));
            Asked.Add((session, request.Id));
        }

        public PartitionId? PartitionOfRead(in Request read) => null;

        public void HasReplies(EngineSession session) => _withReplies.Enqueue(session);

        public void Answered(EngineSession session, in OpenRequest request, in Handover handover, in Reply reply)
        {
        }

        public void AnsweredNode(EngineSession session, in Handover handover, in Reply reply)
        {
        }

        public void Run(EngineSession session, ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs) => throw new NotSupportedException();
    }
}
