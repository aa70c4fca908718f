using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Transactions;

public sealed class WholeTransactionTests : IDisposable
{
    private const int Partitions = 4;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, Partitions);
    private readonly BatchClient _client;

    public WholeTransactionTests() => _client = new BatchClient(_cluster);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_cut_shows_transfers_whole_or_not_at_all()
    {
        foreach (int account in Enumerable.Range(0, 20))
        {
            _client.Put($"a{account}", "100");
        }

        for (int round = 0; round < 20; round++)
        {
            BatchSink[] transfers = [.. Enumerable.Range(0, 30).Select(i => _client
                .Add(Operation.Increment, $"a{(round + i) % 20}", argument: -7).Add(Operation.Increment, $"a{(round + (3 * i) + 1) % 20}", argument: 7)
                .Begin((uint)(i % 3), $"a{(round + i) % 20}"))];
            _cluster.Steps(round);
            TransactionId cut = Cut((uint)(round % 3));
            _client.Put($"a{round}", "0");
            Assert.Equal(2000, Enumerable.Range(0, Partitions).SelectMany(partition => Read(cut, partition, (uint)(round % 3))).Sum(long.Parse));

            Assert.All(transfers, sink => Assert.Equal(FaultCode.None, _client.Wait(sink).Fault));
            long sum = Enumerable.Range(0, 20).Where(account => account != round).Sum(account => long.Parse(_client.Get(0, $"a{account}")));
            _client.Put($"a{round}", $"{2000 - sum}");
        }
    }

    [Fact]
    public void Clients_that_request_paced_snapshots_in_a_loop_all_get_them_and_leave_writers_most_of_the_time()
    {
        const int Steps = 1_000;
        RawSink?[] clients = new RawSink?[6];
        int[] taken = new int[clients.Length];
        int lockedSteps = 0;
        for (int step = 0; step < Steps; step++)
        {
            for (int i = 0; i < clients.Length; i++)
            {
                if (clients[i] is null or { Payload: not null } && step >= 3 * i)
                {
                    taken[i] += clients[i] is null ? 0 : 1;
                    byte[] request = Fakes.Requests.Encode(DatabaseProbes.PacedSnapshot with { Id = 1 });
                    _cluster[(uint)i % 3].Engine.Open(clients[i] = new RawSink()).Submit(request);
                }
            }

            _cluster.Step();
            lockedSteps += _cluster[0].Engine.Replicas.OfType<PartitionReplica>().Any(replica => !replica.Machine.State.Locks.IsEmpty)
                ? 1
                : 0;
        }

        Assert.All(taken, count => Assert.InRange(count, 3, Steps));
        Assert.InRange(lockedSteps, 1, Steps / 8);
    }

    [Fact]
    public void A_batch_may_ask_for_the_moment_before_it()
    {
        // Leaders that move take none along.
        _cluster.StepMicros = 10_000;
        _cluster.Steps(1_000);
        _cluster.StepMicros = 1_000;
        foreach (int account in Enumerable.Range(0, 20))
        {
            _client.Put($"a{account}", "1");
        }

        for (int round = 0; round < 20; round++)
        {
            // Each transfer deletes a key and makes another one, and shows all as they were before it.
            BatchSink[] transfers = [.. Enumerable.Range(0, 20).Select(i => _client
                .Add(Operation.Delete, $"a{i + (20 * round)}").Add(Operation.Cut, "").Add(Operation.Put, $"a{i + (20 * (round + 1))}", "1")
                .Begin((uint)(i % 3), $"a{i + (20 * round)}", sequential: i % 2 == 0))];
            Assert.All(transfers, transfer =>
            {
                TransactionId cut = CutOf(transfer, item: 1);
                Assert.Equal(20, Enumerable.Range(0, Partitions).Sum(partition => Read(cut, partition, (uint)(round % 3)).Count));
            });
        }
    }

    [Fact]
    public void The_moment_before_a_batch_has_the_keys_that_it_deletes()
    {
        _client.Put("k1", "one");
        _client.Put("k2", "two");
        TransactionId cut = CutOf(_client.Add(Operation.Rename, "k1", "k3").Add(Operation.Flush, "").Add(Operation.Cut, "").Begin(1, "k1", sequential: true), item: 2);
        Assert.Equal(["one", "two"], Enumerable.Range(0, Partitions).SelectMany(partition => Read(cut, partition, 1)).Order());

        // One that fails keeps none.
        Assert.Equal(FaultCode.ConditionFailed, _client.Add(Operation.Cut, "").Add(Operation.Check, "k1", flags: RequestFlags.IfPresent).Send(0, "k1").Fault);
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.OpenTransactions == 0));
    }

    [Fact]
    public void All_keys_go_as_one_change_and_others_come_with_it()
    {
        foreach (int key in Enumerable.Range(0, 50))
        {
            _client.Put($"k{key}", "old");
        }

        BatchReply reply = _client.Add(Operation.Get, "k1").Add(Operation.Flush, "").Add(Operation.Get, "k1").Add(Operation.Put, "k2", "new").Add(Operation.Increment, "k3")
            .Send(1, "k1", sequential: true);

        Assert.Equal(["old", "", "", "", ""], reply.Items.Select(item => item.Payload));
        Assert.Equal(["", "new", "1", ""], Enumerable.Range(1, 4).Select(key => _client.Get(2, $"k{key}")));

        Assert.Equal(FaultCode.None, _client.Add(Operation.Flush, "").Send(0, "").Fault);
        Assert.Equal(["", "", "", ""], Enumerable.Range(1, 4).Select(key => _client.Get(2, $"k{key}")));
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.OpenTransactions == 0));
    }

    [Fact]
    public void No_key_goes_when_an_operation_fails_before_or_after()
    {
        _client.Put("text", "no number");
        _client.Put("other", "1");
        Assert.Equal((FaultCode.NotAnInteger, 1L), Shown(_client.Add(Operation.Put, "other", "2").Add(Operation.Increment, "text").Add(Operation.Flush, "").Send(0, "other")));
        Assert.Equal((FaultCode.ConditionFailed, 2L), Shown(_client.Add(Operation.Put, "other", "2").Add(Operation.Flush, "").Add(Operation.Check, "text", flags: RequestFlags.IfPresent).Send(0, "other")));
        Assert.Equal((FaultCode.ConditionFailed, 0L), Shown(_client.Add(Operation.Check, "text", flags: RequestFlags.IfAbsent).Add(Operation.Flush, "").Send(0, "text", sequential: true)));
        Assert.Equal(("no number", "1"), (_client.Get(0, "text"), _client.Get(0, "other")));

        static (FaultCode Fault, long Number) Shown(BatchReply reply) => (reply.Fault, reply.Number);
    }

    [Fact]
    public void A_moment_that_is_not_kept_is_said_to_be_gone()
    {
        var listing = new Request { Id = 1, Operation = Operation.List, Cut = new TransactionId(1, 1) };
        BatchReply reply = _client.Exchange(0, Fakes.Requests.Encode(listing));
        Assert.Equal(FaultCode.SnapshotGone, reply.Fault);
        Assert.Contains("the snapshot has expired", reply.Payload, StringComparison.Ordinal);

        listing.Flags = RequestFlags.Stale;
        Assert.Equal(FaultCode.BadRequest, _client.Exchange(0, Fakes.Requests.Encode(listing)).Fault);
    }

    [Fact]
    public void A_moment_that_nobody_reads_is_not_kept_for_ever()
    {
        TransactionId cut = Cut(0);
        _cluster.StepMicros = 10_000;
        _cluster.Steps(2_000);
        Assert.Equal(FaultCode.None, List(cut));

        // It was read to its end.
        _cluster.Steps(1_000);
        Assert.Equal(FaultCode.SnapshotGone, List(cut));
    }

    private FaultCode List(TransactionId cut) => _client.Exchange(0, Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.List, Cut = cut })).Fault;

    private TransactionId CutOf(BatchSink batch, int item)
    {
        Assert.Equal(FaultCode.None, _client.Wait(batch).Fault);
        ReadOnlySpan<byte> items = batch.Payload;
        for (int i = 0; i < item; i++)
        {
            Assert.True(BatchItem.TryRead(ref items, out _));
        }

        Assert.True(BatchItem.TryRead(ref items, out BatchItem shown));
        return TransactionId.Read(shown.Payload);
    }

    private TransactionId Cut(uint node)
    {
        var sink = new RawSink();
        _cluster[node].Engine.Open(sink).Submit(Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Cut }));
        _cluster.Until(() => sink.Payload is not null);
        return TransactionId.Read(sink.Payload);
    }

    private List<string> Read(TransactionId cut, int partition, uint node)
    {
        var sink = new RawSink();
        _cluster[node].Engine.Open(sink).Submit(Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.List, Partition = new PartitionId((uint)partition), Cut = cut }));
        _cluster.Until(() => sink.Payload is not null);
        List<string> values = [];
        ReadOnlySpan<byte> page = sink.Payload;
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            values.Add(Encoding.UTF8.GetString(item.Value));
        }

        _client.Exchange(node, Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.EndCut, Partition = new PartitionId((uint)partition), Cut = cut }));
        return values;
    }

    private sealed class RawSink : IReplySink
    {
        public byte[]? Payload { get; private set; }

        public void OnReplies(ReadOnlySpan<byte> replies)
        {
            Reply.TryRead(replies, out Reply reply, out _);
            Assert.Equal(FaultCode.None, reply.Fault);
            Payload = reply.Payload.ToArray();
        }
    }
}
