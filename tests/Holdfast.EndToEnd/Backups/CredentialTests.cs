using System.Collections.Concurrent;
using Holdfast.EndToEnd.Harness;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Holdfast.EndToEnd.Backups;

/// <summary>
/// The program signs its S3 requests with the credentials of each source. The SDK loads some of them by name at run time, so only the built
/// program shows that they are there. All services are one mock on loopback.
/// </summary>
[Trait("Tier", "Extended")]
public sealed class CredentialTests : IAsyncLifetime, IDisposable
{
    private const string Key = "EXPECTEDKEY";
    private const string Json = $$"""
        {"Version":1,"AccessKeyId":"{{Key}}","SecretAccessKey":"dummy","Token":"dummy","Expiration":"2099-01-01T00:00:00Z"}
        """;
    private const string Role = "arn:aws:iam::123456789012:role/backups";

    /// <summary>The SHA-1 of the start URL below, by which the SDK finds a cached login.</summary>
    private const string SsoCacheName = "2a76dd796461638ee53abbca9eb0f5261eca1108";

    private readonly TemporaryFolder _home = new();
    private readonly ConcurrentQueue<string> _signatures = new();
    private WebApplication _mock = null!;

    public Task InitializeAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _mock = builder.Build();
        _mock.Run(async http => await http.Response.WriteAsync(await ReplyToAsync(http.Request)));
        return _mock.StartAsync();
    }

    public async Task DisposeAsync() => await _mock.DisposeAsync();

    public void Dispose() => _home.Dispose();

    [Theory]
    [InlineData("variables", $"AWS_ACCESS_KEY_ID={Key} AWS_SECRET_ACCESS_KEY=dummy", "")]
    [InlineData("web identity", $"AWS_ROLE_ARN={Role} AWS_WEB_IDENTITY_TOKEN_FILE=@home/token", "")]
    [InlineData("container", "AWS_CONTAINER_CREDENTIALS_FULL_URI=@mock/container AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=@home/token", "")]
    [InlineData("profile", "AWS_PROFILE=p", $"aws_access_key_id={Key}\naws_secret_access_key=dummy")]
    [InlineData("process", "AWS_PROFILE=p", "credential_process=/bin/cat @home/process.json")]
    [InlineData("assumed role", "AWS_PROFILE=p",
        $"role_arn={Role}\nsource_profile=q\n[profile q]\naws_access_key_id=dummy\naws_secret_access_key=dummy")]
    [InlineData("single sign-on", "AWS_PROFILE=p",
        "sso_start_url=http://127.0.0.1/start\nsso_region=us-east-1\nsso_account_id=123456789012\nsso_role_name=r")]
    public async Task Requests_are_signed_with_the_credentials_of_each_source(string source, string variables, string profile)
    {
        Ended ended = await VerifyAsync(variables, profile);
        Assert.True(ended.Error.Contains("there are no backups in s3://bucket", StringComparison.Ordinal), $"{source}: {ended.Error}");
        Assert.Contains($"Credential={Key}/", Assert.Single(_signatures), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData($"AWS_ROLE_ARN={Role} AWS_WEB_IDENTITY_TOKEN_FILE=@home/missing", "")]
    [InlineData("AWS_PROFILE=p", "credential_process=/bin/false")]
    public async Task A_source_that_fails_is_an_error_that_names_the_place(string variables, string profile)
    {
        Ended ended = await VerifyAsync(variables, profile);
        Assert.Equal(1, ended.Status);
        Assert.Contains("can't use s3://bucket: ", ended.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("AWS_REGION= AWS_DEFAULT_REGION=eu-west-3", "eu-west-3")]
    [InlineData("AWS_REGION=eu-north-1 AWS_DEFAULT_REGION=eu-west-3", "eu-north-1")]
    public async Task Requests_are_signed_for_the_region_that_the_aws_cli_would_use(string variables, string region)
    {
        await VerifyAsync($"AWS_ACCESS_KEY_ID={Key} AWS_SECRET_ACCESS_KEY=dummy {variables}", "");
        Assert.Contains($"/{region}/s3/", Assert.Single(_signatures), StringComparison.Ordinal);
    }

    private async Task<Ended> VerifyAsync(string variables, string profile)
    {
        (string home, string mock) = (_home["home"], _mock.Urls.Single());
        string Expand(string text) =>
            text.Replace("@home", home, StringComparison.Ordinal).Replace("@mock", mock, StringComparison.Ordinal);
        Directory.CreateDirectory($"{home}/.aws/sso/cache");
        await File.WriteAllTextAsync($"{home}/token", "dummy");
        await File.WriteAllTextAsync($"{home}/process.json", Json);
        await File.WriteAllTextAsync($"{home}/.aws/config", Expand($"[profile p]\n{profile}\n"));
        await File.WriteAllTextAsync(
            $"{home}/.aws/sso/cache/{SsoCacheName}.json",
            """{"startUrl":"http://127.0.0.1/start","region":"us-east-1","accessToken":"dummy","expiresAt":"2099-01-01T00:00:00Z"}""");

        // An empty environment has no real credentials, and with the mock as the proxy no request can leave this machine.
        string[] environment =
        [
            "-i", $"PATH={Environment.GetEnvironmentVariable("PATH")}", $"HOME={home}", "AWS_EC2_METADATA_DISABLED=true",
            "AWS_REGION=us-east-1",
            $"AWS_ENDPOINT_URL={mock}", $"AWS_EC2_METADATA_SERVICE_ENDPOINT={mock}", $"ALL_PROXY={mock}", $"HTTPS_PROXY={mock}",
            $"HTTP_PROXY={mock}",
            "NO_PROXY=127.0.0.1", .. variables.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Expand),
        ];
        return await Tool.RunAsync("env", [.. environment, .. Repository.Command, "backup", "verify", "--backups", "s3://bucket"]);
    }

    private async Task<string> ReplyToAsync(HttpRequest request)
    {
        if (request.HasFormContentType)
        {
            string? action = (await request.ReadFormAsync())["Action"];
            return $"""
                <{action}Response xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><{action}Result><Credentials>
                <AccessKeyId>{Key}</AccessKeyId><SecretAccessKey>dummy</SecretAccessKey><SessionToken>dummy</SessionToken>
                <Expiration>2099-01-01T00:00:00Z</Expiration></Credentials></{action}Result></{action}Response>
                """;
        }

        if (request.Path.StartsWithSegments("/bucket", StringComparison.Ordinal))
        {
            _signatures.Enqueue(request.Headers.Authorization.ToString());
            return "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";
        }

        return request.Path == "/container" ? Json : $$$"""
            {"roleCredentials":{"accessKeyId":"{{{Key}}}","secretAccessKey":"dummy","sessionToken":"dummy","expiration":4070908800000}}
            """;
    }
}
