using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Backpressure;

/// <summary>Many clients of one node read a large value at the same time.</summary>
public sealed class ReadBacklogTests : IDisposable
{
    private const int Readers = 100;
    private const int ValueBytes = 1 << 20;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 1);
    private readonly string _value = new('v', ValueBytes);
    private readonly uint _leader;
    private int _largeReplies;

    public ReadBacklogTests()
    {
        _leader = _cluster.LeaderOf(0)!.Value;
        Assert.True(Call(Follower, Fakes.Requests.Put(1, "small", "old")).IsDone);
        Assert.True(Call(Follower, Fakes.Requests.Put(1, "large", _value)).IsDone);
        _cluster.Network.Bandwidth = static (_, _) => ValueBytes;
        foreach (TestNode node in _cluster.Nodes)
        {
            node.TakesOneTurn = true;
        }
    }

    private uint Follower => (_leader + 1) % 3;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Readers_that_never_stop_do_not_starve_another_client(bool isForwarded)
    {
        uint node = isForwarded ? Follower : _leader;
        StartReaders(node, repeats: true);

        Assert.Equal("old", Call(node, Fakes.Requests.Get(1, "small")).Payload);
        Assert.True(Call(node, Fakes.Requests.Put(1, "small", "new")).IsDone);

        Assert.InRange(_largeReplies, 1, 2 * Readers);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_client_that_waits_among_them_keeps_its_order(bool isForwarded)
    {
        uint node = isForwarded ? Follower : _leader;
        StartReaders(node, repeats: false);
        var sink = new RecordingSink();
        using IRequestSession session = _cluster[node].Engine.Open(sink);

        session.Submit(Fakes.Requests.Get(1, "large"));
        session.Submit(Fakes.Requests.Get(2, "small"));
        session.Submit(Fakes.Requests.Put(3, "small", "new"));
        session.Submit(Fakes.Requests.Get(4, "small"));
        _cluster.Until(() => sink.Replies.Count == 4);

        Assert.All(sink.Replies, static reply => Assert.True(reply.IsDone));
        Assert.Equal([_value, "old", "", "new"], sink.Replies.OrderBy(static reply => reply.Id).Select(static reply => reply.Payload));
    }

    private void StartReaders(uint node, bool repeats)
    {
        for (int i = 0; i < Readers; i++)
        {
            var sink = new RecordingSink();
            IRequestSession session = _cluster[node].Engine.Open(sink);
            sink.Then = reply =>
            {
                Assert.Equal(ValueBytes, reply.Payload.Length);
                _largeReplies++;
                sink.Replies.Clear();
                if (repeats)
                {
                    session.Submit(Fakes.Requests.Get(1, "large"));
                }
            };
            session.Submit(Fakes.Requests.Get(1, "large"));
        }

        _cluster.Until(() => _largeReplies > 0);
    }

    private KeptReply Call(uint node, byte[] request)
    {
        var sink = new RecordingSink();
        using IRequestSession session = _cluster[node].Engine.Open(sink);
        session.Submit(request);
        _cluster.Until(() => sink.Replies.Count > 0);
        return sink.Replies[0];
    }
}
