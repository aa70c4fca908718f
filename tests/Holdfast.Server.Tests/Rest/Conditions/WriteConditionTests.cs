using Holdfast.Api;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Conditions;

/// <summary>The key has revision 3.</summary>
public sealed class WriteConditionTests : HostedTest
{
    [Theory]
    [InlineData(true, "If-Match: \"3\"")]
    [InlineData(true, "If-Match: \"3-json\"")]
    [InlineData(true, "If-Match: \"3-json-1200\"")]
    [InlineData(true, "If-Match: \"1\", \"3\"")]
    [InlineData(true, "If-Match: \"1\",, W/\"2\" , \"3\",")]
    [InlineData(true, "If-Match: \"other\", \"3\"")]
    [InlineData(true, "If-Match: *")]
    [InlineData(true, "If-Match: *", "If-None-Match: \"2\"")]
    [InlineData(true, "If-Match: \"3\"", "If-None-Match: \"2\"")]
    [InlineData(true, "If-None-Match: \"2\"")]
    [InlineData(true, "If-None-Match: \"1\", W/\"2\"")]
    [InlineData(true, "If-None-Match: \"\"")]
    [InlineData(false, "If-Match: \"2\"")]
    [InlineData(false, "If-Match: \"1\", \"2\"")]
    [InlineData(false, "If-Match: W/\"3\"")]
    [InlineData(false, "If-Match: W/\"3\", \"2\"")]
    [InlineData(false, "If-Match: \"\"")]
    [InlineData(false, "If-Match: \"0\"")]
    [InlineData(false, "If-Match: \"3-gzip\"")]
    [InlineData(false, "If-Match: \"9007199254740992\"")]
    [InlineData(false, "If-None-Match: *")]
    [InlineData(false, "If-None-Match: \"3\"")]
    [InlineData(false, "If-None-Match: W/\"3\"")]
    [InlineData(false, "If-None-Match: \"1\", \"3-json\"")]
    [InlineData(false, "If-Match: *", "If-None-Match: *")]
    [InlineData(false, "If-Match: \"3\"", "If-None-Match: *")]
    [InlineData(false, "If-Match: \"3\"", "If-None-Match: \"3\"")]
    public async Task A_write_takes_effect_when_its_condition_holds(bool holds, params string[] headers)
    {
        await SeedAsync();
        Answer answer = await Host.PutAsync("/v1/kv/a", "new", headers);

        Assert.Equal(holds ? 200 : 412, answer.Status);
        Assert.Equal(holds ? "new" : "3", (await Host.SendAsync("GET", "/v1/kv/a")).Text);
        Assert.EndsWith(holds ? """{"revision":4,"created":false}""" : ""","outcome":"not-applied","revision":3}""", answer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(201, "If-None-Match: *")]
    [InlineData(201, "If-None-Match: \"3\"")]
    [InlineData(201, "If-None-Match: \"3\", \"4\"")]
    [InlineData(412, "If-Match: *")]
    [InlineData(412, "If-Match: \"1\", \"2\"")]
    [InlineData(412, "If-Match: *", "If-None-Match: \"3\"")]
    public async Task An_absent_key_has_no_revision(int status, params string[] headers) =>
        Assert.Equal(status, (await Host.PutAsync("/v1/kv/a", "new", headers)).Status);

    [Theory]
    [InlineData("If-Match: 5")]
    [InlineData("If-Match: \"5")]
    [InlineData("If-Match: *, \"5\"")]
    [InlineData("If-Match: \"5\" \"6\"")]
    [InlineData("If-None-Match: 5")]
    public async Task A_condition_that_is_not_in_quotes_is_400_and_nothing_is_asked(string header)
    {
        Answer answer = await Host.PutAsync("/v1/kv/a", "1", header);

        Assert.Equal(400, answer.Status);
        Assert.Contains("quoted revisions", answer.Text, StringComparison.Ordinal);
        Assert.Contains("\"code\":\"bad-request\",\"outcome\":\"not-applied\"", answer.Text, StringComparison.Ordinal);
        Assert.Empty(Gate.Seen);
    }

    [Fact]
    public async Task A_key_that_changes_meanwhile_is_judged_anew()
    {
        await SeedAsync();
        Gate.Holds = request => request.Operation == Operation.Put;
        Task<Answer> put = Host.PutAsync("/v1/kv/a", "new", "If-Match: \"3\", \"4\"");
        await Eventually.HoldsAsync(() => Gate.HeldCount == 1);
        Gate.ReleaseOne();
        await Eventually.HoldsAsync(() => Gate.HeldCount == 1);
        Gate.Seed(Bytes("a"), Bytes("4"));
        Gate.Release();

        Assert.Equal("""{"revision":5,"created":false}""", (await put).Text);
    }

    [Theory]
    [InlineData(200, "If-Match: \"1\", \"3\"")]
    [InlineData(412, "If-Match: \"1\", \"2\"")]
    [InlineData(200, "If-None-Match: \"2\"")]
    [InlineData(412, "If-None-Match: \"3\"")]
    public async Task A_write_that_is_sent_again_answers_as_it_did(int status, string header)
    {
        await SeedAsync();
        Answer first = await Host.PutAsync("/v1/kv/a", "new", header, "Idempotency-Key: token");
        Answer second = await Host.PutAsync("/v1/kv/a", "new", header, "Idempotency-Key: token");

        Assert.Equal((status, status), (first.Status, second.Status));
        Assert.Equal(first.Text, second.Text);
    }

    [Theory]
    [InlineData(1, "If-Match: \"1\", \"3\"")]
    [InlineData(1, "If-None-Match: \"2\"")]
    public async Task A_delete_has_the_same_conditions(int deleted, string header)
    {
        await SeedAsync();

        Assert.StartsWith($$"""{"deleted":{{deleted}},""", (await Host.SendAsync("DELETE", "/v1/kv/a", header)).Text, StringComparison.Ordinal);
    }

    private async Task SeedAsync()
    {
        for (int i = 1; i <= 3; i++)
        {
            await Host.PutAsync("/v1/kv/a", $"{i}");
        }
    }
}
