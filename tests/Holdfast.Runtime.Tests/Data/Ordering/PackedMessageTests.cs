using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Ordering;

/// <summary>Pipelines with <see cref="RequestOrder.Strict"/> that alternate between writes and messages.</summary>
public sealed class PackedMessageTests : IDisposable
{
    private const int Pairs = 50;

    private TestCluster _cluster = null!;
    private ListeningSink _listener = null!;

    private long Entries => _cluster[0].Engine.Replicas.OfType<PartitionReplica>().Sum(static one => (long)one.Raft.LastIndex.Value);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(1, FeatureLevels.PackedMessages, 1, 4)]
    [InlineData(4, FeatureLevels.PackedMessages, 1, 16)]
    [InlineData(1, FeatureLevels.PackedMessages - 1, Pairs, 2 * Pairs)]
    public void Writes_and_messages_share_a_commit_once_all_nodes_can(int partitions, uint level, int minEntries, int maxEntries)
    {
        Form(partitions, level);
        for (uint node = 0; node < 3; node++)
        {
            long before = Entries;

            RecordingSink sink = Submit(node, "a");

            _cluster.Until(() => sink.Replies.Count == 2 * Pairs);
            _cluster.Steps(50);
            Assert.InRange(Entries - before, minEntries, maxEntries);
            AssertDone(sink, "a");
            _listener.Heard.Clear();
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void Concurrent_pipelines_each_get_their_own_replies_and_keep_their_order(int partitions)
    {
        Form(partitions, FeatureLevels.Newest);

        RecordingSink[] sinks = [.. Enumerable.Range(0, 12).Select(client => Submit((uint)client % 3, $"{client}"))];

        _cluster.Until(() => sinks.All(static sink => sink.Replies.Count == 2 * Pairs));
        Assert.All(sinks, (sink, client) => AssertDone(sink, $"{client}"));
    }

    [Fact]
    public void The_messages_of_a_refused_pack_are_published_once()
    {
        Form(partitions: 1, FeatureLevels.Newest);
        var sink = new RecordingSink { IsPipelined = true, Order = RequestOrder.Strict };

        // A write without a key is invalid, and so is its pack.
        _cluster[1].Engine.Open(sink).Submit(
            [.. Fakes.Requests.Put(1, "k", "v"), .. Publish(2, "news", "m"), .. Fakes.Requests.Put(3, "", "v")]);

        _cluster.Until(() => sink.Replies.Count == 3);
        Assert.Equal([true, true, false], sink.Replies.Select(static reply => reply.IsDone));
        Assert.Equal(["m"], _listener.Heard);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void A_leader_that_hung_delivers_no_message_after_those_of_its_successor(int partitions)
    {
        int retries = 0;

        // Some of these pauses begin between the followers' acknowledgments and the leader's commit.
        for (int run = 0; run < 16 * partitions; run++)
        {
            if (run > 0)
            {
                _cluster.Dispose();
            }

            Form(partitions, FeatureLevels.Newest);
            uint leader = _cluster.LeaderOf(run % partitions)!.Value;
            uint follower = (leader + 1) % 3;
            Await(Submit(follower, "warm"));
            foreach (TestNode node in _cluster.Nodes)
            {
                node.TakesOneTurn = true;
            }

            RecordingSink first = Submit(follower, "first");
            _cluster.Steps(1 + (run / partitions));
            _cluster[leader].IsPaused = true;
            Await(first);
            var listener = new ListeningSink(_cluster[follower].Engine, "news");
            Await(Submit(follower, "second"));

            _cluster[leader].IsPaused = false;
            _cluster.Steps(1_000);

            Assert.NotEmpty(listener.Heard);
            Assert.All(listener.Heard, static text => Assert.StartsWith("second/", text, StringComparison.Ordinal));
            retries += first.Replies.Any(static reply => reply.Id == 1 && reply.Number == 0) ? 1 : 0;
        }

        Assert.NotEqual(0, retries);

        void Await(RecordingSink sink) => _cluster.Until(() => sink.Replies.Count == 2 * Pairs);
    }

    private static byte[] Publish(int id, string channel, string text) => Fakes.Requests.Encode(new Request
    {
        Id = (ulong)id,
        Operation = Operation.Publish,
        Key = Encoding.UTF8.GetBytes(channel),
        Value = Encoding.UTF8.GetBytes(text),
        Argument = (long)ChannelKind.Channel,
    });

    private void Form(int partitions, uint level)
    {
        _cluster = TestCluster.Formed(nodes: 3, partitions, options => options with { MaxFeatureLevel = level });
        _cluster.Until(() => _cluster.Nodes.SelectMany(static node => node.Engine.Replicas).OfType<PartitionReplica>()
            .All(replica => replica.Machine.State.FeatureLevel == level));
        _listener = new ListeningSink(_cluster[2].Engine, "news");
        _cluster.Steps(1_100);
    }

    /// <summary>Only every second message has a subscriber.</summary>
    private RecordingSink Submit(uint node, string client)
    {
        var sink = new RecordingSink { IsPipelined = true, Order = RequestOrder.Strict };
        _cluster[node].Engine.Open(sink).Submit([.. Enumerable.Range(0, Pairs).SelectMany(i => Fakes.Requests
            .Put((ulong)(2 * i), $"key{i}", client).Concat(Publish((2 * i) + 1, i % 2 == 0 ? "news" : "other", $"{client}/{i}")))]);
        return sink;
    }

    private void AssertDone(RecordingSink sink, string client)
    {
        Assert.All(sink.Replies, static (reply, id) => Assert.Equal(((ulong)id, FaultCode.None), (reply.Id, reply.Fault)));
        Assert.All(sink.Replies.Where(static reply => reply.Id % 2 == 1), static (reply, i) => Assert.Equal(1 - (i % 2), reply.Number));
        Assert.Equal(
            Enumerable.Range(0, Pairs / 2).Select(i => $"{client}/{2 * i}"),
            _listener.Heard.Where(text => text.StartsWith($"{client}/", StringComparison.Ordinal)));
    }
}
