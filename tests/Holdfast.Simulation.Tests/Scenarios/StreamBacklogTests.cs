using Holdfast.Buffers;
using Holdfast.Runtime;

namespace Holdfast.Simulation.Tests;

public sealed class StreamBacklogTests
{
    private const int Entries = 40;
    private const int SmallBudgetBytes = 1 << 20;
    private const int ManyNodes = 5;
    private const string Script = "EVAL return(1) 0";
    private const string Swap = "SWAPDB 1 2";

    [Theory]
    [InlineData("", "{a}s")]
    [InlineData("BLOCK 1 ", "{a}s")]
    [InlineData("CLAIM 100000 ", "{a}s {a}t")]
    [InlineData("BLOCK 1 ", "{a}s {b}s {c}s")]
    public void A_backlog_that_exceeds_the_largest_reply_is_delivered_in_several_reads(string options, string names) =>
        AssertDelivered(names, redis => redis.Call(Read(names, options)));

    [Theory]
    [InlineData("{a}s")]
    [InlineData("{a}s {b}s {c}s")]
    public void A_transaction_gets_past_such_a_backlog(string names) =>
        AssertDelivered(names, redis => redis.Exec("INCR {b}reads", Read(names)));

    [Fact]
    public void The_deliveries_of_a_transaction_share_its_reply() =>
        AssertDelivered("{a}s {a}t {b}s {c}s", static redis => redis.Exec(Read("{a}s {a}t"), "INCR reads", Read("{b}s"), Read("{c}s")));

    [Theory]
    [InlineData("{a}s")]
    [InlineData("{a}s {b}s {c}s")]
    public void A_script_gets_past_such_a_backlog(string names) =>
        AssertDelivered(names, redis => redis.Eval($"return {CallOf(Read(names))}"));

    [Fact]
    public void A_delivery_fits_into_the_smallest_replica() =>
        AssertDelivered("{a}s", static redis => redis.Exec(Read("{a}s")), isSmall: static engine => engine.Self.Value == 2);

    [Theory]
    [InlineData("XREAD STREAMS {a}s 0")]
    [InlineData("XREAD STREAMS {a}s {b}t {c}t 0 0 0")]
    [InlineData("XREADGROUP GROUP g c STREAMS {a}s >")]
    public void A_transaction_gets_all_entries_that_fit_into_its_reply(string read)
    {
        const int Fitting = 20;
        using var redis = new RedisScene(static engine => engine with { Budget = new BufferBudget(SmallBudgetBytes) });
        redis.Call("XGROUP CREATE {a}s g 0 MKSTREAM");
        Array.ForEach([.. Enumerable.Range(1, Fitting)], id => redis.Call($"XADD {{a}}s {id} f x*10000"));

        Assert.Equal(Fitting, redis.Exec(read, "XREAD STREAMS {b}s {c}s 0 0").Count('x') / 10_000);
    }

    [Theory]
    [InlineData("XREAD STREAMS {a}s 0")]
    [InlineData("XREAD STREAMS {b}t {a}s {c}t {d}t 0 0 0 0")]
    [InlineData("XREADGROUP GROUP g c STREAMS {a}s 0")]
    [InlineData("XAUTOCLAIM {a}s g d 0 0")]
    [InlineData("XCLAIM {a}s g d 0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20")]
    public void Scripts_and_transactions_get_as_many_entries_as_from_a_range(string read)
    {
        const int Fitting = 20;
        using var redis = new RedisScene(static engine => engine with { Budget = new BufferBudget(SmallBudgetBytes) });
        redis.Call("XGROUP CREATE {a}s g 0 MKSTREAM");
        Array.ForEach([.. Enumerable.Range(1, Fitting)], id => redis.Call($"XADD {{a}}s {id} f x*10000"));
        redis.Call(Read("{a}s"));

        Assert.Equal(Fitting, redis.Eval($"return {CallOf(read)}").Count('x') / 10_000);
        Assert.Equal(Fitting, redis.Exec(read).Count('x') / 10_000);
        Assert.Equal(Fitting, redis.Exec(Script, read, "XREAD STREAMS {b}s {c}s 0 0").Count('x') / 10_000);
        Assert.Equal(Fitting, redis.Exec(read, Swap).Count('x') / 10_000);
    }

    [Theory]
    [InlineData(Script, "{a}s")]
    [InlineData(Script, "{a}s {b}s {c}s")]
    [InlineData(Swap, "{a}s")]
    [InlineData(Swap, "{a}s {b}s {c}s")]
    public void A_transaction_with_a_script_or_swap_gets_past_a_backlog_and_applies_once(string command, string names)
    {
        int reads = 0;
        AssertDelivered(names, redis =>
        {
            string reply = redis.Exec(["INCR reads", .. names.Split(' ').SelectMany(name => new[] { Read(name), command })]);
            Assert.Equal(redis.Call($"INCRBY expected{++reads} {reads}"), redis.Call("INCRBY reads 0"));
            return reply;
        });
    }

    [Fact]
    public void A_large_stream_of_another_node_is_not_limited_to_its_share()
    {
        const int Fitting = 20;
        const string Command = "XREAD STREAMS {b}t {a}s {c}t {d}t 0 0 0 0";
        using var redis = new RedisScene(
            static engine => engine with { Budget = new BufferBudget(SmallBudgetBytes), MaxFetchCost = 1_000 }, ManyNodes);
        Array.ForEach([.. Enumerable.Range(1, Fitting)], id => redis.Call($"XADD {{a}}s {id} f x*10000"));

        for (redis.Node = 0; redis.Node < ManyNodes; redis.Node++)
        {
            Assert.Equal(Fitting, redis.Eval($"return {CallOf(Command)}").Count('x') / 10_000);
            Assert.Equal(Fitting, redis.Exec(Command, Script).Count('x') / 10_000);
        }
    }

    [Theory]
    [InlineData("script")]
    [InlineData("beside a script")]
    [InlineData("queued script")]
    public void A_script_or_its_transaction_gets_past_backlogs_on_other_nodes(string way)
    {
        const string Names = "{a}s {b}s {c}s";
        string script = $"return({CallOf(Read(Names)).Replace(" ", "", StringComparison.Ordinal)})";
        AssertDelivered(Names, nodes: ManyNodes, read: redis =>
        {
            redis.Node = (redis.Node + 1) % ManyNodes;
            return way == "script" ? redis.Eval(script)
                : way == "queued script" ? redis.Exec($"EVAL {script} 0")
                : redis.Exec(Read(Names), Script);
        });
    }

    [Fact]
    public void Reads_between_scripts_fit_into_one_reply_together() => AssertDelivered("{a}s {b}s", static redis =>
    {
        string reply = redis.Exec(Read("{a}s", "COUNT 20 "), Script, Read("{b}s", "COUNT 20 "));
        Assert.InRange(reply.Count('x') / 10_000, 0, 39);
        return reply;
    });

    [Theory]
    [InlineData(0)]
    [InlineData(1_000_000)]
    public void A_script_that_can_not_hold_all_entries_gets_fewer_and_applies_once(int steps)
    {
        int reads = 0;
        AssertDelivered("{a}s", redis =>
        {
            // The loop makes it a long script, and the long string stands for any limit that only the larger read exceeds.
            string reply = redis.Eval($"redis.call('INCR', 'reads') for i = 1, {steps} do end local found = {CallOf(Read("{a}s"))} "
                + "if found and #found[1][2] > 15 then string.rep('y', 2^30 + 1) end return found");
            Assert.Equal(redis.Call($"INCRBY expected{++reads} {reads}"), redis.Call("INCRBY reads 0"));
            return reply;
        });
    }

    [Fact]
    public void A_transaction_that_is_resent_with_shares_applies_once()
    {
        int reads = 0;
        AssertDelivered("{a}s {b}s", redis =>
        {
            string reply = redis.Exec("INCR reads", Read("{a}s"), Read("{b}s"));
            Assert.Equal(redis.Call($"INCRBY expected{++reads} {reads}"), redis.Call("INCRBY reads 0"));
            return reply;
        });
    }

    private static string CallOf(string command) => $"redis.call('{command.Replace(" ", "', '", StringComparison.Ordinal)}')";

    private static string Read(string names, string options = "") =>
        $"XREADGROUP GROUP g c {options}STREAMS {names} {string.Join(' ', names.Split(' ').Select(static _ => '>'))}";

    private static void AssertDelivered(
        string names, Func<RedisScene, string> read, Func<EngineOptions, bool>? isSmall = null, int nodes = 3)
    {
        using var redis = new RedisScene(
            engine => isSmall?.Invoke(engine) == false ? engine : engine with { Budget = new BufferBudget(SmallBudgetBytes) }, nodes);
        string[] streams = names.Split(' ');
        foreach (string stream in streams)
        {
            redis.Call($"XGROUP CREATE {stream} g 0 MKSTREAM");
            Array.ForEach([.. Enumerable.Range(1, Entries)], id => redis.Call($"XADD {stream} {id} f x*10000"));
        }

        List<int> delivered = [];
        do
        {
            string reply = read(redis);
            Assert.DoesNotContain("ERR", reply, StringComparison.Ordinal);
            delivered.Add(reply.Count('x') / 10_000);
        }
        while (delivered[^1] > 0);

        Assert.InRange(delivered[0], 1, (Entries * streams.Length) - 1);
        Assert.Equal(Entries * streams.Length, delivered.Sum());
    }
}
