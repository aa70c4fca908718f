using System.Net;
using System.Text;
using Holdfast.Api;
using Holdfast.Cli.Settings.RedisServer;
using Holdfast.Cli.Tests.Support;
using Holdfast.Primitives;
using Holdfast.Server;

namespace Holdfast.Cli.Tests.Settings;

public sealed class RedisConfigurationTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly CliRun _cli = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Flags_override_the_file_and_what_has_no_effect_is_named_in_one_warning()
    {
        ServerOptions server = await StartAsync(
            "bind 127.0.0.1 -203.0.113.9\ndaemonize yes\nsave 900 1\nsave 60 9\ndir /srv/a\nMAXMEMORY 100m\nappendfsync no\nmaxclients 7\n"
            + "maxmemory-policy allkeys-lru\nunixsocket r.sock\nunixsocketperm 770\nnotify-keyspace-events \"Ex\"\nslowlog-max-len 9",
            "--dir", "/srv/b", "--appendonly", "yes", "--loglevel", "warning", "--timeout", "300");

        Assert.Equal((6379, "/srv/b", true, 7, 0), (server.Port, server.Data, server.Fsync, server.MaxClients, server.RespClusterPort));
        Assert.Equal((100_000_000L, EvictionPolicy.AllKeysLru), (server.MaxMemoryBytes, server.EvictionPolicy));
        Assert.Equal(("/srv/b/r.sock", (UnixFileMode)0b111_111_000), (server.UnixSocket, server.UnixSocketMode));
        Assert.Equal([IPAddress.Loopback], server.Bind);
        Assert.Equal([("notify-keyspace-events", "Ex"), ("slowlog-max-len", "9"), ("timeout", "300")], server.RedisSettings);
        Assert.Matches("no effect: daemonize, save, appendfsync[.]", Assert.Single(server.Warnings));
        Assert.Equal("warning", LogOptions.NameOf(server.Log.Level));
    }

    [Fact]
    public async Task A_container_command_of_Redis_listens_on_the_network_with_a_password()
    {
        Assert.Equal(0, await _cli.RunAsync(
            "redis-server", "--save", "", "--requirepass", "--a b", "--bind", "*", "--maxmemory", "2mb", "--port", "6379", "--dir=/srv/a"));

        ServerOptions server = _cli.Server!;
        Assert.Equal((6379, 2L << 20, "/srv/a/cluster-secret"), (server.Port, server.MaxMemoryBytes, server.ClusterSecretFile));
        Assert.Equal(["resetpass", ">--a b"], Assert.Single(server.Users).Rules);
        Assert.False(server.Insecure);
        Assert.Matches("(?s)short password.*not encrypted", string.Concat(server.Warnings));
        Assert.DoesNotContain("a b", string.Concat(server.Warnings) + _cli.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(7000, "server")]
    [InlineData(7000, "redis-server")]
    [InlineData(7001, "/opt/redis-stack/bin/redis-stack-server", "--port", "7001")]
    [InlineData(7000, "redis-server", "--requirepass", "'a'", "--user", "ada", "on", "--port", "7000")]
    public async Task REDIS_ARGS_applies_before_the_flags(int port, params string[] arguments)
    {
        _cli.Variables["REDIS_ARGS"] = " --requirepass 'a'\n--user ada on --port 7000";
        _cli.Variables["REDISEARCH_ARGS"] = "MAXSEARCHRESULTS 10 DEFAULT_DIALECT 2";

        Assert.True(await _cli.RunAsync(arguments) == 0, _cli.Error);

        Assert.Equal(port, _cli.Server!.Port);
        Assert.Equal([IPAddress.IPv6Any], _cli.Server.Bind);
        Assert.Equal(["ada", "default"], _cli.Server.Users.Select(user => user.Name));
        Assert.Equal(">'a'", _cli.Server.Users[1].Rules[^1]);
        Assert.Equal([("search-default-dialect", "2")], _cli.Server.RedisSettings);
        Assert.Contains("REDISEARCH_ARGS has no effect", string.Concat(_cli.Server.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("search-default-dialect 3")]
    [InlineData("loadmodule redisearch.so MINPREFIX 2 default_dialect 3")]
    [InlineData("search-default-dialect 2", "--loadmodule", "redisearch.so", "DEFAULT_DIALECT", "3")]
    public async Task The_default_dialect_applies(string file, params string[] flags) =>
        Assert.Equal([("search-default-dialect", "3")], (await StartAsync(file, flags)).RedisSettings);

    [Theory]
    [InlineData("--search-min-prefix", "1")]
    [InlineData("--loadmodule", "redisearch.so", "MINPREFIX", "1")]
    public async Task A_search_setting_that_would_find_other_keys_stops_the_start(params string[] flags)
    {
        Assert.Equal(2, await _cli.RunAsync(["redis-server", .. flags]));
        Assert.Contains("search-min-prefix: Holdfast supports only 2", _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_mistake_in_REDIS_ARGS_stops_the_start_with_the_variable_s_name()
    {
        _cli.Variables["REDIS_ARGS"] = "--requirepas hunter2";
        Assert.Equal(2, await _cli.RunAsync("redis-stack-server"));
        Assert.Contains("REDIS_ARGS: unknown directive", _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_data_directory_and_the_file_of_Redis_Stack_apply_to_its_command()
    {
        _cli.Variables["REDIS_DATA_DIR"] = "/srv/stack";
        Assert.Equal(0, await _cli.RunAsync("redis-stack-server"));
        Assert.Equal((6379, "/srv/stack"), (_cli.Server!.Port, _cli.Server.Data));

        var stack = new RedisStack(static _ => null, _directory.Write("redis-stack.conf", "requirepass secret"));
        Assert.Equal(RedisFlags.Pack(["redis-stack-server"], stack), RedisFlags.Pack(["server"], stack));
    }

    [Fact]
    public async Task A_flag_and_its_value_may_be_one_argument() =>
        Assert.Equal(["resetpass", ">my.secret"], Assert.Single((await StartAsync("", "--requirepass my.secret")).Users).Rules);

    [Theory]
    [InlineData("--maxmemory-policy", "allkeys-lru")]
    [InlineData("--save", "--maxmemory-policy=allkeys-lru")]
    [InlineData("--save", "60", "1", "--loglevel warning", "--maxmemory-policy", "allkeys-lru")]
    [InlineData("FILE")]
    [InlineData("redis-server", "--port", "6379", "--requirepass", "secret", "--masterauth", "secret", "--include", "FILE")]
    [InlineData("/usr/local/bin/redis-server", "FILE", "--unixsocket", "")]
    [InlineData("valkey-server", "--MAXMEMORY-POLICY", "ALLKEYS-LRU")]
    [InlineData("redis-server", "--save \"\"", "--maxmemory-policy 'allkeys-lru'\n")]
    [InlineData("redis-server", "--requirepass secret", "--maxmemory-policy", "allkeys-lru")]
    [InlineData("--maxmemory-policy", "noeviction", "--port", "0", "--port 6379", "--maxmemory-policy", "allkeys-lru")]
    public async Task The_command_lines_of_the_Redis_image_start_a_node_on_port_6379(params string[] arguments)
    {
        string file = _directory.Write("redis.conf", "maxmemory-policy allkeys-lru");

        Assert.True(await _cli.RunAsync([.. arguments.Select(word => word == "FILE" ? file : word)]) == 0, _cli.Error);

        Assert.Equal((6379, EvictionPolicy.AllKeysLru), (_cli.Server!.Port, _cli.Server.EvictionPolicy));
    }

    [Theory]
    [InlineData("redis-server", "127.0.0.3")]
    [InlineData("server", "127.0.0.2,127.0.0.3")]
    public async Task A_repeated_bind_flag_replaces_the_addresses_only_in_a_command_of_Redis(string command, string addresses)
    {
        Assert.Equal(0, await _cli.RunAsync(command, "--bind", "127.0.0.2", "--bind", "127.0.0.3"));
        Assert.Equal(addresses, string.Join(',', _cli.Server!.Bind));
    }

    [Theory]
    [InlineData("requirepass secret", "::")]
    [InlineData("user default on >secret ~* +@all", "::")]
    [InlineData("user default on nopass ~* +@all\nrequirepass secret", "::")]
    [InlineData("user default off\nuser ada on >secret", "::")]
    [InlineData("protected-mode no", "::")]
    [InlineData("requirepass secret\nbind 127.0.0.1", "127.0.0.1")]
    [InlineData("", "")]
    [InlineData("requirepass \"\"", "")]
    [InlineData("user ada on >secret", "")]
    [InlineData("user default on >secret NOPASS ~* +get", "")]
    public async Task Without_bind_a_node_listens_on_the_network_where_Redis_serves_it(string text, string addresses)
    {
        ServerOptions server = await StartAsync(text);

        Assert.Equal((addresses, 0), (string.Join(',', server.Bind), server.RespClusterPort));
        Assert.Equal(addresses.Length == 0, server.Warnings.Any(line => line.Contains("'protected-mode no'", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_named_user_without_a_password_is_accepted_with_a_warning()
    {
        ServerOptions server = await StartAsync("requirepass secret\nuser quota on nopass ~q* +get");

        Assert.Equal(["quota", "default"], server.Users.Select(user => user.Name));
        Assert.Contains("user 'quota' has 'nopass'", string.Concat(server.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_server_command_keeps_its_own_defaults_and_tells_a_container_what_to_change()
    {
        _cli.Variables["DOTNET_RUNNING_IN_CONTAINER"] = "true";

        Assert.Equal(0, await _cli.RunAsync("server", "--requirepass", "secret"));

        Assert.Equal((8000, 0), (_cli.Server!.Port, _cli.Server.Bind.Count));
        Assert.Contains("'redis-server --protected-mode no'", string.Concat(_cli.Server.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("auto", "/data", 64L << 20, "/srv/a")]
    [InlineData("2MiB", "/srv/b", 2L << 20, "/srv/b")]
    public async Task Variables_override_the_file_unless_they_have_the_values_of_the_image(
        string memory, string data, long expectedBytes, string expectedData)
    {
        (_cli.Variables["HOLDFAST_MAX_MEMORY"], _cli.Variables["HOLDFAST_DATA"]) = (memory, data);

        ServerOptions server = await StartAsync("maxmemory 64mb\ndir /srv/a");

        Assert.Equal((expectedBytes, expectedData), (server.MaxMemoryBytes, server.Data));
    }

    [Fact]
    public async Task The_variables_that_Kubernetes_sets_for_services_are_not_settings()
    {
        _cli.Variables["HOLDFAST_SERVICE_HOST"] = "10.0.0.7";
        foreach (string name in new[] { "HOLDFAST_PORT", "HOLDFAST_PORT_6379_TCP", "HOLDFAST_SENTINEL_PORT", "HOLDFAST_ETCD_PORT" })
        {
            _cli.Variables[name] = "tcp://10.0.0.7:6379";
        }

        ServerOptions server = await StartAsync("port 7");

        Assert.Equal((7, null, 0), (server.Port, server.SentinelPort, server.EtcdPorts.Count));
    }

    [Fact]
    public async Task The_password_of_a_user_line_wins_over_requirepass()
    {
        ServerOptions server = await StartAsync("requirepass old\nuser default on >new ~* +@all");

        Assert.Equal(["reset", "on", ">new", "~*", "+@all"], Assert.Single(server.Users).Rules);
        Assert.Contains("no effect: requirepass", string.Concat(_cli.Server!.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a#b", "a#b")]
    [InlineData("\"a \\\"b\\\" \\xc3\\xa9\\t\"", "a \"b\" é\t")]
    [InlineData("'it\\'s \\n'", "it's \\n")]
    public async Task Quotes_are_read_as_in_Redis(string written, string password) =>
        Assert.Equal(">" + password, (await StartAsync($"  # don't\n\trequirepass {written}  ")).Users[0].Rules[^1]);

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task An_included_file_from_Windows_reads_like_a_clean_one(string encoding)
    {
        await File.WriteAllTextAsync(_directory.PathOf("a.acl"), "user ada on >é ~a* +get\r\nport 7\r\n", Encoding.GetEncoding(encoding));

        ServerOptions server = await StartAsync($"port 6\ninclude {_directory.PathOf("*.acl")}");

        Assert.Equal(7, server.Port);
        Assert.Equal(["reset", "on", ">é", "~a*", "+get"], Assert.Single(server.Users).Rules);
    }

    [Theory]
    [InlineData("port 0", 6380, TlsMode.Require, null)]
    [InlineData("port 6379", 6379, TlsMode.Allow, 6380)]
    public async Task The_TLS_port_requires_TLS_and_a_client_certificate(string line, int port, TlsMode mode, int? tlsPort)
    {
        ServerOptions server = await StartAsync($"{line}\ntls-port 6380\ntls-cert-file c\ntls-key-file k\ntls-ca-cert-file a");
        Assert.Equal((port, mode, tlsPort, true), (server.Port, server.Tls.Mode, server.Tls.Port, server.Tls.RequiresClientCertificate));
    }

    [Theory]
    [InlineData("rename-command GET a\nrename-command FLUSHAL hunter2", "redis.conf:2: rename-command: no such command")]
    [InlineData("rename-command GET hunter2\nrename-command SET hunter2", "a command with the new name already exists")]
    [InlineData("rename-command FLUSHALL", "expected a command and its new name")]
    [InlineData("aclfile /nowhere/users.acl", "can't read the Redis configuration /nowhere/users.acl")]
    [InlineData("replicaof db 6379", "can't be a replica")]
    [InlineData("min-replicas-to-write 1", "redis.conf:1: min-replicas-to-write: the cluster keeps only one copy")]
    [InlineData("min-replicas-to-write 2", "the cluster's 2 replicas", "--peers", "a:1")]
    [InlineData("min-slaves-to-write 2", "at least 5 nodes with --replicas 5", "--peers", "a:1,b:1,c:1,d:1")]
    [InlineData("min-replicas-to-write -1", "expected a whole number")]
    [InlineData("tls-protocols TLSv1.3", "always accepts TLS 1.2")]
    [InlineData("port 0\nunixsocket s", "always needs a TCP port")]
    [InlineData("\nrequirepas hunter2", "redis.conf:2: unknown directive")]
    [InlineData("requirepass=hunter2.x", "redis.conf:1: unknown directive")]
    [InlineData("user ada on >new <hunter2", "removes a password that the line doesn't add")]
    [InlineData("", "can't be a replica", "--replicaof 10.0.0.1 6379")]
    [InlineData("", "put the configuration file before all flags", "--daemonize", "no", "/etc/redis.conf")]
    [InlineData("requirepass hunter2 # ours", "expected one value")]
    [InlineData("requirepass \"hunter2", "unbalanced quotes")]
    [InlineData("user ada on (+get >hunter2 ~a)", "'(...)': unknown rule")]
    [InlineData("user ada on (+get ~a >hunter2", "Unmatched parenthesis")]
    [InlineData("user ada on >hunter2 db=1", "'db=1': rules for single databases are not supported")]
    [InlineData("maxmemory 2tb", "is not a size")]
    [InlineData("include /nowhere/more.conf", "can't read the Redis configuration")]
    [InlineData("bind 0.0.0.0", "would expose the data")]
    [InlineData("bind * -::*", "add the line 'protected-mode no'")]
    [InlineData("", "another flag follows in the same argument", "--save 60 1 --requirepass hunter2")]
    [InlineData("requirepass hunter2", "need a cluster secret", "--peers", "a:1,b:1")]
    [InlineData("appendfsync always", "contradicts --fsync off", "--fsync", "off")]
    public async Task What_must_not_be_ignored_stops_the_start(string text, string error, params string[] flags)
    {
        Assert.Equal(2, await _cli.RunAsync(["server", _directory.Write("redis.conf", text), .. flags]));
        Assert.Contains(error, _cli.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", _cli.Error, StringComparison.Ordinal);
        Assert.Null(_cli.Server);
    }

    [Fact]
    public async Task Every_rename_applies_and_the_warning_shows_no_new_name()
    {
        ServerOptions server =
            await StartAsync("rename-command FLUSHDB \"\"\nrename-command CONFIG hunter2", "--rename-command", "SLAVEOF", "");

        Assert.Equal([("FLUSHDB", ""), ("CONFIG", "hunter2"), ("SLAVEOF", "")], server.RenamedCommands);
        Assert.Contains(server.Warnings, warning => warning.Contains("on this node: FLUSHDB, CONFIG. ", StringComparison.Ordinal));
        Assert.DoesNotContain(server.Warnings, warning => warning.Contains("hunter2", StringComparison.Ordinal));
    }

    [Fact]
    public async Task User_lines_may_have_selectors_and_the_rule_alldbs()
    {
        ServerOptions open = await StartAsync("user default on nopass sanitize-payload ~* &* alldbs +@all");
        Assert.Empty(open.Users);
        Assert.NotNull(open.OpenDefaultUser);
        Assert.Null(open.ClusterSecretFile);
        Assert.Single((await StartAsync("user ada on alldbs -@all (~a resetchannels alldbs -@all +get)")).Users);
    }

    [Theory]
    [InlineData("user default off\nuser ada on >a\"b ~* +@all\n")]
    [InlineData("\uFEFFuser default off\r\n\r\n# The shop\r\n  user ada  on >a\"b ~* +@all ")]
    public async Task An_ACL_file_defines_users_and_has_no_quoting(string text)
    {
        string folder = Path.GetDirectoryName(_directory.Write("users.acl", text))!;
        ServerOptions server = await StartAsync($"aclfile users.acl\ndir {folder}");

        Assert.Equal(["default", "ada"], server.AclFileUsers!);
        Assert.Equal("users.acl", server.AclFile);
        Assert.Equal(["reset", "on", ">a\"b", "~*", "+@all"], server.Users[1].Rules);
        Assert.Equal([IPAddress.IPv6Any], server.Bind);
        Assert.DoesNotContain(server.Warnings, warning => warning.Contains("no effect", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("requirepass hunter2", "users.acl:3: a line of an ACL file must start with 'user'")]
    [InlineData("user", "users.acl:3: user: expected a name")]
    [InlineData("user bob >hunter2 onn", "users.acl:3: user: ")]
    [InlineData("user ada on >hunter2", "users.acl:3: user: the user is defined twice")]
    public async Task A_bad_line_of_an_ACL_file_stops_the_start_with_its_place(string line, string error)
    {
        Assert.Equal(2, await _cli.RunAsync("redis-server", "--aclfile", _directory.Write("users.acl", $"user ada off\r\n\r\n{line}")));
        Assert.Contains(error, _cli.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", _cli.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("min-replicas-max-lag 5\nmin-replicas-to-write 1", 1, "--peers", "a:1,b:1")]
    [InlineData("min-slaves-to-write 2\nmin-slaves-max-lag 5", 2, "--peers", "a:1,b:1,c:1,d:1", "--replicas", "5")]
    [InlineData("min-replicas-to-write 2", 2, "--join", "a:1")]
    [InlineData("min-replicas-to-write 1\nmin-slaves-to-write 0", 0)]
    [InlineData("min-replicas-to-write 1\nmin-replicas-max-lag 0", 0)]
    public async Task A_minimum_of_replicas_is_accepted_unless_a_new_cluster_falls_short(string text, int wanted, params string[] flags)
    {
        ServerOptions server = await StartAsync($"bind 127.0.0.1\n{text}", flags);
        Assert.Equal(wanted, server.MinReplicasToWrite);
        Assert.Empty(server.Warnings);
    }

    private async Task<ServerOptions> StartAsync(string text, params string[] flags)
    {
        Assert.True(await _cli.RunAsync(["server", _directory.Write("redis.conf", text), .. flags]) == 0, _cli.Error);
        return _cli.Server!;
    }
}
