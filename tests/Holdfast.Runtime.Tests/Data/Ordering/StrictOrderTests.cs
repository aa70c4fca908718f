using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.SpreadScene;

namespace Holdfast.Runtime.Tests.Data.Ordering;

/// <summary>A session with <see cref="RequestOrder.Strict"/>, on real partitions.</summary>
public sealed class StrictOrderTests : IDisposable
{
    private readonly SpreadScene _scene = new();
    private readonly RecordingSink _sink = new() { IsPipelined = true, Order = RequestOrder.Strict };

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void A_hundred_writes_to_two_partitions_take_one_round_and_get_their_final_revisions()
    {
        long before = _scene.Entries;

        SubmitPuts(node: 1, count: 100, partitions: [7, 11]);

        _scene.Cluster.Until(() => _sink.Replies.Count == 100);
        _scene.Settle();
        Assert.InRange(_scene.Entries - before, 1, 6);
        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone));
        Assert.Equal(_scene.LeaderOf(7).Machine.State.Revision, _sink.Find(99)!.Revision);
        Assert.Equal(_scene.LeaderOf(11).Machine.State.Revision, _sink.Find(100)!.Revision);
    }

    [Fact]
    public void A_pipeline_waits_for_partitions_without_a_leader_once_and_not_for_each_request()
    {
        _scene.Cluster.Crash(1);
        _scene.Cluster.Crash(2);
        _scene.Cluster.Until(() => Enumerable.Range(0, Partitions).All(partition => _scene.Cluster.LeaderOf(partition) is null));
        long start = _scene.Cluster.NowMs;

        SubmitPuts(node: 0, count: 100, partitions: [.. Enumerable.Range(0, Partitions)]);

        _scene.Cluster.Until(() => _sink.Replies.Count == 100);
        Assert.All(_sink.Replies, reply => Assert.Equal((FaultCode.NoLeader, Outcome.NotApplied), (reply.Fault, reply.Outcome)));
        Assert.InRange(_scene.Cluster.NowMs - start, 0, 1.5 * Limits.DefaultTimeoutMs);
    }

    private void SubmitPuts(uint node, int count, int[] partitions) => _scene.Cluster[node].Engine.Open(_sink).Submit(
        [.. Enumerable.Range(0, count).SelectMany(i => Fakes.Requests.Put((ulong)i + 1, KeyIn(partitions[i % partitions.Length]), "v"))]);
}
