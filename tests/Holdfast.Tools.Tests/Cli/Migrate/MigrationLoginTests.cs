using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Tests.Support;
using Holdfast.Cli.Tests.Types;

namespace Holdfast.Cli.Tests.Migrate;

[Trait("Tier", "Extended")]
public sealed class MigrationLoginTests : IDisposable
{
    private const string Secret = "canary-right-0123456789abcdefghijklmnop";
    private const string WrongSecret = "canary-wrong-0123456789abcdefghijklmnop";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Every_step_logs_in_as_the_owner_of_the_secret()
    {
        await using SampleNode source = await StartSecuredAsync();
        await using SampleNode target = await StartSecuredAsync();
        await source.CallAsync("SET", "before", "1");
        string url = $"redis://ada:{Secret}@{source.Node.Endpoint}";
        string file = _directory.Write("ada", Secret);
        string[] flags = ["--endpoint", $"{target.Node.Endpoint}", "--timeout", "60s", "--secret-file", file];
        using var interrupt = new CancellationTokenSource();
        var run = new CliRun { HasNodes = true, Interrupt = interrupt.Token };

        await using var follower = new RunningFollower($"holdfast://:{Secret}@{source.Node.Endpoint}", target.Node, "--secret-file", file);
        await follower.SaysAsync("in sync");
        Assert.True(await run.RunAsync(["migrate", "compare", url, .. flags]) == 0, run.Output + run.Error);
        Assert.True(await run.RunAsync(["migrate", "compare", url, "--user", "ada", .. flags]) == 0, run.Output + run.Error);
        Assert.True(await run.RunAsync(["migrate", "switch", .. flags]) == 0, run.Error);

        await target.CallAsync("SET", "after", "2");
        Task<int> mirror = run.RunAsync(["migrate", "mirror", url, .. flags]);
        await SampleNode.UntilAsync(async () => mirror.IsCompleted || (await source.CallAsync("GET", "after")).Text == "2");
        await interrupt.CancelAsync();
        Assert.True(await mirror == 0, run.Error);
    }

    [Fact]
    public async Task A_private_etcd_keyspace_stays_private_although_the_users_are_not_copied()
    {
        await using SampleNode source = await StartSecuredAsync();
        await using SampleNode target = await StartSecuredAsync();
        string file = _directory.Write("ada", Secret);
        await source.RunAsync("etcd", "access", "default", "--private", "--secret-file", file);
        string[] show = ["etcd", "access", "default", "--secret-file", file];
        Assert.DoesNotContain("private", await target.RunAsync(show), StringComparison.Ordinal);

        await using var follower = new RunningFollower($"holdfast://:{Secret}@{source.Node.Endpoint}", target.Node, "--secret-file", file);
        await follower.SaysAsync("in sync");

        Assert.Contains("private", await target.RunAsync(show), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_login_names_the_server_but_not_the_password()
    {
        await using SampleNode source = await StartSecuredAsync();
        await using SampleNode target = await StartSecuredAsync();
        string old = $"{source.Node.Endpoint}";
        string targetName = $"target (the node at {target.Node.Endpoint})";
        await AssertRefusedAsync(targetName, "compare", $"redis://ada:{Secret}@{old}", target, WrongSecret);
        await AssertRefusedAsync(targetName, "compare", $"redis://ada:{Secret}@{old}", target, secret: null);
        await AssertRefusedAsync($"source (redis://{old})", "compare", $"redis://ada:{WrongSecret}@{old}", target, Secret);
        await AssertRefusedAsync($"source (redis://{old})", "compare", $"redis://{old}", target, Secret);
        await AssertRefusedAsync($"(from redis://{old})", "follow", $"redis://ada:{WrongSecret}@{old}", target, Secret);
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task A_password_that_the_source_quotes_in_its_error_is_not_printed()
    {
        using var source = new SourceServer(SourceKind.Redis7, "--rename-command", "AUTH", "LOGIN");
        await (await source.OpenAsync()).DisposeAsync();
        await using SampleNode target = await StartSecuredAsync();

        await AssertRefusedAsync($"source ({source.Address})", "compare", $"redis://:{Secret}@{source.Endpoint}", target, Secret);
    }

    private static async Task AssertRefusedAsync(string server, string command, string url, SampleNode target, string? secret)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        var run = new CliRun { HasNodes = true, Interrupt = timeout.Token };
        if (secret is not null)
        {
            run.Variables["HOLDFAST_SECRET"] = secret;
        }

        int status = await run.RunAsync("migrate", command, url, "--endpoint", $"{target.Node.Endpoint}", "--timeout", "60s");

        Assert.True(status == ExitStatus.Refused, run.Error);
        Assert.Contains(server, run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("canary", run.Output + run.Error, StringComparison.Ordinal);
    }

    private async Task<SampleNode> StartSecuredAsync()
    {
        string file = _directory.Write(Path.GetRandomFileName(), "a-cluster-secret-that-is-long-enough");
        SampleNode node = await SampleNode.StartAsync(KeyType.Json, options => options with { ClusterSecretFile = file });
        await node.CallAsync("ACL", "SETUSER", "ada", "on", ">" + Secret, "~*", "&*", "+@all");
        await node.CallAsync("AUTH", "ada", Secret);
        await node.CallAsync("ACL", "SETUSER", "default", "off");
        return node;
    }
}
