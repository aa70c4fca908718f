using System.Text;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Session;

/// <summary>How a session ends when its node stops.</summary>
public sealed class StoppingTests
{
    [Fact]
    public void Commands_in_flight_get_errors_in_their_places_among_the_replies()
    {
        var node = new FakeNode();
        using FakeConnection client = node.Connect();
        client.Feed("INCR a\r\nPING\r\n");
        client.Session.Stop();
        node.Gate.DeliverAll();
        Assert.Equal("-UNKNOWN outcome unknown: the node stopped before the command completed\r\n+PONG\r\n", client.Take());
    }

    [Fact]
    public void The_reply_of_a_committed_transaction_is_completed_with_errors()
    {
        var node = new FakeNode();
        using FakeConnection client = node.Connect();
        client.Send("MULTI\r\nINCR a\r\nSCRIPT FLUSH\r\nINCR a\r\nSCRIPT FLUSH\r\nINCR a\r\n");
        client.Feed("EXEC\r\n");
        node.Gate.Deliver(1);
        Assert.Equal("*5\r\n:1\r\n", client.Take());

        client.Session.Stop();
        Assert.Matches(
            "^-[^\r]* before the command completed\r\n:2\r\n-ERR the node stopped before the command started\r\n:3\r\n$", client.Take());
    }

    [Theory]
    [InlineData("INCR a\r\n", true)]
    [InlineData("INCR a\r\nGET a\r\n", true)]
    [InlineData("PUBLISH news 1\r\n", true)]
    [InlineData("MULTI\r\nINCR a\r\nEXEC\r\n", true)]
    [InlineData("PING\r\nSELECT 0\r\nGET a\r\n", false)]
    [InlineData("", false)]
    [Trait("Tier", "Extended")]
    public void A_blocked_pipeline_has_an_effect_only_by_its_earlier_commands(string earlier, bool hasEffect)
    {
        var node = new FakeNode();
        using FakeConnection client = node.Connect();
        client.Send($"{earlier}BLPOP queue 0\r\nINCR b\r\n");
        client.Session.EndPipelineIfReplied();
        Assert.True(client.Session.IsBlocked);
        Assert.Equal((hasEffect, hasEffect), (client.Session.PipelineHasEffect, client.Session.FollowsEffect));
    }

    [Theory]
    [InlineData("ioredis", RetryUnit.Command)]
    [InlineData("ioredis(bullmq_v5)", RetryUnit.Command)]
    [InlineData("SE.Redis", RetryUnit.Command)]
    [InlineData("redis-py(django-redis_v6)", RetryUnit.Pipeline)]
    [InlineData("go-redis(,go1.22)", RetryUnit.Pipeline)]
    [InlineData("other(ioredis)", RetryUnit.Unknown)]
    public void The_library_name_says_how_a_client_retries(string library, RetryUnit expected)
    {
        using FakeConnection client = new FakeNode().Connect();
        client.Call("CLIENT", "SETINFO", "LIB-NAME", library);
        Assert.Equal(expected, client.Session.RetryUnit);
    }

    [Fact]
    public void A_pipeline_lasts_until_its_replies_have_been_sent()
    {
        var node = new FakeNode();
        using FakeConnection client = node.Connect();
        client.CountsOutput = true;
        client.Feed("INCR a\r\n");
        client.Session.EndPipelineIfReplied();
        Assert.True(client.Session.PipelineHasEffect);

        node.Gate.DeliverAll();
        client.Session.EndPipelineIfReplied();
        Assert.True(client.Session.PipelineHasEffect);

        client.Take();
        client.Session.EndPipelineIfReplied();
        Assert.False(client.Session.PipelineHasEffect);
    }

    [Fact]
    public void Each_command_that_a_stopped_session_skips_gets_one_error_as_the_client_reads()
    {
        const int Commands = 30_000;
        const string Error = "-ERR the node stopped before the command started\r\n";
        var node = new FakeNode();
        using FakeConnection client = node.Connect();
        client.CountsOutput = true;
        client.Session.Stop();
        byte[] input = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("*2\r\n$4\r\nINCR\r\n$1\r\na\r\n\r\n", Commands)));
        int consumed = client.Session.Skip(input.AsSpan(0, 30));
        Assert.Equal(input.Length - consumed, client.Session.Skip(input.AsSpan(consumed)));
        Assert.Equal("", client.Take());

        Assert.False(client.Session.TryRejectSkipped());
        string errors = client.Take();
        Assert.True(client.Session.TryRejectSkipped());
        Assert.Equal(string.Concat(Enumerable.Repeat(Error, Commands)), errors + client.Take());
        using FakeConnection other = node.Connect();
        Assert.Equal(":0\r\n", other.Call("EXISTS", "a"));
    }

    [Fact]
    public void A_transaction_is_open_from_WATCH_or_MULTI_until_EXEC()
    {
        var node = new FakeNode();
        using FakeConnection client = node.Connect();
        foreach (string start in (string[])["MULTI\r\n", "WATCH a\r\n"])
        {
            client.Send(start);
            Assert.True(client.Session.HasOpenTransaction);
            client.Send("MULTI\r\nINCR a\r\nEXEC\r\n");
            Assert.False(client.Session.HasOpenTransaction);
        }
    }
}
