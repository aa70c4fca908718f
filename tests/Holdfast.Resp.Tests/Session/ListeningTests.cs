using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>What a client gets that listens to channels, where Redis 7.0 can't be asked, or does otherwise.</summary>
public sealed class ListeningTests
{
    private readonly FakeNode _node = new();

    [Fact]
    public void A_message_never_comes_within_a_reply()
    {
        using FakeConnection client = _node.Connect();
        client.Call("HELLO", "3");
        client.Call("SUBSCRIBE", "x");
        client.Call("MULTI");
        client.Call("PUBLISH", "x", "1");
        client.Call("PING");
        Assert.Equal("*2\r\n:1\r\n+PONG\r\n>3\r\n$7\r\nmessage\r\n$1\r\nx\r\n$1\r\n1\r\n", client.Call("EXEC"));
    }

    [Fact]
    public void A_transaction_on_keys_sends_its_messages_with_its_batch_and_replies_before_they_arrive()
    {
        FakeNode node = new(4);
        using FakeConnection client = node.Connect();
        client.Call("HELLO", "3");
        client.Call("SUBSCRIBE", "x");
        client.Send("MULTI\r\nPUBLISH x 1\r\nINCRBY k 7\r\nPUBSUB NUMPAT\r\nSPUBLISH x 2\r\n");
        int before = node.Gate.Requests;

        Assert.Equal("*4\r\n:1\r\n:7\r\n:0\r\n:0\r\n>3\r\n$7\r\nmessage\r\n$1\r\nx\r\n$1\r\n1\r\n", client.Call("EXEC"));
        Assert.Equal(2, node.Gate.Requests - before);
    }

    [Fact]
    public void A_channel_name_that_is_too_long_fails_its_transaction_or_script()
    {
        const string Refusal = "a channel name must have at most 16384 bytes";
        const string Script = "redis.call('set', 'k', 'v') redis.call('publish', ARGV[1], 'm')";
        FakeNode node = new(4);
        using FakeConnection client = node.Connect();
        string channel = new('x', Limits.MaxChannelBytes + 1);
        client.Send("MULTI\r\nSET k v\r\n");

        Assert.Equal($"-ERR {Refusal}\r\n", client.Call("PUBLISH", channel, "m"));
        Assert.StartsWith("-EXECABORT ", client.Call("EXEC"), StringComparison.Ordinal);
        Assert.Contains(Refusal, client.Call("EVAL", Script, "0", channel), StringComparison.Ordinal);
        Assert.Equal(":0\r\n", client.Call("EXISTS", "k"));
    }

    [Fact]
    public void A_message_of_a_transaction_follows_a_subscription_that_was_queued_before_it()
    {
        FakeNode node = new(4);
        using FakeConnection client = node.Connect();
        client.Call("HELLO", "3");
        client.Send("MULTI\r\nSET k v\r\nPUBLISH x 1\r\nSUBSCRIBE x\r\nPUBLISH x 2\r\n");

        string reply = client.Call("EXEC");
        Assert.StartsWith("*4\r\n+OK\r\n:0\r\n", reply, StringComparison.Ordinal);
        Assert.EndsWith(":1\r\n>3\r\n$7\r\nmessage\r\n$1\r\nx\r\n$1\r\n2\r\n", reply, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SUBSCRIBE", "PUBLISH", "$7\r\nmessage")]
    [InlineData("SSUBSCRIBE", "SPUBLISH", "$8\r\nsmessage")]
    public void A_client_that_publishes_to_itself_gets_the_reply_before_the_message(string subscribe, string publish, string type)
    {
        using FakeConnection client = _node.Connect();
        client.Call("HELLO", "3");
        client.Call(subscribe, "x");
        string Message(int text) => $">3\r\n{type}\r\n$1\r\nx\r\n$1\r\n{text}\r\n";
        Assert.Equal(":1\r\n" + Message(1), client.Call(publish, "x", "1"));

        string pipelined = client.Send($"{publish} x 2\r\n{publish} x 3\r\n");
        Assert.StartsWith(":1\r\n", pipelined, StringComparison.Ordinal);
        Assert.Equal(Message(2) + Message(3), pipelined.Replace(":1\r\n", "", StringComparison.Ordinal));
    }

    [Fact]
    public void Only_subscriptions_that_may_match_keyspace_events_are_counted()
    {
        using FakeConnection client = _node.Connect();
        (int, int) CountsAfter(string command)
        {
            client.Send(command + "\r\n");
            return (client.Session.Subscriptions.KeyEventNames, client.Session.Subscriptions.FieldEventNames);
        }

        Assert.Equal((0, 0), CountsAfter("SSUBSCRIBE __keyspace@0__:k"));
        Assert.Equal((1, 0), CountsAfter("SUBSCRIBE news __keyspace@0__:k __keyspace@0__:k"));
        Assert.Equal((2, 2), CountsAfter("PSUBSCRIBE n* * __sub*"));
        Assert.Equal((1, 1), CountsAfter("PUNSUBSCRIBE * __key*"));
        Assert.Equal((0, 0), CountsAfter("RESET"));
    }

    [Fact]
    public void A_confirmation_comes_after_the_replies_that_were_due_before_it()
    {
        using FakeConnection client = _node.Connect();
        Assert.Equal("$-1\r\n*3\r\n$9\r\nsubscribe\r\n$1\r\nx\r\n:1\r\n", client.Send("GET k\r\nSUBSCRIBE x\r\n"));
    }

    [Fact]
    public void In_RESP3_a_message_does_not_wait_for_a_slow_command()
    {
        using FakeConnection client = _node.Connect();
        using FakeConnection other = _node.Connect();
        client.Call("HELLO", "3");
        client.Call("SUBSCRIBE", "x");
        other.Feed("PUBLISH x 1\r\n");
        client.Feed("GET k\r\n");
        _node.Gate.Deliver(0);
        Assert.Equal(">3\r\n$7\r\nmessage\r\n$1\r\nx\r\n$1\r\n1\r\n", client.Take());
        Assert.Equal("_\r\n", client.Send(""));
    }

    [Theory]
    [InlineData(1_001, 0)]
    [InlineData(251, 60_000)]
    public void Who_reads_too_slowly_is_cut_off(long unsent, long afterMs)
    {
        using FakeConnection slow = _node.Connect(new RespOptions { MaxWaitingMessageBytes = 1_000 });
        using FakeConnection other = _node.Connect();
        slow.Call("SUBSCRIBE", "x");
        slow.UnsentBytes = 250;
        Assert.Equal(":1\r\n", other.Call("PUBLISH", "x", "1"));
        _node.Clock.MonotonicMs += 60_000;
        Assert.Equal(":1\r\n", other.Call("PUBLISH", "x", "1"));
        slow.UnsentBytes = unsent;
        Assert.Equal(":1\r\n", other.Call("PUBLISH", "x", "1"));
        Assert.Equal(afterMs == 0, slow.IsCutOff);
        _node.Clock.MonotonicMs += afterMs;
        other.Call("PUBLISH", "x", "1");
        Assert.True(slow.IsCutOff);
        Assert.Equal(":0\r\n", other.Call("PUBLISH", "x", "1"));
        Assert.Equal(1, _node.Server.Incidents.Disconnects(DisconnectReason.SlowSubscriber));
    }

    [Theory]
    [InlineData("x", true, true)]
    [InlineData("x", false, true)]
    [InlineData("__keyevent@0__:set", true, true)]
    [InlineData("__keyevent@0__:set", false, false)]
    [InlineData("__redis__:invalidate", false, false)]
    [InlineData("+switch-master", false, false)]
    public void A_subscriber_that_may_have_missed_a_message_is_disconnected(string channel, bool isChannelKnown, bool isDisconnected)
    {
        using FakeConnection subscriber = _node.Connect();
        subscriber.Call("SUBSCRIBE", channel);

        _node.Gate.Channels.LoseMessage(isChannelKnown);

        Assert.Equal(isDisconnected, subscriber.IsCutOff);
        Assert.Equal(isDisconnected ? 1 : 0, _node.Server.Incidents.Disconnects(DisconnectReason.MessagesLost));
    }

    [Theory]
    [InlineData("__keyevent@0__:*", true)]
    [InlineData("*", false)]
    public void A_gap_in_the_history_disconnects_those_who_get_keyspace_events(string pattern, bool isDisconnected)
    {
        using FakeConnection subscriber = _node.Connect();
        using FakeConnection writer = _node.Connect();
        subscriber.Call("PSUBSCRIBE", pattern);

        _node.Gate.HasGap = true;
        writer.Call("SET", "k", "1");

        Assert.Equal(isDisconnected, subscriber.IsCutOff);
    }

    [Theory]
    [InlineData(4_096)]
    [InlineData(4_097)]
    public void A_long_message_for_a_long_pattern_arrives_intact(int length)
    {
        using FakeConnection subscriber = _node.Connect();
        using FakeConnection publisher = _node.Connect();
        (string name, string text) = (new string('c', 10_000), new string('t', length));
        subscriber.Call("PSUBSCRIBE", name);

        publisher.Call("PUBLISH", name, text);

        Assert.Equal($"*4\r\n$8\r\npmessage\r\n$10000\r\n{name}\r\n$10000\r\n{name}\r\n${length}\r\n{text}\r\n", subscriber.Take());
    }

    [Fact]
    public void Who_can_not_be_told_messages_can_not_subscribe()
    {
        using FakeConnection client = _node.Connect(new RespOptions { TakesMessages = false });
        Assert.StartsWith("-ERR subscriptions require a Redis protocol connection", client.Call("SUBSCRIBE", "x"), StringComparison.Ordinal);
        Assert.Equal(":0\r\n", client.Call("PUBLISH", "x", "1"));
    }

    [Theory]
    [InlineData("9", "0")]
    [InlineData("0", "9")]
    [InlineData("9", "9")]
    public void A_shard_channel_has_the_same_name_in_all_databases(string ofSubscriber, string ofPublisher)
    {
        using FakeConnection subscriber = _node.Connect();
        using FakeConnection publisher = _node.Connect();
        subscriber.Call("SELECT", ofSubscriber);
        publisher.Call("SELECT", ofPublisher);
        Assert.Equal("*3\r\n$10\r\nssubscribe\r\n$1\r\nx\r\n:1\r\n", subscriber.Call("SSUBSCRIBE", "x"));
        Assert.Equal(":1\r\n", publisher.Call("SPUBLISH", "x", "1"));
        Assert.Equal("*3\r\n$8\r\nsmessage\r\n$1\r\nx\r\n$1\r\n1\r\n", subscriber.Take());
        publisher.Call("EVAL", "return redis.call('spublish', 'x', '2')", "0");
        Assert.Equal("*3\r\n$8\r\nsmessage\r\n$1\r\nx\r\n$1\r\n2\r\n", subscriber.Take());
        Assert.Equal("*3\r\n$12\r\nsunsubscribe\r\n$1\r\nx\r\n:0\r\n", subscriber.Call("SUNSUBSCRIBE", "x"));
    }

    [Fact]
    public void A_client_that_is_gone_listens_no_more()
    {
        using (FakeConnection client = _node.Connect())
        {
            client.Call("SUBSCRIBE", "a", "b");
            client.Call("PSUBSCRIBE", "a", "b");
            client.Call("SSUBSCRIBE", "a", "b");
            Assert.Equal(6, _node.Gate.Channels.Listeners);
        }

        Assert.Equal(0, _node.Gate.Channels.Listeners);
    }

    [Fact]
    public void Lists_of_clients_tell_what_each_listens_to()
    {
        using FakeConnection client = _node.Connect();
        using FakeConnection other = _node.Connect();
        client.Call("SUBSCRIBE", "a", "b");
        client.Call("PSUBSCRIBE", "c");
        client.Call("SSUBSCRIBE", "d");
        Assert.Contains("flags=P db=0 sub=2 psub=1 ssub=1 ", other.Call("CLIENT", "LIST", "TYPE", "pubsub"), StringComparison.Ordinal);
        Assert.DoesNotContain("flags=P", other.Call("CLIENT", "LIST", "TYPE", "normal"), StringComparison.Ordinal);
        Assert.Equal(":1\r\n", other.Call("CLIENT", "KILL", "TYPE", "pubsub"));
        Assert.True(client.CloseRequested);
    }
}
