using System.Globalization;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Backpressure;

/// <summary>Nodes with a budget of 4 MiB each: 1 MiB for replies and 1.5 MiB for the log.</summary>
public sealed class BudgetTests : IDisposable
{
    private const int ValueBytes = 200_000;
    private const int Partitions = 4;

    private readonly Dictionary<uint, BufferBudget> _budgets = [];
    private readonly TestCluster _cluster;

    public BudgetTests() => _cluster = TestCluster.Formed(
        nodes: 3, Partitions, options => options with { Budget = _budgets[options.Self.Value] = new BufferBudget(4 << 20) }, 16 << 20);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Large_reads_wait_for_memory_while_small_ones_pass(uint node)
    {
        Put("large", Value(0));
        Put("small", "v");
        using Reservation full = Fill(node);
        using Client large = Connect(node), small = Connect(node);
        large.Submit(Fakes.Requests.Get(1, "large"));
        small.Submit(Fakes.Requests.Get(1, "small"));
        _cluster.Steps(6_000);
        Assert.Equal(("v", 0), (Assert.Single(small.Replies).Payload, large.Replies.Count));

        full.Dispose();
        _cluster.Until(() => large.Replies.Count == 1);
        Assert.Equal(Value(0), large.Replies[0].Payload);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Pipelines_of_large_reads_stay_within_the_budget(uint node)
    {
        Put("key", Value(0));
        Client[] clients = [.. Enumerable.Range(0, 10).Select(_ => Connect(node))];
        Array.ForEach(clients, client => client.Submit([.. Enumerable.Range(1, 8).SelectMany(id => Fakes.Requests.Get((ulong)id, "key"))]));
        BudgetShare share = _budgets[node].Replies;
        for (int turn = 0; clients.Any(client => client.Replies.Count < 8); turn++)
        {
            Assert.InRange(turn, 0, 1_000);
            _cluster.Steps(5);
            Assert.InRange(share.UsedBytes, 0, share.LimitBytes + (2 * ValueBytes));
            clients[turn % clients.Length].Read();
        }

        Assert.All(clients.SelectMany(client => client.Replies), reply => Assert.Equal(ValueBytes, reply.Payload.Length));
        Array.ForEach(clients, client => client.Dispose());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_delayed_read_keeps_its_place_before_the_later_requests_of_its_client(uint node)
    {
        Put("key", Value(1));
        using Reservation full = Fill(node);
        using Client client = Connect(node);
        byte[] length = Fakes.Requests.Encode(new Request { Operation = Operation.Measure, Id = 2, Key = "key"u8 });
        client.Submit([.. Fakes.Requests.Get(1, "key"), .. length]);
        _cluster.Steps(100);
        client.Submit(Fakes.Requests.Put(3, "key", "mine"));
        Put("key", Value(2) + "!");
        Assert.Empty(client.Replies);

        full.Dispose();
        _cluster.Until(() =>
        {
            client.Read();
            return client.Replies.Count == 3;
        });
        Assert.Equal(Value(2) + "!", client.Find(1)!.Payload);
        Assert.Equal(ValueBytes + 1, client.Find(2)!.Number);
    }

    [Theory]
    [InlineData(4)]
    [InlineData(10)]
    public void Clients_that_convert_their_replies_wait_for_all_copies_and_are_never_excessive(int copies)
    {
        Put("key", Value(0));
        BufferBudget budget = _budgets[0];
        Client[] clients = [.. Enumerable.Range(0, 10).Select(_ => new Client(_cluster[0].Engine, budget, copies))];
        Array.ForEach(clients, client => client.Submit(Fakes.Requests.Get(1, "key")));
        for (int turn = 0; clients.Any(client => client.Replies.Count == 0); turn++)
        {
            Assert.InRange(turn, 0, 1_000);
            _cluster.Steps(5);
            Assert.InRange(budget.Replies.UsedBytes, 0, budget.Replies.LimitBytes + (2 * copies * ValueBytes));
            clients[turn % clients.Length].Read();
        }

        Assert.All(clients, client => Assert.Equal((Value(0), false), (client.Replies[0].Payload, client.WasExcessive)));
        Array.ForEach(clients, client => client.Dispose());
    }

    [Fact]
    public void A_read_with_a_write_behind_it_is_not_repeated()
    {
        Put("key", Value(1));
        using Reservation full = Fill(0);
        using Client client = Connect(0);
        client.Submit([.. Fakes.Requests.Get(1, "key"), .. Fakes.Requests.Put(2, "key", "new")]);

        _cluster.Until(() => client.Replies.Count == 2);
        Assert.Equal(Value(1), client.Find(1)!.Payload);
    }

    [Fact]
    public void A_write_behind_a_delayed_read_takes_effect_when_its_client_leaves()
    {
        Put("key", Value(1));
        using Reservation full = Fill(0);
        using (Client leaving = Connect(0))
        {
            leaving.Submit(Fakes.Requests.Get(1, "key"));
            _cluster.Steps(100);
            leaving.Submit(Fakes.Requests.Put(2, "key", "new"));
        }

        _cluster.Steps(100);
        using Client client = Connect(0);
        client.Submit(Fakes.Requests.Get(1, "key"));
        _cluster.Until(() => client.Replies.Count == 1);
        Assert.Equal("new", client.Replies[0].Payload);
    }

    [Theory]
    [InlineData(ValueBytes, FaultCode.Overloaded)]
    [InlineData(4 << 20, FaultCode.ValueTooLarge)]
    public void A_read_fails_at_its_timeout_or_if_its_reply_can_never_fit(int valueBytes, FaultCode fault)
    {
        Restart(BufferBudget.AmpleBytes);
        Put("key", new string('v', valueBytes));
        Restart(4 << 20);
        using Reservation full = Fill(0);
        using Client client = Connect(0);
        client.Submit(Fakes.Requests.Get(1, "key", timeoutMs: 500));

        _cluster.Until(() => client.Replies.Count == 1);
        Assert.Equal((fault, Outcome.NotApplied), (client.Replies[0].Fault, client.Replies[0].Outcome));
    }

    [Theory]
    [InlineData("healthy")]
    [InlineData("down")]
    [InlineData("hung disk")]
    [Trait("Tier", "Extended")]
    public void A_flood_of_large_writes_completes_with_a_bounded_log(string follower)
    {
        if (follower == "down")
        {
            _cluster.Crash(2);
            _cluster.Until(() => _cluster.HasLeaders(Partitions));
        }

        _cluster.Nodes.Last().DiskHangs = follower == "hung disk";
        Client[] clients = [Connect(0), Connect(1)];
        for (int i = 0; i < 120; i++)
        {
            clients[i % 2].Submit(Fakes.Requests.Put((ulong)i, $"key{i % 20}", Value(i), timeoutMs: 60_000));
        }

        long peak = 0;
        _cluster.Until(() =>
        {
            peak = Math.Max(peak, _cluster.Nodes.Max(node => node.Engine.LogBytesInMemory));
            return clients.Sum(client => client.Replies.Count) == 120;
        });
        Assert.All(clients.SelectMany(client => client.Replies), reply => Assert.True(reply.IsDone, $"{reply}"));
        Assert.InRange(peak, ValueBytes, 4 * _budgets[0].Replication.LimitBytes);
        Array.ForEach(clients, client => client.Dispose());
    }

    private static string Value(int number) => number.ToString(CultureInfo.InvariantCulture).PadRight(ValueBytes, '.');

    private void Put(string key, string value)
    {
        using Client writer = Connect(0);
        writer.Submit(Fakes.Requests.Put(1, key, value));
        _cluster.Until(() => writer.Replies.Count == 1);
        Assert.True(writer.Replies[0].IsDone, $"{writer.Replies[0]}");
    }

    private void Restart(long budgetBytes)
    {
        for (uint id = 0; id < 3; id++)
        {
            _cluster.Crash(id);
            _cluster.Start(id, _cluster.Options(id, nodes: 3, Partitions) with { Budget = _budgets[id] = new BufferBudget(budgetBytes) });
        }

        _cluster.Until(() => _cluster.HasLeaders(Partitions));
        _cluster.Steps(2_000);
    }

    private Reservation Fill(uint node)
    {
        var full = new Reservation(_budgets[node].Replies);
        full.Claim(_budgets[node].Replies.LimitBytes + 1, null);
        return full;
    }

    private Client Connect(uint node) => new(_cluster[node].Engine, _budgets[node]);

    /// <summary>Holds its replies in the budget until it reads them.</summary>
    private sealed class Client : IReplySink, IBudgetedSink, IDisposable
    {
        private readonly RecordingSink _sink = new();
        private readonly IRequestSession _session;
        private long _unread;

        public Client(Engine engine, BufferBudget budget, int copies = 1) =>
            (ReplyMemory, _session) = (new Reservation(budget.Replies) { ReplyCopies = copies }, engine.Open(this));

        public bool WasExcessive { get; private set; }

        public Reservation ReplyMemory { get; }

        public bool HasRoom => _unread < ValueBytes;

        public List<KeptReply> Replies => _sink.Replies;

        public KeptReply? Find(ulong id) => _sink.Find(id);

        public void Submit(ReadOnlySpan<byte> requests) => _session.Submit(requests);

        public void OnReplies(ReadOnlySpan<byte> replies)
        {
            long cost = ReplyMemory.CostOf(replies.Length);
            _unread += cost;
            ReplyMemory.Add(cost);
            WasExcessive |= ReplyMemory.IsExcessive;
            _sink.OnReplies(replies);
        }

        public void Read()
        {
            ReplyMemory.Add(-_unread);
            _unread = 0;
        }

        public void Dispose()
        {
            _session.Dispose();
            ReplyMemory.Dispose();
        }
    }
}
