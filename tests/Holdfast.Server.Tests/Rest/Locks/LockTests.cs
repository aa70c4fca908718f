using System.Net.Sockets;
using System.Text;
using Holdfast.Api;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Locks;

public sealed class LockTests : HostedTest
{
    private const string Lock = "/v1/locks/jobs/nightly";

    [Fact]
    public async Task A_free_lock_is_given_with_a_token_and_shown_to_all()
    {
        Answer taken = await Host.SendAsync("POST", $"{Lock}?ttl=60s&owner=web-3%20of%20Zo%C3%AB");
        Assert.Equal((200, """{"token":1,"ttl":60000}"""), (taken.Status, taken.Text));

        Answer shown = await Host.SendAsync("GET", Lock);
        Assert.Equal((200, """{"token":1,"owner":"web-3 of Zoë","ttl":60000}"""), (shown.Status, shown.Text));
        Assert.Equal(shown.Text, (await Host.SendAsync("GET", "/v1/locks?key=jobs/nightly")).Text);
    }

    [Fact]
    public async Task Others_are_told_who_has_it()
    {
        await Host.SendAsync("POST", $"{Lock}?owner=ada");
        Answer refused = await Host.SendAsync("POST", $"{Lock}?owner=ada");
        Assert.Equal(409, refused.Status);
        Assert.Equal(
            """{"type":"urn:holdfast:lock-held","title":"Lock held","status":409,"detail":"'ada' holds the lock with token 1.","code":"lock-held","outcome":"not-applied","token":1,"owner":"ada"}""",
            refused.Text);
    }

    [Fact]
    public async Task Its_holder_keeps_it_for_longer_and_gives_it_up()
    {
        await Host.SendAsync("POST", Lock);
        Assert.Equal("""{"token":1,"ttl":90000}""", (await Host.SendAsync("PUT", $"{Lock}?token=1&ttl=90s")).Text);
        Assert.Contains("\"ttl\":90000", (await Host.SendAsync("GET", Lock)).Text, StringComparison.Ordinal);
        Assert.Equal("""{"released":false}""", (await Host.SendAsync("DELETE", $"{Lock}?token=7")).Text);
        Assert.Equal("""{"released":true}""", (await Host.SendAsync("DELETE", $"{Lock}?token=1")).Text);
        Assert.Equal(404, (await Host.SendAsync("GET", Lock)).Status);
    }

    [Fact]
    public async Task Who_has_lost_it_can_not_renew_it()
    {
        await Host.SendAsync("POST", Lock);
        await Host.SendAsync("DELETE", $"{Lock}?token=1");
        Answer free = await Host.SendAsync("PUT", $"{Lock}?token=1");
        Assert.Equal(409, free.Status);
        Assert.Contains("\"code\":\"lock-lost\"", free.Text, StringComparison.Ordinal);
        await Host.SendAsync("POST", $"{Lock}?owner=bob");
        Assert.Contains("'bob' holds the lock with token 3.", (await Host.SendAsync("PUT", $"{Lock}?token=1")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Who_waits_gets_it_once_it_is_free()
    {
        await Host.SendAsync("POST", Lock);
        Task<Answer> waiting = Host.SendAsync("POST", $"{Lock}?wait=10m");
        await Eventually.HoldsAsync(IsAwaited);
        Assert.False(waiting.IsCompleted);
        await Host.SendAsync("DELETE", $"{Lock}?token=1");
        Assert.Equal("""{"token":3,"ttl":30000}""", (await waiting).Text);
    }

    [Fact]
    public async Task Who_has_waited_in_vain_is_told_who_has_it()
    {
        await Host.SendAsync("POST", $"{Lock}?owner=ada");
        Answer late = await Host.SendAsync("POST", $"{Lock}?wait=20ms");
        Assert.Equal(409, late.Status);
        Assert.Contains("'ada' holds the lock", late.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Who_goes_while_waiting_does_not_keep_it_from_others()
    {
        await Host.SendAsync("POST", Lock);
        using (TcpClient gone = await Host.ConnectAsync())
        {
            await gone.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"POST {Lock}?wait=10m HTTP/1.1\r\nHost: localhost\r\n\r\n"));
            await Eventually.HoldsAsync(IsAwaited);
        }

        await Eventually.HoldsAsync(() => Gate.Seen.Any(seen => seen is { Operation: Operation.AwaitAbsence, Argument: 0 }));
        await Host.SendAsync("DELETE", $"{Lock}?token=1");
        Assert.Equal(200, (await Host.SendAsync("POST", Lock)).Status);
    }

    [Fact]
    public async Task Who_goes_while_the_lock_is_taken_gives_it_back()
    {
        Gate.Holds = seen => seen.Operation == Operation.Call;
        using (TcpClient gone = await Host.ConnectAsync())
        {
            await gone.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"POST {Lock} HTTP/1.1\r\nHost: localhost\r\n\r\n"));
            await Eventually.HoldsAsync(() => Gate.HeldCount == 1);
        }

        await Eventually.HoldsAsync(() => Host.Left == 1);
        Gate.Release();
        await Eventually.HoldsAsync(() => Gate.Seen.Count(seen => seen.Operation == Operation.Call) == 2);
        Assert.Equal(200, (await Host.SendAsync("POST", $"{Lock}?wait=1m")).Status);
    }

    [Fact]
    public async Task An_abandoned_call_does_not_release_the_lock_of_its_retry()
    {
        const string Header = "Idempotency-Key: nightly-17";
        Answer retry = await Host.SendAsync("POST", Lock, Header);
        Gate.Holds = seen => seen.Operation == Operation.Call;
        using (TcpClient gone = await Host.ConnectAsync())
        {
            await gone.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"POST {Lock} HTTP/1.1\r\nHost: localhost\r\n{Header}\r\n\r\n"));
            await Eventually.HoldsAsync(() => Gate.HeldCount == 1);
        }

        await Eventually.HoldsAsync(() => Host.Left == 1);
        Gate.Release();

        Assert.Equal(409, (await Host.SendAsync("POST", $"{Lock}?wait=200ms")).Status);
        Assert.Equal(retry.Text, (await Host.SendAsync("POST", Lock, Header)).Text);
    }

    [Fact]
    public async Task A_call_that_is_sent_again_under_its_name_gets_the_same_token()
    {
        Answer first = await Host.SendAsync("POST", Lock, "Idempotency-Key: nightly-17");
        Answer again = await Host.SendAsync("POST", Lock, "Idempotency-Key: nightly-17");
        Assert.Equal((200, first.Text), (again.Status, again.Text));
        Assert.Equal(first.Text, (await Host.SendAsync("POST", $"{Lock}?wait=10m", "Idempotency-Key: nightly-17")).Text);
        Assert.Equal(409, (await Host.SendAsync("POST", Lock, "Idempotency-Key: nightly-18")).Status);
    }

    [Fact]
    public async Task A_key_that_is_no_lock_is_in_the_way()
    {
        Gate.Seed(Bytes("jobs/nightly"), Bytes("a-random-value"), timeToLiveMs: 5_000);
        Answer refused = await Host.SendAsync("POST", Lock);
        Assert.Equal(409, refused.Status);
        Assert.Contains("The key holds a value that is not a lock", refused.Text, StringComparison.Ordinal);
        Assert.Equal("""{"token":null,"owner":null,"ttl":5000}""", (await Host.SendAsync("GET", Lock)).Text);
    }

    [Fact]
    public async Task A_node_that_stops_lets_nobody_wait()
    {
        await Host.SendAsync("POST", Lock);
        Task<Answer> waiting = Host.SendAsync("POST", $"{Lock}?wait=10m");
        await Eventually.HoldsAsync(IsAwaited);
        Host.BeginStop();
        Answer answer = await waiting;
        Assert.Equal(503, answer.Status);
        Assert.Contains("\"code\":\"stopping\"", answer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("POST", "?ttl=0s", "invalid-ttl")]
    [InlineData("POST", "?wait=soon", "'wait'")]
    [InlineData("POST", "?holder=ada", "'holder'")]
    [InlineData("PUT", "", "'token'")]
    [InlineData("PUT", "?token=ada", "'token'")]
    [InlineData("DELETE", "?token=0", "'token'")]
    public async Task What_can_not_be_meant_is_refused(string method, string query, string named)
    {
        Answer answer = await Host.SendAsync(method, Lock + query);
        Assert.Equal(400, answer.Status);
        Assert.Contains(named, answer.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_owner_is_not_as_long_as_one_likes() =>
        Assert.Equal(400, (await Host.SendAsync("POST", $"{Lock}?owner={new string('a', LockHolder.MaxNameBytes + 1)}")).Status);

    [Fact]
    public async Task A_batch_is_done_only_with_the_token_of_the_holder()
    {
        await Host.SendAsync("POST", Lock);
        Answer done = await Host.SendAsync("POST", "/v1/batch", Bytes("""{"ops":[{"op":"fence","key":"jobs/nightly","token":1},{"op":"put","key":"report","value":"1"}]}"""));
        Assert.Equal(200, done.Status);
        Assert.Contains("""{"op":"fence","key":"jobs/nightly","revision":1}""", done.Text, StringComparison.Ordinal);

        Answer late = await Host.SendAsync("POST", "/v1/batch", Bytes("""{"ops":[{"op":"put","key":"report","value":"2"},{"op":"fence","key":"jobs/nightly","token":2}]}"""));
        Assert.Equal(412, late.Status);
        Assert.Contains("\"index\":1", late.Text, StringComparison.Ordinal);
        Assert.Equal("1", (await Host.SendAsync("GET", "/v1/kv/report")).Text);
    }

    private bool IsAwaited() => Gate.Seen.Any(seen => seen is { Operation: Operation.AwaitAbsence, Argument: > 0 });
}
