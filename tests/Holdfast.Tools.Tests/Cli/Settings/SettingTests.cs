using System.Net;
using System.Text;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Server;

namespace Holdfast.Cli.Tests.Settings;

public sealed class SettingTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly CliRun _cli = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_flag_comes_before_a_variable_before_the_file_before_the_default()
    {
        string file = _directory.Write("c.json", """{ "port": 3, "id": 3, "partitions": 3, }""");
        _cli.Variables["HOLDFAST_PORT"] = "2";
        _cli.Variables["HOLDFAST_ID"] = "2";

        await _cli.RunAsync("server", "--port", "1", "--config", file);

        Assert.Equal((1, (uint?)2, 3, 3), (_cli.Server!.Port, _cli.Server.Id, _cli.Server.Partitions, _cli.Server.Replicas));
    }

    [Fact]
    public async Task An_unknown_back_end_starts_no_server()
    {
        _cli.Variables["HOLDFAST_BACKEND"] = "protable";

        await _cli.RunAsync("server");

        Assert.Null(_cli.Server);
        Assert.Contains("HOLDFAST_BACKEND must be 'linux' or 'portable'", _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_any_setting_a_server_is_a_cluster_of_one_on_loopback()
    {
        Assert.Equal(0, await _cli.RunAsync("server"));

        ServerOptions server = _cli.Server!;
        string data = Path.Combine("data", "node-0");
        Assert.Equal(
            new ServerOptions { Data = data, Peers = server.Peers, Given = server.Given, Bind = server.Bind, AllowedHosts = server.AllowedHosts },
            server with { Users = [], RedisSettings = [] });
        Assert.Empty(server.Users);
        Assert.Empty(server.RedisSettings);
        Assert.Empty(server.Peers);
        Assert.Empty(server.Given);
        Assert.Empty(server.Bind);
        Assert.True(server.Fsync);
        Assert.True(server.IdlePoll);
    }

    [Fact]
    public async Task Every_setting_of_a_server_is_read()
    {
        Assert.Equal(0, await _cli.RunAsync(
            "server", "--id", "4", "--port", "8004", "--peers", "a:1,[::1]:2", "--data", "d", "--partitions", "64", "--replicas", "5",
            "--partition-by", "first-level", "--zone", "hall 2", "--weight", "3", "--dead-after", "1h", "--bind", "0.0.0.0", "--insecure", "--advertise", "me:9", "--engines", "2",
            "--cluster-secret-file", "f", "--cluster-secret-optional",
            "--read-mode", "lease", "--max-clock-drift", "7",
            "--fsync", "off", "--idle-poll", "off", "--max-memory", "2GiB", "--max-value-bytes", "1024", "--watch-history", "8MiB,2m", "--max-feature-level", "18", "--http-port", "81", "--resp-port", "82",
            "--peer-port", "83",
            "--allowed-hosts", "x,y", "--max-keys-reply", "10"));

        ServerOptions server = _cli.Server!;
        Assert.Equal([new Endpoint("a", 1), new Endpoint("::1", 2)], server.Peers);
        Assert.Equal(["x", "y"], server.AllowedHosts);
        Assert.Equal([IPAddress.Any], server.Bind);
        Assert.Equal(["partitions", "replicas", "partition-by", "max-value-bytes"], server.Given);
        Assert.Equal(
            new ServerOptions
            {
                Id = 4,
                Port = 8004,
                Peers = server.Peers,
                Data = "d",
                Partitions = 64,
                Replicas = 5,
                PartitionBy = PartitionBy.FirstLevel,
                Zone = "hall 2",
                Weight = 3,
                DeadAfter = TimeSpan.FromHours(1),
                Given = server.Given,
                Bind = server.Bind,
                Insecure = true,
                ClusterSecretFile = "f",
                ClusterSecretOptional = true,
                Advertise = new Endpoint("me", 9),
                Engines = 2,
                ReadMode = ReadMode.Lease,
                MaxClockDriftPercent = 7,
                Fsync = false,
                IdlePoll = false,
                MaxMemoryBytes = 2L << 30,
                MaxValueBytes = 1024,
                WatchHistory = new WatchHistory(8L << 20, TimeSpan.FromMinutes(2)),
                MaxFeatureLevel = 18,
                HttpPort = 81,
                RespPort = 82,
                PeerPort = 83,
                AllowedHosts = server.AllowedHosts,
                Users = server.Users,
                RedisSettings = server.RedisSettings,
                MaxKeysReply = 10,
            },
            server);
    }

    [Fact]
    public async Task A_list_is_repeated_or_separated_by_commas_wherever_it_stands()
    {
        IPAddress[] both = [IPAddress.Loopback, IPAddress.Parse("::1")];
        Assert.Equal(0, await _cli.RunAsync("server", "--bind", "127.0.0.1", "--bind", "::1"));
        Assert.Equal(both, _cli.Server!.Bind);
        Assert.Equal(0, await _cli.RunAsync("server", "--bind", "127.0.0.1, ::1"));
        Assert.Equal(both, _cli.Server!.Bind);
        Assert.Equal(0, await _cli.RunAsync("server", "--config", _directory.Write("b.json", """{"bind": ["127.0.0.1", "::1"]}""")));
        Assert.Equal(both, _cli.Server!.Bind);
        _cli.Variables["HOLDFAST_BIND"] = "localhost";
        Assert.Equal(0, await _cli.RunAsync("server"));
        Assert.Equal(both, _cli.Server!.Bind);
        Assert.Equal(2, await _cli.RunAsync("server", "--bind", "127.0.0.1,me"));
        Assert.Contains("'127.0.0.1,me' is not a list of IP addresses", _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lists_and_booleans_may_be_written_as_json_is()
    {
        string file = _directory.Write("c.json", """
            {
              // A comment.
              "peers": ["a:1", "b:2"], "bind": "0.0.0.0", "insecure": true, "fsync": "off", "data": null
            }
            """);

        Assert.Equal(0, await _cli.RunAsync("server", "--config", file));
        Assert.Equal([new Endpoint("a", 1), new Endpoint("b", 2)], _cli.Server!.Peers);
        Assert.Equal((true, false), (_cli.Server.Insecure, _cli.Server.Fsync));
    }

    [Theory]
    [InlineData("""{"Port": 8001, "maxKeysReply": 7, "ID": "2"}""")]
    [InlineData("{\r\n  \"PORT\": 8001,\r\n\r\n  \"max_keys_reply\": 7,\r\n  \"id\": 2,\r\n}")]
    public async Task A_configuration_is_read_as_people_write_and_save_it(string text)
    {
        foreach (Encoding encoding in new[] { new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode })
        {
            string file = _directory.PathOf("c.json");
            await File.WriteAllTextAsync(file, text, encoding);

            Assert.Equal(0, await _cli.RunAsync("server", "--config", file));
            Assert.Equal((8001, 7, (uint?)2), (_cli.Server!.Port, _cli.Server.MaxKeysReply, _cli.Server.Id));
        }
    }

    [Theory]
    [InlineData("latin1", "line 2: the text is not UTF-8")]
    [InlineData("utf-16", "line 1: the text has zero bytes")]
    public async Task A_configuration_in_another_encoding_without_a_mark_is_refused(string encoding, string message)
    {
        string file = _directory.PathOf("c.json");
        await File.WriteAllBytesAsync(file, Encoding.GetEncoding(encoding).GetBytes("{\n\"zone\": \"zürich\"}"));

        Assert.Equal(2, await _cli.RunAsync("server", "--config", file));
        Assert.Contains($"{file}: {message}", _cli.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"prot": 8000}""", "unknown setting \"prot\"")]
    [InlineData("""{"port": "x"}""", "\"port\": 'x' is not a port")]
    [InlineData("""[]""", "one JSON object")]
    [InlineData("""{"port": """, "can't read the configuration")]
    [InlineData("""{"weight": 0}""", "\"weight\": '0' is not a number from 1 to 1000")]
    public async Task A_wrong_configuration_is_named_and_nothing_starts(string text, string what)
    {
        string file = _directory.Write("c.json", text);
        _cli.Variables["HOLDFAST_CONFIG"] = file;

        Assert.Equal(2, await _cli.RunAsync("server"));
        Assert.Null(_cli.Server);
        Assert.Contains(what, _cli.Error, StringComparison.Ordinal);
        Assert.Contains(file, _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_variable_that_can_not_be_read_is_named()
    {
        _cli.Variables["HOLDFAST_MAX_MEMORY"] = "lots";

        Assert.Equal(2, await _cli.RunAsync("server"));
        Assert.Contains("HOLDFAST_MAX_MEMORY: 'lots' is not a size of at least", _cli.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("100")]
    [InlineData("0")]
    [InlineData("1023KiB")]
    public async Task A_bound_on_memory_whose_unit_was_left_out_is_refused_wherever_it_is_set(string size)
    {
        string what = $"'{size}' is not a size of at least 1MiB, such as 512MiB";
        Assert.Equal(2, await _cli.RunAsync("server", "--max-memory", size));
        Assert.Contains(what, _cli.Error, StringComparison.Ordinal);

        Assert.Equal(2, await _cli.RunAsync("server", "--config", _directory.Write("c.json", $$"""{"max-memory": "{{size}}"}""")));
        Assert.Contains("\"max-memory\": " + what, _cli.Error, StringComparison.Ordinal);

        _cli.Variables["HOLDFAST_MAX_MEMORY"] = size;
        Assert.Equal(2, await _cli.RunAsync("server"));
        Assert.Contains("HOLDFAST_MAX_MEMORY: " + what, _cli.Error, StringComparison.Ordinal);
        Assert.Null(_cli.Server);
    }

    [Theory]
    [InlineData("65536", 65536)]
    [InlineData("64KiB", 65536)]
    [InlineData("16m", 16 << 20)]
    public async Task The_longest_value_may_have_a_unit(string size, int bytes)
    {
        await _cli.RunAsync("server", "--max-value-bytes", size);
        Assert.Equal(bytes, _cli.Server!.MaxValueBytes);
    }

    [Theory]
    [InlineData("0")]
    [InlineData("65MiB")]
    [InlineData("99999999999")]
    public async Task A_longest_value_beyond_what_records_hold_is_refused(string size)
    {
        Assert.Equal(2, await _cli.RunAsync("server", "--max-value-bytes", size));
        Assert.Contains($"'{size}' is not a number of bytes from 1 to 67108864", _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_endpoint_is_localhost_8000_unless_set()
    {
        await _cli.RunAsync("list");
        _cli.Variables["HOLDFAST_ENDPOINT"] = "a:1,b:2";
        await _cli.RunAsync("list");
        await _cli.RunAsync("list", "--endpoint", "c:3", "--timeout", "1m");

        Assert.Equal([new Endpoint("localhost", 8000)], _cli.Connected[0].Endpoints);
        Assert.Equal([new Endpoint("a", 1), new Endpoint("b", 2)], _cli.Connected[1].Endpoints);
        Assert.Equal([new Endpoint("c", 3)], _cli.Connected[2].Endpoints);
        Assert.Equal(TimeSpan.FromMinutes(1), _cli.Connected[2].Timeout);
    }

    [Theory]
    [InlineData("http://a:1")]
    [InlineData("http://a:1/,b:2")]
    [InlineData(" a:1 , http://b:2/ ")]
    [InlineData("a:1 b:2")]
    public async Task An_endpoint_may_be_written_as_a_browser_shows_it(string text)
    {
        Assert.Equal(0, await _cli.RunAsync("list", "--endpoint", text));
        Assert.Equal([new Endpoint("a", 1), new Endpoint("b", 2)], _cli.Connected[0].Endpoints.Append(new Endpoint("b", 2)).Distinct());
    }

    [Fact]
    public async Task A_proxy_is_told_of_some_node_and_how_it_is_reached()
    {
        Assert.Equal(0, await _cli.RunAsync("proxy", "--port", "9000"));
        Assert.Equal(9000, _cli.Proxy!.Port);
        Assert.Equal([Endpoint.Default], _cli.Proxy.Peers);

        Assert.Equal(0, await _cli.RunAsync("proxy", "--join", "a:1,b:2", "--bind", "0.0.0.0", "--insecure", "--advertise", "me:9", "--allowed-hosts", "x", "--cluster-secret-file", "f"));
        Assert.Equal([new Endpoint("a", 1), new Endpoint("b", 2)], _cli.Proxy!.Peers);
        Assert.Equal("f", _cli.Proxy.ClusterSecretFile);
        Assert.Equal((new Endpoint("me", 9), true), (_cli.Proxy.Advertise, _cli.Proxy.Insecure));
        Assert.Equal(["x"], _cli.Proxy.AllowedHosts);

        Assert.Equal(2, await _cli.RunAsync("proxy", "--bind", "0.0.0.0"));
        Assert.Contains("add --insecure to accept the risk", _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_node_joins_with_the_data_of_its_port_or_its_id()
    {
        Assert.Equal(0, await _cli.RunAsync("server", "--port", "8003", "--join", "a:1,b:2"));
        Assert.Equal([new Endpoint("a", 1), new Endpoint("b", 2)], _cli.Server!.Peers);
        Assert.Equal((true, null, Path.Combine("data", "port-8003")), (_cli.Server.Joins, _cli.Server.Id, _cli.Server.Data));

        Assert.Equal(0, await _cli.RunAsync("server", "--id", "3", "--join", "a:1", "--dead-after", "off"));
        Assert.Equal((3u, Path.Combine("data", "node-3"), null), (_cli.Server.Id, _cli.Server.Data, _cli.Server.DeadAfter));

        Assert.Equal(2, await _cli.RunAsync("server", "--join", "a:1", "--peers", "b:2"));
        Assert.Contains("--join and --peers cannot be used together", _cli.Error, StringComparison.Ordinal);
        Assert.Equal(2, await _cli.RunAsync("server", "--dead-after", "4s"));
        Assert.Contains("'4s' is not a duration of at least 5s", _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_and_a_dev_cluster_take_a_heartbeat_interval_and_an_election_timeout()
    {
        var expected = new TimingOptions(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(1));
        _cli.Variables["HOLDFAST_ELECTION_TIMEOUT"] = "1s";

        Assert.Equal(0, await _cli.RunAsync("server", "--heartbeat-interval", "200ms"));
        Assert.Equal(expected, _cli.Server!.Timing);
        Assert.Equal(0, await _cli.RunAsync("dev", "--heartbeat-interval", "200ms"));
        Assert.Equal(expected, _cli.Dev!.Timing);
    }

    [Theory]
    [InlineData("--election-timeout", "150ms", "lease reads on other nodes rely on at least 300ms")]
    [InlineData("--election-timeout", "11s", "'11s' is not a duration from 300ms to 10s")]
    [InlineData("--heartbeat-interval", "25ms", "in steps of 10ms")]
    [InlineData("--heartbeat-interval", "50", "'50' is not a duration from 10ms to 1s")]
    [InlineData("--heartbeat-interval", "200ms", "raise --election-timeout to at least 600ms")]
    public async Task Timing_that_is_unsafe_or_unstable_is_refused(string flag, string value, string error)
    {
        Assert.Equal(2, await _cli.RunAsync("server", flag, value));
        Assert.Contains(error, _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pods_with_the_same_settings_form_a_cluster_of_as_many_as_are_listed_and_later_ones_join_it()
    {
        _cli.Variables["HOLDFAST_ID"] = "my-holdfast-2";
        Assert.Equal(0, await _cli.RunAsync("server", "--peers", "a:1,b:1,c:1", "--data", "/data"));
        Assert.Equal((2u, false), (_cli.Server!.Id, _cli.Server.Joins));

        _cli.Variables["HOLDFAST_ID"] = "my-holdfast-3";
        Assert.Equal(0, await _cli.RunAsync("server", "--peers", "a:1,b:1,c:1", "--data", "/data"));
        Assert.Equal((null, true, 3), (_cli.Server.Id, _cli.Server.Joins, _cli.Server.Peers.Count));

        // A number alone says nothing about the others.
        Assert.Equal(0, await _cli.RunAsync("server", "--id", "3", "--peers", "a:1,b:1"));
        Assert.Equal((3u, false), (_cli.Server.Id, _cli.Server.Joins));
        Assert.Equal(2, await _cli.RunAsync("server", "--id", "-3"));
        Assert.Equal(2, await _cli.RunAsync("server", "--id", "holdfast"));
    }

    [Fact]
    public async Task A_bound_of_memory_is_given_or_refused_or_left_to_the_node()
    {
        await _cli.RunAsync("server");
        Assert.Equal((null, false), (_cli.Server!.MaxMemoryBytes, _cli.Server.IsMaxMemoryAuto));
        await _cli.RunAsync("server", "--max-memory", "1GiB");
        Assert.Equal((1L << 30, false), (_cli.Server.MaxMemoryBytes, _cli.Server.IsMaxMemoryAuto));
        await _cli.RunAsync("server", "--max-memory", "off");
        Assert.Equal((null, false), (_cli.Server.MaxMemoryBytes, _cli.Server.IsMaxMemoryAuto));
        await _cli.RunAsync("server", "--max-memory", "auto");
        Assert.Equal((null, true), (_cli.Server.MaxMemoryBytes, _cli.Server.IsMaxMemoryAuto));
    }

    [Fact]
    public async Task Keys_are_evicted_only_by_a_policy_that_is_given()
    {
        await _cli.RunAsync("server");
        Assert.Equal(("noeviction", 5), (_cli.Server!.EvictionPolicy.Name(), _cli.Server.EvictionSamples));
        await _cli.RunAsync("server", "--maxmemory-policy", "volatile-ttl", "--maxmemory-samples", "10");
        Assert.Equal((EvictionPolicy.VolatileTtl, 10), (_cli.Server.EvictionPolicy, _cli.Server.EvictionSamples));
    }

    [Fact]
    public async Task Dev_takes_its_defaults_from_the_contract()
    {
        await _cli.RunAsync("dev");
        Assert.Equal(new DevOptions { Nodes = 3, Port = 8000, Data = "data", Partitions = null }, _cli.Dev);

        await _cli.RunAsync("dev", "--nodes", "5", "--port", "9000", "--resp-cluster-port", "9100", "--data", "d", "--partitions", "4", "--cluster-secret-file", "f");
        Assert.Equal(new DevOptions { Nodes = 5, Port = 9000, RespClusterPort = 9100, Data = "d", Partitions = 4, ClusterSecretFile = "f" }, _cli.Dev);
    }

    [Theory]
    [InlineData("17000", 17000)]
    [InlineData("off", 0)]
    [InlineData("0", 0)]
    public async Task The_cluster_port_may_be_moved_or_turned_off(string text, int expected)
    {
        await _cli.RunAsync("server", "--resp-cluster-port", text);
        Assert.Equal(expected, _cli.Server!.RespClusterPort);

        _cli.Variables["HOLDFAST_RESP_CLUSTER_PORT"] = text;
        await _cli.RunAsync("server");
        Assert.Equal(expected, _cli.Server!.RespClusterPort);
    }

    [Fact]
    public async Task A_cluster_port_does_not_go_with_partitions_by_the_first_level()
    {
        Assert.Equal(2, await _cli.RunAsync("server", "--partition-by", "first-level", "--resp-cluster-port", "17000"));
        Assert.Contains("--resp-cluster-port cannot be used with --partition-by first-level", _cli.Error, StringComparison.Ordinal);
        Assert.Null(_cli.Server);
    }
}
