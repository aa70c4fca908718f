using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Scripts;

public sealed class ReadOnlyScriptTests
{
    [Theory]
    [InlineData("'PFCOUNT','a'")]
    [InlineData("'PUBLISH','a','b'")]
    [InlineData("'SPUBLISH','a','b'")]
    public void Commands_that_redis_may_replicate_count_as_writes(string call)
    {
        const string Refusal = "-ERR Write commands are not allowed from read-only scripts.";
        using FakeConnection client = new FakeNode().Connect();
        string script = $"return redis.call({call})";

        Assert.Equal(":0\r\n", client.Call("EVAL", script, "0"));
        Assert.StartsWith(Refusal, client.Call("EVAL_RO", script, "0"), StringComparison.Ordinal);
        Assert.StartsWith(Refusal, client.Call("EVAL", $"#!lua flags=no-writes\n{script}", "0"), StringComparison.Ordinal);
    }
}
