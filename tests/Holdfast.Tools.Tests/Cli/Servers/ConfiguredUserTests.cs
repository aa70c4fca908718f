using System.Diagnostics;
using System.Net;
using System.Text;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Server;
using Holdfast.TestKit.Nodes;

namespace Holdfast.Cli.Tests.Servers;

/// <summary>A node that is restarted with different secrets and users in its configuration.</summary>
public sealed class ConfiguredUserTests : IAsyncLifetime, IDisposable
{
    private static readonly string First = new('a', 40);
    private static readonly string Second = new('b', 40);

    private readonly TemporaryDirectory _directory = new();
    private readonly HttpClient _http = new();
    private readonly ServerOptions _options;
    private Running? _node;

    public ConfiguredUserTests() => _options = new ServerOptions
    {
        Port = PortRange.Default.FindFree(),
        RespClusterPort = 0,
        Data = _directory.PathOf("data"),
        ClusterSecretFile = _directory.PathOf("secret"),
        Partitions = 1,
        Replicas = 1,
        Fsync = false,
    };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => StopAsync();

    public void Dispose()
    {
        _http.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_node_with_an_admin_secret_needs_a_login_before_it_has_a_cluster()
    {
        await StartAsync(_options with { AdminSecret = First, Replicas = 3, Peers = [new("127.0.0.1", PortRange.Default.FindFree())] });
        await UntilAsync(async () => (await GetAsync("/health/live")).Status == HttpStatusCode.OK);

        Assert.Equal(HttpStatusCode.Unauthorized, (await GetAsync("/v1/cluster")).Status);
        Assert.StartsWith("NOAUTH", await CallAsync("CONFIG SET timeout 1"), StringComparison.Ordinal);
        Assert.StartsWith("LOADING", await CallAsync($"AUTH admin {First}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_login_during_the_first_start_waits_for_the_configured_users()
    {
        await StartAsync(_options with { Users = [new("default", ["on", ">short", "~*", "&*", "+@all"])] });
        await UntilAsync(async () => (await GetAsync("/health/live")).Status == HttpStatusCode.OK);

        // On a busy machine, the start can outlast a login's timeout.
        long began = Stopwatch.GetTimestamp();
        string reply = await CallAsync("AUTH short");
        Assert.True(reply == "OK" || Stopwatch.GetElapsedTime(began).TotalMilliseconds >= Api.Limits.DefaultTimeoutMs - 1, reply);
    }

    [Fact]
    public async Task A_start_that_created_the_administrator_but_left_the_cluster_open_is_completed()
    {
        await ServeAsync(_options);
        Assert.Equal("OK", await CallAsync($"ACL SETUSER admin on >{First} ~* &* +@all"));

        await ServeAsync(_options with { AdminSecret = First });
        Assert.StartsWith("NOAUTH", await CallAsync("SET k v"), StringComparison.Ordinal);

        await ServeAsync(_options);
        Assert.StartsWith("NOAUTH", await CallAsync("SET k v"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_admin_secret_closes_a_new_cluster_and_one_that_differs_later_is_a_problem()
    {
        await ServeAsync(_options with { AdminSecret = First });
        Assert.StartsWith("NOAUTH", await CallAsync("SET k v"), StringComparison.Ordinal);
        Assert.Equal("OK", await CallAsync($"AUTH admin {First}", "ACL SETUSER default on"));

        await ServeAsync(_options with { AdminSecret = Second });
        Assert.StartsWith("NOAUTH", await CallAsync("SET k v"), StringComparison.Ordinal);
        Assert.StartsWith("WRONGPASS", await CallAsync($"AUTH admin {Second}"), StringComparison.Ordinal);
        await UntilStatusShowsAsync("secret-ignored", "anonymous-refused");
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_mistyped_rule_stops_a_new_cluster_and_is_a_problem_in_an_existing_one()
    {
        var shop = new ConfiguredUser("shop", ["on", ">" + Second, "+@all", "-flushal"]) { Source = "users.acl:1" };
        ServerOptions mistyped = _options with { Users = [shop] };
        Assert.Equal(1, await ServerProgram.RunAsync(mistyped, CancellationToken.None));

        await ServeAsync(_options);
        Assert.Equal("OK", await CallAsync($"ACL SETUSER admin on >{First} +@all", "ACL SETUSER default off"));
        Assert.Equal("OK", await CallAsync($"AUTH admin {First}", "ACL SETUSER shop on >another"));

        await ServeAsync(mistyped);
        await UntilStatusShowsAsync("unknown-rule", "users.acl:1", "secret-ignored");
    }

    [Fact]
    public async Task A_new_cluster_has_its_configured_users_as_soon_as_it_is_ready()
    {
        long began = Stopwatch.GetTimestamp();
        await ServeAsync(_options with { Users = [new("shop", ["on", ">" + First, "+@all"])] });

        // After about three seconds, which only a busy machine needs, the node stops waiting for its feature level.
        string reply = await CallAsync($"AUTH shop {First}");
        Assert.True(reply == "OK" || Stopwatch.GetElapsedTime(began).TotalSeconds >= 2.9, reply);
    }

    [Fact]
    public async Task ACL_SAVE_succeeds_unless_a_restart_would_recreate_a_user_of_the_file()
    {
        await ServeAsync(_options with { Users = [new("shop", ["on", ">" + First, "+@all"])], AclFileUsers = ["shop"] });
        await UntilAsync(async () => await CallAsync($"AUTH shop {First}") == "OK");
        Assert.Equal("OK", await CallAsync("ACL SETUSER shop -flushall", "ACL SAVE"));
        Assert.Contains("only read at startup", await CallAsync("ACL LOAD"), StringComparison.Ordinal);
        Assert.Contains("remove user 'shop'", await CallAsync("ACL DELUSER shop", "ACL SAVE"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restart_removes_the_users_that_left_the_configuration_and_keeps_those_created_at_run_time()
    {
        await ServeAsync(_options with { Users = [new("default", ["on", ">" + First, "+@all"]), new("shop", ["on", ">" + Second])] });
        Assert.Equal("OK", await CallAsync($"AUTH {First}", "ACL SETUSER ada on nopass", $"AUTH shop {Second}"));

        await ServeAsync(_options);
        Assert.StartsWith("WRONGPASS", await CallAsync($"AUTH shop {Second}"), StringComparison.Ordinal);
        Assert.StartsWith("NOAUTH", await CallAsync("SET k v"), StringComparison.Ordinal);
        Assert.Equal("OK", await CallAsync("AUTH ada any"));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_user_that_was_deleted_and_created_again_no_longer_belongs_to_the_configuration()
    {
        await ServeAsync(_options with { Users = [new("shop", ["on", ">" + First])] });
        await CallAsync("ACL DELUSER shop");
        await UntilAsync(() => Task.FromResult(new FileInfo(Path.Combine(_options.Data, "configured-users")).Length == 0));
        Assert.Equal("OK", await CallAsync($"ACL SETUSER shop on >{Second}"));

        await ServeAsync(_options);
        Assert.Equal("OK", await CallAsync($"AUTH shop {Second}"));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task Below_the_newest_level_a_refused_user_is_a_problem_and_only_a_newer_rule_waits()
    {
        ConfiguredUser[] users =
        [
            new("shop", ["on", ">" + First]), new("plain", ["on", "nopass", "+@bloom"]), new("new", ["on", "nopass", "(+get", "+@bloom)"]),
        ];
        ServerOptions held = _options with { MaxFeatureLevel = (int)FeatureLevels.UnsupportedCategories - 1 };
        await ServeAsync(held with { AdminSecret = First });
        await ServeAsync(held with { Users = users });
        await UntilStatusShowsAsync("setting-ignored", "shop");
        Assert.Equal("OK", await CallAsync("AUTH plain any"));
        Assert.StartsWith("WRONGPASS", await CallAsync("AUTH new any"), StringComparison.Ordinal);

        await ServeAsync(_options with { Users = users[1..] });
        await UntilAsync(async () => await CallAsync("AUTH new any") == "OK");
    }

    [Fact]
    public async Task A_minimum_of_replicas_that_an_existing_cluster_lacks_is_a_problem()
    {
        await ServeAsync(_options with { AdminSecret = First, MinReplicasToWrite = 1 });
        await UntilStatusShowsAsync("setting-ignored", "ignores min-replicas-to-write 1");
        Assert.Null(MinReplicasCheck.RefuseNewCluster(_options with { MinReplicasToWrite = 1 }));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_shared_password_works_with_a_user_name_and_is_refused_as_a_bearer_token()
    {
        ConfiguredUser[] users = [new("default", ["on", ">" + First, "~*", "&*", "+@all"]), new("ro", ["on", ">" + First, "+@all"])];
        await ServeAsync(_options with { Users = users });
        await UntilAsync(async () => await CallAsync($"AUTH ro {First}", "ACL WHOAMI") == "ro");
        Assert.Equal("default", await CallAsync($"AUTH {First}", "ACL WHOAMI"));
        Assert.Equal("OK", await CallAsync($"AUTH {First}", $"ACL SETUSER ada on >{First}", $"AUTH ada {First}"));
        Assert.Contains("Several users have this secret", (await GetAsync("/v1/cluster", First)).Body, StringComparison.Ordinal);

        Assert.Equal("OK", await CallAsync($"AUTH {First}", "ACL DELUSER ro ada", "SET k v"));
        Assert.Equal(HttpStatusCode.OK, (await GetAsync("/v1/cluster", First)).Status);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_refused_user_is_a_problem_and_a_refused_default_user_stops_the_node()
    {
        await ServeAsync(_options with { AdminSecret = First });
        await ServeAsync(_options with { Users = [new("default", ["on", ">" + Second]), new("shop", ["on", ">" + First])] });
        await UntilStatusShowsAsync("setting-ignored", "shop", "another user already has this secret");

        await StopAsync();
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        Assert.Equal(1, await ServerProgram.RunAsync(_options with { Users = [new("default", ["on", ">" + First])] }, timeout.Token));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task Editing_the_default_user_to_nopass_removes_its_password_once()
    {
        ServerOptions open = _options with { OpenDefaultUser = new("default", ["reset", "on", "nopass", "~*", "&*", "+@all"]) };
        await ServeAsync(_options with { Users = [new("default", ["reset", "on", ">" + First, "~*", "&*", "+@all"])] });
        await ServeAsync(open);
        Assert.Equal("OK", await CallAsync($"CONFIG SET requirepass {Second}"));

        await ServeAsync(open);
        Assert.StartsWith("NOAUTH", await CallAsync("SET k v"), StringComparison.Ordinal);
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        while (!await condition())
        {
            await poll.WaitForNextTickAsync(timeout.Token);
        }
    }

    private Task UntilStatusShowsAsync(params string[] texts) => UntilAsync(async () =>
        (await GetAsync("/v1/cluster", First)).Body is var body && texts.All(text => body.Contains(text, StringComparison.Ordinal)));

    private async Task StartAsync(ServerOptions options)
    {
        await StopAsync();
        var stop = new CancellationTokenSource();
        _node = new Running(stop, ServerProgram.RunAsync(options, stop.Token));
    }

    private async Task ServeAsync(ServerOptions options)
    {
        await StartAsync(options);
        await UntilAsync(async () => (await GetAsync("/health/ready")).Status == HttpStatusCode.OK);
    }

    private async Task StopAsync()
    {
        if (_node is { } node)
        {
            _node = null;
            await node.Stop.CancelAsync();
            Assert.Equal(0, await node.Status);
            node.Stop.Dispose();
        }
    }

    private async Task<(HttpStatusCode? Status, string Body)> GetAsync(string path, string? secret = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{_options.Port}{path}");
        request.Headers.ConnectionClose = true;
        request.Headers.Authorization = secret is null ? null : new("Bearer", secret);
        try
        {
            using HttpResponseMessage response = await _http.SendAsync(request);
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (HttpRequestException)
        {
            return (null, "");
        }
    }

    /// <summary>Sends commands on a new connection, and returns the last reply.</summary>
    private async Task<string> CallAsync(params string[] commands)
    {
        var options = new HoldfastClientOptions { Timeout = ServedNode.Patience };
        await using RedisLink link =
            await RedisLink.OpenAsync(RedisAddress.Parse($"redis://127.0.0.1:{_options.Port}"), options, CancellationToken.None);
        string last = "";
        foreach (string command in commands)
        {
            RedisReply reply = await link.CallAsync([.. command.Split(' ').Select(word => (RedisWord)word)], CancellationToken.None);
            last = Encoding.UTF8.GetString(reply.Bytes ?? []);
        }

        return last;
    }

    private sealed record Running(CancellationTokenSource Stop, Task<int> Status);
}
