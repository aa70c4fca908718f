using System.Text;
using Holdfast.Api;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

public sealed class ReleasedResultsTests
{
    [Fact]
    public void A_partition_frees_the_results_of_the_forwarded_writes_that_pass_a_slow_one()
    {
        const int Writes = 8_192;
        using TestCluster cluster = TestCluster.Formed(nodes: 3, partitions: 1, static options => options with { SliceSteps = 1_000 });
        uint leader = cluster.LeaderOf(0)!.Value;
        uint follower = (leader + 1) % 3;
        var commands = new CommandClient(cluster);
        commands.Run($"RPush {{a}}list {string.Join(' ', Enumerable.Range(0, 200_000))}");
        cluster[leader].TakesOneTurn = true;
        BatchSink slow = commands.Begin(follower, token: "", "SortStore {a}list {a}sorted DESC");

        var sink = new RecordingSink();
        using IRequestSession busy = cluster[follower].Engine.Open(sink);
        PartitionReplica replica = cluster[follower].Engine.Replicas.OfType<PartitionReplica>().Single();
        for (ulong id = 1; id <= Writes; id++)
        {
            byte[] value = Encoding.ASCII.GetBytes($"{id,1000}");
            busy.Submit(Fakes.Requests.Encode(
                new Request { Id = id, Operation = Operation.Put, Flags = RequestFlags.ReturnOld, Key = "other"u8, Value = value }));
            if (id % 64 == 0)
            {
                cluster.Until(() => sink.Replies.Count == (int)id);
                Assert.InRange(replica.Machine.State.OverheadBytes.Results, 0, 4 << 20);
            }
        }

        Assert.Null(slow.Reply);
        Assert.All(sink.Replies.Skip(1), static reply => Assert.Equal($"{reply.Id - 1,1000}", reply.Payload));
        cluster[leader].TakesOneTurn = false;
        Assert.Equal(["200000"], CommandClient.Results(commands.Wait(slow)));
    }
}
