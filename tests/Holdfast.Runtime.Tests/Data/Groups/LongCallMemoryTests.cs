using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Groups;

public sealed class LongCallMemoryTests
{
    [Fact]
    public void Long_reads_that_hold_more_than_their_part_of_the_budget_finish_one_after_another()
    {
        const int ParsedPathBytes = 64 * 20_000;
        using var cluster = TestCluster.Formed(
            nodes: 1, partitions: 1, static options => options with { Budget = new BufferBudget(4 << 20), SliceSteps = 2_000 });
        var client = new BatchClient(cluster);
        string document = $"[{string.Join(',', Enumerable.Range(0, 5_000))}]";
        Assert.Equal(FaultCode.None, client.Exchange(0, Fakes.Requests.Call(1, Function.JsonSet, ["k", "$", document])).Fault);
        cluster[0].TakesOneTurn = true;

        byte[] get = Fakes.Requests.Call(1, Function.JsonGet, ["k", "$[*]".PadRight(20_000)]);
        BatchSink[] reads = [.. Enumerable.Range(0, 4).Select(_ => client.Begin(0, get))];
        long mostBytes = 0;
        cluster.Until(() =>
        {
            mostBytes = Math.Max(mostBytes, cluster[0].Engine.Replicas.OfType<PartitionReplica>().Single().LongWork.WorkingBytes.Sum());
            return reads.All(static read => read.Reply is not null);
        });

        Assert.All(reads, static read => Assert.Equal(FaultCode.None, read.Reply!.Fault));
        Assert.InRange(mostBytes, ParsedPathBytes, (2 * ParsedPathBytes) - 1);
    }
}
