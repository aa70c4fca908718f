using System.Net;
using System.Text;
using Holdfast.Api;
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

    [Fact]
    public async Task A_flag_and_its_value_may_be_one_argument() =>
        Assert.Equal(["resetpass", ">my.secret"], Assert.Single((await StartAsync("", "--requirepass my.secret")).Users).Rules);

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
    [InlineData("rename-command FLUSHALL \"\"", "redis.conf:1: rename-command: commands can't be renamed")]
    [InlineData("aclfile users.acl", "ACL files are not supported")]
    [InlineData("replicaof db 6379", "can't be a replica")]
    [InlineData("min-replicas-to-write 1", "is always a majority")]
    [InlineData("tls-protocols TLSv1.3", "always accepts TLS 1.2")]
    [InlineData("port 0\nunixsocket s", "always needs a TCP port")]
    [InlineData("\nrequirepas hunter2", "redis.conf:2: unknown directive")]
    [InlineData("requirepass=hunter2.x", "redis.conf:1: unknown directive")]
    [InlineData("user ada on >new <hunter2", "removes a password that the line doesn't add")]
    [InlineData("", "can't be a replica", "--replicaof 10.0.0.1 6379")]
    [InlineData("", "put the configuration file before all flags", "--daemonize", "no", "/etc/redis.conf")]
    [InlineData("requirepass hunter2 # ours", "expected one value")]
    [InlineData("requirepass \"hunter2", "unbalanced quotes")]
    [InlineData("user ada on >hunter2 (+get ~a)", "selectors are not supported")]
    [InlineData("maxmemory 2tb", "is not a size")]
    [InlineData("include /nowhere/more.conf", "can't read the Redis configuration")]
    [InlineData("bind 0.0.0.0", "would expose the data")]
    [InlineData("requirepass hunter2", "need a cluster secret", "--peers", "a:1,b:1")]
    [InlineData("appendfsync always", "contradicts --fsync off", "--fsync", "off")]
    public async Task What_must_not_be_ignored_stops_the_start(string text, string error, params string[] flags)
    {
        Assert.Equal(2, await _cli.RunAsync(["server", _directory.Write("redis.conf", text), .. flags]));
        Assert.Contains(error, _cli.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", _cli.Error, StringComparison.Ordinal);
        Assert.Null(_cli.Server);
    }

    private async Task<ServerOptions> StartAsync(string text, params string[] flags)
    {
        Assert.True(await _cli.RunAsync(["server", _directory.Write("redis.conf", text), .. flags]) == 0, _cli.Error);
        return _cli.Server!;
    }
}
