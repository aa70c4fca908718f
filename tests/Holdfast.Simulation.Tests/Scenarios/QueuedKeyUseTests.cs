namespace Holdfast.Simulation.Tests;

public sealed class QueuedKeyUseTests : IDisposable
{
    private const string Idle = "[1-9][0-9]*";

    // Any node leads some of them, and not all.
    private static readonly string[] Keys = ["{a}k", "{b}k", "{c}k"];

    private readonly RedisScene _redis = new(static engine => engine);

    public QueuedKeyUseTests()
    {
        _redis.Pipeline([.. Keys.Select(static key => $"SET {key} v")]);
        _redis.Settle();
        _redis.Settle();
    }

    [Theory]
    [InlineData("OBJECT IDLETIME k;DEL k;OBJECT IDLETIME k;SET k v;OBJECT IDLETIME k", $"{Idle} 1  OK 0")]
    [InlineData("EXISTS k;MEMORY USAGE k;OBJECT IDLETIME k;GET k;OBJECT IDLETIME k", $"1 [0-9]+ {Idle} v 0")]
    [InlineData("OBJECT FREQ k;DEL k;OBJECT FREQ k", "ERR An LFU maxmemory policy is not selected[^0-9]* 1 ")]
    [InlineData("DEL k;SET knew v;OBJECT FREQ knew", "1 OK ERR An LFU maxmemory policy is not selected[^0-9]*")]
    public void A_transaction_shows_the_uses_of_a_key_at_its_place(string commands, string replies)
    {
        string reply = _redis.Exec([.. Keys.SelectMany(key => commands.Replace(" k", $" {key}", StringComparison.Ordinal).Split(';'))]);

        Assert.Matches($"^{replies} {replies} {replies}$", reply);
    }

    [Fact]
    public void Asking_for_idle_times_in_a_transaction_is_no_use()
    {
        string[] commands = [.. Keys.Select(static key => $"OBJECT IDLETIME {key}")];

        Assert.Matches($"^{Idle} {Idle} {Idle}$", _redis.Exec(commands));
        Assert.All(_redis.Pipeline(commands), static reply => Assert.NotEqual("0", reply));
    }

    [Fact]
    public void A_read_beside_it_is_a_use()
    {
        _redis.Exec([.. Keys.SelectMany(static key => (string[])[$"OBJECT IDLETIME {key}", $"GET {key}"])]);

        Assert.Equal(["0", "0", "0"], _redis.Pipeline([.. Keys.Select(static key => $"OBJECT IDLETIME {key}")]));
    }

    [Theory]
    [InlineData("TOUCH k")]
    [InlineData("STRLEN k")]
    [InlineData("TOUCH k;DEL kother")]
    public void Touching_a_key_in_a_transaction_is_a_use(string commands)
    {
        _redis.Exec([.. Keys.SelectMany(key => commands.Replace(" k", $" {key}", StringComparison.Ordinal).Split(';'))]);

        Assert.Equal(["0", "0", "0"], _redis.Pipeline([.. Keys.Select(static key => $"OBJECT IDLETIME {key}")]));
    }

    [Fact]
    public void Fetching_a_key_from_another_node_is_a_use_only_if_a_command_uses_it()
    {
        using var redis = new RedisScene(static engine => engine, nodes: 5);
        string[] idleTimes = [.. Keys.Select(static key => $"OBJECT IDLETIME {key}")];
        redis.Pipeline([.. Keys.Select(static key => $"SET {key} v")]);
        for (redis.Node = 0; redis.Node < 5; redis.Node++)
        {
            redis.Settle();
            redis.Settle();
            redis.Exec([.. idleTimes, .. Keys.SelectMany(static key => (string[])[$"EXISTS {key}", $"TTL {key}", $"TYPE {key}"])]);
            redis.Call($"EVAL return(redis.call('EXISTS',unpack(KEYS))) 3 {string.Join(' ', Keys)}");
            Assert.All(redis.Pipeline(idleTimes), static reply => Assert.Matches($"^{Idle}$", reply));

            redis.Exec([.. idleTimes, .. Keys.Select(static key => $"GET {key}")]);
            Assert.All(redis.Pipeline(idleTimes), static reply => Assert.Matches("^[01]$", reply));
        }
    }

    [Fact]
    public void An_absent_key_has_no_frequency_whichever_policy_is_set() => Assert.Equal("", _redis.Call("OBJECT FREQ absent"));

    public void Dispose() => _redis.Dispose();
}
