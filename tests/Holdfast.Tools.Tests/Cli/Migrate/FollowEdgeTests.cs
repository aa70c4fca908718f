using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Tests.Support;
using Holdfast.Transfer.Migrate;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>What random commands don't reach: limits, rights, TLS and servers that keep failing.</summary>
[Trait("Tier", "Extended")]
public sealed class FollowEdgeTests
{
    private const string Library = "#!lua name=shop\nredis.register_function('one', function() return 1 end)";

    [SourceFact(SourceKind.Redis7)]
    public async Task Commands_above_the_limits_of_a_transaction_are_followed_exactly()
    {
        using var source = new SourceServer(SourceKind.Redis7);
        await using ServerKeys old = await source.OpenAsync();
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await old.AskAsync("EVAL", "for i = 1, 52000 do redis.call('xadd', 'log', i .. '-0', 'a', i) end", "0");
        await old.GiveAsync("COPY log capped");
        await using var follower = new RunningFollower(source.Address, node);
        await follower.SaysAsync("follows");

        string[] keys = [.. Enumerable.Range(0, 11_000).Select(i => $"key{i}")];
        await old.GiveAsync($"MSET {string.Join(" v ", keys)} v", $"DEL {string.Join(' ', keys[..10_500])}");
        await old.GiveAsync(["MULTI", "XTRIM log MAXLEN 5", "XADD capped MAXLEN 3 * a 1",
            .. Enumerable.Range(0, 200).Select(i => $"SETBIT bits {4_000_000 - i} 1"), "EXEC"]);
        await old.GiveAsync($"RPUSH list {string.Join(' ', Enumerable.Range(0, 70_000))}");
        await old.GiveAsync("SELECT 1", $"MSET {string.Join(" w ", keys[7_500..])} w", "EXPIRE key7500 5000", "SWAPDB 0 1", "SET after 1");
        await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint, KeyspaceSnapshot.Day, () => follower.Output);
        Assert.DoesNotContain("skipped", follower.Output, StringComparison.Ordinal);
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task A_login_that_the_cluster_refuses_ends_the_follower_with_a_hint()
    {
        using var source = new SourceServer(SourceKind.Redis7);
        await using var node = new HostedNode();
        await (await ServerKeys.OpenAsync(node.Endpoint)).DisposeAsync();
        var run = new CliRun { HasNodes = true, Variables = { ["HOLDFAST_SECRET"] = "the secret of another user" } };

        int status = await run.RunAsync("migrate", "follow", source.Address, "--endpoint", node.Endpoint.ToString(), "--timeout", "60s");

        Assert.True(status == ExitStatus.Refused, run.Error);
        Assert.Contains("name its user with --user", run.Error, StringComparison.Ordinal);
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task A_follower_resumes_although_the_last_transaction_of_its_predecessor_commits_late()
    {
        using var source = new SourceServer(SourceKind.Redis7);
        await (await source.OpenAsync()).DisposeAsync();
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await using (var first = new RunningFollower(source.Address, node))
        {
            await first.SaysAsync("follows");
        }

        // Without its source, the next follower waits between reading the record and writing it.
        await source.StopAsync("SAVE");
        await using var follower = new RunningFollower(source.Address, node);
        await follower.SaysAsync("retrying in");
        Migration read = Migration.Parse(Encoding.UTF8.GetBytes(await cluster.AskAsync("GET", "holdfast:migration")));
        await cluster.AskAsync("SET", "holdfast:migration", Encoding.UTF8.GetString((read with { Step = read.Step + 1 }).ToBytes()));

        source.Start();
        await using ServerKeys old = await source.OpenAsync();
        await old.GiveAsync("SET later 1");
        await follower.SaysAsync("follows");
        await UntilAsync(cluster, "1", "GET", "later");
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task A_last_id_below_the_highest_deleted_id_is_followed()
    {
        using var source = new SourceServer(SourceKind.Redis7);
        await using ServerKeys old = await source.OpenAsync();
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await old.GiveAsync("XADD copied 9 a 1", "XDEL copied 9", "XSETID copied 5");
        await using var follower = new RunningFollower(source.Address, node);
        await follower.SaysAsync("follows");

        await old.GiveAsync("XSETID copied 3", "XADD copied 4 a 1");
        await old.GiveAsync("XADD lowered 1 a 1", "XADD lowered 9 a 1", "XDEL lowered 9", "XSETID lowered 2", "XADD lowered 3 a 1");
        await old.GiveAsync("XADD reset 9 a 1", "XGROUP CREATE reset g 0", "XREADGROUP GROUP g c STREAMS reset >", "EXPIRE reset 5000");
        await old.GiveAsync("MULTI", "XDEL reset 9", "XSETID reset 0", "XADD reset 0-1 a 1", "EXEC");
        await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint, KeyspaceSnapshot.Day, () => follower.Output);
        Assert.DoesNotContain("skipped", follower.Output, StringComparison.Ordinal);
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task A_key_that_the_cluster_cannot_take_is_reported_and_stays_absent_until_it_is_replaced()
    {
        using var source = new SourceServer(SourceKind.Redis7, "--databases", "20");
        await using ServerKeys old = await source.OpenAsync();
        await using var node = new HostedNode(static options => options with { MaxValueBytes = 16 << 20 });
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await old.GiveAsync("SETRANGE dumped 17000000 x", $"SET {new string('k', 50_000)} 1", "SET grown 1", "SET healed 1",
            "SET target 1", "SELECT 17", "SET far 1", "SELECT 0");
        await using (var first = new RunningFollower(source.Address, node))
        {
            await first.SaysAsync("follows");
            await old.GiveAsync("SETRANGE grown 17000000 x", "SETRANGE healed 17000000 x", "SELECT 17");
            await old.AskAsync("FUNCTION", "LOAD", Library);
            await old.GiveAsync("SELECT 0");
            await first.SaysAsync("skipped the key healed");
            await UntilAsync(cluster, "0", "EXISTS", "healed");
            foreach (string key in (string[])["dumped of database 0", "grown of database 0", "far of database 17", "kkkkk"])
            {
                Assert.Contains($"skipped the key {key}", first.Output, StringComparison.Ordinal);
            }
        }

        await old.GiveAsync(
            "APPEND dumped tail", "APPEND grown tail", "RENAME grown target", "SET healed 2", "APPEND healed 3", "SET end 1");
        await using var second = new RunningFollower(source.Address, node);
        await UntilAsync(cluster, "1", "GET", "end");
        Assert.Equal("0 end string 1\n0 healed string 23", await cluster.ListAsync());
        Assert.Equal("1", await cluster.AskAsync("FCALL", "one", "0"));

        var switching = new CliRun { HasNodes = true };
        Assert.Equal(1, await switching.RunAsync("migrate", "switch", "--endpoint", node.Endpoint.ToString()));
        Assert.Contains("skipped the key far", switching.Error, StringComparison.Ordinal);
        Assert.Contains("skipped the key dumped", switching.Error, StringComparison.Ordinal);
        Assert.Contains("skipped the key target", switching.Error, StringComparison.Ordinal);
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task Deleting_a_library_that_is_already_gone_is_not_reported_as_skipped()
    {
        using var source = new SourceServer(SourceKind.Redis7);
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await using ServerKeys old = await source.OpenAsync();
        await old.AskAsync("FUNCTION", "LOAD", Library);
        await using var follower = new RunningFollower(source.Address, node);
        await follower.SaysAsync("follows");
        Assert.Equal("OK", await cluster.AskAsync("FUNCTION", "DELETE", "shop"));

        await old.GiveAsync("FUNCTION DELETE shop", "SET end 1");
        await UntilAsync(cluster, "1", "GET", "end");

        Assert.DoesNotContain("skipped", follower.Output, StringComparison.Ordinal);
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task The_rights_of_a_replica_suffice_and_an_emptied_server_does_not_empty_the_cluster()
    {
        using var source = new SourceServer(SourceKind.Redis7, "--user", "replica", "on", ">dummy", "+psync", "+replconf", "+ping");
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await using ServerKeys old = await source.OpenAsync();
        await old.AskAsync("FUNCTION", "LOAD", Library);
        await using var follower = new RunningFollower($"redis://replica:dummy@{source.Endpoint}", node);
        await follower.SaysAsync("follows");
        await old.GiveAsync("SELECT 3", "SET a 1");
        await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint);
        await old.GiveAsync("CLIENT KILL TYPE replica", "SET b 1");
        await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint);

        await source.StopAsync("NOSAVE");
        source.Start();
        await follower.SaysAsync("restarted with only 0 keys");
        Assert.Equal("3 a string 1\n3 b string 1", await cluster.ListAsync());
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task A_record_of_an_older_version_which_lacks_the_database_leads_to_a_new_copy()
    {
        using var source = new SourceServer(SourceKind.Redis7);
        await using ServerKeys old = await source.OpenAsync();
        await using var node = new HostedNode();
        await (await ServerKeys.OpenAsync(node.Endpoint)).DisposeAsync();
        await using (var first = new RunningFollower(source.Address, node))
        {
            await first.SaysAsync("follows");
            await old.GiveAsync("SELECT 1", "SET a 1");
            await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint);
        }

        var record = Migration.Parse((await node.Client.GetAsync(Migration.Key))!.Value);
        await node.Client.PutAsync(Migration.Key, (record with { Place = record.Place[..record.Place.LastIndexOf(':')] }).ToBytes());
        await old.GiveAsync("SET b 1");
        await using var second = new RunningFollower(source.Address, node);
        await second.SaysAsync("copied 2 keys");
        await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint);
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task The_old_server_may_need_tls_while_the_cluster_has_none()
    {
        using var files = new TemporaryDirectory();
        using var authority = TestAuthority.Create("old");
        using X509Certificate2 certificate = authority.Issue("localhost");
        (string ca, string own, string key, int port) = (files.PathOf("ca"), files.PathOf("cert"), files.PathOf("key"), PortRange.Default.FindFree());
        await File.WriteAllTextAsync(ca, authority.Pem);
        TestAuthority.Write(certificate, own, key);
        using var source = new SourceServer(
            SourceKind.Redis7, "--tls-port", $"{port}", "--tls-cert-file", own, "--tls-key-file", key, "--tls-ca-cert-file", ca);
        await using ServerKeys old = await source.OpenAsync();
        await old.GiveAsync("SET a 1");
        await using var node = new HostedNode();
        await (await ServerKeys.OpenAsync(node.Endpoint)).DisposeAsync();
        await using var follower = new RunningFollower(
            $"rediss://localhost:{port}", node, "--source-tls-ca", ca, "--source-tls-cert", own, "--source-tls-key", key);
        await follower.SaysAsync("copied 1 key in");
    }

    [Fact]
    public async Task A_server_whose_dump_keeps_failing_is_retried_less_and_less_often()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        listener.Start();
        await using var node = new HostedNode();
        await (await ServerKeys.OpenAsync(node.Endpoint)).DisposeAsync();
        await using var follower = new RunningFollower($"redis://{listener.LocalEndpoint}", node);
        (await listener.AcceptTcpClientAsync(timeout.Token)).Dispose();
        for (int attempt = 0; attempt < 3; attempt++)
        {
            using TcpClient client = await listener.AcceptTcpClientAsync(timeout.Token);
            await client.GetStream()
                .WriteAsync(Encoding.ASCII.GetBytes($"+OK\r\n+OK\r\n+FULLRESYNC {new string('a', 40)} 0\r\n$100\r\nREDIS"));
            client.Client.Shutdown(SocketShutdown.Send);
            await follower.SaysAsync(
                $"was interrupted after 5 bytes (the server closed the connection); see that server's log; retrying in {1 << attempt} s");
        }
    }

    private static async Task UntilAsync(ServerKeys server, string reply, params string[] command)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        while (await server.AskAsync(command) != reply)
        {
            await timer.WaitForNextTickAsync(timeout.Token);
        }
    }
}
