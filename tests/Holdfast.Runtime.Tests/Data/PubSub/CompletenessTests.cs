using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Data.Drafts;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Wire.Frames;
using static Holdfast.Runtime.Tests.Fakes.TestNetwork;

namespace Holdfast.Runtime.Tests.Data.PubSub;

/// <summary>A subscriber gets every message or is disconnected, and is not disconnected without a reason.</summary>
public sealed class CompletenessTests : IDisposable
{
    private const string ProxyAddress = "proxy:1";
    private const int SilenceSteps = 3_500;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 1);
    private readonly RecordingSink _sink = new();
    private readonly TestProxy _proxy;
    private ulong _lastId;

    public CompletenessTests()
    {
        _proxy = _cluster.StartProxy(ProxyAddress, join: 0);
        _cluster.Until(() => _proxy.WaitingFor is null);
        _cluster.Steps(1_100);
    }

    private uint Leader => _cluster.LeaderOf(0)!.Value;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Under_random_faults_a_connected_subscriber_has_every_acknowledged_message_and_was_counted(ulong seed)
    {
        var random = new SeededRandom(seed);
        List<(ListeningSink Sink, IEngine Engine, ulong AfterId)> subscribers = [];
        Dictionary<ulong, IEngine> publishers = [];
        HashSet<ulong> commits = [];
        for (int fault = 0; fault < 12; fault++)
        {
            Action heal = StartFault(random);
            Traffic(Pick(random, [30, 800, 2_200, 4_500]));
            heal();
            Traffic(Pick(random, [100, 1_500]));
        }

        _cluster.Steps(2 * SilenceSteps);
        KeptReply[] acknowledged = [.. _sink.Replies.Where(static reply => reply.IsDone)];
        var connected = subscribers.FindAll(one => one.Sink.Losses == 0 && Engines().Contains(one.Engine));
        Assert.Contains(subscribers, static one => one.Sink.Losses > 0);
        Assert.Contains(connected, static one => one.Sink.Heard.Count > 0);
        Assert.All(connected, one => Assert.Empty(
            acknowledged.Where(reply => reply.Id > one.AfterId).Select(static reply => $"{reply.Id}").Except(one.Sink.Heard)));
        foreach (KeptReply reply in acknowledged.Where(reply => !commits.Contains(reply.Id)))
        {
            Assert.InRange(reply.Number, connected.Count(one => one.AfterId < reply.Id), long.MaxValue);
        }

        // Nor does a subscriber that is disconnected see a gap first.
        foreach ((ListeningSink sink, _, ulong afterId) in subscribers)
        {
            ulong[] heard = [.. (sink.HeardBeforeLoss ?? []).Select(ulong.Parse).Where(id => !commits.Contains(id))];
            Assert.DoesNotContain(acknowledged, reply => reply.Id > afterId && !commits.Contains(reply.Id) && !heard.Contains(reply.Id)
                && publishers[reply.Id] is Engine && heard.Any(id => id > reply.Id && publishers[id] == publishers[reply.Id]));
        }

        void Traffic(int steps)
        {
            for (; steps > 0; steps -= 30)
            {
                IEngine engine = Pick(random, Engines());
                if (random.Chance(0.2))
                {
                    subscribers.Add((new ListeningSink(engine, "news"), engine, _lastId));
                }
                else if (random.Chance(0.3))
                {
                    commits.Add(Commit(engine));
                }
                else
                {
                    publishers[Publish(engine)] = engine;
                }

                _cluster.Steps(30);
            }
        }
    }

    [Fact]
    public void A_broken_link_disconnects_only_those_who_missed_a_message()
    {
        ListeningSink missing = new(_cluster[2].Engine, "news"), unrelated = new(_cluster[2].Engine, "weather");
        var elsewhere = new ListeningSink(_cluster[1].Engine, "news");

        _cluster.Network.CutOff(TestCluster.AddressOf(2));
        Assert.Equal(1, Wait(Publish(_cluster[0].Engine)).Number);
        _cluster.Steps(500);
        var later = new ListeningSink(_cluster[2].Engine, "news");
        _cluster.Network.Reconnect(TestCluster.AddressOf(2));
        _cluster.Steps(SilenceSteps);

        Assert.Equal((1, 0, 0, 0), (missing.Losses, unrelated.Losses, elsewhere.Losses, later.Losses));
    }

    [Theory]
    [InlineData("lines", true)]
    [InlineData("lines", false)]
    [InlineData("", true)]
    public void A_node_learns_that_it_has_missed_a_broadcast_with_a_key(string key, bool isCutOff)
    {
        RecordingService missing = new(), other = new();
        (_cluster[2].Engine.NodeService, _cluster[1].Engine.NodeService) = (missing, other);
        _cluster.Network.LosesBetween = (_, to) => !isCutOff && to == TestCluster.AddressOf(2);
        if (isCutOff)
        {
            _cluster.Network.CutOff(TestCluster.AddressOf(2));
        }

        _cluster[0].Engine.Open(other).Submit(
            Fakes.Requests.Encode(new Request { Operation = Operation.Broadcast, Key = Encoding.UTF8.GetBytes(key) }));
        _cluster.Steps(500);
        _cluster.Network.LosesBetween = static (_, _) => false;
        _cluster.Network.Reconnect(TestCluster.AddressOf(2));
        _cluster.Steps(SilenceSteps);

        Assert.Equal(key.Length == 0 ? [] : [$"lost {key}"], missing.Calls);
        Assert.Equal(["broadcast"], other.Calls);
    }

    [Fact]
    public void A_node_learns_that_a_proxy_is_gone()
    {
        var service = new RecordingService();
        _cluster[1].Engine.NodeService = service;
        _cluster.Steps(SilenceSteps);
        Assert.Empty(service.Calls);

        _cluster.Network.CutOff(ProxyAddress);
        _cluster.Steps(4 * SilenceSteps);
        Assert.Equal(["proxy gone"], service.Calls);
    }

    [Fact]
    public void A_lost_frame_disconnects_a_subscriber_before_it_gets_a_later_message()
    {
        var subscriber = new ListeningSink(_cluster[1].Engine, "news");
        Wait(Publish(_cluster[0].Engine));
        _cluster.Network.Loses = static (_, _, frame) => KindOf(frame) == FrameKind.Messages;
        Publish(_cluster[0].Engine);
        _cluster.Step();
        _cluster.Network.Loses = static (_, _, _) => false;
        Wait(Publish(_cluster[0].Engine));

        Assert.Equal(["1"], subscriber.HeardBeforeLoss!);
    }

    [Theory]
    [InlineData(1_500, 1, 0)]
    [InlineData(2_500, 0, 1)]
    public void The_subscriber_of_a_node_that_pauses_is_counted_or_disconnected(int steps, int receivers, int losses)
    {
        var subscriber = new ListeningSink(_cluster[2].Engine, "news");
        _cluster[2].IsPaused = true;
        ulong id = Publish(_cluster[0].Engine);
        _cluster.Steps(steps);
        _cluster[2].IsPaused = false;
        _cluster.Steps(SilenceSteps);

        Assert.Equal((receivers, losses), (Wait(id).Number, subscriber.Losses));
    }

    [Fact]
    public void A_leader_that_dies_between_a_commit_and_its_messages_disconnects_the_subscribers()
    {
        uint leader = Leader;
        ListeningSink[] subscribers = [new(_cluster[(leader + 1) % 3].Engine, "news"), new(_proxy.Engine, "news")];
        _cluster.Network.Loses = static (_, _, frame) => KindOf(frame) == FrameKind.Messages;
        Commit(_cluster[leader].Engine);
        _cluster.Until(() => _cluster[leader].Engine.Requests.Messages.Published > 0);
        _cluster.Crash(leader);
        _cluster.Steps(SilenceSteps);

        Assert.All(subscribers, static subscriber => Assert.Equal((0, 1), (subscriber.Heard.Count, subscriber.Losses)));
    }

    [Fact]
    public void An_entry_that_commits_after_its_timeout_disconnects_the_subscribers_of_its_messages()
    {
        ListeningSink subscriber = new(_proxy.Engine, "news"), unrelated = new(_proxy.Engine, "weather");
        _cluster.Nodes.ToList().ForEach(static node => node.DiskHangs = true);
        Assert.Equal(Outcome.Unknown, Wait(Commit(_cluster[Leader].Engine, timeoutMs: 200)).Outcome);
        _cluster.Nodes.ToList().ForEach(static node => node.DiskHangs = false);
        _cluster.Steps(100);

        Assert.Equal((1, 0), (subscriber.Losses, unrelated.Losses));
    }

    [Fact]
    public void An_isolated_node_refuses_messages_and_keeps_no_subscribers()
    {
        _cluster.Network.CutOff(TestCluster.AddressOf(2));
        _cluster.Steps(SilenceSteps);
        ListeningSink isolated = new(_cluster[2].Engine, "news"), other = new(_cluster[1].Engine, "news");

        KeptReply reply = Wait(Publish(_cluster[2].Engine));
        _cluster.Steps(SilenceSteps);

        Assert.Equal((FaultCode.NoLeader, Outcome.NotApplied), (reply.Fault, reply.Outcome));
        Assert.Equal((0, 1, 0), (isolated.Heard.Count, isolated.Losses, other.Losses));
    }

    [Fact]
    public void A_message_that_a_proxy_can_not_pass_on_fails()
    {
        _cluster.Network.Loses = static (from, _, frame) => from.Address == ProxyAddress && KindOf(frame) == FrameKind.Messages;
        Assert.Equal(Outcome.Unknown, Wait(Publish(_proxy.Engine)).Outcome);
    }

    [Fact]
    public void A_script_without_keys_fails_if_its_proxy_can_not_pass_its_message_on()
    {
        _cluster.Network.Loses = static (from, _, frame) => from.Address == ProxyAddress && KindOf(frame) == FrameKind.Messages;
        _proxy.Engine.ScriptLoader = new CountingLoader();
        Assert.True(_proxy.Engine.Open(_sink).TryRun(1, CountingScript.Parse(new CountingLoader(), ["@news"]), [], timeoutMs: 0));
        Assert.Equal(Outcome.Unknown, Wait(1).Outcome);
    }

    [Fact]
    public void A_clean_restart_of_the_relay_loses_nothing_and_disconnects_nobody()
    {
        ListeningSink[] subscribers = [new(_cluster[1].Engine, "news"), new(_cluster[2].Engine, "news"), new(_proxy.Engine, "news")];
        _cluster.Network.DelayMs = static (from, to) => from == ProxyAddress && to == TestCluster.AddressOf(0) ? 20 : 0;
        Engine stopping = _cluster[0].Engine;

        PublishUntil(() => _lastId == 50);
        stopping.PrepareStop();
        PublishUntil(() => stopping.IsQuiet);
        stopping.FinishStop();
        PublishUntil(() => stopping.IsQuiet);
        _cluster.Crash(0);
        _cluster.Steps(SilenceSteps);
        _cluster.Restart(0);
        _cluster.Steps(SilenceSteps);

        Assert.Equal(Enumerable.Repeat(3L, (int)_lastId), _sink.Replies.Select(static reply => reply.Number));
        Assert.All(subscribers, subscriber => Assert.Equal(((int)_lastId, 0), (subscriber.Heard.Count, subscriber.Losses)));

        void PublishUntil(Func<bool> condition) => _cluster.Until(() => condition() || Publish(_proxy.Engine) == 0);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    public void A_message_at_a_starting_node_waits_briefly_for_its_connections(bool isOneCutOff, int receivers)
    {
        ListeningSink subscriber = new(_cluster[1].Engine, "news"), other = new(_cluster[2].Engine, "news");
        Engine stopping = _cluster[0].Engine;
        stopping.PrepareStop();
        _cluster.Until(() => stopping.IsQuiet);
        stopping.FinishStop();
        _cluster.Until(() => stopping.IsQuiet);
        _cluster.Crash(0);
        if (isOneCutOff)
        {
            _cluster.Network.CutOff(TestCluster.AddressOf(2));
        }

        _cluster.Restart(0);

        Assert.Equal(receivers, Wait(Publish(_cluster[0].Engine)).Number);
        Assert.Equal((1, 0, receivers - 1), (subscriber.Heard.Count, subscriber.Losses, other.Heard.Count));
    }

    private static T Pick<T>(SeededRandom random, T[] items) => items[random.Next(items.Length)];

    private static byte[] Message(ulong id) => Fakes.Requests.Encode(
        new Request { Id = id, Operation = Operation.Publish, Key = "news"u8, Value = Encoding.UTF8.GetBytes($"{id}") });

    private IEngine[] Engines() =>
        [.. _cluster.Nodes.Where(static node => !node.IsPaused).Select(static node => node.Engine), _proxy.Engine];

    private Action StartFault(SeededRandom random)
    {
        uint node = (uint)random.Next(3);
        string[] addresses = [.. Enumerable.Range(0, 3).Select(static id => TestCluster.AddressOf((uint)id)), ProxyAddress];
        (string one, string other) = (Pick(random, addresses), Pick(random, addresses));
        switch (random.Next(5))
        {
            case 0:
                _cluster.Crash(node);
                return () => _cluster.Restart(node);
            case 1:
                _cluster[node].IsPaused = true;
                return () => _cluster[node].IsPaused = false;
            case 2:
                _cluster.Network.CutOff(one);
                return () => _cluster.Network.Reconnect(one);
            case 3:
                _cluster.Network.LosesBetween = (from, to) => from == one && to == other;
                return () => _cluster.Network.LosesBetween = static (_, _) => false;
            default:
                _cluster.Network.Loses = (_, _, frame) =>
                    KindOf(frame) is FrameKind.Messages or FrameKind.MessageReplies && random.Chance(0.1);
                return () => _cluster.Network.Loses = static (_, _, _) => false;
        }
    }

    private ulong Publish(IEngine engine)
    {
        engine.Open(_sink).Submit(Message(++_lastId));
        return _lastId;
    }

    private ulong Commit(IEngine engine, uint timeoutMs = 0)
    {
        engine.Open(_sink).Submit(Fakes.Requests.Encode(new Request
        {
            Id = ++_lastId,
            Operation = Operation.Batch,
            TimeoutMs = timeoutMs,
            Key = "k"u8,
            Value = Fakes.Requests.Put(0, "k", "v"),
            Messages = Message(_lastId),
        }));
        return _lastId;
    }

    private KeptReply Wait(ulong id)
    {
        _cluster.Until(() => _sink.Find(id) is not null);
        return _sink.Find(id)!;
    }

    private sealed class RecordingService : INodeService, IReplySink, IMessageSink
    {
        public List<string> Calls { get; } = [];

        public void Handle(ReadOnlySpan<byte> request, IBufferWriter<byte> reply) => Calls.Add("broadcast");

        public void OnLost(ReadOnlySpan<byte> key) => Calls.Add($"lost {Encoding.UTF8.GetString(key)}");

        public void OnProxyGone() => Calls.Add("proxy gone");

        public void Tick(bool isIdle)
        {
        }

        public void OnReplies(ReadOnlySpan<byte> replies)
        {
        }

        public void OnMessage(in PublishedMessage message) => Assert.Fail("it has no subscription");

        public void OnUsersChanged()
        {
        }
    }
}
