using System.Net.Sockets;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Diagnostics;
using Holdfast.Rest.Json;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Diagnostics;

public sealed class HotKeyTests : HostedTest
{
    private long _nowMicros;

    [Fact]
    public async Task Requests_over_HTTP_are_counted_only_while_a_measurement_runs()
    {
        Assert.False(Options.Traffic.IsOn);
        HotKeysBody report;
        do
        {
            Task<Answer> measuring = Host.SendAsync("GET", "/v1/hotkeys?duration=100ms");
            while (!measuring.IsCompleted)
            {
                await Host.PutAsync("/v1/kv/hot", "1");
            }

            report = JsonSerializer.Deserialize((await measuring).Text, RestJson.Default.HotKeysBody)!;
        }
        while (report.Commands == 0);

        HotKeyBody key = Assert.Single(report.Keys);
        Assert.Equal(("hot", report.Commands, report.Commands), (key.Key.Name, key.Commands, key.Writes));
        Assert.False(Options.Traffic.IsOn);
    }

    [Fact]
    public async Task A_client_that_disconnects_turns_the_tracking_off()
    {
        using (TcpClient client = await Host.ConnectAsync())
        {
            await client.GetStream().WriteAsync(Bytes("GET /v1/hotkeys?duration=60s HTTP/1.1\r\nHost: localhost\r\n\r\n"));
            await Eventually.HoldsAsync(() => Options.Traffic.IsOn);
        }

        await Eventually.HoldsAsync(() => !Options.Traffic.IsOn);
        await Eventually.HoldsAsync(() => Host.Left == 1);
    }

    [Theory]
    [InlineData("/v1/hotkeys?duration=61s")]
    [InlineData("/v1/hotkeys?limit=0")]
    [InlineData("/v1/traffic?duration=soon")]
    public async Task Invalid_parameters_are_refused(string target) => Assert.Equal(400, (await Host.SendAsync("GET", target)).Status);

    [Fact]
    public async Task Measuring_needs_the_right_to_start_HOTKEYS()
    {
        Users.Set("ada", "on ~* +hotkeys|get");
        Assert.Equal(403, (await Host.SendAsync("GET", "/v1/hotkeys", FakeUsers.As("ada"))).Status);
    }

    [Fact]
    public void A_hot_key_keeps_its_count_among_more_keys_than_fit()
    {
        HotKeysBody report = Analyze(Enumerable.Range(0, 60_000).Select(i => Command("get", "c", 0, i % 10 == 0 ? "hot" : $"cold:{i}")));
        Assert.Equal((false, 60_000L, "hot", 6_000L), (report.Exact, report.Commands, report.Keys[0].Key.Name, report.Keys[0].Commands));
        Assert.Empty(report.Hints);
    }

    [Fact]
    public void A_queue_without_a_hash_tag_gets_a_hint_and_one_with_a_tag_does_not()
    {
        HintBody hint = Assert.Single(Analyze(Enumerable.Range(0, 20).SelectMany(i => (ObservedCommand[])
        [
            Command("evalsha", "c", 2_000, "bull:mails:wait", "bull:mails:active", "bull:mails:meta", $"bull:mails:{i}"),
            Command("evalsha", "c", 500, "bull:{video}:wait", "bull:{video}:active"),
            Command("mget", "c", 500, "a", "b", "c"),
        ])).Hints);
        Assert.Equal("spanning-keys", hint.Code);
        Assert.Matches(@"^20 calls of `EVALSHA` \(50% of the writes\) spanned up to [34] partitions, and took 2.0 ms", hint.Observed);
        Assert.All(hint.Keys, static key => Assert.StartsWith("bull:mails:", key.Name, StringComparison.Ordinal));
    }

    [Fact]
    public void Only_a_client_that_waits_for_each_of_many_writes_gets_a_hint()
    {
        IEnumerable<ObservedCommand> Writes(Func<int, string> client, long gapMicros) => Enumerable.Range(0, 2_000).Select(i =>
        {
            _nowMicros += gapMicros;
            return Command("set", client(i), 1_000, $"k{i}");
        });
        Assert.Equal(
            "The client one sent 2,000 writes one by one, and spent 100% of its time waiting for them, 1.0 ms for each.",
            Assert.Single(Analyze(Writes(static _ => "one", gapMicros: 0)).Hints).Observed);
        Assert.Empty(Analyze(Writes(static _ => "pipelined", gapMicros: -900)).Hints);
        Assert.Empty(Analyze(Writes(static _ => "idle", gapMicros: 10_000)).Hints);
        Assert.Empty(Analyze(Writes(static i => $"pool{i % 20}", gapMicros: -950)).Hints);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Very_large_values_get_a_hint_with_their_keys()
    {
        ObservedCommand large = Command("get", "c", 8_000, "report");
        large.Bytes = 3 << 20;
        HintBody hint = Assert.Single(Analyze([large, large, Command("get", "c", 100, "small")]).Hints);
        Assert.Equal("2 commands transferred 1 MiB or more (at most 3.0 MiB), and took 8.0 ms on average.", hint.Observed);
        Assert.Equal("report", Assert.Single(hint.Keys).Name);
    }

    [Fact]
    public void A_report_reveals_neither_unreadable_keys_nor_client_addresses()
    {
        ObservedCommand large = Command("get", "c", 1, "secret:large");
        large.Bytes = 3 << 20;
        HotKeysBody report = Analyze(
            [
                large,
                .. Enumerable.Range(0, 100).Select(_ => Command("set", "10.0.0.7:1", 1_000, "secret:hot")),
                .. Enumerable.Range(0, 20).Select(_ => Command("mset", "c", 1_000, "app:a", "secret:b", "secret:c")),
            ],
            "on ~app:* %W~secret:* +hotkeys");
        Assert.Equal(("app:a", "serial-writes"), (Assert.Single(report.Keys).Key.Name, Assert.Single(report.Hints).Code));
        Assert.DoesNotMatch(@"secret|10\.0\.0\.7", JsonSerializer.Serialize(report, RestJson.Default.HotKeysBody));
    }

    private ObservedCommand Command(string name, string client, long micros, params string[] keys)
    {
        var command = new ObservedCommand(client) { Name = name, IsWrite = name is not ("get" or "mget"), StartMicros = _nowMicros };
        command.EndMicros = _nowMicros += micros;
        Array.ForEach(keys, key => command.AddKey(Bytes(key)));
        return command;
    }

    private HotKeysBody Analyze(IEnumerable<ObservedCommand> commands, string rules = "on ~* +@all")
    {
        Users.Set("ada", rules);
        Login login = Users.Access.LogIn("ada", Bytes(FakeUsers.SecretOf("ada")), new Caller("127.0.0.1:1", IsLocal: true, "http"))!;
        var analysis = new HotKeyAnalysis(Gate, new Viewer(login, Users.Access));
        foreach (ObservedCommand command in commands)
        {
            analysis.Add(command);
        }

        return analysis.Report(node: 0, durationMs: 1_000, limit: 5);
    }
}
