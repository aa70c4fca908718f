using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.SpreadScene;

namespace Holdfast.Runtime.Tests.Data.Transactions;

/// <summary>Batches that only read bypass the log, and still show one moment.</summary>
public sealed class ReadOnlyTransactionTests : IDisposable
{
    private static readonly string A = KeyIn(0);
    private static readonly string B = KeyIn(7);

    private readonly SpreadScene _scene = new();

    private BatchClient Client => _scene.Client;

    public void Dispose() => _scene.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    public void A_read_of_present_and_absent_keys_writes_no_entry(int partition)
    {
        string other = KeyIn(partition, "other");
        Client.Put(A, "a");
        Client.Put(other, "other");
        long before = _scene.Entries;

        for (uint node = 0; node < 3; node++)
        {
            BatchReply reply = Client.Add(Operation.Get, other).Add(Operation.Get, KeyIn(partition, "absent")).Add(Operation.Get, A)
                .Send(node, A, sequential: true);
            Assert.Equal(["other", "", "a"], reply.Items.Select(item => item.Payload));
        }

        Assert.Equal(before, _scene.Entries);
    }

    [Fact]
    public void Writes_to_other_keys_of_its_partitions_do_not_send_a_read_to_the_log()
    {
        string[] busy = [KeyIn(0, "busy"), KeyIn(7, "busy")];
        int sent = 0;

        double entries = _scene.MeasureEntries(clients: 9, requests: 600, node => ++sent % 2 == 0
            ? Client.Add(Operation.Get, A).Add(Operation.Get, B).Begin(node, A)
            : Client.Add(Operation.Increment, busy[sent / 2 % 2]).Begin(node, busy[sent / 2 % 2]));

        Assert.InRange(entries, 0.5, 0.52);
    }

    [Fact]
    public void One_key_that_changes_all_the_time_does_not_send_a_read_to_the_log()
    {
        int sent = 0;

        double entries = _scene.MeasureEntries(clients: 9, requests: 600, node => ++sent % 2 == 0
            ? Client.Add(Operation.Get, A).Add(Operation.Get, B).Begin(node, A)
            : Client.Add(Operation.Increment, B).Begin(node, B));

        Assert.InRange(entries, 0.5, 0.52);
    }

    [Fact]
    public void A_node_without_replicas_reads_each_key_once_while_it_knows_recent_revisions()
    {
        Client.Put(A, "counted value");
        TestProxy proxy = _scene.Cluster.StartProxy("proxy:1", join: 0);
        _scene.Cluster.Until(() => proxy.WaitingFor is null);
        _scene.Cluster.Steps(1_100);
        int reads = 0;
        _scene.Cluster.Network.Loses = (_, lane, frame) =>
        {
            reads += lane == TransportLane.Requests && frame.AsSpan().IndexOf("counted value"u8) >= 0 ? 1 : 0;
            return false;
        };

        Assert.Equal((2, 1), (CountReads(), CountReads()));
        _scene.Cluster.Steps(1_100);
        Assert.Equal(2, CountReads());

        int CountReads()
        {
            var batch = new BatchBuilder();
            batch.Add(new Request { Operation = Operation.Get, Key = Encoding.UTF8.GetBytes(A) });
            batch.Add(new Request { Operation = Operation.Get, Key = Encoding.UTF8.GetBytes(B) });
            var sink = new RecordingSink();
            using IRequestSession session = proxy.Engine.Open(sink);
            reads = 0;
            session.Submit(Fakes.Requests.Encode(batch.ToRequest(Encoding.UTF8.GetBytes(A))));
            _scene.Cluster.Until(() => sink.Replies.Count == 1);
            Assert.True(sink.Replies[0].IsDone, $"{sink.Replies[0]}");
            return reads;
        }
    }

    [Fact]
    public void A_failed_check_is_answered_with_its_index_and_without_an_entry()
    {
        Client.Put(B, "b");
        long before = _scene.Entries;

        BatchReply reply = Client.Add(Operation.Check, A, flags: RequestFlags.IfAbsent)
            .Add(Operation.Check, B, flags: RequestFlags.IfAbsent).Send(1, A, sequential: true);

        Assert.Equal((FaultCode.ConditionFailed, 1L, before), (reply.Fault, reply.Number, _scene.Entries));
    }

    [Fact]
    public void Reads_among_transactions_on_their_keys_all_succeed_and_never_show_a_part_of_one()
    {
        List<BatchSink> reads = [];
        int sent = 0;

        _scene.MeasureEntries(clients: 12, requests: 600, node =>
        {
            Operation operation = ++sent % 3 == 0 ? Operation.Get : Operation.Increment;
            BatchSink sink = Client.Add(operation, A).Add(operation, B).Begin(node, A, flags: RequestFlags.WithoutRevisions);
            reads.AddRange(operation == Operation.Get ? [sink] : []);
            return sink;
        });

        Assert.All(reads, sink => Assert.Equal(sink.Reply!.Items[0].Payload, sink.Reply.Items[1].Payload));
    }

    [Fact]
    public void A_client_may_not_send_the_request_that_nodes_read_with()
    {
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Get, Key = Encoding.UTF8.GetBytes(A) });
        var read = new Request { Operation = Operation.ReadBatch, Value = batch.ToRequest(default).Value };

        Assert.Equal(FaultCode.BadRequest, Client.Exchange(0, Fakes.Requests.Encode(read)).Fault);
    }
}
