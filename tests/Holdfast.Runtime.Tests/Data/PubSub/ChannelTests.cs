using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Tests.Data.PubSub;

/// <summary>What is said in a channel anywhere in the cluster is heard everywhere.</summary>
public sealed class ChannelTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 1);
    private readonly RecordingSink _sink = new();
    private ulong _id;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Everybody_who_listens_at_any_node_gets_a_message_once_and_is_counted()
    {
        ListeningSink[] listeners = [.. Enumerable.Range(0, 3).Select(node => new ListeningSink(_cluster[(uint)node].Engine, "news"))];
        var byPattern = new ListeningSink(_cluster[1].Engine, "n*", "news");
        Assert.Equal(5, Publish(_cluster[0].Engine, "news", "hello"));
        Assert.All(listeners, listener => Assert.Equal(["hello"], listener.Heard));
        Assert.Equal(["hello", "n*: hello"], byPattern.Heard);

        listeners[0].Ask(Operation.Unsubscribe, "news");
        Assert.Equal(4, Publish(_cluster[2].Engine, "news", "again"));
        Assert.Equal(["hello"], listeners[0].Heard);
        Assert.Equal(0, Publish(_cluster[2].Engine, "weather", "rain"));
    }

    [Theory]
    [InlineData(17, false, 1)]
    [InlineData(32, false, 0)]
    [InlineData(32, true, 0)]
    public void A_large_message_reaches_the_subscribers_on_other_nodes_or_disconnects_them(int mebibytes, bool isAtProxy, int messages)
    {
        IEngine engine = isAtProxy ? Started("proxy:1", 0).Engine : _cluster[0].Engine;
        ListeningSink[] listeners = [new(_cluster[1].Engine, "news"), new(_cluster[2].Engine, "n*")];
        var unrelated = new ListeningSink(_cluster[1].Engine, "weather");

        Assert.Equal(2, Publish(engine, "news", new string('m', mebibytes << 20)));
        Assert.All(listeners, listener => Assert.Equal((messages, 1 - messages), (listener.Heard.Count, listener.Losses)));
        Assert.Equal(0, unrelated.Losses);
    }

    [Fact]
    public void A_node_is_counted_although_a_large_message_and_the_one_behind_it_take_seconds_to_arrive()
    {
        var listener = new ListeningSink(_cluster[1].Engine, "news");
        _cluster.Network.BytesPerStep = 256;
        IRequestSession session = _cluster[0].Engine.Open(_sink);

        session.Submit(Say("news", new string('m', 1 << 20)));
        _cluster.Steps(3_000);
        session.Submit(Say("news", "small"));
        _cluster.Until(() => _sink.Replies.Count == 2);

        Assert.Equal([1L, 1L], _sink.Replies.Select(static reply => reply.Number));
        Assert.Equal(2, listener.Heard.Count);
    }

    [Fact]
    public void A_node_is_counted_although_it_is_busy_with_a_large_message_for_a_second()
    {
        _ = new ListeningSink(_cluster[1].Engine, "news");
        _cluster[1].IsPaused = true;

        _cluster[0].Engine.Open(_sink).Submit(Say("news", new string('m', 1 << 20)));
        _cluster.Steps(1_000);
        _cluster[1].IsPaused = false;
        _cluster.Until(() => _sink.Replies.Count == 1);

        Assert.Equal(1, _sink.Replies[0].Number);
    }

    [Fact]
    public void A_lost_message_times_out_although_later_ones_are_acknowledged()
    {
        IRequestSession session = _cluster[0].Engine.Open(_sink);
        _cluster.Network.Loses = static (_, _, frame) => frame.AsSpan().EndsWith("lost"u8);
        session.Submit(Say("news", "lost"));
        for (int i = 0; i < 210; i++)
        {
            _cluster.Steps(10);
            session.Submit(Say("news", "later"));
        }

        Assert.NotNull(_sink.Find(1));
    }

    [Fact]
    public void A_burst_that_fills_the_queue_does_not_disconnect_the_subscribers_of_another_channel()
    {
        var quiet = new ListeningSink(_cluster[1].Engine, "weather");
        IRequestSession session = _cluster[0].Engine.Open(_sink);
        string text = new('m', 64 << 10);
        for (int i = 0; i < 600; i++)
        {
            session.Submit(Say("burst", text));
        }

        session.Submit(Say("weather", text));
        _cluster.Until(() => _sink.Replies.Count == 601);

        Assert.Equal((1, 0), (quiet.Heard.Count, quiet.Losses));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(600, 1)]
    public void A_full_queue_disconnects_the_subscribers_that_miss_a_message_and_all_if_many_channels_do(int channels, int losses)
    {
        var missing = new ListeningSink(_cluster[1].Engine, "news");
        var quiet = new ListeningSink(_cluster[1].Engine, "weather");
        IRequestSession session = _cluster[0].Engine.Open(_sink);
        session.Submit(Say("other", new string('m', 15 << 20)));
        session.Submit(Say("other", new string('m', 18 << 20)));
        session.Submit(Say("weather", "rain"));
        session.Submit(Say("news", new string('m', 3 << 20)));
        for (int i = 0; i < channels; i++)
        {
            session.Submit(Say($"{i}".PadRight(Limits.MaxChannelBytes), ""));
        }

        _cluster.Until(() => _sink.Replies.Count == 4 + channels);
        _cluster.Steps(200);

        Assert.Equal((1L, 0L), (_sink.Find(3)!.Number, _sink.Find(4)!.Number));
        Assert.Equal((0, 1 + losses), (missing.Heard.Count, missing.Losses));
        Assert.Equal((1, losses), (quiet.Heard.Count, quiet.Losses));
        Assert.Equal(1, Publish(_cluster[0].Engine, "news", "with room again"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_burst_that_fits_into_the_backlog_of_a_subscriber_reaches_another_node(bool isAtProxy)
    {
        IEngine engine = isAtProxy ? Started("proxy:1", 0).Engine : _cluster[0].Engine;
        var listener = new ListeningSink(_cluster[1].Engine, "news");
        _cluster.Network.Bandwidth = (_, to) => to == TestCluster.AddressOf(1) ? 1 << 20 : long.MaxValue;
        string[] numbers = [.. Enumerable.Range(0, 12).Select(static i => $"{i:D2}")];
        IRequestSession session = engine.Open(_sink);

        Array.ForEach(numbers, number => session.Submit(Say("news", number.PadRight(2 << 20))));
        _cluster.Until(() => _sink.Replies.Count == numbers.Length);

        Assert.All(_sink.Replies, reply => Assert.Equal(1, reply.Number));
        Assert.Equal(numbers, listener.Heard.Select(static text => text[..2]));
    }

    [Fact]
    public void Proxies_hear_and_are_heard_by_all_other_proxies_too()
    {
        TestProxy[] proxies = [Started("proxy:1", 0), Started("proxy:2", 1)];
        ListeningSink[] listeners = [new(proxies[0].Engine, "news"), new(proxies[1].Engine, "news"), new(_cluster[2].Engine, "news")];
        Assert.Equal(3, Publish(proxies[0].Engine, "news", "from a proxy"));
        Assert.Equal(3, Publish(_cluster[0].Engine, "news", "from a node"));
        Assert.All(listeners, listener => Assert.Equal(["from a proxy", "from a node"], listener.Heard));
    }

    [Fact]
    public void A_publisher_is_heard_in_order_though_its_proxy_loses_the_node_that_it_tells()
    {
        TestProxy proxy = Started("proxy:1", 0);
        ListeningSink[] listeners = [new(_cluster[1].Engine, "news"), new(_cluster[2].Engine, "news")];
        IRequestSession session = proxy.Engine.Open(_sink);
        for (int i = 0; i < 1_000; i++)
        {
            session.Submit(Say("news", $"{i:D4}"));
            if (i == 500)
            {
                _cluster.Crash(0);
            }

            _cluster.Step();
        }

        _cluster.Until(() => listeners.All(listener => listener.Heard.LastOrDefault() == "0999"));
        Assert.All(listeners, listener => Assert.Equal(listener.Heard.Distinct().Order(StringComparer.Ordinal), listener.Heard));
        Assert.All(listeners, listener => Assert.InRange(listener.Heard.Count, 900, 1_000));
    }

    [Fact]
    public void A_node_that_is_down_or_hangs_holds_nobody_up_for_long()
    {
        var listener = new ListeningSink(_cluster[1].Engine, "news");
        _cluster[2].IsPaused = true;
        Assert.Equal(1, Publish(_cluster[0].Engine, "news", "1", mostSteps: 2_100));
        Assert.Equal(["1"], listener.Heard);
        _cluster.Steps(3_000);
        Assert.Equal(1, Publish(_cluster[0].Engine, "news", "2", mostSteps: 10));

        _cluster.Crash(2);
        Assert.Equal(1, Publish(_cluster[0].Engine, "news", "3", mostSteps: 10));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void The_subscribers_of_a_stuck_node_are_disconnected_at_the_first_dropped_message_and_the_others_get_all()
    {
        const int Messages = 200;
        ListeningSink slow = new(_cluster[1].Engine, "news");
        ListeningSink quick = new(_cluster[2].Engine, "news");
        _cluster.Network.Bandwidth = (_, to) => to == TestCluster.AddressOf(1) ? 0 : long.MaxValue;
        IRequestSession session = _cluster[0].Engine.Open(_sink);
        for (int i = 0; i < Messages; i++)
        {
            session.Submit(Say("news", $"{i:D4}" + new string('.', 500_000)));
            _cluster.Steps(i % 4 / 3);
        }

        _cluster.Steps(2);
        MessageCounts counts = _cluster[0].Engine.Requests.Messages;
        Assert.Equal(Messages, quick.Heard.Count);
        Assert.InRange(counts.Dropped, 1, Messages - 1);
        _cluster.Network.Bandwidth = (_, _) => long.MaxValue;
        _cluster.Steps(200);
        Assert.Equal(Messages - counts.Dropped, slow.Heard.Count);
        Assert.Equal(quick.Heard.Take(slow.Heard.Count), slow.Heard);
        Assert.Equal((1, 0), (slow.Losses, quick.Losses));
    }

    [Fact]
    public void Who_listens_to_what_is_put_together_from_all_nodes()
    {
        ListeningSink[] listeners = [new(_cluster[0].Engine, "a", "b*"), new(_cluster[1].Engine, "a", "b"), new(_cluster[2].Engine, "b*")];
        Assert.Equal("a=2 b=1", Listeners(new ListenerQuestion(ChannelKind.Channel, ByName: false, OnlyHere: false), "*"));
        Assert.Equal("a=2 c=0", Listeners(new ListenerQuestion(ChannelKind.Channel, ByName: true, OnlyHere: false), "a", "c"));
        Assert.Equal("a=1", Listeners(new ListenerQuestion(ChannelKind.Channel, ByName: false, OnlyHere: true), "*"));
        Assert.Equal("b*=2", Listeners(new ListenerQuestion(ChannelKind.Pattern, ByName: false, OnlyHere: false), "*"));
        Assert.Equal(3, listeners.Length);
    }

    [Theory]
    [InlineData(false, 2L)]
    [InlineData(true, null)]
    public void A_count_of_patterns_lists_no_names_and_is_known_unless_several_nodes_have_some(bool isShared, long? expected)
    {
        _ = new ListeningSink(Started("proxy:1", 1).Engine, "a*", "b*");
        _ = new ListeningSink(_cluster[2].Engine, isShared ? "a*" : "channel");
        var sink = new PayloadSink();

        SendQuery(sink, new ListenerQuestion(ChannelKind.Pattern, ByName: false, OnlyHere: false) { CountsOnly = true }, "*");
        _cluster.Until(() => sink.Names is not null);

        Assert.Empty(sink.Names!);
        Assert.Equal(expected, ListenerQuestion.CountDistinct(sink.Number, listed: 0));
    }

    [Fact]
    public void A_count_of_patterns_is_unknown_if_an_older_proxy_lists_some_as_well()
    {
        Assert.Equal(3, ListenerQuestion.CountDistinct(ListenerQuestion.NumberFor(0), listed: 3));
        Assert.Null(ListenerQuestion.CountDistinct(ListenerQuestion.NumberFor(2), listed: 3));
    }

    [Theory]
    [InlineData(1_500, "a=2")]
    [InlineData(3_000, "a=1")]
    public void A_count_of_subscribers_includes_a_slow_node_but_does_not_wait_for_one_that_hangs(int pausedSteps, string expected)
    {
        _ = new ListeningSink(_cluster[1].Engine, "a");
        _ = new ListeningSink(_cluster[2].Engine, "a");
        _cluster.Step();
        var sink = new PayloadSink();

        _cluster[2].IsPaused = true;
        SendQuery(sink, new ListenerQuestion(ChannelKind.Channel, ByName: true, OnlyHere: false), "a");
        _cluster.Steps(pausedSteps);
        _cluster[2].IsPaused = false;
        _cluster.Until(() => sink.Names is not null);

        Assert.Equal([expected], sink.Names);
    }

    [Fact]
    public void A_proxy_that_restarted_at_the_same_address_is_counted_once_and_does_not_reply_for_a_slow_node()
    {
        _cluster.Kill(Started("proxy:1", 0));
        _cluster.Steps(2_000);
        _ = new ListeningSink(Started("proxy:1", 0).Engine, "a");
        _ = new ListeningSink(_cluster[2].Engine, "b");
        _cluster.Step();
        var sink = new PayloadSink();

        _cluster[2].IsPaused = true;
        SendQuery(sink, new ListenerQuestion(ChannelKind.Channel, ByName: true, OnlyHere: false), "a", "b");
        _cluster.Steps(100);
        _cluster[2].IsPaused = false;
        _cluster.Until(() => sink.Names is not null);

        Assert.Equal(["a=1", "b=1"], sink.Names!.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_broadcast_gathers_the_replies_of_all_other_nodes_and_proxies_that_are_up()
    {
        IEngine[] engines = [_cluster[0].Engine, _cluster[1].Engine, _cluster[2].Engine, Started("proxy:1", 0).Engine];
        for (int i = 0; i < engines.Length; i++)
        {
            engines[i].NodeService = new NamedService((byte)('a' + i));
        }

        Assert.Equal("bcd", Broadcast(engines[0]));
        Assert.Equal("abc", Broadcast(engines[3]));
        _cluster.Crash(2);
        Assert.Equal("ad", Broadcast(engines[1]));
    }

    [Theory]
    [InlineData(Operation.Broadcast, false)]
    [InlineData(Operation.Broadcast, true)]
    [InlineData(Operation.Listeners, false)]
    [InlineData(Operation.Listeners, true)]
    [InlineData(Operation.Publish, false)]
    [InlineData(Operation.Publish, true)]
    public void A_request_for_all_nodes_names_one_that_hangs_until_it_counts_as_down(Operation operation, bool isAtProxy)
    {
        IEngine engine = isAtProxy ? Started("proxy:1", 0).Engine : _cluster[0].Engine;
        _cluster[2].IsPaused = true;

        KeptReply failed = Await(SendToAll(engine, operation));
        Assert.Equal(FaultCode.Timeout, failed.Fault);
        Assert.Equal($"the node or proxy at {TestCluster.AddressOf(2)} didn't reply in time", failed.Payload);
        Assert.Equal(FaultCode.None, Await(SendToAll(engine, operation)).Fault);
    }

    [Fact]
    public void A_request_for_all_nodes_waits_for_a_slow_one()
    {
        _cluster[2].Engine.NodeService = new NamedService((byte)'c');
        _cluster[2].IsPaused = true;
        RecordingSink sink = SendToAll(_cluster[0].Engine, Operation.Broadcast);
        _cluster.Steps(2_200);
        _cluster[2].IsPaused = false;

        Assert.Equal("c", Await(sink).Payload);
    }

    [Theory]
    [InlineData(Operation.Broadcast)]
    [InlineData(Operation.Listeners)]
    [InlineData(Operation.Publish)]
    public void A_request_for_all_nodes_survives_a_broken_link_and_a_crashed_node(Operation operation)
    {
        _cluster.Network.CutOff(TestCluster.AddressOf(2));
        RecordingSink sink = SendToAll(_cluster[0].Engine, operation);
        _cluster.Steps(1_000);
        _cluster.Network.Reconnect(TestCluster.AddressOf(2));
        Assert.Equal(FaultCode.None, Await(sink).Fault);

        _cluster.Crash(2);
        Assert.Equal(FaultCode.None, Await(SendToAll(_cluster[0].Engine, operation)).Fault);
    }

    [Theory]
    [InlineData(false, 100)]
    [InlineData(false, 2_400)]
    [InlineData(true, 100)]
    [InlineData(true, 2_400)]
    public void A_request_for_all_nodes_includes_one_that_restarts_meanwhile(bool isSentBeforeCrash, int downSteps)
    {
        _cluster[2].IsPaused = true;
        if (!isSentBeforeCrash)
        {
            _cluster.Crash(2);
        }

        RecordingSink sink = SendToAll(_cluster[0].Engine, Operation.Broadcast);
        _cluster.Steps(10);
        if (isSentBeforeCrash)
        {
            _cluster.Crash(2);
        }

        _cluster.Steps(downSteps);
        _cluster.Restart(2).Engine.NodeService = new NamedService((byte)'c');

        KeptReply reply = Await(sink);
        Assert.Equal(FaultCode.None, reply.Fault);
        Assert.True(reply.Payload == "c" || (downSteps > 2_000 && reply.Payload == ""), reply.Payload);
    }

    [Fact]
    public void A_request_for_all_nodes_is_not_repeated_at_a_node_that_may_have_run_it()
    {
        var service = new NamedService((byte)'c');
        _cluster[2].Engine.NodeService = service;
        _cluster[2].IsPaused = true;
        RecordingSink sink = SendToAll(_cluster[0].Engine, Operation.Broadcast);
        _cluster.Steps(10);
        _cluster.Network.CutOff(TestCluster.AddressOf(2));
        _cluster[2].IsPaused = false;
        _cluster.Steps(500);
        _cluster.Network.Reconnect(TestCluster.AddressOf(2));

        Assert.Equal("c", Await(sink).Payload);
        _cluster.Steps(500);
        Assert.Equal(1, service.Calls);
    }

    [Fact]
    public void A_native_client_can_not_broadcast()
    {
        _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Broadcast }));
        _cluster.Until(() => _sink.Find(1) is not null);
        Assert.Equal(FaultCode.InvalidArgument, _sink.Find(1)!.Fault);
    }

    [Fact]
    public void A_node_of_an_older_version_is_told_nothing_and_nobody_waits_for_it()
    {
        int told = 0;
        _cluster.Network.Loses = (_, _, frame) =>
        {
            Assert.True(PeerFrame.TryRead(frame, out PeerFrame header, out _));
            told += header.Kind == FrameKind.Messages ? 1 : 0;
            return header.Kind == FrameKind.Report;
        };
        _cluster.Steps(200);
        told = 0;
        for (uint node = 0; node < 3; node++)
        {
            _cluster.Crash(node);
            _cluster.Restart(node);
        }

        // A starting node waits two seconds for the reports, which a real older node sends too.
        _cluster.Steps(2_100);
        _cluster.Until(() => _cluster[0].Engine.PartitionCount > 0);
        Assert.Equal(0, Publish(_cluster[0].Engine, "news", "hello", mostSteps: 1));
        Assert.Equal("", Broadcast(_cluster[0].Engine));
        Assert.Equal(0, told);
    }

    // As CLIENT LIST, PUBSUB NUMSUB or SCRIPT FLUSH do.
    private static RecordingSink SendToAll(IEngine engine, Operation operation)
    {
        var query = new ArrayBufferWriter<byte>();
        new ListenerQuestion(ChannelKind.Channel, ByName: true, OnlyHere: false).Write(query);
        ListenerQuestion.WriteName(query, "a"u8);
        Request request = operation == Operation.Publish
            ? new() { Operation = operation, Key = ScriptChannel.Name, Argument = (long)ChannelKind.Shard }
            : new() { Operation = operation, Value = query.WrittenSpan, Argument = INodeService.RequiresAll };
        var sink = new FrontEndSink();
        engine.Open(sink).Submit(Fakes.Requests.Encode(request));
        return sink.Replies;
    }

    private KeptReply Await(RecordingSink sink)
    {
        _cluster.Until(() => sink.Replies.Count > 0);
        return sink.Replies[0];
    }

    private string Broadcast(IEngine engine)
    {
        var sink = new FrontEndSink();
        engine.Open(sink).Submit(Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Broadcast }));
        _cluster.Until(() => sink.Replies.Find(1) is not null);
        return string.Concat(sink.Replies.Find(1)!.Payload.Order());
    }

    private long Publish(IEngine engine, string channel, string text, int mostSteps = 10)
    {
        ulong id = _id + 1;
        engine.Open(_sink).Submit(Say(channel, text));
        for (int i = 0; i < mostSteps && _sink.Find(id) is null; i++)
        {
            _cluster.Step();
        }

        return Assert.IsType<KeptReply>(_sink.Find(id)).Number;
    }

    private byte[] Say(string channel, string text) =>
        Fakes.Requests.Encode(new Request { Id = ++_id, Operation = Operation.Publish, Key = Encoding.UTF8.GetBytes(channel), Value = Encoding.UTF8.GetBytes(text) });

    private string Listeners(ListenerQuestion question, params string[] names)
    {
        var sink = new PayloadSink();
        SendQuery(sink, question, names);
        _cluster.Until(() => sink.Names is not null);
        return string.Join(' ', sink.Names!.Order(StringComparer.Ordinal));
    }

    private void SendQuery(PayloadSink sink, ListenerQuestion question, params string[] names)
    {
        var value = new ArrayBufferWriter<byte>();
        question.Write(value);
        foreach (string name in names)
        {
            ListenerQuestion.WriteName(value, Encoding.UTF8.GetBytes(name));
        }

        _cluster[0].Engine.Open(sink).Submit(Fakes.Requests.Encode(new Request { Operation = Operation.Listeners, Value = value.WrittenSpan }));
    }

    private TestProxy Started(string address, uint join)
    {
        TestProxy proxy = _cluster.StartProxy(address, join);
        _cluster.Until(() => proxy.WaitingFor is null);
        _cluster.Steps(1_100);
        return proxy;
    }

    private sealed class NamedService(byte name) : INodeService
    {
        public int Calls { get; private set; }

        public void Handle(ReadOnlySpan<byte> request, IBufferWriter<byte> reply)
        {
            Calls++;
            reply.Write([name]);
        }

        public void Tick(bool isIdle)
        {
        }
    }

    private sealed class FrontEndSink : IReplySink, IMessageSink
    {
        public RecordingSink Replies { get; } = new();

        public void OnReplies(ReadOnlySpan<byte> replies) => Replies.OnReplies(replies);

        public void OnMessage(in PublishedMessage message) => Assert.Fail("it has no subscription");

        public void OnUsersChanged()
        {
        }
    }

    private sealed class PayloadSink : IReplySink
    {
        public List<string>? Names { get; private set; }

        public long Number { get; private set; }

        public void OnReplies(ReadOnlySpan<byte> replies)
        {
            Assert.Equal(OperationStatus.Done, Reply.TryRead(replies, out Reply reply, out _));
            (Names, Number) = ([], reply.Number);
            var reader = new ResultReader(reply.Payload);
            while (reader.TryRead(out ResultNode name) && reader.TryRead(out ResultNode count))
            {
                Names.Add($"{Encoding.UTF8.GetString(name.Bytes)}={count.Number}");
            }
        }
    }
}
