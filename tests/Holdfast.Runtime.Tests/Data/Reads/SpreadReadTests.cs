using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Reads;

/// <summary>Reads that any replica may answer, asked where there is none: at a node, and at a proxy.</summary>
public sealed class SpreadReadTests : IDisposable
{
    private const int Partitions = 4;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 4, Partitions);
    private readonly RecordingSink _sink = new();
    private readonly uint _outside;
    private ulong _id;

    public SpreadReadTests() =>
        _outside = Enumerable.Range(0, 4).Select(id => (uint)id).Single(id => _cluster[id].Engine.FindReplica(new PartitionId(0).Group) is null);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false, 0U, RequestFlags.None)]
    [InlineData(false, null, RequestFlags.Stale)]
    [InlineData(true, 0U, RequestFlags.None)]
    [InlineData(true, null, RequestFlags.Stale)]
    public void The_replicas_take_turns_and_those_that_are_down_are_left_out(bool atProxy, uint? maxStalenessMs, RequestFlags flags)
    {
        IRequestSession session = atProxy ? StartProxy().Engine.Open(_sink) : _cluster[_outside].Engine.Open(_sink);
        session.Submit(Fakes.Requests.Put(++_id, Key, "value"));
        _cluster.Until(() => _sink.Find(_id) is not null);
        _cluster.Steps(100);
        uint[] replicas = Read(session, maxStalenessMs, flags);
        Assert.Equal(3, replicas.Length);

        uint crashed = replicas[0];
        _cluster.Crash(crashed);
        _cluster.Steps(2_000);
        Assert.Equal(replicas.Where(node => node != crashed), Read(session, maxStalenessMs, flags));
    }

    [Fact]
    public void A_read_whose_replica_falls_silent_is_answered_by_another()
    {
        IRequestSession session = _cluster[_outside].Engine.Open(_sink);
        session.Submit(Fakes.Requests.Put(++_id, Key, "value"));
        _cluster.Until(() => _sink.Find(_id) is not null);
        uint leader = _cluster.LeaderOf(0)!.Value;
        uint paused = Read(session, 0, RequestFlags.None).First(node => node != leader);
        _cluster[paused].IsPaused = true;
        Assert.DoesNotContain(paused, Read(session, 0, RequestFlags.None));
    }

    [Fact]
    public void A_read_that_a_running_replica_drops_is_answered_by_the_leader()
    {
        IRequestSession session = _cluster[_outside].Engine.Open(_sink);
        session.Submit(Fakes.Requests.Put(++_id, Key, "value"));
        _cluster.Until(() => _sink.Find(_id) is not null);
        uint leader = _cluster.LeaderOf(0)!.Value;
        uint dropping = Read(session, 0, RequestFlags.None).First(node => node != leader);
        _cluster.Network.Loses = (from, lane, frame) =>
            from == _cluster[dropping] && lane == TransportLane.Requests && frame.AsSpan().IndexOf("value"u8) >= 0;
        Assert.DoesNotContain(dropping, Read(session, 0, RequestFlags.None));
    }

    [Fact]
    public void A_read_is_not_refused_because_a_replica_lost_its_disk_and_starts_anew()
    {
        IRequestSession session = _cluster[_outside].Engine.Open(_sink);
        session.Submit(Fakes.Requests.Put(++_id, Key, "value"));
        _cluster.Until(() => _sink.Find(_id) is not null);
        uint lost = Read(session, 0, RequestFlags.None).First(node => node != _cluster.LeaderOf(0));
        _cluster.Crash(lost);
        _cluster.Wipe(lost);
        _cluster.Restart(lost);
        _cluster.Until(() =>
        {
            session.Submit(Fakes.Requests.Get(++_id, Key, maxStalenessMs: 0));
            return _cluster[lost].Engine.PartitionCount > 0 && _id > 3_000;
        });
        _cluster.Until(() => _sink.Replies.Count == (int)_id);
        Assert.All(_sink.Replies, reply => Assert.Equal(FaultCode.None, reply.Fault));
    }

    private static string Key => Enumerable.Range(0, 1000).Select(i => $"key{i}").First(candidate => new SlotLayout(Partitions)
        .PartitionOf(Placement.SlotHash.Of(System.Text.Encoding.UTF8.GetBytes(candidate), PartitionBy.Key)).Value == 0);

    /// <summary>Reads some times at once; the nodes that answered.</summary>
    private uint[] Read(IRequestSession session, uint? maxStalenessMs, RequestFlags flags)
    {
        ulong first = _id + 1;
        for (int i = 0; i < 6; i++)
        {
            session.Submit(Fakes.Requests.Get(++_id, Key, flags: flags, maxStalenessMs: maxStalenessMs));
        }

        _cluster.Until(() => _sink.Replies.Count == (int)_id);
        KeptReply[] answers = [.. _sink.Replies.Where(reply => reply.Id >= first)];
        Assert.All(answers, answer => Assert.Equal("value", answer.Payload));
        return [.. answers.Select(answer => answer.ServedBy).Distinct().Order()];
    }

    private TestProxy StartProxy()
    {
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => proxy.WaitingFor is null && proxy.Engine.BuildView().Partitions.All(partition => partition.Leader is not null));
        return proxy;
    }
}
