using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Logins;

public sealed class LoginTests : HostedTest
{
    private static readonly IPAddress There = IPAddress.Parse("10.0.0.9");

    [Fact]
    public async Task While_there_are_no_users_this_machine_may_do_everything_and_others_must_log_in()
    {
        Assert.Equal(201, (await Host.PutAsync("/v1/kv/a", "1")).Status);
        await using RestHost other = await RestHost.StartAsync();
        other.Remote = (There, null);

        await AssertUnauthorizedAsync(other, "Log in first");
        Assert.Equal(200, (await other.SendAsync("GET", "/health/live")).Status);
    }

    [Fact]
    public async Task A_default_user_that_is_off_lets_nobody_in_whatever_it_might_do()
    {
        Users.Set(User.DefaultName, "off ~* &* +@all");

        await AssertUnauthorizedAsync(Host, "Log in first");
    }

    [Fact]
    public async Task A_user_asks_with_its_secret()
    {
        Users.CloseDefault();
        Users.SetRole("ada", "writer");
        string secret = FakeUsers.SecretOf("ada");

        foreach (string header in (string[])[$"Bearer {secret}", $"bearer {secret}", Basic($"ada:{secret}"), Basic($":{secret}")])
        {
            Assert.Equal(404, (await Host.SendAsync("GET", "/v1/kv/a", "Authorization: " + header)).Status);
        }
    }

    [Theory]
    [InlineData("Bearer hf_user_no")]
    [InlineData("Bearer")]
    [InlineData("Basic")]
    [InlineData("Basic !")]
    [InlineData("Digest username=ada")]
    [InlineData("ada")]
    public async Task Wrong_credentials_are_refused_where_none_would_do(string header)
    {
        Users.SetRole("ada", "writer");

        await AssertUnauthorizedAsync(Host, "The user name or secret is wrong", "Authorization: " + header);
        Assert.Equal(404, (await Host.SendAsync("GET", "/v1/kv/a")).Status);
    }

    [Fact]
    public async Task A_secret_is_that_of_its_user_and_of_no_other()
    {
        Users.SetRole("ada", "writer");
        Users.SetRole("bob", "writer");
        Users.Set("off", "off");
        string[] wrong = [$"bob:{FakeUsers.SecretOf("ada")}", "ada:", "ada", $"off:{FakeUsers.SecretOf("off")}"];

        foreach (string pair in wrong)
        {
            await AssertUnauthorizedAsync(Host, "The user name or secret is wrong", "Authorization: " + Basic(pair));
        }
    }

    [Fact]
    public async Task A_browser_is_not_made_to_open_its_own_dialog_over_a_page()
    {
        Users.CloseDefault();
        Answer ofScript = await Host.SendAsync("GET", "/v1/kv/a", "Sec-Fetch-Mode: cors");

        Assert.Equal("Bearer realm=\"holdfast\"", ofScript.Header("WWW-Authenticate"));
    }

    [Fact]
    public async Task A_change_of_users_holds_for_the_next_call_of_a_connection()
    {
        Users.SetRole("ada", "writer");
        Assert.Equal(201, (await Host.PutAsync("/v1/kv/a", "1", FakeUsers.As("ada"))).Status);
        Users.SetRole("ada", "reader");
        Assert.Equal(403, (await Host.PutAsync("/v1/kv/a", "1", FakeUsers.As("ada"))).Status);
        Users.Remove("ada");
        Assert.Equal(401, (await Host.PutAsync("/v1/kv/a", "1", FakeUsers.As("ada"))).Status);
        Users.SetRole("ada", "writer");
        Assert.Equal(200, (await Host.PutAsync("/v1/kv/a", "1", FakeUsers.As("ada"))).Status);
    }

    [Fact]
    public async Task The_calls_of_a_connection_are_one_login_while_they_bring_the_same_secret()
    {
        Users.SetRole("ada", "reader");
        Users.SetRole("bob", "reader");
        foreach (string name in (string[])["ada", "ada", "ada", "bob", "bob"])
        {
            Assert.Equal(404, (await Host.SendAsync("GET", "/v1/kv/a", FakeUsers.As(name))).Status);
        }

        Assert.Equal(["ada", "bob"], Users.Told.Select(told => told.User));
        Assert.All(Users.Told, told => Assert.Equal(("login", "http", "done"), (told.Event, told.Caller!.Protocol, told.Outcome)));
    }

    [Fact]
    public async Task A_certificate_is_a_login_for_users_that_say_so()
    {
        Users.CloseDefault();
        Users.Set("spiffe://x/ada", "on cert ~* +@all");
        Users.Set("bob", "on cert ~* +@all");
        Users.Set("eve", "on ~* +@all");

        Assert.Equal(404, await StatusWithCertificateAsync("CN=eve", "spiffe://x/ada"));
        Assert.Equal(404, await StatusWithCertificateAsync("O=x, CN=bob", "spiffe://x/nobody"));
        Assert.Equal(401, await StatusWithCertificateAsync("CN=eve", null));
        Assert.Equal(401, await StatusWithCertificateAsync("O=bob", null));
    }

    [Fact]
    public async Task Who_takes_more_than_it_may_is_told_to_come_again()
    {
        Users.Set("ada", "on ~* +@all", static user => user with { Limits = new UserLimits(Requests: 4) });
        Answer[] answers = [.. await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => Host.SendAsync("GET", "/v1/kv", FakeUsers.As("ada"))))];

        Assert.Equal([200, 200, 200, 200, 429, 429], answers.Select(answer => answer.Status).Order());
        Answer refused = answers.First(answer => answer.Status == 429);
        Assert.Equal("1", refused.Header("Retry-After"));
        Assert.Contains("\"code\":\"too-many-requests\"", refused.Text);
        Users.UnixMs += 1000;
        Assert.Equal(200, (await Host.SendAsync("GET", "/v1/kv", FakeUsers.As("ada"))).Status);
    }

    [Fact]
    public async Task What_a_call_takes_counts_against_the_next()
    {
        Gate.Seed(Bytes("a"), new byte[50_000]);
        Users.Set("ada", "on ~* +@all", static user => user with { Limits = new UserLimits(Bytes: 10_000) });

        Assert.Equal(200, (await Host.SendAsync("GET", "/v1/kv/a", FakeUsers.As("ada"))).Status);
        Assert.Equal(429, (await Host.SendAsync("GET", "/v1/kv/b", FakeUsers.As("ada"))).Status);
        Users.UnixMs += 5100;
        Assert.Equal(404, (await Host.SendAsync("GET", "/v1/kv/b", FakeUsers.As("ada"))).Status);
    }

    [Fact]
    public async Task A_user_has_as_many_connections_as_it_may()
    {
        Users.Set("ada", "on ~* +@all", static user => user with { Limits = new UserLimits(Connections: 1) });
        Assert.Equal(404, (await Host.SendAsync("GET", "/v1/kv/a", FakeUsers.As("ada"))).Status);
        string other = $"GET /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n{FakeUsers.As("ada")}\r\n\r\n";

        Assert.StartsWith("HTTP/1.1 429 ", await Host.SendRawAsync(other));
        Assert.Equal(404, (await Host.SendAsync("GET", "/v1/kv/a")).Status);
        Assert.StartsWith("HTTP/1.1 429 ", await Host.SendRawAsync(other));
        Assert.Equal(404, (await Host.SendAsync("GET", "/v1/kv/a", FakeUsers.As("ada"))).Status);
    }

    [Fact]
    public async Task A_node_that_does_not_know_its_users_yet_is_starting_and_refuses_nobody()
    {
        Gate.PartitionCount = 0;
        Answer answer = await Host.SendAsync("GET", "/v1/cluster", FakeUsers.As("ada"));

        Assert.Equal(503, answer.Status);
        Assert.Contains("\"code\":\"starting\"", answer.Text);
    }

    private static string Basic(string pair) => "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes(pair));

    private static async Task AssertUnauthorizedAsync(RestHost host, string why, params string[] headers)
    {
        Answer answer = await host.SendAsync("GET", "/v1/kv/a", headers);

        Assert.Equal(401, answer.Status);
        Assert.Contains("\"code\":\"login-required\"", answer.Text);
        Assert.Contains(why, answer.Text);
        Assert.Equal("Bearer realm=\"holdfast\", Basic realm=\"holdfast\", charset=\"UTF-8\"", answer.Header("WWW-Authenticate"));
        Assert.Empty(host.Gate.Seen);
    }

    private async Task<int> StatusWithCertificateAsync(string subject, string? uri)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        if (uri is not null)
        {
            var names = new SubjectAlternativeNameBuilder();
            names.AddUri(new Uri(uri));
            request.CertificateExtensions.Add(names.Build());
        }

        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        Host.Remote = (There, certificate);
        string answer = await Host.SendRawAsync("GET /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
        return int.Parse(answer.Split(' ')[1]);
    }
}
