using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Transactions;
using Holdfast.Runtime.Data.Writes;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Groups;

/// <summary>Writes and replies that exceed a log entry or a frame.</summary>
public sealed class LargeWriteTests : IDisposable
{
    private const int Partitions = 16;

    // Keys in partition 0, and one in partition 1.
    private static readonly string Key = $"{{{SpreadScene.KeyIn(0)}}}";
    private static readonly string Neighbor = Key + "2";
    private static readonly string Distant = $"{{{SpreadScene.KeyIn(1)}}}";
    private static readonly string Large = string.Concat(Enumerable.Range(0, 1_000).Select(i => $"{i:D4}"));

    private TestCluster _cluster = null!;
    private BatchClient _client = null!;
    private CommandClient _commands = null!;

    private uint Leader => _cluster.LeaderOf(0)!.Value;

    private uint Follower => (Leader + 1) % 3;

    private int WaitingAtLeader => ReplicaAt(Leader).Locks.Waiting + _cluster[Leader].Engine.QueuedRequests;

    private IEnumerable<PartitionReplica> Replicas => _cluster.Nodes.SelectMany(node => node.Engine.Replicas.OfType<PartitionReplica>());

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Other_clients_write_between_the_pieces_and_see_nothing_until_the_last(bool isAtLeader)
    {
        Form();
        uint node = isAtLeader ? Leader : Follower;
        _client.Put(Key, "old", node);
        BatchSink large = _client.Begin(node, Fakes.Requests.Put(1, Key, Large));
        _cluster.Until(() => StateAt(Leader).Pieces.Bytes > 0);

        _client.Put(Neighbor, "small", node);
        Assert.Equal("old", _client.Get(node, Key));
        Assert.Null(large.Reply);

        Assert.Equal(FaultCode.None, _client.Wait(large).Fault);
        Assert.Equal(Large, _client.Get(node, Key));
        AssertSettled();
    }

    [Fact]
    public void A_forwarded_write_of_a_few_megabytes_does_not_block_its_nodes_other_clients()
    {
        Form(static options => options with { PieceBytes = 20_000 }, partitions: 1);
        _client.Put(Key, "old", Follower);
        BatchSink large = _client.Begin(Follower, Fakes.Requests.Put(1, Key, new string('x', 2 << 20)));
        _cluster.Until(() => StateAt(Leader).Pieces.Bytes > 0);

        _client.Put(Neighbor, "small", Follower);

        Assert.Null(large.Reply);
        Assert.Equal(FaultCode.None, _client.Wait(large).Fault);
    }

    [Fact]
    public void A_small_leader_gets_only_a_few_of_a_clients_pipelined_large_writes_at_a_time()
    {
        const int Writes = 8;
        Form(static options => options with { PieceBytes = 10_000, Budget = new BufferBudget(8 << 20) }, partitions: 1);
        _client.Put(Key, "old", Follower);
        var sink = new RecordingSink();
        using IRequestSession session = _cluster[Follower].Engine.Open(sink);
        session.Submit([.. Enumerable.Range(1, Writes).SelectMany(id => Fakes.Requests.Put((ulong)id, Key, new string('x', 600_000)))]);

        _cluster.Until(() =>
        {
            Assert.InRange(WaitingAtLeader, 0, 2);
            return sink.Replies.Count == Writes;
        });

        Assert.All(sink.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "")]
    [InlineData(false, "once")]
    public void A_retry_of_an_applied_write_gets_its_result_without_pieces(bool isAtLeader, string token)
    {
        Form();
        byte[] append = Fakes.Requests.Encode(new Request
        {
            Id = 1,
            Operation = Operation.Append,
            Key = Bytes(Key),
            Value = Bytes(Large),
            Session = token.Length > 0 ? default : new SessionNumber(Session: 7, Sequence: 1, LowestOpen: 1),
            Token = Bytes(token),
        });
        Assert.Equal(Large.Length, _client.Exchange(Leader, append).Number);
        LogIndex before = ReplicaAt(Leader).Raft.LastIndex;

        BatchReply retry = _client.Exchange(isAtLeader ? Leader : Follower, append);

        Assert.Equal((FaultCode.None, Large.Length), (retry.Fault, retry.Number));
        Assert.InRange(ReplicaAt(Leader).Raft.LastIndex - before, 1UL, 3UL);
        Assert.Equal(Large, _client.Get(Leader, Key));
        AssertSettled();
    }

    [Fact]
    public void Other_clients_of_a_node_do_not_wait_for_its_first_write_to_a_partition_if_that_is_long()
    {
        Form(static options => options with { PieceBytes = 10 });
        uint follower = Follower;
        _commands.Wait(_commands.Begin(Leader, token: "", $"RPush {Distant} {Large}"));
        BatchSink move = _commands.Begin(follower, token: "", $"LLen {Key}", $"Rename {Distant} {Key}");
        _cluster.Until(() => StateAt(Leader).Pieces.Bytes > 0);

        _client.Put(Neighbor, "small", follower);

        Assert.Null(move.Reply);
        Assert.Equal(FaultCode.None, _commands.Wait(move).Reply!.Fault);
    }

    [Theory]
    [InlineData("push")]
    [InlineData("script")]
    [InlineData("move")]
    public void The_leader_does_the_long_work_before_it_proposes_the_entry_that_applies_it(string kind)
    {
        const int Elements = 100;
        Form(static options => options with { PieceBytes = Large.Length, SliceSteps = 200 });
        string elements = string.Join(' ', Enumerable.Repeat(Large, Elements));
        _commands.Run($"RPush {Distant} {elements}");
        AssertSettled();
        _cluster.Nodes.ToList().ForEach(static node => node.TakesOneTurn = true);
        PartitionReplica leader = ReplicaAt(Leader);

        BatchSink sink = kind switch
        {
            "push" => _commands.Begin(Leader, token: "", $"RPush {Key} {elements}"),
            "script" => BeginScript(Leader, Elements),
            _ => _commands.Begin(Leader, token: "", $"LLen {Key}", $"Rename {Distant} {Key}"),
        };
        long stepsAtEntry = 0;
        _cluster.Until(() =>
        {
            stepsAtEntry = Math.Max(stepsAtEntry, leader.Machine.State.Lookahead.Steps);
            return sink.Reply is not null;
        });

        Assert.Equal((FaultCode.None, 0), (sink.Reply!.Fault, stepsAtEntry));
        AssertSettled();
    }

    [Fact]
    public void The_large_shares_of_a_transaction_travel_in_pieces()
    {
        const int StringBytes = 1 << 20;
        const int Strings = (StepRequest.MaxWholeBytes / StringBytes) + 1;
        Form(options => options with { MaxEntryBytes = StepRequest.MaxWholeBytes, PieceBytes = StringBytes });
        int remote = Enumerable.Range(0, Partitions).First(partition => _cluster.LeaderOf(partition) != Leader);
        string[] tags = [Key, $"{{{SpreadScene.KeyIn(remote)}}}"];
        string[] keys = [.. from tag in tags from i in Enumerable.Range(0, Strings) select tag + i];
        Array.ForEach(keys, key => _client.Add(Operation.Put, key, key.PadRight(StringBytes)));

        Assert.Equal(FaultCode.None, _client.Send(Leader, keys[0]).Fault);

        AssertSettled();
        Assert.True(_cluster.Network.LongestWholeFrame < StepRequest.MaxWholeBytes);
        Assert.All(keys, key => Assert.True(key.PadRight(StringBytes) == _client.Get(Leader, key)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Extended")]
    public void A_huge_result_reaches_its_client_between_the_other_results_of_its_transaction(bool crashes)
    {
        const int Elements = 34;
        Form(static options => options with { MaxEntryBytes = Limits.MaxSmallBatchBytes }, partitions: 1);
        (uint leader, uint follower) = (Leader, Follower);
        string element = new('v', 1 << 20);
        for (int i = 0; i < Elements; i++)
        {
            _commands.Run($"RPush {Key} {element}");
        }

        bool isLost = false;
        _cluster.Network.Loses = (_, _, frame) => crashes && !isLost && (isLost = frame.Length > Elements << 20);
        BatchSink sink = _commands.Begin(follower, token: "", $"LLen {Key}", $"LRange {Key} 0 -1", $"RPush {Key} x");
        if (crashes)
        {
            _cluster.Until(() => isLost);
            _cluster.Crash(leader);
        }

        Assert.Equal(FaultCode.None, _commands.Wait(sink).Reply!.Fault);
        string[] expected = [$"{Elements}", $"*{Elements} {string.Join(' ', Enumerable.Repeat(element, Elements))}", $"{Elements + 1}"];
        Assert.True(expected.SequenceEqual(CommandClient.Results(sink)));
    }

    [Fact]
    public void Large_writes_to_all_partitions_stay_within_the_budget_of_every_node()
    {
        const int BudgetBytes = 32 << 10;
        Form(static options => options with { Budget = new BufferBudget(BudgetBytes) });
        BatchSink[] writes =
            [.. Enumerable.Range(0, Partitions).Select(i => _client.Begin(0, Fakes.Requests.Put(1, SpreadScene.KeyIn(i), Large)))];
        (long assembled, long forwarded) = (0, 0);

        _cluster.Until(() =>
        {
            PartitionReplica[] replicas = [.. _cluster[1].Engine.Replicas.OfType<PartitionReplica>()];
            assembled = Math.Max(assembled, replicas.Sum(replica => replica.Machine.State.Pieces.AssembledBytes));
            forwarded = Math.Max(forwarded, replicas.Sum(replica => replica.LongWork.Large.ForwardedBytes));
            return writes.All(write => write.Reply is not null);
        });

        Assert.All(writes, write => Assert.Equal(FaultCode.None, write.Reply!.Fault));
        Assert.InRange(assembled, Large.Length, BudgetBytes / 8 * 3);
        Assert.InRange(forwarded, Large.Length, (BudgetBytes / 8) + Large.Length + 100);
    }

    [Theory]
    [InlineData(1, 40, 50)]
    [InlineData(4, 120, 170)]
    public void Pieces_shrink_while_other_partitions_store_some(int writers, ulong minEntries, ulong maxEntries)
    {
        Form(static options => options with { PieceBytes = 1_000 });
        LogIndex before = ReplicaAt(Leader).Raft.LastIndex;
        string value = new('v', 40_000);
        BatchSink[] writes =
            [.. Enumerable.Range(0, writers).Select(i => _client.Begin(0, Fakes.Requests.Put(1, SpreadScene.KeyIn(i), value)))];

        Assert.All(writes, write => Assert.Equal(FaultCode.None, _client.Wait(write).Fault));
        Assert.InRange(ReplicaAt(Leader).Raft.LastIndex - before, minEntries, maxEntries);
        Assert.Equal(value, _client.Get(0, SpreadScene.KeyIn(0)));
        AssertSettled();
    }

    [Theory]
    [InlineData(true, 12)]
    [InlineData(false, 3)]
    public void More_pieces_are_in_flight_only_if_no_recent_round_trip_was_short(bool startsSlow, ulong pieces)
    {
        Form(partitions: 1);
        _cluster.Steps(3_000);
        _cluster.Network.DelayMs = static (_, _) => 20;
        for (uint node = 0; startsSlow && node < 3; node++)
        {
            _cluster.Crash(node);
            _cluster.Restart(node);
        }

        _cluster.Steps(8_000);
        BatchSink write = _client.Begin(Leader, Fakes.Requests.Put(1, Key, Large));
        ulong inFlight = 0;

        _cluster.Until(() =>
        {
            inFlight = Math.Max(inFlight, ReplicaAt(Leader).Raft.LastIndex - ReplicaAt(Leader).Raft.Commit);
            return write.Reply is not null;
        });

        Assert.Equal(FaultCode.None, write.Reply!.Fault);
        Assert.InRange(inFlight, pieces, pieces + 2);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(30)]
    public void Concurrent_large_writes_stop_at_the_memory_limit(int stepsBetween)
    {
        Form(static options => options with { PieceBytes = 10_000, MaxMemoryBytes = 1_000_000 }, partitions: 1);
        List<BatchSink> writes = [];
        for (int i = 0; i < 8; i++)
        {
            writes.Add(_client.Begin(Leader, Fakes.Requests.Put(1, $"key{i}", new string('v', 290_000))));
            _cluster.Steps(stepsBetween);
        }

        FaultCode[] expected = [.. Enumerable.Repeat(FaultCode.None, 4), .. Enumerable.Repeat(FaultCode.MemoryFull, 4)];
        Assert.Equal(expected, writes.Select(write => _client.Wait(write).Fault));
    }

    [Fact]
    public void A_large_write_that_fits_makes_no_small_write_fail()
    {
        Form(static options => options with { PieceBytes = 10_000, MaxMemoryBytes = 1_000_000, SliceSteps = 200 }, partitions: 1);
        BatchSink large = _client.Begin(Leader, Fakes.Requests.Put(1, Key, new string('v', 800_000)));
        List<BatchSink> writes = [large];

        _cluster.Until(() =>
        {
            writes.Add(_client.Begin(Leader, Fakes.Requests.Put(1, Neighbor, "small")));
            return large.Reply is not null;
        });

        Assert.All(writes, write => Assert.Equal(FaultCode.None, _client.Wait(write).Fault));
    }

    [Fact]
    public void A_stream_of_large_writes_at_the_leader_does_not_starve_a_forwarded_one()
    {
        Form(static options => options with { Budget = new BufferBudget(32 << 10) }, partitions: 1);
        int started = 0;
        BatchSink BeginLocal() => _client.Begin(Leader, Fakes.Requests.Put(1, $"local{started++}", Large));
        BatchSink[] local = [BeginLocal(), BeginLocal()];

        BatchSink forwarded = _client.Begin(Follower, Fakes.Requests.Put(1, Key, Large));
        _cluster.Until(() =>
        {
            local = Array.ConvertAll(local, write => write.Reply is null ? write : BeginLocal());
            return forwarded.Reply is not null || started > 20;
        });

        Assert.Equal(FaultCode.None, forwarded.Reply?.Fault);
    }

    [Fact]
    public void A_stream_of_large_writes_from_one_node_does_not_starve_that_of_another()
    {
        Form(static options => options with { Budget = new BufferBudget(32 << 10) }, partitions: 1);
        int started = 0;
        BatchSink BeginNext() => _client.Begin(Follower, Fakes.Requests.Put(1, $"stream{started++}", Large));
        BatchSink next = BeginNext();
        _cluster.Until(() => StateAt(Leader).Pieces.Bytes > 0);

        BatchSink other = _client.Begin((Leader + 2) % 3, Fakes.Requests.Put(1, Key, Large));
        _cluster.Until(() =>
        {
            next = next.Reply is null ? next : BeginNext();
            return other.Reply is not null || started > 3;
        });

        Assert.Equal(FaultCode.None, other.Reply?.Fault);
    }

    [Fact]
    public void Pieces_leave_room_in_a_small_log_for_the_leaders_own_clients()
    {
        Form(static options => options with { PieceBytes = 800, Raft = options.Raft with { MaxUncommittedBytes = 4_096 } }, partitions: 1);
        BatchSink huge = _client.Begin(Leader, Fakes.Requests.Put(1, Neighbor, new string('v', 15 * Large.Length)));
        _cluster.Until(() => StateAt(Leader).Pieces.Bytes > 0);
        _cluster.Network.Loses = static (_, lane, _) => lane == TransportLane.Entries;
        _cluster.Steps(20);
        PartitionReplica leader = Replicas.Single(static replica => replica.IsLeader);
        LogIndex lastPiece = leader.Raft.LastIndex;

        _client.Begin(Leader, Fakes.Requests.Put(1, Key, "small"));
        _cluster.Steps(20);

        Assert.Equal(lastPiece.Next, leader.Raft.LastIndex);
        Assert.Null(huge.Reply);
    }

    [Fact]
    public void The_outdated_copies_of_a_retried_write_do_not_hold_the_leaders_memory()
    {
        Form(static options => options with { Budget = new BufferBudget(16 << 10) }, partitions: 1);
        _client.Put(Distant, "opens the session", Follower);
        BatchSink huge = _client.Begin((Leader + 2) % 3, Fakes.Requests.Put(1, Neighbor, new string('v', 15 * Large.Length)));
        _cluster.Until(() => StateAt(Leader).Pieces.Bytes > 0);
        BatchSink retried = _client.Begin(Follower, Fakes.Requests.Put(1, Key, Large + Large));
        _cluster.Until(() => WaitingAtLeader == 2);
        _cluster.Network.Break(_cluster[Follower].Address);
        _cluster.Until(() => WaitingAtLeader == 3);
        Assert.Equal(FaultCode.None, _client.Wait(huge).Fault);

        _cluster.Steps(1_000);

        Assert.Equal(FaultCode.None, retried.Reply?.Fault);
    }

    [Fact]
    public void A_forwarded_write_that_waits_for_memory_delays_only_its_own_connection()
    {
        Form(static options => options with { Budget = new BufferBudget(32 << 10) }, partitions: 1);
        _client.Put(Distant, "opens the session", Follower);
        BatchSink huge = _client.Begin(Follower, Fakes.Requests.Put(1, Neighbor, new string('v', 15 * Large.Length)));
        _cluster.Until(() => StateAt(Leader).Pieces.Bytes > 0);
        var waiting = new RecordingSink { IsPipelined = true };
        _cluster[Follower].Engine.Open(waiting)
            .Submit([.. Fakes.Requests.Put(1, Key, Large), .. Append(2), .. Fakes.Requests.Get(3, Key)]);
        _cluster.Steps(10);

        _client.Put(Distant, "small", Follower);

        Assert.Equal("small", _client.Get(Follower, Distant));
        Assert.Null(huge.Reply);
        Assert.Empty(waiting.Replies);
        _cluster.Until(() => waiting.Replies.Count == 3);
        Assert.Equal(Large + "!", waiting.Find(3)!.Payload);
        Assert.Equal(FaultCode.None, huge.Reply?.Fault);
    }

    [Fact]
    public void Writes_with_tokens_keep_their_order_when_another_connections_write_is_sent_back()
    {
        Form(static options => options with { Budget = new BufferBudget(32 << 10) }, partitions: 1);
        _client.Put(Distant, "opens the session", Follower);
        _client.Begin(Follower, Fakes.Requests.Put(1, Neighbor, new string('v', 15 * Large.Length)));
        _cluster.Until(() => StateAt(Leader).Pieces.Bytes > 0);
        BatchSink waiting = _client.Begin(Follower, Fakes.Requests.Put(1, Key, Large));
        var sink = new RecordingSink();
        IRequestSession connection = _cluster[Follower].Engine.Open(sink);
        byte[] PutOnce(ulong id, string value) => Fakes.Requests.Encode(
            new Request { Id = id, Operation = Operation.Put, Key = Bytes(Distant), Value = Bytes(value), Token = Bytes($"token{id}") });

        // The second write outlasts the huge one, and the third is sent after the reply to the first.
        connection.Submit([.. Fakes.Requests.Put(1, Distant, "first"), .. PutOnce(2, new string('w', 16 * Large.Length))]);
        _cluster.Until(() => sink.Replies.Count == 1);
        connection.Submit(PutOnce(3, "last"));

        _cluster.Until(() => sink.Replies.Count == 3 && waiting.Reply is not null);
        Assert.All(sink.Replies, reply => Assert.True(reply.IsDone, $"{reply}"));
        Assert.Equal("last", _client.Get(Follower, Distant));
    }

    [Fact]
    public void A_write_in_pieces_does_not_wait_for_a_much_larger_one()
    {
        Form();
        BatchSink huge = _client.Begin(Leader, Fakes.Requests.Put(1, Neighbor, new string('v', 20 * Large.Length)));
        _cluster.Steps(100);

        Assert.Equal(FaultCode.None, _client.Wait(_client.Begin(Leader, Fakes.Requests.Put(1, Key, Large))).Fault);

        Assert.Null(huge.Reply);
        Assert.Equal(FaultCode.None, _client.Wait(huge).Fault);
    }

    [Fact]
    public void Later_requests_of_the_same_connection_keep_their_order()
    {
        Form();
        var sink = new RecordingSink { IsPipelined = true };

        _cluster[Follower].Engine.Open(sink).Submit([.. Fakes.Requests.Put(1, Key, Large), .. Append(2), .. Fakes.Requests.Get(3, Key)]);

        _cluster.Until(() => sink.Replies.Count == 3);
        Assert.Equal(Large + "!", sink.Find(3)!.Payload);
    }

    [Theory]
    [InlineData("push")]
    [InlineData("script")]
    [InlineData("transaction")]
    [InlineData("move")]
    [Trait("Tier", "Extended")]
    public void A_write_takes_effect_exactly_once_whenever_its_leader_crashes(string kind)
    {
        Form();
        for (int delay = 0; delay < 80; delay += 4)
        {
            _commands.Run($"Delete {Key}", $"Delete {Distant}");
            if (kind == "move")
            {
                _commands.Run($"RPush {Distant} {Large}");
            }

            (uint leader, uint follower) = (Leader, Follower);
            BatchSink Begin() => kind switch
            {
                "push" => _commands.Begin(follower, token: "", $"RPush {Key} {Large}"),
                "script" => BeginScript(follower),
                "transaction" => _commands.Begin(follower, $"token{delay}", $"RPush {Distant} x", $"RPush {Key} {Large}"),
                _ => _commands.Begin(follower, $"token{delay}", $"Rename {Distant} {Key}"),
            };
            BatchSink sink = Begin();
            _cluster.Steps(delay);
            _cluster.Crash(leader);
            if (_commands.Wait(sink).Reply!.Outcome == Outcome.Unknown && kind is "transaction" or "move")
            {
                // A request with an idempotency key is retried by its client.
                sink = _commands.Wait(Begin());
            }

            _cluster.Restart(leader);
            AssertSettled();

            Assert.True(sink.Reply!.Fault == FaultCode.None, $"after {delay} ms: {sink.Reply.Payload}");
            Assert.Equal([$"*1 {Large}", kind == "transaction" ? "1" : "0"], _commands.Run($"LRange {Key} 0 -1", $"LLen {Distant}"));
        }
    }

    [Theory]
    [InlineData("push")]
    [InlineData("script")]
    [InlineData("move")]
    [Trait("Tier", "Extended")]
    public void No_turn_of_an_engine_stores_more_than_a_small_part_of_a_large_write(string kind)
    {
        const int Elements = 100;
        Form(static options => options with { PieceBytes = Large.Length, SliceSteps = 200 });
        string elements = string.Join(' ', Enumerable.Repeat(Large, Elements));
        _commands.Run($"RPush {Distant} {elements}");
        AssertSettled();
        _cluster.Nodes.ToList().ForEach(static node => node.TakesOneTurn = true);
        KeyspaceState[] states = [.. Enumerable.Range(0, 3).Select(node => StateAt((uint)node))];

        BatchSink sink = kind switch
        {
            "push" => _commands.Begin(Leader, token: "", $"RPush {Key} {elements}"),
            "script" => BeginScript(Leader, Elements),
            _ => _commands.Begin(Leader, token: "", $"Rename {Distant} {Key}"),
        };
        long mostBytes = 0;
        while (sink.Reply is null || states.Any(static state => state.Count == 0))
        {
            long[] before = [.. states.Select(StoredBytes)];
            _cluster.Step();
            mostBytes = Math.Max(mostBytes, states.Select((state, i) => StoredBytes(state) - before[i]).Max());
            Assert.Equal(FaultCode.None, sink.Reply?.Fault ?? FaultCode.None);
        }

        Assert.InRange(mostBytes, 1, Elements * Large.Length / 2);
        Assert.Equal([$"*{Elements} {elements}"], _commands.Run($"LRange {Key} 0 -1"));
        AssertSettled();

        static long StoredBytes(KeyspaceState state) => state.MemoryBytes - state.OverheadBytes.History - state.OverheadBytes.Results;
    }

    [Fact]
    public void The_remaining_pieces_of_an_aborted_prepare_are_not_proposed()
    {
        const int PieceBytes = 10;
        Form(static options => options with { PieceBytes = PieceBytes });
        int remote = Enumerable.Range(0, Partitions).First(partition => _cluster.LeaderOf(partition) != Leader);
        PartitionReplica participant = Replicas.Single(replica => replica.IsLeader && replica.Group.Partition.Value == remote);
        LogIndex before = participant.Raft.LastIndex;
        BatchSink sink = _client.Add(Operation.Put, Key, "small").Add(Operation.Put, SpreadScene.KeyIn(remote), Large).Begin(Leader, Key);
        _cluster.Until(() => participant.Machine.State.Pieces.Bytes > 0);

        // The old coordinator aborts its attempt, and the new one starts another.
        Assert.True(_cluster[Leader].Engine.TryTransfer(ReplicaAt(Leader), ReplicaAt(Follower).Raft.Id));

        Assert.Equal(FaultCode.None, _client.Wait(sink).Fault);
        Assert.InRange((double)(participant.Raft.LastIndex - before) * PieceBytes / Large.Length, 1, 1.5);
        AssertSettled();
    }

    [Fact]
    public void Pieces_survive_a_snapshot_and_a_restart_between_them()
    {
        Form(static options => options with { PieceBytes = 1, SnapshotLogBytes = 1 });
        uint follower = Follower;
        BatchSink large = _client.Begin(Leader, Fakes.Requests.Put(1, Key, Large));
        _cluster.Until(() => StateAt(follower).Pieces.Bytes > 0);
        LogIndex firstPiece = ReplicaAt(follower).StateIndex;
        _cluster.Until(() => ReplicaAt(follower).SnapshotIndex >= firstPiece);

        _cluster.Crash(follower);
        _cluster.Restart(follower);

        Assert.Null(large.Reply);
        Assert.Equal(FaultCode.None, _client.Wait(large).Fault);
        AssertSettled();
        Assert.True(StateAt(follower).LogicalBytes > Large.Length);
    }

    [Fact]
    public void A_new_leader_removes_the_pieces_of_a_write_that_nobody_retries()
    {
        Form();
        (uint leader, uint follower) = (Leader, Follower);
        _client.Begin(leader, Fakes.Requests.Put(1, Key, Large));
        _cluster.Until(() => StateAt(follower).Pieces.Bytes > 0);

        _cluster.Crash(leader);

        _cluster.Until(() => StateAt(follower).Pieces.Bytes == 0);
        Assert.Empty(_client.Get(follower, Key));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_reply_that_was_lost_with_its_leader_is_repeated_whatever_its_size()
    {
        const int Reads = 66;
        Form(static options => options with { MaxEntryBytes = Limits.MaxSmallBatchBytes }, partitions: 1);
        (uint leader, uint follower) = (Leader, Follower);
        _commands.Run($"RPush {Key} {new string('v', 1 << 20)}");

        bool isLost = false;
        _cluster.Network.Loses = (_, _, frame) => !isLost && (isLost = frame.Length > Reads << 20);
        BatchSink sink = _commands.Begin(follower, token: "", [.. Enumerable.Repeat($"LRange {Key} 0 -1", Reads), $"Delete {Key}"]);
        _cluster.Until(() => isLost);
        _cluster.Crash(leader);

        Assert.Equal(FaultCode.None, _commands.Wait(sink).Reply!.Fault);
        Assert.InRange(sink.Payload.Length, Reads << 20, (Reads + 1) << 20);
        Assert.Equal(0, StateAt(follower).Count);
    }

    [Fact]
    public void An_existing_cluster_can_raise_its_limit_for_values_but_not_lower_it()
    {
        Form(static options => options with { MaxValueBytes = Large.Length, SnapshotLogBytes = 1, MaxHistoryBytes = 0 });
        byte[] append = Append(1);
        _client.Put(Key, Large);
        Assert.Equal(FaultCode.ValueTooLarge, _client.Exchange(0, append).Fault);

        Assert.Equal(FaultCode.BadRequest, RaiseValueLimit(Large.Length - 1));
        Assert.Equal(FaultCode.None, RaiseValueLimit(Large.Length + 1));
        _cluster.Until(() => Replicas.All(replica => replica.Machine.State.MaxValueBytes == Large.Length + 1));
        uint follower = Follower;
        LogIndex raised = ReplicaAt(follower).StateIndex;
        for (int i = 0; i < 10; i++)
        {
            _client.Put(Neighbor, Large + "!");
        }

        _cluster.Until(() => ReplicaAt(follower).SnapshotIndex >= raised);
        _cluster.Crash(follower);
        _cluster.Restart(follower);
        AssertSettled();

        Assert.Equal(FaultCode.None, _client.Exchange(0, append).Fault);
        Assert.Equal(FaultCode.ValueTooLarge, _client.Exchange(0, append).Fault);
        AssertSettled();
    }

    [Theory]
    [InlineData(true, FaultCode.ConditionFailed)]
    [InlineData(false, FaultCode.None)]
    public void A_scheduled_commit_conflicts_with_a_pending_short_lived_write_only_of_its_own_key(bool isSameKey, FaultCode fault)
    {
        Form(static options => options with { PieceBytes = 1_000 }, partitions: 1);
        _cluster.Network.DelayMs = static (_, _) => 20;
        PartitionReplica leader = ReplicaAt(Leader);
        var batch = new BatchBuilder();
        Revision sinceRun = AbsentSince.Encode(NowMs());
        batch.Add(new Request { Operation = Operation.Put, Key = Bytes(Key), Flags = RequestFlags.IfAbsent, Revision = sinceRun });
        string written = isSameKey ? Key : Neighbor;
        BatchSink large = _client.Add(Operation.Put, written, Large, argument: 0, expiry: Expiry.After(2)).Begin(Leader, written);
        _cluster.Until(() => leader.StateIndex < leader.Raft.LastIndex
            && leader.Raft.EntriesFrom(leader.Raft.LastIndex).Span[0].CompletesCommand());

        // At that time the large value has expired, but its entry is not applied yet.
        Request commit = batch.ToRequest(Bytes(Key)) with { Id = 1, TimeMs = NowMs() + 10 };

        Assert.Equal(fault, _client.Exchange(Leader, Fakes.Requests.Encode(commit)).Fault);
        Assert.Equal(FaultCode.None, _client.Wait(large).Fault);

        ulong NowMs() => (ulong)(TestNode.WallClockOrigin + _cluster.NowMs);
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static byte[] Append(ulong id) =>
        Fakes.Requests.Encode(new Request { Id = id, Operation = Operation.Append, Key = Bytes(Key), Value = "!"u8 });

    private void Form(Func<EngineOptions, EngineOptions>? change = null, int partitions = Partitions)
    {
        change ??= static options => options;
        _cluster = TestCluster.Formed(nodes: 3, partitions, options => change(options with { MaxEntryBytes = 1_000, PieceBytes = 100 }));
        (_client, _commands) = (new BatchClient(_cluster), new CommandClient(_cluster));
        AssertSettled();
    }

    private PartitionReplica ReplicaAt(uint node) =>
        _cluster[node].Engine.Replicas.OfType<PartitionReplica>().Single(replica => replica.Group.Partition.Value == 0);

    private KeyspaceState StateAt(uint node) => ReplicaAt(node).Machine.State;

    private BatchSink BeginScript(uint node, int elements = 1)
    {
        var sink = new BatchSink();
        Assert.True(_cluster[node].Engine.Open(sink).TryRun(1, new Pushing(elements), [Bytes(Key)], timeoutMs: 0));
        return sink;
    }

    private FaultCode RaiseValueLimit(int maxBytes)
    {
        var change = new PlacementChange { Kind = PlacementChangeKind.RaiseValueLimit, MaxValueBytes = maxBytes };
        byte[] value = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange);
        return _client.Exchange(0, Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Place, Value = value })).Fault;
    }

    /// <summary>Waits until the replicas of each partition have the same state, without pieces or locks.</summary>
    private void AssertSettled()
    {
        _cluster.Until(() => _cluster.LeaderOf(0) is not null
            && Replicas.All(replica => replica is { IsCurrent: true, Machine.State: { Pieces.Bytes: 0, Locks.IsEmpty: true } })
            && Replicas.GroupBy(replica => replica.Group)
                .All(group => group.DistinctBy(replica => replica.Machine.State.Checksum).Count() == 1));
        Assert.All(Replicas, replica => Assert.Equal(replica.Machine.State.Checksum, replica.Machine.State.RecomputeChecksum()));
    }

    private sealed class Pushing(int elements) : IKeyProgram
    {
        public void Run(IKeyCopies copies) =>
            copies.CarryOut(
                Fakes.Requests.Call(0, Function.RPush, [Key, .. Enumerable.Repeat(Large, elements)]),
                new System.Buffers.ArrayBufferWriter<byte>());
    }
}
