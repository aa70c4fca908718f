namespace Holdfast.Simulation.Tests;

/// <summary>On five nodes, a queue that moves its jobs between partitions makes some nodes grow beyond their memory limit.</summary>
[Trait("Tier", "Extended")]
public sealed class FullQueueTests
{
    // The backlog must exceed Limits.MaxSmallBatchBytes, which a full node always accepts from moves.
    private const int Jobs = 40;
    private const long MaxBytes = 48 << 20;
    private const string MoveJob = "return redis.call('RPUSH', '{b}ready', redis.call('LPOP', '{a}due'))";

    [Fact]
    public void The_whole_backlog_moves_to_full_nodes_that_have_the_memory()
    {
        using RedisScene redis = StartFull(capacityBytes: 4 * MaxBytes);

        Assert.Equal($"{Jobs}", MoveAll(redis));
    }

    [Fact]
    public void Moves_stop_before_they_exhaust_a_small_container()
    {
        using RedisScene redis = StartFull(capacityBytes: MaxBytes);

        Assert.StartsWith("OOM ", MoveAll(redis), StringComparison.Ordinal);
        Assert.Equal($"{Jobs}", redis.Eval("return redis.call('LLEN', '{a}due') + redis.call('LLEN', '{b}ready')"));
    }

    /// <summary>Returns the reply to the last move.</summary>
    private static string MoveAll(RedisScene redis)
    {
        string reply = "";
        for (int i = 0; i < Jobs; i++)
        {
            reply = redis.Eval(MoveJob);
            redis.Settle();
        }

        return reply;
    }

    private static RedisScene StartFull(long capacityBytes)
    {
        // The simulator's nodes compact and check their memory far more often than real ones, which is slow with so much data.
        var redis = new RedisScene(
            options => options with
            {
                MaxMemoryBytes = MaxBytes,
                KeyCapacityBytes = capacityBytes,
                MinCompactedBytes = long.MaxValue,
                CompareMicros = 5 * VirtualTime.Second,
            },
            nodes: 5);
        for (int i = 1; i <= Jobs; i++)
        {
            Assert.Equal($"{i}", redis.Call("RPUSH {a}due x*1000000"));
        }

        // Only one write gets past the limit of a node that also has the backlog. It fills the destination's other nodes.
        Assert.Equal($"{MaxBytes}", redis.Call($"SETRANGE {{b}}filler {MaxBytes - 1} x"));
        redis.Settle();
        return redis;
    }
}
