using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Requests;

public sealed class GuardedSessionTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(1, partitions: 1);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_client_that_breaks_an_invariant_on_a_reply_fails_alone_and_gets_nothing_more()
    {
        var broken = new Client { OnReply = () => Invariant.Unreachable("as asked") };
        var other = new RecordingSink();
        using IRequestSession session = GuardedSession.Open(_cluster[0].Engine.Open, broken);
        for (ulong id = 1; id <= 2; id++)
        {
            session.Submit(Fakes.Requests.Put(id, "a", "1"));
            _cluster[0].Engine.Open(other).Submit(Fakes.Requests.Put(id, "b", "1"));
            _cluster.Until(() => other.Find(id) is { IsDone: true });
        }

        Assert.IsType<InvariantViolationException>(Assert.Single(broken.Failures));
        Assert.Equal(1, broken.Calls);
    }

    [Fact]
    public void A_subscriber_that_throws_does_not_keep_a_message_from_the_others()
    {
        Client[] clients = [new() { OnText = () => throw new FormatException() }, new()];
        foreach (Client client in clients)
        {
            GuardedSession.Open(_cluster[0].Engine.Open, client)
                .Submit(Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Subscribe, Key = "news"u8 }));
        }

        var publisher = new RecordingSink();
        _cluster[0].Engine.Open(publisher).Submit(Fakes.Requests.Encode(new Request { Operation = Operation.Publish, Key = "news"u8 }));
        _cluster.Until(() => publisher.Replies.Count == 1);

        Assert.IsType<FormatException>(Assert.Single(clients[0].Failures));
        Assert.Equal((1, 0), (clients[1].Messages, clients[1].Failures.Count));
    }

    [Fact]
    public void An_invariant_that_breaks_in_the_engine_passes_through_the_client()
    {
        IReplySink? guard = null;
        IRequestSession? session = null;
        var client = new Client { OnReply = () => session!.Submit([]) };
        session = GuardedSession.Open(sink => new Throwing(new InvariantViolationException("as asked"), guard = sink), client);

        Assert.Throws<EngineFailedException>(() => guard!.OnReplies([]));
        Assert.Empty(client.Failures);
    }

    [Fact]
    public void Any_exception_in_routing_stops_the_node()
    {
        var client = new Client();
        IRequestSession session = GuardedSession.Open(sink => new Throwing(new FormatException(), sink), client);

        Assert.IsType<FormatException>(Assert.Throws<EngineFailedException>(() => session.Submit([])).InnerException);
        Assert.Empty(client.Failures);
    }

    [Fact]
    public void The_guard_hides_no_member_of_a_sink_from_the_engine()
    {
        Type[] implementers = [.. typeof(GuardedSession).GetInterfaceMap(typeof(IReplySink)).TargetMethods.Select(m => m.DeclaringType!)];
        Assert.All(implementers, type => Assert.Equal(typeof(GuardedSession), type));
    }

    private sealed record Throwing(Exception Failure, IReplySink Sink) : IRequestSession
    {
        public void Submit(ReadOnlySpan<byte> requests) => throw Failure;

        public void Dispose()
        {
        }
    }

    private sealed class Client : IClientSink, IMessageSink
    {
        public Action? OnReply { get; init; }

        public Action? OnText { get; init; }

        public int Calls { get; private set; }

        public int Messages { get; private set; }

        public List<Exception> Failures { get; } = [];

        public void OnReplies(ReadOnlySpan<byte> replies)
        {
            Calls++;
            OnReply?.Invoke();
        }

        public void OnMessage(in PublishedMessage message)
        {
            Messages++;
            OnText?.Invoke();
        }

        public void OnUsersChanged()
        {
        }

        public void OnFailed(Exception failure) => Failures.Add(failure);
    }
}
