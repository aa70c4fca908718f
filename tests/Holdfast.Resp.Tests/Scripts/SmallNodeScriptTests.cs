using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Scripts;

/// <summary>Scripts on a node with 256 MiB of memory, whose budget is 32 MiB.</summary>
public sealed class SmallNodeScriptTests
{
    private const string Start = "redis.call('set', 'mark', 1) local s, t = string.rep('x', 2^20), {} ";

    private readonly FakeNode _node = new(budgetBytes: 32 << 20);

    [Theory]
    [InlineData("for i = 1, 17 do t[i] = s .. i end")]
    [InlineData("for i = 1, 9 do t[i] = s end return t")]
    [InlineData("for i = 1, 9 do t[i] = s end redis.pcall('rpush', 'l', unpack(t))")]
    [InlineData("for i = 1, 50 do redis.call('set', i, s) end")]
    public void A_script_that_exceeds_the_budget_has_no_effect(string script)
    {
        using FakeConnection client = _node.Connect();

        string reply = client.Call("EVAL", Start + script, "0");

        Assert.StartsWith("-ERR the script's memory exceeds the 16777216 bytes", reply, StringComparison.Ordinal);
        Assert.Equal(":0\r\n", client.Call("EXISTS", "mark"));
    }

    [Fact]
    public void A_script_can_use_a_few_values_of_a_megabyte()
    {
        using FakeConnection client = _node.Connect();

        string reply = client.Call(
            "EVAL", Start + "for i = 1, 4 do redis.call('set', i, s) t[i] = redis.call('get', i) end return #t[4]", "0");

        Assert.Equal(":1048576\r\n", reply);
    }
}
