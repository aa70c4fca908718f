using Holdfast.Buffers;

namespace Holdfast.Simulation.Tests;

public sealed class StreamBacklogTests
{
    private const int Entries = 40;

    [Theory]
    [InlineData("", "{a}s")]
    [InlineData("BLOCK 1 ", "{a}s")]
    [InlineData("", "{a}s {a}t")]
    [InlineData("BLOCK 1 ", "{a}s {b}s {c}s")]
    public void A_backlog_that_exceeds_the_largest_reply_is_delivered_in_several_reads(string options, string names)
    {
        using var redis = new RedisScene(static engine => engine with { Budget = new BufferBudget(1 << 20) });
        string[] streams = names.Split(' ');
        foreach (string stream in streams)
        {
            redis.Call($"XGROUP CREATE {stream} g 0 MKSTREAM");
            Array.ForEach([.. Enumerable.Range(1, Entries)], id => redis.Call($"XADD {stream} {id} f x*10000"));
        }

        string read = $"XREADGROUP GROUP g c {options}STREAMS {names} {string.Join(' ', streams.Select(static _ => '>'))}";
        List<int> delivered = [];
        do
        {
            string reply = redis.Call(read);
            Assert.DoesNotContain("ERR", reply, StringComparison.Ordinal);
            delivered.Add(reply.Count('x') / 10_000);
        }
        while (delivered[^1] > 0);

        Assert.InRange(delivered[0], 1, (Entries * streams.Length) - 1);
        Assert.Equal(Entries * streams.Length, delivered.Sum());
    }
}
