using System.IO.Compression;
using System.Text.RegularExpressions;
using Holdfast.Api;

namespace Holdfast.ConsoleSite.Tests;

public sealed partial class ConsolePagesTests(SiteHost host) : IClassFixture<SiteHost>
{
    private const string Packed = "Accept-Encoding: gzip, deflate, br";

    [Fact]
    public async Task A_browser_is_led_to_the_console_and_a_tool_is_not()
    {
        using HttpResponseMessage led = await GetAsync("/", "Accept: text/html,application/xhtml+xml,*/*;q=0.8");
        using HttpResponseMessage tool = await GetAsync("/", "Accept: */*");
        using HttpResponseMessage bare = await GetAsync("/console");

        Assert.Equal((302, "console/"), ((int)led.StatusCode, led.Headers.Location?.OriginalString));
        Assert.Equal(404, (int)tool.StatusCode);
        Assert.Equal((302, "console/"), ((int)bare.StatusCode, bare.Headers.Location?.OriginalString));
    }

    [Fact]
    public async Task All_that_the_page_names_is_there_and_may_be_kept_for_ever()
    {
        using HttpResponseMessage page = await GetAsync("/console/");
        string[] names = await NamedByPageAsync();

        Assert.Equal("no-cache", page.Headers.CacheControl?.ToString());
        Assert.Equal(SiteFiles.Embedded.Paths.Where(static path => path.EndsWith(".css", StringComparison.Ordinal)).Order(), names.Where(static name => name.EndsWith(".css", StringComparison.Ordinal)).Order());
        foreach (string name in names)
        {
            using HttpResponseMessage file = await GetAsync($"/console/{name}");
            Assert.Equal((200, "public, max-age=31536000, immutable"), ((int)file.StatusCode, string.Join(',', file.Headers.GetValues("Cache-Control"))));
            Assert.Equal(name.EndsWith(".css", StringComparison.Ordinal) ? "text/css" : "text/javascript", file.Content.Headers.ContentType?.MediaType);
        }
    }

    [Fact]
    public async Task The_first_view_takes_less_than_100_kB()
    {
        long total = 0;
        foreach (string name in (string[])[string.Empty, .. await NamedByPageAsync()])
        {
            using HttpResponseMessage file = await GetAsync($"/console/{name}", Packed);
            Assert.Equal("gzip", file.Content.Headers.ContentEncoding.Single());
            total += file.Content.Headers.ContentLength!.Value;
        }

        Assert.InRange(total, 10_000, 100_000);
    }

    [Fact]
    public async Task Who_can_not_unpack_gets_the_same_bytes()
    {
        using HttpResponseMessage packed = await GetAsync("/console/", Packed);
        using HttpResponseMessage plain = await GetAsync("/console/");
        await using var unpacked = new GZipStream(await packed.Content.ReadAsStreamAsync(), CompressionMode.Decompress);
        using var reader = new StreamReader(unpacked);

        Assert.Equal(await plain.Content.ReadAsStringAsync(), await reader.ReadToEndAsync());
    }

    [Fact]
    public async Task The_browser_is_told_to_load_nothing_from_elsewhere_and_to_ask_the_cluster_alone()
    {
        host.Current = host.Current with { Nodes = [Node("kv-0.internal:8000"), Node("[2001:db8::1]:8000"), Node("x; script-src *")] };
        using HttpResponseMessage page = await GetAsync("/console/");
        string policy = page.Headers.GetValues("Content-Security-Policy").Single();

        Assert.StartsWith("default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:; ", policy);
        Assert.Contains("frame-ancestors 'none'", policy);
        Assert.EndsWith("; connect-src 'self' http://kv-0.internal:8000 https://kv-0.internal:8000 http://[2001:db8::1]:8000 https://[2001:db8::1]:8000", policy);
        Assert.Equal("nosniff", page.Headers.GetValues("X-Content-Type-Options").Single());
    }

    [Theory]
    [InlineData("GET", "/console/nothing.js")]
    [InlineData("GET", "/console/../index.html")]
    [InlineData("GET", "/consoles")]
    [InlineData("POST", "/console/")]
    public async Task What_is_not_there_is_passed_on(string method, string path)
    {
        using HttpResponseMessage answer = await host.SendAsync(new HttpMethod(method), path);
        Assert.Equal(404, (int)answer.StatusCode);
    }

    private static NodeView Node(string address) => new()
    {
        Id = 0,
        Address = address,
        State = NodeState.Up,
        Weight = 1,
        Leaders = 0,
        Replicas = 0,
        MemoryBytes = 0,
        Disk = new DiskView(DiskState.Ok, 0, 0),
    };

    private async Task<string[]> NamedByPageAsync()
    {
        using HttpResponseMessage page = await GetAsync("/console/");
        return [.. Names().Matches(await page.Content.ReadAsStringAsync()).Select(static match => match.Groups["name"].Value).Distinct()];
    }

    private Task<HttpResponseMessage> GetAsync(string path, params string[] headers) => host.SendAsync(HttpMethod.Get, path, headers);

    [GeneratedRegex("(href|src)=\"(?<name>[0-9a-f]{16}/[^\"]+)\"", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Names();
}
