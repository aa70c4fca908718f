using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Tools;

/// <summary>What a user tries first.</summary>
[Collection(SteadyCluster.Name)]
public sealed class CurlTests(SteadyCluster steady)
{
    [FactNeeding("curl")]
    public async Task Curl_puts_gets_appends_and_deletes_through_any_node()
    {
        Assert.EndsWith(" 201", await CurlAsync(0, "-X", "PUT", "-d", "hello", "/v1/kv/curl/greeting"), StringComparison.Ordinal);
        Assert.Equal("hello 200", await CurlAsync(1, "/v1/kv/curl/greeting"));
        string appended = await CurlAsync(2, "-X", "POST", "-d", " world", "/v1/kv/curl/greeting?op=append");
        Assert.EndsWith(" 200", appended, StringComparison.Ordinal);
        Assert.Equal("hello world 200", await CurlAsync(0, "/get?key=curl/greeting"));
        Assert.StartsWith("""{"deleted":1""", await CurlAsync(1, "-X", "DELETE", "/v1/kv/curl/greeting"), StringComparison.Ordinal);
        Assert.EndsWith(" 404", await CurlAsync(2, "/v1/kv/curl/greeting"), StringComparison.Ordinal);
    }

    [FactNeeding("curl")]
    public async Task Curl_speaks_HTTP_2_on_the_same_port_without_asking_first() =>
        Assert.Equal("""{"status":"ready"} 200""", await CurlAsync(0, "--http2-prior-knowledge", "/health/ready"));

    [FactNeeding("curl")]
    public async Task Curl_gets_the_error_of_an_HTTP_2_request_that_is_refused_while_it_uploads()
    {
        // Above the initial flow-control window, so curl can't send it all before the server has seen the headers.
        using var folder = new TemporaryFolder();
        await File.WriteAllBytesAsync(folder["in"], new byte[1024 * 1024]);
        for (int i = 0; i < 5; i++)
        {
            string put = await CurlAsync(0, "--http2-prior-knowledge", "-T", folder["in"], "/v1/kv/curl/refused?unknown=1");
            Assert.Matches("Unknown parameter 'unknown'.* 400$", put);
        }
    }

    [FactNeeding("curl")]
    public async Task A_large_value_comes_back_as_it_went_in()
    {
        using var folder = new TemporaryFolder();
        byte[] value = new byte[4 * 1024 * 1024];
        new Random(1).NextBytes(value);
        await File.WriteAllBytesAsync(folder["in"], value);
        string put = await CurlAsync(0, "-X", "PUT", "--data-binary", $"@{folder["in"]}", "/v1/kv/curl/large");
        Assert.EndsWith(" 201", put, StringComparison.Ordinal);
        Assert.Equal(" 200", await CurlAsync(1, "-o", folder["out"], "/v1/kv/curl/large"));
        Assert.Equal(value, await File.ReadAllBytesAsync(folder["out"]));
    }

    [FactNeeding("curl")]
    public async Task What_curl_has_already_is_not_sent_again()
    {
        using var folder = new TemporaryFolder();
        Assert.EndsWith(" 201", await CurlAsync(0, "-X", "PUT", "-d", "hello", "/v1/kv/curl/tagged"), StringComparison.Ordinal);
        Assert.Equal("hello 200", await CurlAsync(0, "--etag-save", folder["tag"], "/v1/kv/curl/tagged"));
        Assert.Equal(" 304", await CurlAsync(1, "--etag-compare", folder["tag"], "/v1/kv/curl/tagged"));
        Assert.EndsWith(" 200", await CurlAsync(2, "-X", "PUT", "-d", "new", "/v1/kv/curl/tagged"), StringComparison.Ordinal);
        Assert.Equal("new 200", await CurlAsync(1, "--etag-compare", folder["tag"], "/v1/kv/curl/tagged"));
    }

    [FactNeeding("curl")]
    public async Task A_key_that_curl_encodes_is_the_key_that_was_meant()
    {
        Assert.EndsWith(" 201", await CurlAsync(0, "-X", "PUT", "-d", "1", "/v1/kv/curl/a%20b+c"), StringComparison.Ordinal);
        Assert.Equal("1 200", await CurlAsync(1, "-G", "--data-urlencode", "key=curl/a b+c", "/get"));
    }

    [FactNeeding("curl")]
    public async Task A_probe_may_name_the_node_by_its_address() =>
        Assert.Equal("""{"status":"ready"} 200""", await CurlAsync(0, "-H", "Host: 10.244.0.5:8000", "/health/ready"));

    private async Task<string> CurlAsync(int id, params string[] arguments) => (await Tool.RunAsync(
        "curl", ["-sS", "-w", " %{http_code}", .. arguments[..^1], $"localhost:{steady.Nodes.PortOf(id)}{arguments[^1]}"])).Succeeded().Out;
}
