using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Gate;

public sealed class KeyRightsTests : HostedTest
{
    private const string Get = """{"ops":[{"op":"get","key":"K"}]}""";
    private const string Put = """{"ops":[{"op":"get","key":"{a}1"},{"op":"put","key":"{a}2","value":"1"}]}""";
    private const string Pairs = """[{"key":{"encoding":"string","data":"app1/a"},"value":{"encoding":"string","data":"1"}},{"key":{"encoding":"string","data":"K"},"value":{"encoding":"string","data":"1"}}]""";
    private const string Keys = """[{"encoding":"string","data":"app1/a"},{"encoding":"string","data":"K"}]""";

    [Theory]
    [InlineData("GET", "/v1/kv/K", null, "a {a}1")]
    [InlineData("HEAD", "/v1/kv/K", null, "a {a}1")]
    [InlineData("PUT", "/v1/kv/K", "1", "a")]
    [InlineData("POST", "/v1/kv/K?op=append", "1", "a")]
    [InlineData("DELETE", "/v1/kv/K", null, "a")]
    [InlineData("DELETE", "/v1/kv?prefix=K", null, "a")]
    [InlineData("DELETE", "/v1/kv?all=true", null, "")]
    [InlineData("POST", "/v1/batch", Get, "a {a}1")]
    [InlineData("POST", "/v1/batch", Put, "")]
    [InlineData("POST", "/set", Pairs, "a")]
    [InlineData("POST", "/fetch", Keys, "a {a}1")]
    [InlineData("POST", "/query", Keys, "a {a}1")]
    public async Task A_call_on_a_key_that_its_user_may_not_use_so_is_refused(string method, string target, string? body, string allowed)
    {
        Users.Set("ada", "on ~app1/* %R~{a}1 +@read +@write");
        foreach ((string name, string key) in ((string, string)[])[("a", "app1/a"), ("{a}1", "{a}1"), ("b", "app2/a")])
        {
            Answer answer = await Host.SendAsync(method, target.Replace("K", key, StringComparison.Ordinal), body is null ? null : Bytes(body.Replace("K", key, StringComparison.Ordinal)), FakeUsers.As("ada"));
            bool isAllowed = allowed.Split(' ').Contains(name);
            Assert.True(answer.Status == 403 != isAllowed, $"{method} {target} is {answer.Status} for {key}");
        }
    }

    [Fact]
    public async Task One_forbidden_key_of_many_refuses_all_of_them_and_is_named()
    {
        Users.SetRole("ada", "writer", "app1/");
        Answer set = await Host.SendAsync("POST", "/set", Bytes(Pairs), FakeUsers.As("ada"));
        Answer fetch = await Host.SendAsync("POST", "/fetch", Bytes(Keys), FakeUsers.As("ada"));

        Assert.Equal((403, 403), (set.Status, fetch.Status));
        Assert.Contains("\"code\":\"forbidden\",\"outcome\":\"not-applied\",\"index\":1", set.Text);
        Assert.Contains("keys[1]: user 'ada' may not use 'get' on this key", fetch.Text);
        Assert.Empty(Gate.Seen);
        Assert.Equal("set", Users.Told.Single(told => told.Event == "refusal" && told.What != "get").What);
    }

    [Fact]
    public async Task A_refusal_names_the_node_that_gives_it_and_the_partition()
    {
        Users.SetRole("ada", "reader");
        Answer answer = await Host.PutAsync("/v1/kv/a", "1", FakeUsers.As("ada"));
        Assert.Null(answer.Header("Holdfast-Served-By"));

        Users.SetRole("ada", "writer", "app1/");
        answer = await Host.PutAsync("/v1/kv/a", "1", FakeUsers.As("ada"));
        Assert.Equal(Gate.Self.ToString(), answer.Header("Holdfast-Served-By"));
        Assert.Equal(Gate.PartitionOf(Gate.SlotOf("a"u8)).ToString(), answer.Header("Holdfast-Partition"));
    }
}
