using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Data.Drafts;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Wire.Frames;
using static Holdfast.Runtime.Tests.Fakes.TestNetwork;

namespace Holdfast.Runtime.Tests.Data.PubSub;

/// <summary>The messages of scripts and batches arrive in commit order, although one leader's messages take much longer.</summary>
public sealed class CommitOrderTests : IDisposable
{
    private const string ProxyAddress = "proxy:1";
    private const int SlowMs = 60;
    private const int SliceSteps = 1_000;

    private readonly SpreadScene _scene = new(sliceSteps: SliceSteps);
    private readonly RecordingSink _sink = new();
    private readonly IEngine[] _engines;

    // The subscriber is at a proxy, so that a slow connection to it delays no commit.
    private readonly ListeningSink _listener;
    private readonly string _slowKey = SpreadScene.KeyIn(0);
    private readonly string _fastKey;
    private ulong _lastId;

    public CommitOrderTests()
    {
        TestProxy proxy = Cluster.StartProxy(ProxyAddress, join: 0);
        Cluster.Until(() => proxy.WaitingFor is null);
        Cluster.Steps(1_100);
        _engines = [Cluster[0].Engine, Cluster[1].Engine, Cluster[2].Engine, proxy.Engine];
        Array.ForEach(_engines, static engine => engine.ScriptLoader = new CountingLoader());
        _listener = new ListeningSink(proxy.Engine, "news");

        uint slow = Cluster.LeaderOf(0)!.Value;
        _fastKey = SpreadScene.KeyIn(Enumerable.Range(0, SpreadScene.Partitions).First(partition => Cluster.LeaderOf(partition) != slow));
        Cluster.Network.DelayMs = (from, to) => from == TestCluster.AddressOf(slow) && to == ProxyAddress ? SlowMs : 0;
    }

    private TestCluster Cluster => _scene.Cluster;

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void Scripts_that_share_a_key_publish_in_its_order_wherever_they_run()
    {
        const int Scripts = 48;
        (string a, string b) = (_slowKey, _fastKey);
        string[] texts = [$"!{a} +{a} @news", $"!{b} +{a} @news +{b}", $"+{a} @news", $"!{a} !{b} +{a} @news +{b}"];
        for (int i = 0; i < Scripts; i++)
        {
            Run(_engines[i % _engines.Length], texts[i / _engines.Length % texts.Length]);
            Cluster.Steps(i % 5 * 10);
        }

        Cluster.Until(() => _sink.Replies.Count == Scripts);
        Assert.All(_sink.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
        Assert.Equal(Enumerable.Range(1, Scripts).Select(static number => $"{number}"), _listener.Heard);
    }

    [Theory]
    [InlineData("read")]
    [InlineData("write")]
    [InlineData("transaction")]
    public void A_message_does_not_overtake_one_that_it_follows_only_through_a_request_without_messages(string between)
    {
        BatchClient client = _scene.Client;
        Begin([Increment(_slowKey)], "first");
        Cluster.Until(() => _engines[_scene.LeaderOf(0).Raft.Id.Node.Value].Requests.Messages.Published > 0);

        uint node = Cluster.LeaderOf(0)!.Value;
        long seen = between switch
        {
            "read" => client.Get(node, _slowKey) == "1" ? 1 : 0,
            "write" => client.Add(Operation.Increment, _slowKey, argument: 0).Send(node, _slowKey).Items[0].Number,
            _ => client.Add(Operation.Increment, _slowKey, argument: 0).Add(Operation.Increment, _fastKey)
                .Send(node, _fastKey).Items[0].Number,
        };
        client.Wait(Begin([Increment(_fastKey)], "second"));

        Assert.Equal(1, seen);
        Assert.Equal(["first", "second"], _listener.Heard);
    }

    [Fact]
    public void A_read_before_a_write_at_a_follower_shows_a_commit_only_after_its_message_has_arrived()
    {
        uint leader = Cluster.LeaderOf(0)!.Value;
        Begin([Increment(_slowKey)], "first", leader);
        Cluster.Until(() => _engines[leader].Requests.Messages.Published > 0);

        _engines[(leader + 1) % 3].Open(_sink).Submit([.. Fakes.Requests.Get(1, _slowKey), .. Fakes.Requests.Put(2, _slowKey, "later")]);

        // A further entry tells the follower at once that the write is committed.
        Cluster.Steps(10);
        Begin([Increment(SpreadScene.KeyIn(0, "other"))], "", leader, channel: "other");
        Cluster.Until(() => _sink.Find(1) is not null);

        Assert.Equal("1", _sink.Find(1)!.Payload);
        Assert.Equal(["first"], _listener.Heard);
    }

    [Fact]
    public void A_read_in_slices_shows_a_commit_only_after_its_message_has_arrived()
    {
        const int Members = 3 * SliceSteps;
        uint leader = Cluster.LeaderOf(0)!.Value;
        string[] members = [.. Enumerable.Range(0, Members).SelectMany(static member => new[] { "1", $"m{member}" })];
        _scene.Client.Exchange(leader, Fakes.Requests.Call(1, Function.ZAdd, [_slowKey, .. members]));
        Begin([Fakes.Requests.Call(0, Function.ZAdd, [_slowKey, "2", "last"])], "first", leader);
        Cluster.Until(() => _engines[leader].Requests.Messages.Published > 0);

        _engines[leader].Open(_sink).Submit(Fakes.Requests.Call(1, Function.ZRange, [_slowKey, "0", "-1"]));
        Cluster.Until(() => _sink.Find(1) is not null);

        Assert.Equal(Members + 1, _sink.Find(1)!.Number);
        Assert.Equal(["first"], _listener.Heard);
    }

    [Fact]
    public void A_script_that_only_reads_publishes_before_the_next_write_of_its_key()
    {
        Run(_engines[Cluster.LeaderOf(0)!.Value], $"!{_slowKey} ?{_slowKey} @news");
        Cluster.Steps(10);
        _scene.Client.Wait(Begin([Increment(_fastKey), Increment(_slowKey)], "written"));

        Assert.Equal(["0", "written"], _listener.Heard);
    }

    [Fact]
    public void A_commit_with_more_messages_than_a_peers_queue_holds_loses_none()
    {
        const int Copies = 40;
        const int Length = 256 << 10;
        BatchSink large = Begin([Increment(_slowKey)], new string('x', Length), Cluster.LeaderOf(0)!.Value, copies: Copies);
        BatchSink small = Begin([Increment(_slowKey)], "last", Cluster.LeaderOf(0)!.Value);
        _scene.Client.Wait(small);

        Assert.Equal(Enumerable.Repeat(1L, Copies), _scene.Client.Wait(large).Items.Skip(1).Select(static item => item.Number));
        Assert.Equal([.. Enumerable.Repeat(Length, Copies), "last".Length], _listener.Heard.Select(static text => text.Length));
    }

    [Fact]
    public void A_script_without_keys_replies_once_its_message_has_arrived()
    {
        Run(_engines[Cluster.LeaderOf(0)!.Value], "@news");
        Cluster.Until(() => _sink.Replies.Count == 1);

        Assert.Equal(["0"], _listener.Heard);
    }

    [Fact]
    public void A_new_leader_does_not_overtake_the_messages_of_the_one_that_handed_over()
    {
        PartitionReplica old = _scene.LeaderOf(0);
        uint node = old.Raft.Id.Node.Value;
        ReplicaId next = old.Raft.Configuration.Voters.First(voter => voter != old.Raft.Id);
        Begin([Increment(_slowKey)], "first", node);
        Assert.True(Cluster[node].Engine.TryTransfer(old, next));

        Cluster.Until(() => Cluster.LeaderOf(0) == next.Node.Value);
        BatchReply second = _scene.Client.Wait(Begin([Increment(_slowKey)], "second", next.Node.Value));

        Assert.Equal(2, second.Items[0].Number);
        Assert.Equal(["first", "second"], _listener.Heard);
        Assert.Equal(0, _listener.Losses);
    }

    [Fact]
    public void Merged_transactions_publish_in_their_order_and_each_gets_its_own_number_of_receivers()
    {
        const int Transactions = 30;
        _ = new ListeningSink(_engines[1], "news", "other");
        string ChannelOf(int i) => i % 3 == 0 ? "other" : "news";
        long before = _scene.EntriesOf(0);
        BatchSink[] sinks =
        [
            .. Enumerable.Range(0, Transactions)
                .Select(i => Begin([Increment(_slowKey), Increment(_fastKey)], $"{i}", (uint)i % 3, channel: ChannelOf(i))),
        ];
        List<BatchReplyItem>[] items = [.. sinks.Select(sink => _scene.Client.Wait(sink).Items)];

        Assert.InRange(_scene.EntriesOf(0) - before, 1, Transactions);
        Assert.All(items, (own, i) => Assert.Equal((3, ChannelOf(i) == "news" ? 2L : 1L), (own.Count, own[2].Number)));
        Assert.Equal(
            Enumerable.Range(0, Transactions).Where(i => ChannelOf(i) == "news")
                .OrderBy(i => items[i][0].Number).Select(static i => $"{i}"),
            _listener.Heard);
    }

    [Theory]
    [InlineData("one partition")]
    [InlineData("two partitions")]
    [InlineData("a copy between partitions")]
    [InlineData("only reads")]
    public void A_batch_publishes_only_if_it_commits_and_not_again_when_it_is_retried(string kind)
    {
        _scene.Client.Put(_slowKey, "1");
        byte[][] operations = kind switch
        {
            "one partition" => [Increment(_slowKey)],
            "two partitions" => [Increment(_slowKey), Increment(_fastKey)],
            "a copy between partitions" =>
                [Encode(new Request { Operation = Operation.Copy, Key = Bytes(_slowKey), Value = Bytes(_fastKey) })],
            _ => [Fakes.Requests.Get(0, _slowKey), Fakes.Requests.Get(0, _fastKey)],
        };
        byte[] check = Encode(new Request { Operation = Operation.Check, Flags = RequestFlags.IfAbsent, Key = Bytes(_slowKey) });

        BatchReply failed = _scene.Client.Wait(Begin([check, .. operations], "failed"));
        BatchReply first = _scene.Client.Wait(Begin(operations, "once", node: 1, token: "token"));
        BatchReply retry = _scene.Client.Wait(Begin(operations, "once", node: 2, token: "token"));
        Cluster.Steps(2 * SlowMs);

        Assert.Equal((FaultCode.ConditionFailed, FaultCode.None, FaultCode.None), (failed.Fault, first.Fault, retry.Fault));
        Assert.Equal((operations.Length + 1, operations.Length + 1), (first.Items.Count, retry.Items.Count));
        Assert.Equal((1, 0), (first.Items[^1].Number, retry.Items[^1].Number));
        Assert.Equal(["once"], _listener.Heard);
    }

    [Fact]
    public void A_forwarded_script_that_only_publishes_is_not_run_again_when_its_reply_is_lost()
    {
        uint caller = (Cluster.LeaderOf(0)!.Value + 1) % 3;
        bool isLost = false;
        Cluster.Network.Loses = (_, _, frame) => KindOf(frame) == FrameKind.Replies && (isLost = true);
        Run(_engines[caller], $"!{_slowKey} @news");
        Cluster.Until(() => isLost && _listener.Heard.Count == 1);

        Cluster.Network.Loses = static (_, _, _) => false;
        Cluster.Network.Break(TestCluster.AddressOf(caller));
        Cluster.Until(() => _sink.Replies.Count == 1);
        Cluster.Steps(2 * SlowMs);

        Assert.True(_sink.Replies[0].IsDone, _sink.Replies[0].Payload);
        Assert.Equal(["0"], _listener.Heard);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(8, true)]
    public void A_resent_transaction_reports_the_receivers_of_its_first_attempt(int transactions, bool spansPartitions)
    {
        uint caller = (Cluster.LeaderOf(0)!.Value + 1) % 3;
        byte[][] operations = spansPartitions ? [Increment(_slowKey), Increment(_fastKey)] : [Increment(_slowKey)];
        _scene.Client.Put(_slowKey, "0", caller);
        string leader = TestCluster.AddressOf(Cluster.LeaderOf(0)!.Value);
        Cluster.Network.Loses = (from, _, frame) => from.Address == leader && KindOf(frame) == FrameKind.Replies;
        BatchSink[] sinks = [.. Enumerable.Range(0, transactions).Select(_ => Begin(operations, "once", caller))];
        Cluster.Until(() => _listener.Heard.Count == transactions);

        Cluster.Network.Loses = static (_, _, _) => false;
        Cluster[caller].Disconnected(other => other == leader);

        Assert.All(sinks, sink => Assert.Equal(1, _scene.Client.Wait(sink).Items[operations.Length].Number));
        Assert.Equal((transactions, 0), (_listener.Heard.Count, _listener.Losses));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_transaction_that_is_resent_to_a_new_leader_disconnects_the_subscribers_that_it_can_not_count(bool spansPartitions)
    {
        PartitionReplica old = _scene.LeaderOf(0);
        uint node = old.Raft.Id.Node.Value, caller = (node + 1) % 3;
        byte[][] operations = spansPartitions ? [Increment(_slowKey), Increment(_fastKey)] : [Increment(_slowKey)];
        Cluster.Network.Loses = (from, _, frame) => from.Address == TestCluster.AddressOf(node) && KindOf(frame) == FrameKind.Replies;
        BatchSink sink = Begin(operations, "once", caller);
        Cluster.Until(() => _listener.Heard.Count == 1);
        Cluster.Steps(SlowMs);

        Assert.True(Cluster[node].Engine.TryTransfer(old, old.Raft.Configuration.Voters.First(voter => voter.Node.Value == caller)));
        Cluster.Until(() => Cluster.LeaderOf(0) == caller);
        Cluster.Network.Loses = static (_, _, _) => false;
        Cluster[caller].Disconnected(other => other == TestCluster.AddressOf(node));

        Assert.Equal(0, _scene.Client.Wait(sink).Items[operations.Length].Number);
        Cluster.Steps(2 * SlowMs);
        Assert.Equal(1, _listener.Losses);
    }

    [Fact]
    public void A_proxy_that_acknowledges_nothing_delays_one_write_and_is_awaited_again_once_it_has_caught_up()
    {
        Cluster.Network.Loses = (from, _, frame) => from.Address == ProxyAddress && KindOf(frame) == FrameKind.MessageReplies;
        long[] durations = [.. Enumerable.Range(0, 10).Select(_ => MeasureWrite())];
        Assert.InRange(durations[0], 1_000, 1_200);
        Assert.All(durations[1..], static ms => Assert.InRange(ms, 0, SlowMs / 2));

        Cluster.Network.Loses = static (_, _, _) => false;
        Cluster.Steps(5 * SlowMs);
        Assert.InRange(MeasureWrite(), SlowMs, 2 * SlowMs);
    }

    [Fact]
    public void A_proxy_that_acknowledges_steadily_but_seconds_late_does_not_delay_writes()
    {
        uint node = Cluster.LeaderOf(0)!.Value;
        Cluster.Network.DelayMs = (from, to) => from == TestCluster.AddressOf(node) && to == ProxyAddress ? 2_000 : 0;
        IRequestSession session = _engines[node].Open(_sink);
        for (int i = 0; i < 30; i++)
        {
            session.Submit(Encode(new Request { Id = ++_lastId, Operation = Operation.Publish, Key = "other"u8 }));
            Cluster.Steps(100);
        }

        Assert.InRange(MeasureWrite(), 0, SlowMs / 2);
    }

    [Fact]
    public void Other_partitions_do_not_wait_for_a_message()
    {
        uint node = Cluster.LeaderOf(0)!.Value;
        BatchSink publishing = Begin([Increment(_slowKey)], "slow", node);
        Cluster.Steps(10);
        int other = Enumerable.Range(1, SpreadScene.Partitions - 1).First(partition => Cluster.LeaderOf(partition) == node);
        _scene.Client.Put(SpreadScene.KeyIn(other), "1", node);

        Assert.Null(publishing.Reply);
    }

    [Fact]
    public void Messages_are_refused_outside_of_a_batch_and_if_they_are_other_requests()
    {
        byte[] message = Encode(new Request { Operation = Operation.Publish, Key = "news"u8 });
        var put = new Request { Operation = Operation.Put, Key = "k"u8, Messages = message };
        var batch = new Request { Operation = Operation.Batch, Key = "k"u8, Value = Increment("k"), Messages = Increment("k") };

        Assert.Equal(FaultCode.BadRequest, _scene.Client.Exchange(0, Encode(put)).Fault);
        Assert.Equal(FaultCode.BadRequest, _scene.Client.Exchange(0, Encode(batch)).Fault);
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static byte[] Encode(in Request request) => Fakes.Requests.Encode(request);

    private static byte[] Increment(string key) =>
        Encode(new Request { Operation = Operation.Increment, Key = Bytes(key), Argument = 1 });

    private long MeasureWrite()
    {
        long startMs = Cluster.NowMs;
        Assert.Equal(FaultCode.None, _scene.Client.Wait(Begin([Increment(_slowKey)], "text")).Fault);
        return Cluster.NowMs - startMs;
    }

    private void Run(IEngine engine, string text)
    {
        CountingScript script = CountingScript.Parse(new CountingLoader(), [text]);
        Assert.True(engine.Open(_sink).TryRun(++_lastId, script, [.. script.Keys], timeoutMs: 0));
    }

    private BatchSink Begin(byte[][] operations, string text, uint node = 0, string token = "", string channel = "news", int copies = 1)
    {
        byte[] message = Encode(new Request { Operation = Operation.Publish, Key = Bytes(channel), Value = Bytes(text) });
        var messages = new ArrayBufferWriter<byte>();
        for (int i = 0; i < copies; i++)
        {
            messages.Write(message);
        }

        var value = new ArrayBufferWriter<byte>();
        Array.ForEach(operations, operation => value.Write(operation));
        return _scene.Client.Begin(node, Encode(new Request
        {
            Id = ++_lastId,
            Operation = Operation.Batch,
            Flags = RequestFlags.AnySlot | RequestFlags.Sequential | RequestFlags.WithoutRevisions,
            Key = Request.KeyOf(operations[0]),
            Value = value.WrittenSpan,
            Token = Bytes(token),
            Messages = messages.WrittenSpan,
        }));
    }
}
