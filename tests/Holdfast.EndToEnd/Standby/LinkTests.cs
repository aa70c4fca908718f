using System.Net;
using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.Tls;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Standby;

[Trait("Tier", "Extended")]
public sealed class LinkTests(ITestOutputHelper output)
{
    [Fact]
    public async Task The_link_needs_a_trusted_certificate_and_a_user_with_the_standby_role()
    {
        using var folder = new TemporaryFolder();
        using Certificates trusted = new(), foreign = new();
        await using Site first = await Site.StartAsync(output, flags: [.. trusted.Flags, "--cluster-secret-file", folder["a"]]);
        await using Site second = await Site.StartAsync(output, flags: [.. trusted.Flags, "--cluster-secret-file", folder["b"]]);
        await first.Cluster.PutAsync(0, "key", "value");
        (await first.CallAsync("ACL SETUSER ops on >ops-secret ~* &* +@all")).OrThrow();
        string link = await AddUserAsync("link", "standby");
        string writer = await AddUserAsync("app", "writer");
        (await first.CallAsync("ACL SETUSER default off")).OrThrow();

        AssertRefused(await FollowAsync($"link:{link}", foreign), "certificate");
        AssertRefused(await FollowAsync($"app:{writer}", trusted), "'app'");
        Assert.Equal("primary", (string?)(await second.StatusAsync())["role"]);
        (await FollowAsync($"link:{link}", trusted)).Succeeded();

        NodeClient standby = second.Cluster.Clients[0];
        await second.Cluster.UntilAsync("the copy is complete", async () => await standby.ReadAsAsync(writer, "key") == HttpStatusCode.OK);
        Assert.Equal(HttpStatusCode.Unauthorized, await standby.ReadAsAsync(secret: null, "key"));
        Assert.StartsWith("NOPERM", (await first.CallAsync($"AUTH link {link}", "SET key other")).Text, StringComparison.Ordinal);

        // The former primary follows as the same user, which was copied with the others.
        await File.WriteAllTextAsync(folder["ops"], "ops-secret");
        await second.SwitchOverAsync("--user", "ops", "--secret-file", folder["ops"]);
        (await second.CallAsync($"AUTH app {writer}", "SET later value")).OrThrow();
        await first.Cluster.UntilAsync(
            "the former primary follows", async () => await first.Cluster.Clients[0].ReadAsAsync(writer, "later") == HttpStatusCode.OK);

        async Task<string> AddUserAsync(string name, string role) =>
            (await first.Cluster.HoldfastAsync(0, ["user", "add", name, "--role", role])).Succeeded().Out.Trim();

        Task<Ended> FollowAsync(string login, Certificates authority) =>
            second.StandbyAsync("follow", $"holdfast://{login}@{first.Cluster.AddressOf(0)}", "--primary-ca", authority.AuthorityFile);
    }

    private static void AssertRefused(Ended ended, string reason)
    {
        Assert.NotEqual(0, ended.Status);
        Assert.Contains(reason, ended.Error, StringComparison.Ordinal);
    }
}
