using Holdfast.Api;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.Requests;

namespace Holdfast.Runtime.Tests.Data.Groups;

/// <summary>Commands that take many turns of the engine. Each step of the cluster is one turn here.</summary>
public sealed class LongWorkTests : IDisposable
{
    private const int Members = 4000;
    private const int Partitions = 2;

    // "a" and "{a}…" are in one partition, "b" in the other.
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, Partitions, options => options with { SliceSteps = 100 });
    private readonly RecordingSink _sink = new();
    private readonly List<IRequestSession> _sessions = [];

    public LongWorkTests()
    {
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.View.Current.FeatureLevel?.Active == Primitives.FeatureLevels.Newest));
        Open(Leader).Submit(Call(1, Function.ZAdd,
            ["a", .. Enumerable.Range(0, Members).SelectMany(member => new[] { "1", $"m{member}" })]));
        _cluster.Until(() => _sink.Find(1) is not null);
        Assert.True(_sink.Find(1)!.IsDone);
        _cluster.Steps(100);
        _cluster.StepMicros = 5000;
        foreach (TestNode node in _cluster.Nodes)
        {
            node.TakesOneTurn = true;
        }
    }

    private uint Leader => _cluster.LeaderOf(1)!.Value;

    public void Dispose()
    {
        _sessions.ForEach(session => session.Dispose());
        _cluster.Dispose();
    }

    [Theory]
    [Trait("Tier", "Extended")]
    [InlineData(0U)]
    [InlineData(1U)]
    public void A_long_write_lets_other_partitions_go_on_keeps_its_leader_and_times_nobody_out(uint distance)
    {
        (uint leader, uint node) = (Leader, (Leader + distance) % 3);
        IRequestSession writer = Open(node);
        writer.Submit(Call(2, Function.ZRemRangeByRank, ["a", "0", "1999"], timeoutMs: 200));
        _cluster.Steps(10);
        writer.Submit([.. Put(3, "{a}later", "1", timeoutMs: 200), .. Call(4, Function.ZCard, ["a"], timeoutMs: 200)]);
        Open(node).Submit([.. Put(5, "b", "other"), .. Get(6, "b")]);
        _cluster.Until(() => _sink.Find(6) is not null);
        Assert.Equal("other", _sink.Find(6)!.Payload);

        // Longer than the timeouts, and than any election timeout.
        _cluster.Steps(120);
        Assert.Null(_sink.Find(2));
        _cluster.Until(() => _sink.Replies.Count == 6);

        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, reply.Payload));
        Assert.Equal(Members - 2000, _sink.Find(4)!.Number);
        Assert.Equal(leader, Leader);
    }

    [Theory]
    [InlineData(0U)]
    [InlineData(1U)]
    [Trait("Tier", "Extended")]
    public void Only_writes_to_its_keys_and_its_own_connection_wait_for_a_long_write(uint distance)
    {
        uint node = (Leader + distance) % 3;
        Await(node, 9, Put(9, "{a}begins-the-session", "1"));
        Open(node).Submit([.. Call(2, Function.ZRemRangeByRank, ["a", "0", "1999"]), .. Put(3, "{a}behind", "1")]);
        _cluster.Steps(10);
        Open(node).Submit(Call(4, Function.ZAdd, ["a", "0", "lowest"]));
        Await(node, 5, Put(5, "{a}other", "1"));
        Await(node, 6, Get(6, "{a}other"));
        Assert.Equal("1", _sink.Find(6)!.Payload);
        Assert.DoesNotContain(_sink.Replies, reply => reply.Id is 2 or 3 or 4);
        _cluster.Until(() => _sink.Replies.Count == 7);

        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, reply.Payload));
        Assert.Equal(Members - 1999, Await(node, 8, Call(8, Function.ZRange, ["a", "0", "0"])));
        Assert.Contains("lowest", _sink.Find(8)!.Payload, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void The_keys_of_a_long_write_can_be_read_until_it_is_applied_and_the_leader_computes_it_once()
    {
        // The second write must start from the result of the first, which is not applied when it arrives.
        Open(Leader).Submit([.. Call(2, Function.ZAdd, ["a", "2", "last"]), .. Call(3, Function.ZRemRangeByRank, ["a", "0", "1999"])]);
        _cluster.Until(() => _sink.Find(2) is not null);
        ulong id = 10;
        for (; _sink.Find(3) is null; id += 2)
        {
            // Writes move the group's time, and would wait if the leader ran the command again.
            Open(Leader).Submit([.. Put(id, "{a}other", "1"), .. Call(id + 1, Function.ZCard, ["a"])]);
            _cluster.Steps(20);
            Assert.True(_sink.Find(id + 1) is { Number: Members + 1 or Members - 1999 });
        }

        Assert.InRange(id, 20UL, ulong.MaxValue);
        Assert.Equal(Members - 1999, Await(Leader, 4, Call(4, Function.ZCard, ["a"])));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Long_writes_to_the_same_key_from_several_nodes_all_take_effect()
    {
        for (uint node = 0; node < 3; node++)
        {
            Open(node).Submit(Call(2 + node, Function.ZRemRangeByRank, ["a", "0", "499"], timeoutMs: 200));
        }

        _cluster.Until(() => _sink.Replies.Count == 4);

        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, reply.Payload));
        Assert.Equal(Members - 1500, Await(Leader, 9, Call(9, Function.ZCard, ["a"])));
    }

    [Fact]
    public void Requests_still_time_out_while_a_long_write_waits_for_entries_that_can_not_commit()
    {
        uint leader = Leader;
        _cluster.Network.Loses = (from, lane, _) => from == _cluster[leader] && lane == Primitives.TransportLane.Entries;
        Open(leader).Submit(Put(2, "{a}stuck", "1", timeoutMs: 200));
        Open(leader).Submit(Call(3, Function.ZRemRangeByRank, ["a", "0", "1999"], timeoutMs: 200));

        _cluster.Until(() => _sink.Replies.Count == 3);
        Assert.Equal((FaultCode.Timeout, FaultCode.Timeout), (_sink.Find(2)!.Fault, _sink.Find(3)!.Fault));
    }

    [Fact]
    public void Writes_of_the_same_key_pass_a_long_read_and_do_not_show_in_it()
    {
        Open(Leader).Submit([.. Call(2, Function.ZRange, ["a", "0", "-1"]), .. Call(3, Function.ZAdd, ["a", "2", "newcomer"])]);
        _cluster.Until(() => _sink.Find(3) is not null);
        Assert.Null(_sink.Find(2));
        _cluster.Until(() => _sink.Find(2) is not null);

        Assert.Contains("m3999", _sink.Find(2)!.Payload, StringComparison.Ordinal);
        Assert.DoesNotContain("newcomer", _sink.Find(2)!.Payload, StringComparison.Ordinal);
        Assert.Equal(Members, _sink.Find(2)!.Number);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_forwarded_long_read_gets_its_result_though_its_client_deletes_the_key_right_behind_it()
    {
        uint follower = (Leader + 1) % 3;
        byte[] delete = Encode(new Request { Id = 3, Operation = Operation.Delete, Key = "a"u8 });
        Open(follower).Submit(Put(4, "{a}begins-the-session", "1"));
        _cluster.Until(() => _sink.Find(4) is not null);
        Open(follower).Submit([.. Call(2, Function.ZRange, ["a", "0", "-1"]), .. delete]);
        Open(follower).Submit(Put(5, "{a}of-another-client", "1"));
        _cluster.Until(() => _sink.Find(5) is not null);
        Assert.Null(_sink.Find(2));
        _cluster.Until(() => _sink.Replies.Count == 5);

        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, reply.Payload));
        Assert.Contains("m3999", _sink.Find(2)!.Payload, StringComparison.Ordinal);
        Assert.Equal(1, _sink.Find(3)!.Number);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_forwarded_long_read_gets_its_result_while_other_clients_of_its_node_read_and_write()
    {
        const int Rounds = 15;
        uint follower = (Leader + 1) % 3;
        (IRequestSession reader, IRequestSession other) = (Open(follower), Open(follower));
        other.Submit(Put(4, "{a}counter", "0"));
        _cluster.Until(() => _sink.Find(4) is not null);
        _cluster.StepMicros = 20_000;

        // The long read uses up its turn, so the next read is postponed while writes arrive.
        reader.Submit(Call(2, Function.ZRange, ["a", "0", "-1"]));
        other.Submit(Get(5, "{a}counter"));
        reader.Submit(Call(3, Function.ZAdd, ["a", "2", "newcomer"]));
        for (ulong round = 1; round <= Rounds; round++)
        {
            _cluster.Steps(1);
            other.Submit([.. Get(100 + round, "{a}counter"), .. Put(200 + round, "{a}counter", $"{round}")]);
        }

        _cluster.Until(() => _sink.Find(200 + Rounds) is not null);
        bool isStillReading = _sink.Find(2) is null;
        _cluster.Until(() => _sink.Replies.Count == 5 + (2 * Rounds));

        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, reply.Payload));
        Assert.True(isStillReading, "the other client waited for the long read");
        Assert.DoesNotContain("newcomer", _sink.Find(2)!.Payload, StringComparison.Ordinal);
        Assert.All(Enumerable.Range(1, Rounds), round => Assert.Equal($"{round - 1}", _sink.Find(100 + (ulong)round)!.Payload));
    }

    [Fact]
    public void A_forwarded_short_read_gets_its_turn_among_the_long_reads_of_its_node()
    {
        uint follower = (Leader + 1) % 3;
        Await(follower, 2, Put(2, "{a}small", "1"));
        for (ulong id = 10; id < 22; id++)
        {
            Open(follower).Submit(Call(id, Function.ZRange, ["a", "0", "-1"]));
        }

        _cluster.Steps(10);
        Open(follower).Submit(Get(3, "{a}small"));
        _cluster.Until(() => _sink.Find(3) is not null);

        Assert.Equal("1", _sink.Find(3)!.Payload);
    }

    [Fact]
    public void A_deposed_leader_stops_counting_what_its_uncommitted_writes_would_copy()
    {
        uint leader = Leader;
        var replica = (PartitionReplica)_cluster[leader].Engine.FindReplica(new Primitives.PartitionId(1).Group)!;
        _cluster.Network.CutOff(TestCluster.AddressOf(leader));
        Open(leader).Submit(Call(2, Function.SetRange, ["{a}padded", "1000000", "x"]));
        _cluster.Until(() => replica.Copying.BytesAfter(replica.Raft.Applied) > 0);

        _cluster.Until(() => !replica.IsLeader);
        _cluster.Steps(2);

        Assert.Equal(0, replica.Copying.BytesAfter(replica.Raft.Applied));
    }

    [Fact]
    public void A_long_write_whose_leader_crashes_takes_effect_once()
    {
        uint leader = Leader;
        Open((leader + 1) % 3).Submit(Call(2, Function.ZRemRangeByRank, ["a", "0", "999"]));
        _cluster.Steps(20);
        Assert.Null(_sink.Find(2));
        _cluster.Crash(leader);
        _cluster.Until(() => _sink.Find(2) is not null);
        Open((leader + 1) % 3).Submit(Call(3, Function.ZCard, ["a"]));
        _cluster.Until(() => _sink.Find(3) is not null);

        Assert.True(_sink.Find(2)!.IsDone);
        Assert.Equal(Members - 1000, _sink.Find(3)!.Number);
    }

    [Fact]
    public void A_pipeline_of_many_moderate_writes_is_applied_over_several_turns()
    {
        Open(Leader).Submit([.. Enumerable.Range(2, 200).SelectMany(id => Call((ulong)id, Function.ZRemRangeByRank, ["a", "0", "3"]))]);
        _cluster.Until(() => _sink.Replies.Count == 201);

        Assert.InRange(_sink.MostAtOnce, 1, 10);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_large_copy_to_another_partition_is_computed_in_slices()
    {
        Open(Leader).Submit(Encode(new Request { Id = 2, Operation = Operation.Batch, Key = "a"u8, Value = CopyToB(),
            TimeoutMs = 50_000 }));
        for (ulong id = 10; _sink.Find(2) is null; id++)
        {
            Open(Leader).Submit(Get(id, "{a}other"));
            _cluster.Until(() => _sink.Find(id) is not null);
        }

        Open(Leader).Submit(Call(3, Function.ZCard, ["b"]));
        _cluster.Until(() => _sink.Find(3) is not null);
        Assert.True(_sink.Find(2)!.IsDone, _sink.Find(2)!.Payload);
        Assert.Equal(Members, _sink.Find(3)!.Number);
        Assert.InRange(_sink.Replies.Count, 30, int.MaxValue);
    }

    private static byte[] CopyToB() => Encode(new Request { Operation = Operation.Copy, Key = "a"u8, Value = "b"u8 });

    private long Await(uint node, ulong id, byte[] request)
    {
        Open(node).Submit(request);
        _cluster.Until(() => _sink.Find(id) is not null);
        return _sink.Find(id)!.Number;
    }

    private IRequestSession Open(uint node)
    {
        _sessions.Add(_cluster[node].Engine.Open(_sink));
        return _sessions[^1];
    }
}
