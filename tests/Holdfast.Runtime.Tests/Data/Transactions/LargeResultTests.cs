using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Transactions;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Transactions;

public sealed class LargeResultTests
{
    [Fact]
    public void A_shared_batch_is_split_without_a_copy()
    {
        var batch = new BatchBuilder();
        byte[] value = new byte[SharedArrays.MinBytes / 24];
        for (int i = 0; i < 24; i++)
        {
            batch.Add(new Request { Operation = Operation.Put, Key = Encoding.UTF8.GetBytes($"k{i}"), Value = value });
        }

        Request request = batch.ToRequest("k0"u8);
        request.Value = SharedArrays.Keep(request.Value);
        var ranges = new SlotLayout(4);

        long before = GC.GetAllocatedBytesForCurrentThread();
        SpreadBatch split = SpreadBatch.TrySplit(request, default, ranges, default)!;
        Assert.NotNull(StepPacer.For(split, waveKeys: 100));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, value.Length / 10);
        Assert.Equal(batch.Bytes, split.OperationBytes);
        Assert.Equal(Enumerable.Range(0, 24), split.Parts.SelectMany(part => part.Indexes).Order());
    }

    [Fact]
    public void A_read_with_a_large_reply_returns_its_values_in_order()
    {
        using var scene = new SpreadScene(nodes: 1);
        (string Key, string Value)[] pairs = [(SpreadScene.KeyIn(0), new('a', 900_000)), (SpreadScene.KeyIn(7), new('b', 1_000_000))];
        Array.ForEach(pairs, pair => scene.Client.Put(pair.Key, pair.Value));
        (string Key, string Value)[] reads = [.. Enumerable.Range(0, 20).Select(i => pairs[i % 2])];
        Array.ForEach(reads, read => scene.Client.Add(Operation.Get, read.Key));

        BatchReply reply = scene.Client.Send(0, pairs[0].Key, sequential: true);

        Assert.Equal(reads.Select(read => read.Value), reply.Items.Select(item => item.Payload));
    }

    [Fact]
    public void A_retryable_transaction_whose_results_exceed_a_reply_fails_and_releases_its_keys()
    {
        using var cluster = TestCluster.Formed(nodes: 1, partitions: 8, static options => options with { MaxReplyBytes = 32 << 20 });
        var client = new BatchClient(cluster);
        string[] keys = [.. Enumerable.Range(0, 8).Select(i => $"k{i}")];
        Array.ForEach(keys, key => client.Put(key, new string('x', 500_000)));

        // Each partition's share is far below the limit.
        client.Add(Operation.Put, "written", "1");
        for (int i = 0; i < 12 * keys.Length; i++)
        {
            client.Add(Operation.Get, keys[i % keys.Length]);
        }

        BatchReply reply = client.Send(0, "written", sequential: true, token: "token");

        Assert.Equal((FaultCode.ValueTooLarge, Outcome.NotApplied), (reply.Fault, reply.Outcome));
        Assert.Empty(client.Get(0, "written"));
        Array.ForEach(keys, key => client.Put(key, "free"));
    }
}
