using Holdfast.Bench.Micro.Fakes;

namespace Holdfast.Bench.Micro.Tests;

/// <summary>Each write to a node's log costs a sync, so their number must not grow with the number of partitions.</summary>
public sealed class LogWriteCountTests
{
    private const int Rounds = 100;

    [Fact]
    public void When_a_follower_falls_behind_in_one_partition_all_partitions_prefer_the_other()
    {
        using var cluster = new MemoryCluster(nodes: 3, partitions: 16, stepMicros: 10, maxTrailingBytes: 64 << 10);
        cluster.Form();
        using var client = new MemoryClient(cluster, node: 0);
        int[] keys = [.. Enumerable.Range(0, MemoryClient.Keys).Where(cluster[0].Leads)];

        foreach ((int stalled, int other) in new[] { (1, 2), (2, 1), (1, 2) })
        {
            cluster[stalled].IsFrozen = true;
            Write(client, keys[..1], rounds: 3);
            cluster[stalled].IsFrozen = false;
            Write(client, keys, rounds: 4 * Rounds);

            (long stalledBefore, long otherBefore) = (cluster[stalled].LogWrites, cluster[other].LogWrites);
            Write(client, keys, Rounds);

            Assert.InRange(cluster[other].LogWrites - otherBefore, Rounds * keys.Length, (Rounds + 1) * keys.Length);
            Assert.InRange(cluster[stalled].LogWrites - stalledBefore, 0, Rounds / 10);
        }
    }

    private static void Write(MemoryClient client, int[] keys, int rounds)
    {
        for (int i = 0; i < rounds * keys.Length; i++)
        {
            client.SendSet(keys[i % keys.Length]);
            client.AwaitReplies();
        }
    }
}
