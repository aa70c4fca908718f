namespace Holdfast.Simulation.Tests;

public sealed class NoTouchTests
{
    // Any node leads some of them, and not all.
    private static readonly string[] Keys = ["{a}k", "{b}k", "{c}k"];

    [Theory]
    [InlineData("SET k v", "GET k;STRLEN k;GETRANGE k 0 1;DUMP k;MGET k k;MGET {a}k {b}k {c}k")]
    [InlineData("HSET k f v", "HGET k f;HGETALL k;HSCAN k 0")]
    public void Reads_are_no_uses_until_the_mode_is_turned_off(string write, string reads)
    {
        using var redis = new RedisScene(static engine => engine);
        redis.Pipeline(ForAllKeys(write));
        redis.Settle();
        redis.Settle();

        redis.Call("CLIENT NO-TOUCH ON");
        string[] replies = redis.Pipeline(ForAllKeys(reads));
        Assert.All(redis.Pipeline(ForAllKeys("OBJECT IDLETIME k")), static idle => Assert.Matches("^[1-9]", idle));

        redis.Call("CLIENT NO-TOUCH OFF");
        Assert.Equal(replies, redis.Pipeline(ForAllKeys(reads)));
        Assert.Equal(["0", "0", "0"], redis.Pipeline(ForAllKeys("OBJECT IDLETIME k")));
    }

    [Fact]
    public void Touch_is_still_a_use()
    {
        using var redis = new RedisScene(static engine => engine);
        redis.Call("SET k v");
        redis.Settle();
        redis.Settle();

        Assert.Equal(["OK", "1", "0"], redis.Pipeline("CLIENT NO-TOUCH ON", "TOUCH k", "OBJECT IDLETIME k"));
    }

    private static string[] ForAllKeys(string commands) =>
        [.. Keys.SelectMany(key => commands.Replace(" k", $" {key}", StringComparison.Ordinal).Split(';'))];
}
