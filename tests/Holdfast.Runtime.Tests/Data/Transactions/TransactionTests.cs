using System.Text;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Transactions;

public sealed class TransactionTests : IDisposable
{
    private const int Partitions = 4;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, Partitions);
    private readonly BatchClient _client;

    // One key in each partition.
    private readonly string[] _keys = [.. Enumerable.Range(0, Partitions).Select(KeyIn)];

    public TransactionTests() => _client = new BatchClient(_cluster);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Keys_of_all_partitions_change_together_from_any_node(uint node)
    {
        foreach (string key in _keys)
        {
            _client.Add(Operation.Put, key, $"of {key}").Add(Operation.Increment, "n" + key, argument: 5).Add(Operation.Get, key);
        }

        BatchReply reply = _client.Send(node, _keys[1]);

        Assert.Equal((FaultCode.None, 12), (reply.Fault, reply.Items.Count));
        Assert.All(Enumerable.Range(0, Partitions), i =>
        {
            Assert.Equal(BatchItemFlags.Created | BatchItemFlags.Changed, reply.Items[3 * i].Flags);
            Assert.NotEqual(0UL, reply.Items[3 * i].Revision);
            Assert.Equal(5, reply.Items[(3 * i) + 1].Number);
            Assert.Equal($"of {_keys[i]}", reply.Items[(3 * i) + 2].Payload);
            Assert.Equal($"of {_keys[i]}", _client.Get(node, _keys[i]));
        });
        AssertNothingIsLocked();
    }

    [Fact]
    public void A_follower_executes_an_operation_once_and_only_a_leader_that_prepares_executes_it_twice()
    {
        // The steps of a batch within one partition stand for one execution.
        long[] alone = StepsOfIncrements(home: _keys[1]);
        long[] spread = StepsOfIncrements(home: _keys[0]);

        Assert.Equal(
            Enumerable.Range(0, 3).Select(node => node == _cluster.LeaderOf(1) ? 2.0 : 1.0),
            spread.Zip(alone, static (steps, once) => Math.Round((double)steps / once)));

        long[] StepsOfIncrements(string home)
        {
            long[] before = [.. Enumerable.Range(0, 3).Select(StepsAt)];
            for (int i = 0; i < 20; i++)
            {
                _client.Add(Operation.Increment, _keys[1]);
            }

            Assert.Equal(FaultCode.None, _client.Add(Operation.Increment, home).Send(0, home).Fault);
            _cluster.Until(() => Enumerable.Range(0, 3).All(node => ReplicaOf((uint)node, 1).Raft.Applied.Value == LastIndexOf(1)));
            return [.. before.Select((steps, node) => StepsAt(node) - steps)];
        }

        long StepsAt(int node) => ReplicaOf((uint)node, 1).Machine.State.Steps;
    }

    [Fact]
    public void A_failed_prepare_is_aborted_before_the_home_has_stored_the_failure()
    {
        _client.Put(_keys[2], "no number");
        ulong entries = LastIndexOf(partition: 2);

        _client.Add(Operation.Increment, _keys[0]).Add(Operation.Increment, _keys[2]);
        _client.Begin(_cluster.LeaderOf(0)!.Value, _keys[0], token: "once");
        _cluster.Until(() => LastIndexOf(partition: 2) > entries);
        ulong decision = LastIndexOf(partition: 0) + 1;
        _cluster.Until(() => ReplicaOf(_cluster.LeaderOf(0)!.Value, 0).Raft.Applied.Value >= decision);

        Assert.Equal(entries + 2, LastIndexOf(partition: 2));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void An_operation_that_fails_never_commits_whenever_the_leader_that_prepares_it_dies()
    {
        _client.Put(_keys[1], "no number");
        uint leader = _cluster.LeaderOf(1)!.Value;
        uint other = (leader + 1) % 3;
        for (int died = 0; died < 8; died++)
        {
            BatchSink transaction = _client.Add(Operation.Increment, _keys[0]).Add(Operation.Increment, _keys[1]).Begin(other, _keys[0]);
            _cluster.Steps(died);
            _cluster.Crash(leader);

            Assert.Equal(FaultCode.NotAnInteger, _client.Wait(transaction).Fault);
            Assert.Equal(("", "no number"), (_client.Get(other, _keys[0]), _client.Get(other, _keys[1])));
            _cluster.Restart(leader);
            _cluster.Until(() => _cluster.HasLeaders(Partitions) && _cluster.LeaderOf(1) == leader);
        }

        AssertNothingIsLocked();
    }

    [Fact]
    public void Its_changes_name_it_in_all_partitions_and_those_of_a_batch_in_one_name_their_first()
    {
        _client.Put(_keys[1], "alone");
        _client.Add(Operation.Put, _keys[1], "1").Add(Operation.Put, _keys[2], "2").Add(Operation.Append, _keys[2], "3").Send(0, _keys[1]);
        _client.Add(Operation.Put, _keys[2], "4").Add(Operation.Append, _keys[2], "5").Send(0, _keys[2]);
        AssertNothingIsLocked();

        string[] home = _client.Changes(0, 1, after: 0);
        Assert.Equal([$"{_keys[1]} alone", home[1]], home);
        string together = home[1][(home[1].IndexOf(' ', StringComparison.Ordinal) + 1)..];
        Assert.Matches("^[0-9a-f]+-[0-9a-f]+$", together);
        Assert.Equal([$"{_keys[2]} {together}", $"{_keys[2]} {together}", $"{_keys[2]} 2-3", $"{_keys[2]} 2-3"], _client.Changes(0, 2, after: 0));
        Assert.All(_client.Changes(0, 2, after: 0, withTransactions: false), change => Assert.Equal($"{_keys[2]} alone", change));
    }

    [Fact]
    public void A_collection_goes_to_another_partition_though_the_nodes_keep_no_history()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 3, Partitions, options => options with { MaxHistoryBytes = 0, HistoryMs = 0 });
        var client = new BatchClient(cluster);
        client.Exchange(0, Fakes.Requests.Call(1, Function.RPush, [_keys[0], "a", "b"]));

        BatchReply copied = client.Add(Operation.Copy, _keys[0], _keys[1]).Send(0, _keys[0]);

        Assert.Equal(FaultCode.None, copied.Fault);
        Assert.Equal("a", client.Exchange(0, Fakes.Requests.Call(2, Function.LPop, [_keys[1]])).Payload[^1..]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void When_one_operation_fails_none_is_done_and_the_answer_names_it(int failing)
    {
        _client.Put(_keys[failing], "no number");
        for (int i = 0; i < Partitions; i++)
        {
            _client.Add(Operation.Increment, i == failing ? _keys[i] : "n" + _keys[i]);
        }

        BatchReply reply = _client.Send(0, _keys[0]);

        Assert.Equal((FaultCode.NotAnInteger, Outcome.NotApplied, failing), (reply.Fault, reply.Outcome, reply.Number));
        Assert.All(_keys, key => Assert.Equal("", _client.Get(1, "n" + key)));
        AssertNothingIsLocked();
    }

    [Fact]
    public void In_a_sequential_batch_only_a_failed_check_prevents_the_rest()
    {
        _client.Put(_keys[2], "no number");
        _client.Add(Operation.Check, _keys[3], flags: RequestFlags.IfAbsent).Add(Operation.Increment, _keys[2]).Add(Operation.Put, _keys[0], "a").Add(Operation.Put, _keys[3], "b");
        BatchReply reply = _client.Send(0, _keys[0], sequential: true);
        Assert.Equal([FaultCode.None, FaultCode.NotAnInteger, FaultCode.None, FaultCode.None], reply.Items.Select(item => item.Fault));

        _client.Add(Operation.Check, _keys[3], flags: RequestFlags.IfAbsent).Add(Operation.Put, _keys[0], "c");
        Assert.Equal((FaultCode.ConditionFailed, 0L), (_client.Send(0, _keys[0], sequential: true) is var refused ? refused.Fault : default, refused.Number));
        Assert.Equal("a", _client.Get(2, _keys[0]));
    }

    [Theory]
    [InlineData(Operation.Copy)]
    [InlineData(Operation.Rename)]
    public void A_key_goes_to_another_partition_with_its_deadline(Operation operation)
    {
        long deadline = 1_700_000_000_000 + 3_600_000;
        _client.Add(Operation.Put, _keys[0], "value", expiry: Expiry.At(deadline)).Send(0, _keys[0]);
        _client.Put(_keys[1], "over what was there");

        Assert.Equal(FaultCode.None, _client.Add(operation, _keys[0], _keys[1]).Send(1, _keys[0]).Fault);

        BatchReplyItem moved = Assert.Single(_client.Add(Operation.Get, _keys[1]).Send(2, _keys[1]).Items);
        Assert.Equal(("value", (ulong)deadline), (moved.Payload, moved.DeadlineMs));
        Assert.Equal(operation == Operation.Copy ? "value" : "", _client.Get(0, _keys[0]));
        Assert.Equal((FaultCode.NotFound, 0L), (_client.Add(operation, "absent", _keys[1]).Send(1, "absent") is var reply ? reply.Fault : default, reply.Number));
        AssertNothingIsLocked();
    }

    [Fact]
    public void Operations_see_what_those_before_them_did_in_other_partitions()
    {
        BatchReply reply = _client.Add(Operation.Put, _keys[0], "1").Add(Operation.Copy, _keys[0], _keys[1]).Add(Operation.Increment, _keys[1])
            .Add(Operation.Rename, _keys[1], _keys[2]).Add(Operation.Get, _keys[2]).Add(Operation.Get, _keys[1]).Send(0, _keys[0]);

        Assert.Equal(("2", ""), (reply.Items[4].Payload, reply.Items[5].Payload));
        Assert.Equal(("1", "", "2"), (_client.Get(0, _keys[0]), _client.Get(0, _keys[1]), _client.Get(0, _keys[2])));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void What_is_sent_again_under_one_token_is_done_once_and_answered_alike(bool isComputed)
    {
        BatchReply Send(uint node)
        {
            _client.Add(Operation.Increment, _keys[0]).Add(Operation.Increment, _keys[1]);
            if (isComputed)
            {
                _client.Add(Operation.Copy, _keys[0], _keys[2]);
            }

            return _client.Send(node, _keys[1], token: "once");
        }

        BatchReply first = Send(0);
        BatchReply again = Send(2);

        Assert.Equal(first.Items.Select(item => item.Number), again.Items.Select(item => item.Number));
        Assert.Equal(("1", "1"), (_client.Get(0, _keys[0]), _client.Get(0, _keys[1])));
        AssertNothingIsLocked();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Retries_of_a_decided_transaction_are_not_prepared_again(bool isComputed)
    {
        BatchSink Begin(int node)
        {
            _client.Add(Operation.Increment, _keys[0]).Add(Operation.Increment, _keys[1]);
            return (isComputed ? _client.Add(Operation.Copy, _keys[0], _keys[2]) : _client).Begin((uint)node % 3, _keys[1], token: "once");
        }

        BatchSink[] early = [.. Enumerable.Range(0, 3).Select(Begin)];
        Array.ForEach(early, sink => _client.Wait(sink));
        AssertNothingIsLocked();
        ulong entries = LastIndexOf(partition: 0);
        BatchSink[] late = [.. Enumerable.Range(0, 20).Select(Begin)];

        Assert.All([.. early, .. late], sink => Assert.Equal([1, 1], _client.Wait(sink).Items.Take(2).Select(item => item.Number)));
        Assert.InRange(LastIndexOf(partition: 0), entries, entries + 1);
        Assert.Equal(("1", "1"), (_client.Get(0, _keys[0]), _client.Get(0, _keys[1])));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_token_that_is_reused_with_the_same_fingerprint_for_a_larger_transaction_is_refused(int firstKeys)
    {
        BatchReply Send(int keys)
        {
            Array.ForEach(_keys[..keys], key => _client.Add(Operation.Increment, key));
            return _client.Send(0, _keys[0], token: "once");
        }

        Assert.Equal(FaultCode.None, Send(firstKeys).Fault);

        Assert.Equal(FaultCode.IdempotencyMismatch, Send(Partitions).Fault);
        Assert.Equal(("1", ""), (_client.Get(0, _keys[0]), _client.Get(0, _keys[^1])));
    }

    [Theory]
    [InlineData("text")]
    [InlineData("\u0002\u0000")]
    [InlineData("\u0002\u0001")]
    public void A_token_that_has_returned_an_old_value_is_refused_for_a_batch(string oldValue)
    {
        _client.Put(_keys[0], oldValue);
        var put = new Request { Id = 1, Operation = Operation.Put, Flags = RequestFlags.ReturnOld, Token = "once"u8, Value = "1"u8 };
        put.Key = Encoding.UTF8.GetBytes(_keys[0]);
        Assert.Equal(oldValue, _client.Exchange(0, Fakes.Requests.Encode(put)).Payload);

        Assert.Equal(FaultCode.IdempotencyMismatch, _client.Add(Operation.Increment, _keys[0]).Send(0, _keys[0], token: "once").Fault);
        Assert.Equal("1", _client.Get(0, _keys[0]));
    }

    [Fact]
    public void A_token_that_has_returned_the_result_of_a_call_is_refused_for_a_transaction()
    {
        Request push = CommandClient.Parse(["RPush", "{list}", "element"]) with { Id = 1, Token = "once"u8 };
        Assert.Equal(FaultCode.None, _client.Exchange(0, Fakes.Requests.Encode(push)).Fault);

        Array.ForEach(_keys, key => _client.Add(Operation.Increment, key));

        Assert.Equal(FaultCode.IdempotencyMismatch, _client.Send(0, "{list}", token: "once").Fault);
        Assert.All(_keys, key => Assert.Equal("", _client.Get(0, key)));
    }

    [Fact]
    public void The_retry_of_a_write_that_has_filled_the_memory_gets_its_result()
    {
        BatchReply Send() => _client.Add(Operation.Put, _keys[0], new string('v', 100_000)).Send(0, _keys[0], token: "once");
        Assert.Equal(FaultCode.None, Send().Fault);
        foreach (Engine engine in _cluster.Nodes.Select(static node => node.Engine))
        {
            engine.MemorySettings = engine.MemorySettings with { MaxBytes = 50_000 };
        }

        _cluster.Until(() => _client.Add(Operation.Put, $"{{{_keys[0]}}}", "v").Send(0, _keys[0]).Fault == FaultCode.MemoryFull);

        Assert.Equal(FaultCode.None, Send().Fault);
    }

    [Fact]
    public void A_failure_under_a_token_stays_the_answer()
    {
        _client.Put(_keys[2], "no number");
        BatchReply Send() => _client.Add(Operation.Increment, _keys[0]).Add(Operation.Increment, _keys[2]).Send(0, _keys[0], token: "once");
        Assert.Equal((FaultCode.NotAnInteger, 1L), (Send() is var first ? first.Fault : default, first.Number));

        _client.Put(_keys[2], "1");

        Assert.Equal((FaultCode.NotAnInteger, 1L), (Send() is var again ? again.Fault : default, again.Number));
        Assert.Equal("", _client.Get(0, _keys[0]));
    }

    [Fact]
    public void Many_at_once_on_the_same_keys_all_end_and_lose_nothing()
    {
        BatchSink[] all = [.. Enumerable.Range(0, 60).Select(i =>
        {
            foreach (string key in i % 2 == 0 ? _keys : _keys.Reverse())
            {
                _client.Add(Operation.Increment, key);
            }

            return _client.Begin((uint)(i % 3), _keys[i % Partitions]);
        })];
        BatchSink[] plain = [.. Enumerable.Range(0, 30).Select(i => _client.Add(Operation.Increment, _keys[i % Partitions]).Begin((uint)(i % 3), _keys[i % Partitions]))];

        Assert.All(all, sink => Assert.Equal(FaultCode.None, _client.Wait(sink).Fault));
        Assert.All(plain, sink => Assert.Equal(FaultCode.None, _client.Wait(sink).Fault));
        Assert.Equal(["68", "68", "67", "67"], _keys.Select(key => _client.Get(0, key)));
        AssertNothingIsLocked();
    }

    [Fact]
    public void A_plain_write_has_its_turn_among_transactions_that_never_cease()
    {
        BatchSink Next() => _client.Add(Operation.Increment, _keys[0]).Add(Operation.Increment, _keys[1]).Begin(0, _keys[0]);
        BatchSink[] stream = [.. Enumerable.Range(0, 4).Select(_ => Next())];
        _cluster.Until(() => Array.Exists(stream, sink => sink.Reply is not null));
        BatchSink plain = _client.Add(Operation.Increment, _keys[1]).Begin(0, _keys[1]);

        int ended = 0;
        _cluster.Until(() =>
        {
            for (int i = 0; i < stream.Length; i++)
            {
                if (stream[i].Reply is not null)
                {
                    ended++;
                    stream[i] = Next();
                }
            }

            return plain.Reply is not null || ended > 100;
        });

        Assert.InRange(ended, 0, 2 * stream.Length);
    }

    [Fact]
    public void Many_that_are_moved_to_one_key_take_turns_where_it_is()
    {
        for (int i = 0; i < 40; i++)
        {
            _client.Put($"from{i}", $"{i}");
        }

        BatchSink[] all = [.. Enumerable.Range(0, 40).Select(i => _client.Add(Operation.Rename, $"from{i}", _keys[1]).Begin((uint)(i % 3), _keys[1]))];

        Assert.All(all, sink => Assert.Equal(FaultCode.None, _client.Wait(sink).Fault));
        Assert.All(Enumerable.Range(0, 40), i => Assert.Equal("", _client.Get(0, $"from{i}")));
        AssertNothingIsLocked();
    }

    [Fact]
    public void Those_that_move_keys_between_nodes_do_not_wait_for_each_other()
    {
        for (int i = 0; i < 60; i++)
        {
            _client.Put($"from{i}", $"{i}");
        }

        BatchSink[] all = [.. Enumerable.Range(0, 60).Select(i => _client.Add(Operation.Rename, $"from{i}", $"to{i}").Begin((uint)(i % 3), $"from{i}"))];

        _cluster.Steps(200);
        Assert.All(all, sink => Assert.Equal(FaultCode.None, sink.Reply?.Fault));
        AssertNothingIsLocked();
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void What_a_dead_home_leader_left_behind_is_finished_by_others()
    {
        uint home = (uint)_cluster.LeaderOf(0)!;
        uint other = (home + 1) % 3;
        for (int died = 0; died < 12; died++)
        {
            string value = $"v{died}";
            foreach (string key in _keys)
            {
                _client.Add(Operation.Put, key, value);
            }

            BatchSink transaction = _client.Begin(other, _keys[0]);
            _cluster.Steps(died);
            _cluster.Crash(home);

            // These are other clients, so the transaction may commit between two of their reads.
            string[] seen = [.. _keys.Select(key => _client.Get(other, key))];
            Assert.All(seen.SkipWhile(old => old != value), later => Assert.Equal(value, later));
            Assert.Equal(FaultCode.None, _client.Wait(transaction).Fault);
            Assert.All(_keys, key => Assert.Equal(value, _client.Get(other, key)));
            _cluster.Restart(home);
            _cluster.Until(() => _cluster.HasLeaders(Partitions) && _cluster.LeaderOf(0) == home);
        }

        AssertNothingIsLocked();
    }

    private ulong LastIndexOf(int partition) => ReplicaOf(_cluster.LeaderOf(partition)!.Value, partition).Raft.LastIndex.Value;

    private PartitionReplica ReplicaOf(uint node, int partition) =>
        _cluster[node].Engine.Replicas.OfType<PartitionReplica>().Single(replica => replica.Group.Partition.Value == partition);

    private void AssertNothingIsLocked()
    {
        // The last of the others may have yet to be told, and home that they were.
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.OpenTransactions == 0));
    }

    private static string KeyIn(int partition)
    {
        var ranges = new SlotLayout(Partitions);
        return Enumerable.Range(0, 1000).Select(i => $"k{i}").First(key => ranges.PartitionOf(SlotHash.Of(Encoding.UTF8.GetBytes(key))).Value == partition);
    }
}
