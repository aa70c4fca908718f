using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

/// <summary>A node forwards a write in pieces over a slow connection.</summary>
public sealed class PassedWriteTests : IDisposable
{
    private static readonly string Large = new('v', 200_000);

    private readonly TestCluster _cluster =
        TestCluster.Formed(nodes: 3, partitions: 1, static options => options with { MaxWholeBytes = 100_000 });

    private readonly RecordingSink _sink = new();
    private readonly IRequestSession _client;
    private readonly uint _leader;

    public PassedWriteTests()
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
    public void Other_clients_pass_it_and_its_own_client_keeps_its_order(bool leaderCrashes)
    {
        SubmitPipeline();

        Assert.True(Call(Fakes.Requests.Put(1, "other", "value")).IsDone);
        Assert.Equal("old", Call(Fakes.Requests.Get(1, "key")).Payload);
        Assert.Empty(_sink.Replies);

        if (leaderCrashes)
        {
            _cluster.Crash(_leader);
        }

        AssertPipelineEndsInOrder();
    }

    [Fact]
    public void Its_clients_next_write_does_not_take_effect_first_if_it_is_lost_after_others_have_passed()
    {
        _cluster.Network.Loses = static (_, _, frame) => frame.Length > Large.Length;
        _client.Submit(Fakes.Requests.Put(1, "key", Large));
        Assert.True(Call(Fakes.Requests.Put(1, "other", "value")).IsDone);
        _cluster.Network.Loses = static (_, _, _) => false;
        _cluster.Network.Bandwidth = static (_, _) => long.MaxValue;

        _client.Submit(Fakes.Requests.Put(2, "key", "new"));
        _client.Submit(Fakes.Requests.Get(3, "key"));

        AssertPipelineEndsInOrder();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Any_number_of_writes_pass_it_and_the_partition_frees_their_results(bool leaderCrashes)
    {
        const int Writes = 24_576;
        SubmitPipeline();
        var sink = new RecordingSink();
        using IRequestSession busy = _cluster[Follower].Engine.Open(sink);
        PartitionReplica replica = _cluster[Follower].Engine.Replicas.OfType<PartitionReplica>().Single();
        for (ulong id = 1; id <= Writes; id++)
        {
            busy.Submit(Fakes.Requests.Encode(new Request
            {
                Id = id,
                Operation = Operation.Put,
                Flags = RequestFlags.ReturnOld,
                Key = "other"u8,
                Value = Encoding.ASCII.GetBytes($"{id,1000}"),
            }));
            if (id % 32 == 0 && id < Writes)
            {
                _cluster.Until(() => sink.Replies.Count == (int)id);
                Assert.InRange(replica.Machine.State.OverheadBytes.Results, 0, 4 << 20);
            }
        }

        Assert.Empty(_sink.Replies);
        if (leaderCrashes)
        {
            // The last writes are replicated, but have no replies yet.
            _cluster.Steps(2);
            _cluster.Crash(_leader);
        }

        AssertPipelineEndsInOrder();
        _cluster.Until(() => sink.Replies.Count == Writes);
        Assert.All(sink.Replies.Skip(1), static reply => Assert.Equal($"{reply.Id - 1,1000}", reply.Payload));
    }

    [Fact]
    public void Other_clients_pass_it_however_many_writes_its_own_client_has_queued_behind_it()
    {
        const int Writes = 10_192;
        _client.Submit(Fakes.Requests.Put(0, "key", Large));
        for (ulong id = 1; id <= Writes; id++)
        {
            _client.Submit(Fakes.Requests.Put(id, "key", "v"));
        }

        Assert.True(Call(Fakes.Requests.Put(1, "other", "value")).IsDone);

        Assert.Empty(_sink.Replies);
        _cluster.Network.Bandwidth = static (_, _) => long.MaxValue;
        _cluster.Until(() => _sink.Replies.Count == Writes + 1);
        Assert.All(_sink.Replies, static reply => Assert.True(reply.IsDone));
    }

    [Fact]
    public void A_client_cannot_release_results()
    {
        var release = new Request { Id = 1, Operation = Operation.ReleaseResults, Value = SessionRelease.Encode(session: 1, end: 2, []) };

        Assert.Equal(FaultCode.BadRequest, Call(Fakes.Requests.Encode(release)).Fault);
    }

    [Fact]
    public void A_client_whose_own_write_in_pieces_is_answered_passes_it_too()
    {
        var sink = new RecordingSink();
        using IRequestSession earlier = _cluster[Follower].Engine.Open(sink);
        earlier.Submit(Fakes.Requests.Put(1, "other", Large));
        _cluster.Network.Bandwidth = static (_, _) => long.MaxValue;
        _cluster.Step();
        _cluster.Step();
        _cluster.Network.Bandwidth = (from, _) => from == TestCluster.AddressOf(Follower) ? 0 : long.MaxValue;
        SubmitPipeline();
        _cluster.Until(() => sink.Replies.Count == 1);

        earlier.Submit(Fakes.Requests.Put(2, "other", "small"));
        _cluster.Until(() => sink.Replies.Count == 2);

        Assert.Empty(_sink.Replies);
        AssertPipelineEndsInOrder();
    }

    [Fact]
    public void It_succeeds_if_it_is_passed_after_the_nodes_session_has_expired()
    {
        _cluster.StepMicros = 50_000;
        _cluster.Steps(12 * 60 * 20);
        _cluster.StepMicros = 1_000;
        Assert.Equal(_leader, _cluster.LeaderOf(0));
        SubmitPipeline(new string('v', Limits.MaxSmallValueBytes + 1));

        Assert.True(Call(Fakes.Requests.Put(1, "other", "value")).IsDone);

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
