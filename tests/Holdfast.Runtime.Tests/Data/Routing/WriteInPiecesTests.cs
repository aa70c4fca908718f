using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

/// <summary>A node forwards a write in pieces over a slow connection.</summary>
public sealed class WriteInPiecesTests : IDisposable
{
    private static readonly string Large = new('v', 200_000);

    private readonly TestCluster _cluster =
        TestCluster.Formed(nodes: 3, partitions: 1, static options => options with { MaxWholeBytes = 100_000 });

    private readonly RecordingSink _sink = new();
    private readonly IRequestSession _client;
    private readonly uint _leader;

    public WriteInPiecesTests()
    {
        _leader = _cluster.LeaderOf(0)!.Value;
        Assert.True(Call(Fakes.Requests.Put(1, "key", "old")).IsDone);
        _client = _cluster[Follower].Engine.Open(_sink);
        _cluster.Network.Bandwidth = (from, _) => from == TestCluster.AddressOf(Follower) ? 0 : long.MaxValue;
    }

    private uint Follower => (_leader + 1) % 3;

    public void Dispose()
    {
        _client.Dispose();
        _cluster.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Later_requests_wait_for_it_and_keep_their_order(bool leaderCrashes)
    {
        SubmitPipeline();
        var sink = new RecordingSink();
        using IRequestSession other = _cluster[Follower].Engine.Open(sink);
        other.Submit(Fakes.Requests.Put(1, "other", "value"));
        _cluster.Steps(100);
        Assert.Empty(_sink.Replies);

        if (leaderCrashes)
        {
            _cluster.Crash(_leader);
        }

        AssertPipelineEndsInOrder();
        _cluster.Until(() => sink.Replies.Count == 1);
        Assert.True(sink.Replies[0].IsDone);
    }

    [Fact]
    public void Its_clients_next_write_does_not_take_effect_first_if_it_is_lost()
    {
        _cluster.Network.Loses = static (_, _, frame) => frame.Length > Large.Length;
        _client.Submit(Fakes.Requests.Put(1, "key", Large));
        _cluster.Step();
        _cluster.Network.Loses = static (_, _, _) => false;
        _cluster.Network.Bandwidth = static (_, _) => long.MaxValue;

        _client.Submit(Fakes.Requests.Put(2, "key", "new"));
        _client.Submit(Fakes.Requests.Get(3, "key"));

        AssertPipelineEndsInOrder();
    }

    [Fact]
    public void A_client_cannot_release_results()
    {
        var release = new Request { Id = 1, Operation = Operation.ReleaseResults, Value = SessionRelease.Encode(session: 1, end: 2, []) };

        Assert.Equal(FaultCode.BadRequest, Call(Fakes.Requests.Encode(release)).Fault);
    }

    [Fact]
    public void It_succeeds_after_the_nodes_session_has_expired()
    {
        _cluster.StepMicros = 50_000;
        _cluster.Steps(12 * 60 * 20);
        _cluster.StepMicros = 1_000;
        Assert.Equal(_leader, _cluster.LeaderOf(0));
        SubmitPipeline(new string('v', Limits.MaxSmallValueBytes + 1));

        AssertPipelineEndsInOrder();
    }

    private void SubmitPipeline(string? value = null)
    {
        _client.Submit(Fakes.Requests.Put(1, "key", value ?? Large));
        _client.Submit(Fakes.Requests.Put(2, "key", "new"));
        _client.Submit(Fakes.Requests.Get(3, "key"));
    }

    private void AssertPipelineEndsInOrder()
    {
        _cluster.Network.Bandwidth = static (_, _) => long.MaxValue;
        _cluster.Until(() => _sink.Replies.Count == 3);
        Assert.All(_sink.Replies, static reply => Assert.True(reply.IsDone));
        Assert.Equal("new", _sink.Replies.Single(static reply => reply.Id == 3).Payload);
        Assert.Equal("new", Call(Fakes.Requests.Get(1, "key")).Payload);
    }

    private KeptReply Call(byte[] request)
    {
        var sink = new RecordingSink();
        using IRequestSession session = _cluster[Follower].Engine.Open(sink);
        session.Submit(request);
        _cluster.Until(() => sink.Replies.Count > 0);
        return sink.Replies[0];
    }
}
