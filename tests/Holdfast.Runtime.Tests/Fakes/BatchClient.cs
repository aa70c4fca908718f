using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>Sends batches to the nodes of a cluster, one after another, and waits for what comes of them.</summary>
internal sealed class BatchClient(TestCluster cluster)
{
    private readonly BatchBuilder _batch = new();
    private ulong _id;

    /// <summary>Adds an operation to the next batch.</summary>
    public BatchClient Add(
        Operation operation, string key, string value = "", long argument = 1, RequestFlags flags = RequestFlags.None, ulong revision = 0, Expiry expiry = default)
    {
        _batch.Add(new Request
        {
            Operation = operation,
            Flags = flags,
            Argument = argument,
            Revision = new Revision(revision),
            Expiry = expiry,
            Key = Encoding.UTF8.GetBytes(key),
            Value = Encoding.UTF8.GetBytes(value),
        });
        return this;
    }

    /// <summary>Adds an operation to the next batch.</summary>
    public BatchClient Add(in Request operation)
    {
        _batch.Add(operation);
        return this;
    }

    /// <summary>Sends the batch.</summary>
    public BatchReply Send(uint node, string key, bool sequential = false, RequestFlags flags = RequestFlags.None, string token = "") =>
        Wait(Begin(node, key, sequential, flags, token));

    /// <summary>Sends the batch, and doesn't wait for the reply.</summary>
    public BatchSink Begin(uint node, string key, bool sequential = false, RequestFlags flags = RequestFlags.None, string token = "")
    {
        Request request = _batch.ToRequest(Encoding.UTF8.GetBytes(key), sequential);
        request.Id = ++_id;
        request.Flags |= flags;
        request.Token = Encoding.UTF8.GetBytes(token);
        byte[] encoded = Requests.Encode(request);
        _batch.Reset();
        return Begin(node, encoded);
    }

    /// <summary>Sends bytes as the operations of a batch.</summary>
    public BatchReply SendRaw(byte[] operations) =>
        Exchange(0, Requests.Encode(new Request { Id = ++_id, Operation = Operation.Batch, Key = "{a}1"u8, Value = operations }));

    public void Put(string key, string value, uint node = 0) => Assert.Equal(FaultCode.None, Exchange(node, Requests.Put(++_id, key, value)).Fault);

    public string Get(uint node, string key) => Exchange(node, Requests.Get(++_id, key)).Payload;

    /// <summary>Asks for a value, and doesn't wait for it.</summary>
    public BatchSink BeginGet(uint node, string key) => Begin(node, Requests.Get(++_id, key));

    /// <summary>The last changes of a partition, each as its key and the transaction that it names.</summary>
    public string[] Changes(uint node, int partition, ulong after, bool withTransactions = true)
    {
        var sink = new BatchSink();
        cluster[node].Engine.Open(sink).Submit(Requests.Encode(new Request
        {
            Id = ++_id,
            Operation = Operation.Changes,
            Partition = new PartitionId((uint)partition),
            Revision = new Revision(after),
            Value = withTransactions ? ChangeItem.AskForEdits : default,
        }));
        Wait(sink);
        ReadOnlySpan<byte> page = sink.Payload;
        List<string> changes = [];
        while (ChangeItem.TryRead(ref page, out ChangeItem item))
        {
            changes.Add($"{Encoding.UTF8.GetString(item.Key)} {(item.Transaction.IsNone ? "alone" : item.Transaction)}");
        }

        Assert.True(page.IsEmpty);
        return [.. changes];
    }

    public BatchReply Exchange(uint node, byte[] request) => Wait(Begin(node, request));

    public BatchReply Wait(BatchSink sink)
    {
        cluster.Until(() => sink.Reply is not null);
        return sink.Reply!;
    }

    public BatchSink Begin(uint node, byte[] request)
    {
        var sink = new BatchSink();
        cluster.Submit(node, request, sink);
        return sink;
    }
}

/// <summary>What an operation gave.</summary>
internal sealed record BatchReplyItem(FaultCode Fault, BatchItemFlags Flags, long Number, long Length, string Payload, ulong Revision, ulong DeadlineMs);

/// <summary>What a batch, or a single request, gave.</summary>
internal sealed record BatchReply(FaultCode Fault, Outcome Outcome, long Number, ulong Revision, string Payload, List<BatchReplyItem> Items);

/// <summary>Takes one reply.</summary>
internal sealed class BatchSink : IReplySink
{
    public BatchReply? Reply { get; private set; }

    public byte[] Payload { get; private set; } = [];

    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        Api.Reply.TryRead(replies, out Reply reply, out int consumed);
        Assert.Equal(replies.Length, consumed);
        Assert.Null(Reply);
        Payload = reply.Payload.ToArray();
        List<BatchReplyItem> items = [];
        ReadOnlySpan<byte> rest = reply.Payload;
        while (BatchItem.TryRead(ref rest, out BatchItem item))
        {
            items.Add(new BatchReplyItem(
                item.Fault, item.Flags, item.Number, item.Length, Encoding.UTF8.GetString(item.Payload), item.Revision.Value, item.DeadlineMs));
        }

        Reply = new BatchReply(reply.Fault, reply.Outcome, reply.Number, reply.Revision.Value, Encoding.UTF8.GetString(reply.Payload), items);
    }
}
