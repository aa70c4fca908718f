using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>A blocking pop tries to take an element before it queues.</summary>
public sealed class GuardedPopTests : IDisposable
{
    private readonly FakeShards _shards = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;
    private readonly FakeConnection _other;

    public GuardedPopTests()
    {
        _node = new FakeNode(4, _shards, _shards);
        (_client, _other) = (_node.Connect(), _node.Connect());
    }

    public void Dispose()
    {
        _client.Dispose();
        _other.Dispose();
    }

    [Theory]
    [InlineData("RPUSH A job", "BLPOP A 0")]
    [InlineData("RPUSH A job", "BRPOP A B 0")]
    [InlineData("RPUSH A job", "BLMPOP 0 2 A B LEFT")]
    [InlineData("RPUSH A job", "BLMOVE A A LEFT RIGHT 0")]
    [InlineData("RPUSH A job", "BLMOVE A B LEFT RIGHT 0")]
    [InlineData("ZADD A 1 job", "BZPOPMIN A B 0")]
    public void The_first_blocking_pop_of_a_connection_is_one_request_if_there_is_an_element(string push, string pop)
    {
        _other.Send(WithKeys(push));
        int before = _node.Gate.Requests;

        Assert.Contains("$3\r\njob\r\n", _client.Send(WithKeys(pop)), StringComparison.Ordinal);
        Assert.Equal(1, _node.Gate.Requests - before);
    }

    [Fact]
    public void A_declined_pop_queues_behind_the_clients_that_were_blocked_before()
    {
        Assert.Equal("", _client.Send("BLPOP q 0\r\n"));
        _node.Clock.UnixTimeMicroseconds++;
        _other.Feed("RPUSH q a\r\n");
        using FakeConnection late = _node.Connect();

        Assert.Equal("", late.Send("BLPOP q 0\r\n"));
        Assert.EndsWith("$1\r\na\r\n", _client.Send(""), StringComparison.Ordinal);
        _other.Send("RPUSH q b\r\n");
        Assert.EndsWith("$1\r\nb\r\n", late.Send(""), StringComparison.Ordinal);
    }

    [Fact]
    public void A_pop_with_commands_behind_it_never_counts_as_blocked_if_a_later_key_has_elements()
    {
        _other.Send(WithKeys("RPUSH B job"));

        _client.Feed(WithKeys("BLPOP A empty B 0") + "INCR x\r\n");
        while (_node.Gate.Deliver(1) > 0)
        {
            Assert.False(_client.Session.IsBlocked);
        }

        Assert.EndsWith("$3\r\njob\r\n:1\r\n", _client.Send(""), StringComparison.Ordinal);
    }

    [Fact]
    public void A_pop_with_commands_behind_it_queues_behind_a_client_that_is_blocked_on_a_later_key()
    {
        Assert.Equal("", _other.Send(WithKeys("BLPOP B 0")));
        _node.Clock.UnixTimeMicroseconds++;
        using FakeConnection producer = _node.Connect();
        _client.Feed(WithKeys("BLPOP A B 0") + "INCR x\r\n");
        producer.Feed(WithKeys("RPUSH B job"));

        Assert.Equal("", _client.Send(""));
        Assert.True(_client.Session.IsBlocked);
        Assert.EndsWith("$3\r\njob\r\n", _other.Send(""), StringComparison.Ordinal);
    }

    private string WithKeys(string command) => string.Join(' ', command.Split(' ')
        .Select(word => word switch { "A" => _shards.KeyIn(0, "a"), "B" => _shards.KeyIn(2, "b"), _ => word })) + "\r\n";
}
