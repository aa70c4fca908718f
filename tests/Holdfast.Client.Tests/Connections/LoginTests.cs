using System.Collections.Concurrent;
using System.Text;
using Holdfast.Api;
using Holdfast.TestKit.Nodes;

namespace Holdfast.Client.Tests.Connections;

public sealed class LoginTests
{
    private const string Secret = "hf_user_0123456789abcdef";

    private static readonly byte[] Key = "k"u8.ToArray();

    private readonly ConcurrentQueue<ReceivedRequest> _got = new();

    [Theory]
    [InlineData(null, "")]
    [InlineData("ada", "ada")]
    public async Task Each_connection_logs_in_before_anything_else_is_asked_on_it(string? user, string key)
    {
        await using FakeNode node = FakeNode.Start((request, connection) =>
        {
            _got.Enqueue(request);
            connection.Done(request);
        });
        await using HoldfastClient client = ClientOf(options => options with { User = user }, node.Endpoint);

        await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => client.GetAsync(Key)));

        Assert.Equal((Operation.LogIn, key, Secret), (_got.First().Operation, Encoding.UTF8.GetString(_got.First().Key), Encoding.UTF8.GetString(_got.First().Value)));
        Assert.All(_got.Skip(1), request => Assert.Equal(Operation.Get, request.Operation));
    }

    [Fact]
    public async Task A_refused_login_is_told_with_its_cause_and_not_tried_again_for_each_call()
    {
        bool isKnown = false;
        var clock = new ManualClock();
        await using FakeNode node = FakeNode.Start((request, connection) => Answer(request, connection, isKnown ? FaultCode.None : FaultCode.LoginRequired));
        await using HoldfastClient client = ClientOf(options => options with { Clock = clock }, node.Endpoint);

        for (int i = 0; i < 5; i++)
        {
            HoldfastException failure = await Assert.ThrowsAsync<HoldfastException>(() => client.PutAsync(Key, Key));
            Assert.Equal((FaultCode.LoginRequired, Outcome.NotApplied, false), (failure.Code, failure.Outcome, failure.Unreachable));
            Assert.Equal($"login-required: {node.Endpoint}: as the test says", failure.Message);
            Assert.DoesNotContain(Secret, failure.ToString(), StringComparison.Ordinal);
        }

        Assert.Equal((1, 0), (node.Connections, client.Retries));

        // The user may have been made since.
        isKnown = true;
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.NotNull(await client.GetAsync(Key));
        Assert.Equal(2, node.Connections);
    }

    [Fact]
    public async Task A_node_that_refuses_the_login_is_passed_over_for_one_that_takes_it()
    {
        await using FakeNode behind = FakeNode.Start((request, connection) => Answer(request, connection, FaultCode.LoginRequired));
        await using FakeNode node = FakeNode.Start((request, connection) => connection.Done(request));
        await using HoldfastClient client = ClientOf(options => options, behind.Endpoint, node.Endpoint);

        Assert.NotNull(await client.GetAsync(Key));
        Assert.Equal(0, client.Retries);
    }

    [Fact]
    public async Task A_login_that_gets_no_answer_is_tried_again()
    {
        int logins = 0;
        await using FakeNode node = FakeNode.Start((request, connection) =>
        {
            if (request.Operation == Operation.LogIn && ++logins == 1)
            {
                connection.Dispose();
                return;
            }

            connection.Done(request);
        });
        await using HoldfastClient client = ClientOf(options => options with { RetryUnreachable = false }, node.Endpoint);

        Assert.NotNull(await client.GetAsync(Key));
        Assert.Equal((2, 1), (logins, client.Retries));
    }

    [Fact]
    public async Task A_user_with_too_many_connections_is_let_in_once_there_is_room()
    {
        int logins = 0;
        await using FakeNode node = FakeNode.Start((request, connection) => Answer(
            request, connection, request.Operation == Operation.LogIn && ++logins < 3 ? FaultCode.TooManyRequests : FaultCode.None));
        await using HoldfastClient client = ClientOf(options => options, node.Endpoint);

        Assert.NotNull(await client.GetAsync(Key));
        Assert.Equal(2, client.Retries);
    }

    [Fact]
    public async Task A_user_at_its_limit_waits_as_long_as_it_is_told_and_does_not_go_to_another_node()
    {
        int calls = 0;
        await using FakeNode node = FakeNode.Start((request, connection) =>
        {
            if (request.Operation == Operation.Get && ++calls == 1)
            {
                connection.Fault(request, FaultCode.TooManyRequests, Outcome.NotApplied, retryAfterMs: 1);
                return;
            }

            connection.Done(request);
        });
        await using FakeNode other = FakeNode.Start((request, connection) => connection.Done(request));
        await using HoldfastClient client = ClientOf(options => options, node.Endpoint, other.Endpoint);

        Assert.NotNull(await client.GetAsync(Key));
        Assert.Equal((2, 0), (calls, other.Connections));
    }

    [Fact]
    public async Task When_a_login_ends_what_is_under_way_is_still_answered_and_the_next_call_logs_in_anew()
    {
        var written = new TaskCompletionSource<(ReceivedRequest Request, FakeConnection Connection)>(TaskCreationOptions.RunContinuationsAsynchronously);
        bool isOver = true;
        await using FakeNode node = FakeNode.Start((request, connection) =>
        {
            if (request.Operation == Operation.Put)
            {
                written.SetResult((request, connection));
            }
            else
            {
                Answer(request, connection, request.Operation == Operation.Get && isOver ? FaultCode.LoginRequired : FaultCode.None);
            }
        });
        await using HoldfastClient client = ClientOf(options => options, node.Endpoint);

        Task<PutResult> put = client.PutAsync(Key, Key);
        (ReceivedRequest request, FakeConnection first) = await written.Task;
        HoldfastException failure = await Assert.ThrowsAsync<HoldfastException>(() => client.GetAsync(Key));
        Assert.Equal(FaultCode.LoginRequired, failure.Code);
        isOver = false;
        Assert.NotNull(await client.GetAsync(Key));
        Assert.Equal(2, node.Connections);

        first.Done(request);
        Assert.Equal(1ul, (await put).Revision.Value);
    }

    [Theory]
    [InlineData(null, "Authorization: Bearer " + Secret)]
    [InlineData("ada", "Authorization: Basic YWRhOmhmX3VzZXJfMDEyMzQ1Njc4OWFiY2RlZg==")]
    public async Task The_cluster_is_described_to_the_same_user(string? user, string header)
    {
        await using FakeNode node = FakeNode.Start((_, _) => { });
        node.Documents["/v1/cluster"] = """{"partitions":16}""";
        await using HoldfastClient client = ClientOf(options => options with { User = user }, node.Endpoint);

        await client.GetClusterAsync();

        Assert.Contains(header + "\r\n", node.Head, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("401 Unauthorized", "login-required", FaultCode.LoginRequired)]
    [InlineData("403 Forbidden", "forbidden", FaultCode.Forbidden)]
    public async Task A_user_who_may_not_see_the_cluster_is_told_so_at_once(string status, string code, FaultCode expected)
    {
        await using FakeNode node = FakeNode.Start((_, _) => { });
        node.Otherwise = (status, $$"""{"code":"{{code}}","detail":"not you"}""");
        await using HoldfastClient client = ClientOf(options => options with { Timeout = Timeout.InfiniteTimeSpan }, node.Endpoint);

        HoldfastException described = await Assert.ThrowsAsync<HoldfastException>(() => client.GetClusterAsync());
        HoldfastException counted = await Assert.ThrowsAsync<HoldfastException>(() => client.CountAsync());

        Assert.All([described, counted], failure => Assert.Equal((expected, $"{code}: {node.Endpoint}: not you"), (failure.Code, failure.Message)));
    }

    [Theory]
    [InlineData("ada", null, "the secret of user 'ada' is missing")]
    [InlineData(null, "", "the secret is empty")]
    [InlineData(null, Secret + "\n", "the secret contains a line break")]
    public void Options_that_can_log_nobody_in_are_refused_without_showing_the_secret(string? user, string? secret, string problem)
    {
        var options = new HoldfastClientOptions { User = user, Secret = secret };

        ArgumentException refusal = Assert.Throws<ArgumentException>(() => new HoldfastClient(options).Dispose());

        Assert.Contains(problem, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, refusal.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Options_as_text_show_the_user_and_not_the_secret()
    {
        string text = new HoldfastClientOptions { User = "ada", Secret = Secret }.ToString();

        Assert.Contains("Endpoints = localhost:8000, User = ada", text, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, text, StringComparison.Ordinal);
    }

    private static void Answer(ReceivedRequest request, FakeConnection connection, FaultCode code)
    {
        if (code == FaultCode.None)
        {
            connection.Done(request);
        }
        else
        {
            connection.Fault(request, code, Outcome.NotApplied);
        }
    }

    private static HoldfastClient ClientOf(Func<HoldfastClientOptions, HoldfastClientOptions> change, params Endpoint[] endpoints) => new(change(new HoldfastClientOptions
    {
        Endpoints = endpoints,
        Secret = Secret,
        Timeout = TimeSpan.FromSeconds(30),
        ConnectTimeout = TimeSpan.FromSeconds(30),
        HeadStart = TimeSpan.FromSeconds(30),
    }));
}
