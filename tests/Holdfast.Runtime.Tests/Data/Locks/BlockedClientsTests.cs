using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.SpreadScene;

namespace Holdfast.Runtime.Tests.Data.Locks;

/// <summary>A push serves the clients that are blocked on its key before any later command on that key runs.</summary>
public sealed class BlockedClientsTests : IDisposable
{
    private static readonly string Queue = $"{{{KeyIn(3)}}}";
    private static readonly string Other = $"{{{KeyIn(7)}}}";

    private readonly SpreadScene _scene = new();
    private readonly CommandClient _client;

    public BlockedClientsTests() => _client = new CommandClient(_scene.Cluster);

    public void Dispose() => _scene.Dispose();

    [Theory]
    [InlineData("Delete QUEUE")]
    [InlineData("LPop QUEUE")]
    [InlineData("LTrim QUEUE 1 0|RPush OTHER x")]
    [InlineData("LMove QUEUE OTHER LEFT LEFT")]
    public void A_later_command_does_not_take_the_element_of_a_blocked_client(string later)
    {
        string[] pops = ["LPop QUEUE", "Absent OTHER2|LPop QUEUE", "LMove QUEUE OTHER3 LEFT LEFT"];
        for (uint i = 0; i < 9; i++)
        {
            RecordingSink wait = Block(node: i % 3, rank: i + 1);
            BatchSink push = Begin(node: i / 3, "RPush QUEUE job");
            _scene.Cluster.Step();
            BatchSink command = Begin(node: i / 3, later);

            AwaitTurn(wait);
            _scene.Cluster.Steps(50);
            Assert.Equal("job", Pop(node: i % 3, rank: i + 1, pops[(i + (i / 3)) % 3]));
            Assert.Equal(["1"], CommandClient.Results(push));
            Assert.DoesNotContain("job", CommandClient.Results(_client.Wait(command)));
        }
    }

    [Fact]
    public void A_read_sees_the_key_after_the_pop_and_a_push_does_not_wait()
    {
        RecordingSink wait = Block(node: 0, rank: 1);
        _client.Wait(Begin(node: 1, "RPush QUEUE a"));
        _client.Wait(Begin(node: 2, "RPush QUEUE b"));
        BatchSink read = Begin(node: 2, "LRange QUEUE 0 -1");
        AwaitTurn(wait);
        _scene.Cluster.Steps(50);

        Assert.Equal("a", Pop(node: 0, rank: 1, "LPop QUEUE"));
        Assert.Equal(["*1 b"], CommandClient.Results(_client.Wait(read)));
    }

    [Fact]
    public void Clients_get_the_elements_in_their_order_whenever_their_pops_arrive()
    {
        RecordingSink[] waits = [Block(node: 0, rank: 1), Block(node: 1, rank: 2)];
        _client.Wait(Begin(node: 2, "RPush QUEUE a b"));
        Array.ForEach(waits, AwaitTurn);

        BatchSink second = BeginPop(node: 1, rank: 2, "LPop QUEUE");
        _scene.Cluster.Steps(50);

        Assert.Equal("a", Pop(node: 0, rank: 1, "LPop QUEUE"));
        Assert.Equal(["b"], CommandClient.Results(_client.Wait(second)));
    }

    [Theory]
    [InlineData("LMove QUEUE OTHER LEFT RIGHT")]
    [InlineData("Absent OTHER|LPop QUEUE")]
    public void Clients_that_are_woken_together_share_commits_and_keep_their_order(string pop)
    {
        const int Clients = 20;
        RecordingSink[] waits = [.. Enumerable.Range(1, Clients).Select(rank => Block(node: (uint)rank % 3, (ulong)rank))];
        _client.Wait(Begin(node: 0, $"RPush QUEUE {string.Join(' ', Enumerable.Range(1, Clients))}"));
        Array.ForEach(waits, AwaitTurn);
        Replica home = _scene.Cluster[0].Engine.FindReplica(new PartitionId(3).Group)!;
        LogIndex before = home.Raft.LastIndex;

        BatchSink[] pops = [.. Enumerable.Range(1, Clients).Reverse().Select(rank => BeginPop(node: (uint)rank % 3, (ulong)rank, pop))];

        Assert.Equal(
            Enumerable.Range(1, Clients).Reverse().Select(static rank => $"{rank}"),
            pops.Select(sink => CommandClient.Results(_client.Wait(sink))[^1]));
        Assert.InRange(home.Raft.LastIndex.Value - before.Value, 1UL, Clients / 2UL);
    }

    [Fact]
    public void A_check_of_a_key_does_not_use_up_the_turn_at_that_key()
    {
        RecordingSink wait = Block(node: 0, rank: 1);
        _client.Wait(Begin(node: 1, "RPush QUEUE job"));
        AwaitTurn(wait);
        BatchSink later = Begin(node: 1, "Delete QUEUE");

        Assert.Equal(FaultCode.ConditionFailed, _client.Wait(BeginPop(node: 0, rank: 1, "Absent QUEUE|LPop QUEUE2")).Reply!.Fault);
        _scene.Cluster.Steps(50);

        Assert.Equal("job", Pop(node: 0, rank: 1, "LPop QUEUE"));
        _client.Wait(later);
    }

    [Fact]
    public void Writes_that_only_remove_share_commits_although_a_client_is_blocked()
    {
        Block(node: 0, rank: 1);
        long startMs = _scene.Cluster.NowMs;

        BatchSink[] pops = [.. Enumerable.Range(0, 200).Select(_ => Begin(node: 1, "LPop QUEUE"))];

        Array.ForEach(pops, pop => _client.Wait(pop));
        Assert.InRange(_scene.Cluster.NowMs - startMs, 0, 100);
    }

    [Theory]
    [InlineData("XReadGroup QUEUE workers worker# 1 \0 >")]
    [InlineData("XAutoClaim QUEUE workers worker# 1000 0")]
    [InlineData("XGroupCreateConsumer QUEUE workers worker#")]
    public void Writes_that_add_no_entry_share_commits_although_a_consumer_is_blocked(string write)
    {
        _client.Wait(Begin(node: 1, "XGroupCreate QUEUE workers $ MKSTREAM"));
        var consumer = new StreamWait(StreamId.Zero, "workers"u8.ToArray(), 1);
        RecordingSink wait = Block(node: 0, new ElementWait(KeyType.Stream, HasWaited: false, Ticket: 1) { Stream = consumer });
        long startMs = _scene.Cluster.NowMs;

        BatchSink[] writes = [.. Enumerable.Range(0, 200).Select(i => Begin(node: 1, write.Replace("#", $"{i}")))];

        Assert.All(writes, sink => Assert.Equal(FaultCode.None, _client.Wait(sink).Reply!.Fault));
        Assert.InRange(_scene.Cluster.NowMs - startMs, 0, 100);
        Assert.Null(wait.Find(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_reader_that_blocks_does_not_search_the_stream_for_the_earlier_ones(bool hasGroup)
    {
        const int Readers = 30;
        _client.Wait(Begin(node: 1, "XGroupCreate QUEUE workers $ MKSTREAM"));
        var stream = new StreamWait(StreamId.Zero, hasGroup ? "workers"u8.ToArray() : null, 1);

        RecordingSink[] waits = [.. Enumerable.Range(1, Readers)
            .Select(rank => Block(node: 0, new ElementWait(KeyType.Stream, HasWaited: false, Ticket: (ulong)rank) { Stream = stream }))];

        Assert.Equal(Readers, _scene.LeaderOf(3).Blocked.Examined);
        _client.Wait(Begin(node: 1, "XAdd QUEUE * f v"));
        Array.ForEach(waits[..(hasGroup ? 1 : Readers)], AwaitTurn);
    }

    [Fact]
    public void A_pack_on_a_draft_that_would_trim_the_entry_of_a_blocked_reader_is_refused()
    {
        FaultCode Send(string last) =>
            _client.Wait(_client.BeginPack(node: 1, Expand($"XAdd QUEUE * f v|Copy OTHER QUEUE2|{last}"))).Reply!.Fault;
        _client.Wait(Begin(node: 1, "RPush OTHER x"));
        Assert.Equal(FaultCode.None, Send("XTrim QUEUE MAXLEN 0"));
        var reader = new StreamWait(StreamId.Zero, Group: null, 1);
        RecordingSink wait = Block(node: 0, new ElementWait(KeyType.Stream, HasWaited: false, Ticket: 1) { Stream = reader });

        Assert.Equal(FaultCode.ValueTooLarge, Send("XTrim QUEUE MAXLEN 0"));
        Assert.Equal(FaultCode.None, Send("XAdd QUEUE * f v"));
        AwaitTurn(wait);
    }

    [Fact]
    public void A_pack_that_would_hide_an_element_from_a_blocked_client_is_refused()
    {
        FaultCode Send(string last) => _client.Wait(_client.BeginPack(node: 1, Expand($"RPush QUEUE a|RPush OTHER b|{last}"))).Reply!.Fault;
        Assert.Equal(FaultCode.None, Send("Delete QUEUE"));
        RecordingSink wait = Block(node: 0, rank: 1);

        Assert.Equal(FaultCode.ValueTooLarge, Send("Delete QUEUE"));
        Assert.Equal(FaultCode.ValueTooLarge, Send("LMove QUEUE OTHER LEFT LEFT"));
        Assert.Equal(FaultCode.None, Send("RPush QUEUE c"));
        AwaitTurn(wait);
    }

    [Fact]
    public void A_client_that_does_not_use_its_turn_delays_a_later_command_but_takes_nothing()
    {
        RecordingSink wait = Block(node: 0, rank: 1);
        _client.Wait(Begin(node: 1, "RPush QUEUE job"));
        AwaitTurn(wait);

        Assert.Equal(["job"], CommandClient.Results(_client.Wait(Begin(node: 1, "LPop QUEUE"))));
    }

    [Fact]
    public void A_client_without_a_rank_is_served_before_a_later_one_that_has_a_rank()
    {
        RecordingSink first = Block(node: 0, rank: 0);
        RecordingSink second = Block(node: 1, rank: 2);
        _client.Wait(Begin(node: 2, "RPush QUEUE job"));
        AwaitTurn(first);

        Assert.Equal("job", Pop(node: 0, rank: 0, "LPop QUEUE"));
        Assert.Null(second.Find(1));
    }

    private static string[] Expand(string commands) => commands.Replace("QUEUE", Queue).Replace("OTHER", Other).Split('|');

    private BatchSink Begin(uint node, string commands) => _client.Begin(node, token: "", Expand(commands));

    private RecordingSink Block(uint node, ulong rank, long milliseconds = 20_000) =>
        Block(node, new ElementWait(KeyType.List, HasWaited: false, Ticket: rank), milliseconds);

    private RecordingSink Block(uint node, ElementWait wait, long milliseconds = 20_000)
    {
        byte[] value = new byte[ElementWait.Size + (wait.Stream?.Size ?? 0)];
        wait.Write(value);
        var request = new Request { Id = 1, Operation = Operation.Await, Key = Encoding.UTF8.GetBytes(Queue), Value = value };
        (request.Argument, request.TimeoutMs, request.Revision) = (milliseconds, 40_000, new Revision((ulong)wait.Ticket));
        var sink = new RecordingSink();
        _scene.Cluster[node].Engine.Open(sink).Submit(Fakes.Requests.Encode(request));
        _scene.Cluster.Steps(20);
        return sink;
    }

    private void AwaitTurn(RecordingSink wait)
    {
        _scene.Cluster.Until(() => wait.Find(1) is not null);
        Assert.True(wait.Find(1)!.Flags.HasFlag(ReplyFlags.Found));
    }

    private BatchSink BeginPop(uint node, ulong rank, string commands)
    {
        var batch = new BatchBuilder();
        Array.ForEach(Expand(commands), command => batch.Add(CommandClient.Parse(command.Split(' '))));
        Request request = batch.ToRequest(Encoding.UTF8.GetBytes(Queue), sequential: true) with { Id = 2, Revision = new Revision(rank) };
        var sink = new BatchSink();
        _scene.Cluster.Submit(node, Fakes.Requests.Encode(request), sink);
        return sink;
    }

    private string Pop(uint node, ulong rank, string commands)
    {
        string element = CommandClient.Results(_client.Wait(BeginPop(node, rank, commands)))[^1];
        Block(node, rank, milliseconds: 0);
        return element;
    }
}
