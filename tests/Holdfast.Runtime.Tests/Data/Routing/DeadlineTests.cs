using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Tests.Data.Routing;

/// <summary>Requests that take longer than their timeout, because of their size or because of an outage.</summary>
[Trait("Tier", "Extended")]
public sealed class DeadlineTests : IDisposable
{
    private const int Partitions = 4;
    private const int StepMs = 10;

    // At this rate the large value needs eight seconds for one connection.
    private const int SlowBytesPerStep = 1_000;
    private static readonly string Large = new('v', 800_000);

    // Partition i of four begins with partition 4i of sixteen.
    private static readonly string[] Keys = [.. Enumerable.Range(0, Partitions).Select(i => $"{{{SpreadScene.KeyIn(4 * i)}}}")];

    private TestCluster _cluster = null!;
    private BatchClient _client = null!;
    private CommandClient _commands = null!;

    private uint Leader => _cluster.LeaderOf(0)!.Value;

    private uint Other => (Leader + 1) % 3;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(3, false)]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public void A_transaction_that_drains_a_list_gets_its_reply_over_a_slow_link(int replicas, bool spansPartitions)
    {
        Form(replicas);
        _commands.Run($"RPush {Keys[0]} {Large}");
        _cluster.Network.BytesPerStep = SlowBytesPerStep;

        string first = Keys[spansPartitions ? PartitionLedElsewhere() : 0];
        BatchSink sink = Outlast(_commands.Begin(Other, token: "", $"LLen {first}", $"LRange {Keys[0]} 0 -1", $"Delete {Keys[0]}"));

        Assert.Equal($"*1 {Large}", CommandClient.Results(sink)[1]);
        Assert.Equal(["0"], _commands.Run($"LLen {Keys[0]}"));
    }

    [Theory]
    [InlineData(Operation.Put)]
    [InlineData(Operation.Get)]
    public void A_large_value_passes_a_proxy_with_a_slow_link(Operation operation)
    {
        Form(replicas: 3);
        _client.Put(Keys[0], operation == Operation.Get ? Large : "");
        TestProxy proxy = StartProxy();
        _cluster.Network.BytesPerStep = SlowBytesPerStep;

        var sink = new BatchSink();
        proxy.Engine.Open(sink).Submit(operation == Operation.Get ? Fakes.Requests.Get(1, Keys[0]) : Fakes.Requests.Put(1, Keys[0], Large));

        Assert.Equal(operation == Operation.Get ? Large : "", Outlast(sink).Reply!.Payload);
        Assert.Equal(Large, _client.Get(Leader, Keys[0]));
    }

    [Theory]
    [InlineData("transaction")]
    [InlineData("move")]
    [InlineData("script")]
    public void A_write_across_partitions_may_take_longer_than_a_small_transaction_lives(string kind)
    {
        Form(replicas: 3, pieceBytes: 100);
        string distant = Keys[PartitionLedElsewhere()];
        if (kind == "move")
        {
            _commands.Run($"RPush {Keys[0]} {Large}");
        }

        long beganMs = _cluster.NowMs;
        Outlast(kind switch
        {
            "transaction" => _commands.Begin(Other, token: "", $"Delete {Keys[0]}", $"RPush {distant} {Large}"),
            "move" => _commands.Begin(Other, token: "", $"Rename {Keys[0]} {distant}"),
            _ => BeginScript(Other, $"Delete {Keys[0]}", $"RPush {distant} {Large}"),
        });

        Assert.InRange(_cluster.NowMs - beganMs, 20_000, long.MaxValue);
        Assert.Equal(["0", $"*1 {Large}"], _commands.Run($"LLen {Keys[0]}", $"LRange {distant} 0 -1"));
    }

    [Fact]
    public void A_large_write_survives_its_leader_after_its_own_deadline_has_passed()
    {
        Form(replicas: 3, pieceBytes: 300);
        (uint leader, uint other) = (Leader, Other);
        BatchSink sink = _commands.Begin(other, token: "", $"RPush {Keys[0]} {Large}");
        _cluster.Steps((Limits.DefaultTimeoutMs + 2_000) / StepMs);
        Assert.Null(sink.Reply);

        _cluster.Crash(leader);

        Assert.Equal(["1"], CommandClient.Results(_commands.Wait(sink)));
    }

    [Fact]
    public void A_small_write_waits_for_a_large_one_on_its_key()
    {
        Form(replicas: 3, pieceBytes: 300);
        _commands.Begin(Leader, token: "", $"RPush {Keys[0]} {Large}");

        Assert.Equal(["2"], CommandClient.Results(Outlast(_commands.Begin(Other, token: "", $"RPush {Keys[0]} small"))));
    }

    [Fact]
    public void The_time_in_which_the_engine_was_busy_does_not_count()
    {
        Form(replicas: 3);
        BatchSink sink = _commands.Begin(Other, token: "", $"RPush {Keys[0]} a", $"RPush {Keys[1]} b");

        _cluster.StepMicros = 2 * Limits.DefaultTimeoutMs * 1_000;
        _cluster.Step();
        _cluster.StepMicros = StepMs * 1_000;

        Assert.Equal(["1", "1"], CommandClient.Results(_commands.Wait(sink)));
    }

    [Theory]
    [InlineData("command")]
    [InlineData("transaction")]
    [InlineData("move")]
    [InlineData("script")]
    public void A_request_to_an_unavailable_partition_fails_in_time_while_large_work_goes_on_elsewhere(string kind)
    {
        Form(replicas: 1, pieceBytes: 100);
        int lost = PartitionLedElsewhere();
        (uint node, uint silent) = (Leader, _cluster.LeaderOf(lost)!.Value);
        BatchSink large = _commands.Begin(node, token: "", $"RPush {Keys[0]}2 {Large}");
        _cluster.Network.LosesBetween = (from, to) => from == TestCluster.AddressOf(silent) || to == TestCluster.AddressOf(silent);
        long beganMs = _cluster.NowMs;

        BatchSink sink = _commands.Wait(kind switch
        {
            "command" => _commands.Begin(node, token: "", $"RPush {Keys[lost]} a"),
            "transaction" => _commands.Begin(node, token: "", $"RPush {Keys[0]} a", $"RPush {Keys[lost]} a"),
            "move" => _commands.Begin(node, token: "", $"Rename {Keys[0]} {Keys[lost]}"),
            _ => BeginScript(node, $"RPush {Keys[0]} a", $"RPush {Keys[lost]} a"),
        });

        Assert.Equal(kind == "script" ? FaultCode.NoLeader : FaultCode.Timeout, sink.Reply!.Fault);
        Assert.InRange(_cluster.NowMs - beganMs, Limits.DefaultTimeoutMs, Limits.DefaultTimeoutMs + 2_000);
        Assert.Null(large.Reply);
        Assert.Equal(["1"], CommandClient.Results(_commands.Wait(large)));
    }

    [Fact]
    public void A_lost_read_of_a_script_is_repeated_while_large_work_postpones_its_timeout()
    {
        Form(replicas: 1, pieceBytes: 100, entryBytes: 10_000);
        int remote = PartitionLedElsewhere();
        BatchSink large = BeginLargeWork();
        _cluster.Network.Loses = (_, lane, _) => lane == TransportLane.Requests;
        BatchSink sink = BeginScript(Leader, $"RPush {Keys[0]} a", $"RPush {Keys[remote]} a");
        _cluster.Steps(10);
        _cluster.Network.Loses = (_, _, _) => false;

        Assert.Equal(FaultCode.None, _client.Wait(sink).Fault);
        Assert.Null(large.Reply);
        Assert.Equal(["1"], _commands.Run($"LLen {Keys[remote]}"));
    }

    [Fact]
    public void A_lost_write_with_a_token_does_not_hold_up_its_connection_while_large_work_postpones_timeouts()
    {
        Form(replicas: 1, pieceBytes: 100);
        byte[] key = Encoding.UTF8.GetBytes(Keys[PartitionLedElsewhere()]);
        BatchSink large = _commands.Begin(Leader, token: "", $"RPush {Keys[0]}2 {Large}");
        var sink = new RecordingSink();
        IRequestSession session = _cluster[Leader].Engine.Open(sink);
        _cluster.Network.Loses = (_, lane, _) => lane == TransportLane.Requests;
        session.Submit(Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Put, Key = key, Value = "1"u8, Token = "t"u8 }));
        _cluster.Steps(10);
        _cluster.Network.Loses = (_, _, _) => false;
        session.Submit(Fakes.Requests.Encode(new Request { Id = 2, Operation = Operation.Get, Key = key }));

        _cluster.Steps((Limits.DefaultTimeoutMs + 1_000) / StepMs);

        Assert.Equal(Outcome.Unknown, sink.Find(1)?.Outcome);
        Assert.Equal(FaultCode.None, sink.Find(2)?.Fault);
        Outlast(large);
    }

    [Theory]
    [InlineData(Operation.Increment, FrameKind.Requests, false)]
    [InlineData(Operation.Increment, FrameKind.Replies, false)]
    [InlineData(Operation.Increment, FrameKind.Replies, true)]
    [InlineData(Operation.Get, FrameKind.Requests, true)]
    [InlineData(Operation.Get, FrameKind.Replies, false)]
    public void A_lost_request_is_retried_while_large_work_postpones_its_timeout(Operation operation, FrameKind lost, bool isAtProxy)
    {
        Form(replicas: 1, pieceBytes: 100);
        var sink = new RecordingSink();
        TestMachine sender = isAtProxy ? StartProxy() : _cluster[Leader];
        IRequestSession session = sender.Engine.Open(sink);
        session.Submit(OnRemoteKey(1, Operation.Increment));
        _cluster.Until(() => sink.Find(1) is not null);
        BatchSink large = BeginLargeWork();

        Lose(lost, () => session.Submit(OnRemoteKey(2, operation)));
        _cluster.Until(() => sink.Find(2) is not null);

        Assert.Equal(FaultCode.None, sink.Find(2)!.Fault);
        Assert.Null(large.Reply);
        Assert.Equal(operation == Operation.Get ? "1" : "2", _client.Get(Leader, Keys[PartitionLedElsewhere()]));
    }

    [Theory]
    [InlineData(false, "2")]
    [InlineData(true, "3")]
    public void A_write_whose_refusal_is_lost_does_not_succeed_after_the_next_write_of_its_connection(bool reconnects, string value)
    {
        Form(replicas: 1, pieceBytes: 100);
        var sink = new RecordingSink();
        IRequestSession session = _cluster[Leader].Engine.Open(sink);
        TestNode remote = _cluster[_cluster.LeaderOf(PartitionLedElsewhere())!.Value];
        session.Submit(OnRemoteKey(1, Operation.Increment));
        _cluster.Until(() => sink.Find(1) is not null);
        BatchSink large = BeginLargeWork();
        MemorySettings memory = remote.Engine.MemorySettings;
        remote.Engine.MemorySettings = memory with { MaxBytes = 1 };
        _cluster.Steps(20);

        Lose(FrameKind.Replies, () => session.Submit(OnRemoteKey(2, Operation.Increment)));
        remote.Engine.MemorySettings = memory;
        _cluster.Steps(20);
        session.Submit(OnRemoteKey(3, Operation.Increment));
        _cluster.Until(() => sink.Find(3) is not null);
        if (reconnects)
        {
            _cluster.Network.CutOff(remote.Address);
            _cluster.Steps(2);
            _cluster.Network.Reconnect(remote.Address);
        }

        _cluster.Until(() => sink.Replies.Count == 3);

        Assert.Equal((Outcome.Unknown, 2), (sink.Find(2)!.Outcome, sink.Find(3)!.Number));
        Assert.Null(large.Reply);
        Assert.Equal(value, _client.Get(Leader, Keys[PartitionLedElsewhere()]));
    }

    [Theory]
    [InlineData(FrameKind.Requests)]
    [InlineData(FrameKind.Replies)]
    public void An_overdue_transaction_is_retried_when_its_prepare_is_lost(FrameKind lost)
    {
        Form(replicas: 1, pieceBytes: 100, entryBytes: 10_000);
        BatchSink large = BeginLargeWork();
        BatchSink sink = null!;

        Lose(
            lost,
            () => sink = _commands.Begin(Leader, token: "", $"RPush {Keys[0]} a", $"RPush {Keys[PartitionLedElsewhere()]} a"),
            ms: 2 * Limits.DefaultTimeoutMs);

        Assert.Equal(["1", "1"], CommandClient.Results(_commands.Wait(sink)));
        Assert.Null(large.Reply);
    }

    [Fact]
    public void A_write_with_a_token_does_not_wait_for_a_former_leader_that_is_silent()
    {
        Form(replicas: 3, pieceBytes: 100);
        int remote = PartitionLedElsewhere();
        BatchSink large = BeginLargeWork();
        _cluster[_cluster.LeaderOf(remote)!.Value].IsPaused = true;
        TestNode node = _cluster.Nodes.First(static node => !node.IsPaused);
        var sink = new RecordingSink();
        byte[] key = Encoding.UTF8.GetBytes(Keys[remote]);

        node.Engine.Open(sink).Submit(Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Put, Key = key, Token = "t"u8 }));
        _cluster.Until(() => sink.Find(1) is not null);

        Assert.Equal(Outcome.Unknown, sink.Find(1)!.Outcome);
        Assert.Null(large.Reply);
    }

    [Fact]
    public void A_slow_write_with_a_token_is_not_taken_for_lost()
    {
        Form(replicas: 3, pieceBytes: 300);
        _commands.Begin(Leader, token: "", $"RPush {Keys[0]} {Large}");

        Assert.Equal(["2"], CommandClient.Results(Outlast(_commands.Begin(Other, token: "t", $"RPush {Keys[0]} small"))));
    }

    [Fact]
    public void A_client_cannot_send_a_probe()
    {
        Form(replicas: 1);

        byte[] probe = Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Probe, Value = new byte[8] });

        Assert.Equal(FaultCode.BadRequest, _client.Wait(_client.Begin(Leader, probe)).Fault);
    }

    [Fact]
    public void A_forwarded_write_behind_large_reads_does_not_make_them_run_again()
    {
        const int Readers = 16;
        Form(replicas: 3);
        _client.Put(Keys[0], Large);
        _cluster.Network.BytesPerStep = 100 * SlowBytesPerStep;
        _cluster.Network.Sent.Clear();
        BatchSink[] reads = [.. Enumerable.Range(0, Readers).Select(_ => _client.Begin(Other, Fakes.Requests.Get(1, Keys[0])))];
        _cluster.Steps(5);
        BatchSink write = _client.Begin(Other, Fakes.Requests.Put(1, $"{Keys[0]}2", "small"));

        Assert.All(reads.Append(write), sink => Assert.Equal(FaultCode.None, _client.Wait(sink).Fault));
        Assert.Equal(Readers, _cluster.Network.Sent.Sum(static frame => (long)frame.Length) / Large.Length);
    }

    [Fact]
    public void A_request_fails_soon_after_its_transfer_has_stopped()
    {
        Form(replicas: 3);
        _cluster.Network.BytesPerStep = SlowBytesPerStep;
        BatchSink sink = _client.Begin(Other, Fakes.Requests.Put(1, Keys[0], Large));
        _cluster.Steps(3_000 / StepMs);

        _cluster.Network.BytesPerStep = 0;
        long stoppedMs = _cluster.NowMs;

        Assert.Equal(FaultCode.Timeout, _client.Wait(sink).Fault);
        Assert.InRange(_cluster.NowMs - stoppedMs, Limits.DefaultTimeoutMs - 200, Limits.DefaultTimeoutMs + 1_200);
    }

    private void Form(int replicas, int? pieceBytes = null, int? entryBytes = null)
    {
        _cluster = TestCluster.Formed(nodes: 3, Partitions, options => options with
        {
            Replicas = replicas,
            MaxEntryBytes = entryBytes ?? pieceBytes ?? options.MaxEntryBytes,
            PieceBytes = pieceBytes ?? options.PieceBytes,
        });
        _cluster.StepMicros = StepMs * 1_000;
        (_client, _commands) = (new BatchClient(_cluster), new CommandClient(_cluster));
    }

    private int PartitionLedElsewhere() => Enumerable.Range(0, Partitions).First(partition => _cluster.LeaderOf(partition) != Leader);

    private TestProxy StartProxy()
    {
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => proxy.WaitingFor is null);
        return proxy;
    }

    private BatchSink BeginLargeWork() => _commands.Begin(Leader, token: "", $"RPush {Keys[0]}2 {Large}");

    private byte[] OnRemoteKey(ulong id, Operation operation) => Fakes.Requests.Encode(new Request
    {
        Id = id,
        Operation = operation,
        Key = Encoding.UTF8.GetBytes(Keys[PartitionLedElsewhere()]),
        Argument = operation == Operation.Increment ? 1 : 0,
    });

    /// <summary>Starts a request, and loses all frames of a kind for a while. No connection breaks.</summary>
    private void Lose(FrameKind kind, Action start, int ms = 100)
    {
        _cluster.Network.Loses = (_, _, frame) => PeerFrame.TryRead(frame, out PeerFrame header, out _) && header.Kind == kind;
        start();
        _cluster.Steps(ms / StepMs);
        _cluster.Network.Loses = (_, _, _) => false;
    }

    /// <summary>Waits for a request that succeeds only after its timeout.</summary>
    private BatchSink Outlast(BatchSink sink)
    {
        long beganMs = _cluster.NowMs;
        BatchReply reply = _client.Wait(sink);
        Assert.True(reply.Fault == FaultCode.None, $"after {_cluster.NowMs - beganMs} ms: {reply.Fault} {reply.Outcome}");
        Assert.InRange(_cluster.NowMs - beganMs, Limits.DefaultTimeoutMs + 1_000, long.MaxValue);
        return sink;
    }

    private BatchSink BeginScript(uint node, params string[] commands)
    {
        var sink = new BatchSink();
        byte[][] keys = [.. commands.Select(command => Encoding.UTF8.GetBytes(command.Split(' ')[1]))];
        Assert.True(_cluster[node].Engine.Open(sink).TryRun(1, new Script(commands), keys, timeoutMs: 0));
        return sink;
    }

    private sealed class Script(string[] commands) : IKeyProgram
    {
        public void Run(IKeyCopies copies)
        {
            foreach (string command in commands)
            {
                byte[] request = Fakes.Requests.Encode(CommandClient.Parse(command.Split(' ')));
                copies.CarryOut(request, new System.Buffers.ArrayBufferWriter<byte>());
            }
        }
    }
}
