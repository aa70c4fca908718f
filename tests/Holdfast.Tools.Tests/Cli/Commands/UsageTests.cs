using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Commands;

public sealed class UsageTests
{
    [Theory]
    [InlineData("a command is missing")]
    [InlineData("unknown command 'gte'; did you mean 'get'?", "gte", "k")]
    [InlineData("did you mean 'put'?", "set", "k", "v")]
    [InlineData("did you mean 'delete'?", "del", "k")]
    [InlineData("did you mean 'list'?", "ls")]
    [InlineData("did you mean 'export'?", "exprot", "--json")]
    [InlineData("unknown command 'zzz'; 'holdfast --help'", "zzz")]
    [InlineData("Required argument", "get")]
    [InlineData("'surplus'", "get", "k", "surplus")]
    [InlineData("--nonsense", "get", "k", "--nonsense")]
    [InlineData("unknown flag '--nonsense'", "get", "--nonsense", "k")]
    [InlineData("unknown flag '--ttll'; did you mean '--ttl'?", "put", "--ttll", "5s", "k", "v")]
    [InlineData("unknown flag '--key-only'; did you mean '--keys-only'?", "list", "--key-only")]
    [InlineData("unknown flag '--jsn'; did you mean '--json'?", "watch", "--jsn")]
    [InlineData("unknown flag '--al'; did you mean '--all'?", "clear", "--al")]
    [InlineData("the value is missing", "put", "k")]
    [InlineData("not both", "put", "k", "v", "--file", "f")]
    [InlineData("--ttl: '30' is not a duration", "put", "k", "v", "--ttl", "30")]
    [InlineData("cannot be used together", "put", "k", "v", "--if-absent", "--if-revision", "1")]
    [InlineData("'x' is not a revision", "put", "k", "v", "--if-revision", "x")]
    [InlineData("'x' is not a 64-bit integer", "incr", "k", "x")]
    [InlineData("'9223372036854775808' is not a 64-bit integer", "incr", "k", "9223372036854775808")]
    [InlineData("'-1' is not a non-negative integer", "list", "--limit", "-1")]
    [InlineData("--endpoint: 'nowhere:x' is not a valid node address", "get", "k", "--endpoint", "nowhere:x")]
    [InlineData("'5' is not a duration", "get", "k", "--timeout", "5")]
    [InlineData("a node always needs a TCP port", "server", "--port", "0")]
    [InlineData("'65536' is not a port", "server", "--port", "65536")]
    [InlineData("'2' is not an odd number", "server", "--replicas", "2")]
    [InlineData("1 to 1024", "server", "--partitions", "1025")]
    [InlineData("--weight: '0' is not a number from 1 to 1000", "server", "--weight", "0")]
    [InlineData("add --insecure", "server", "--bind", "0.0.0.0")]
    [InlineData("add --cluster-secret-file", "proxy", "--cluster-secret-optional")]
    [InlineData("lower --port", "dev", "--port", "65534")]
    [InlineData("to keep the data, choose a port", "dev", "--port", "0", "--data", "d")]
    [InlineData("--limit must be at least 1", "watch", "--limit", "0")]
    [InlineData("'63k' is not a size of at least 64KiB", "server", "--watch-history", "63k")]
    [InlineData("'64MiB,soon' is not a size of at least", "server", "--watch-history", "64MiB,soon")]
    [InlineData("the backup location is missing", "backup", "verify")]
    [InlineData("'x' is not a node ID; see 'holdfast node drain --help'", "node", "drain", "x")]
    [InlineData("'d:x' is not a valid node address", "node", "add", "d:x")]
    [InlineData("nothing to change", "node", "update", "1")]
    [InlineData("--pause and --resume cannot be used together", "partition", "moves", "--pause", "--resume")]
    [InlineData("--from and --to are the same node", "partition", "move", "0", "--from", "1", "--to", "1")]
    [InlineData("'x' is not a partition number", "partition", "move", "x", "--from", "1", "--to", "2")]
    [InlineData("--to: '-1' is not a node ID", "partition", "transfer", "0", "--to", "-1")]
    [InlineData("'--to' is required", "partition", "transfer", "0")]
    [InlineData("the user needs permissions", "user", "add", "ada")]
    [InlineData("--leaders: 'near' is not 'auto', 'spread' or 'together'", "cluster", "update", "--leaders", "near")]
    [InlineData("--kind: 'all' is not 'cluster', 'data' or 'access'", "events", "--kind", "all")]
    [InlineData("--role: 'root' is not 'reader', 'writer', 'admin' or 'standby'", "user", "add", "ada", "--role", "root")]
    [InlineData("--prefix is empty: omit it to allow all keys", "user", "add", "ada", "--role", "reader", "--prefix", "")]
    [InlineData("--prefix limits a role to certain keys", "user", "set", "ada", "--on", "--prefix", "a")]
    [InlineData("cannot be used with --no-secret", "user", "add", "ada", "--role", "reader", "--no-secret", "--ttl", "1d")]
    [InlineData("--max-requests: '-1' is not a non-negative integer", "user", "add", "ada", "--role", "reader", "--max-requests", "-1")]
    [InlineData("--max-bytes: 'x' is not a number of bytes", "user", "set", "ada", "--max-bytes", "x")]
    [InlineData("nothing to change", "user", "set", "ada")]
    [InlineData("--on and --off cannot be used together", "user", "set", "ada", "--on", "--off")]
    [InlineData("the password is empty", "user", "password", "ada")]
    [InlineData("'--data' is required", "recover")]
    [InlineData("--lost: 'x' is not a node ID", "recover", "--data", "d", "--lost", "1,x")]
    [InlineData("--save needs exactly one --data", "recover", "--data", "d", "--data", "e", "--save", "f")]
    [InlineData("'z' is not 'a' to 'f'", "bench", "--workload", "z")]
    [InlineData("'udp' is not 'resp'", "bench", "--protocol", "udp")]
    [InlineData("'0' is not a number of operations", "bench", "--rate", "0")]
    [InlineData("'0' is not a number from 1 to 4096", "bench", "--clients", "0")]
    [InlineData("'5' is not a duration", "bench", "--warmup", "5")]
    [InlineData("'normal' is not 'uniform'", "bench", "--distribution", "normal")]
    [InlineData("'x' is not a non-negative integer", "bench", "--seed", "x")]
    [InlineData("the Redis protocol does not support", "bench", "--workload", "e")]
    [InlineData("raise --clients", "bench", "--protocol", "http", "--pipeline", "2")]
    [InlineData("the maximum is 65536", "bench", "--clients", "4096", "--pipeline", "1024")]
    [InlineData("cannot be used together", "bench", "--load", "--skip-load")]
    [InlineData("'0' is not a number from 1 to 8000", "verify", "grow", "--rate", "0")]
    [InlineData("--nodes: '0' is not a number from 1 to 9", "verify", "--nodes", "0")]
    [InlineData("--faults: 'fire' is not one of kill,power", "verify", "--faults", "kill,fire")]
    [InlineData("--faults: 'partition' is not one of kill,power", "verify", "--nodes", "1", "--faults", "partition")]
    [InlineData("'kill' into an external cluster; add --hook", "verify", "--endpoint", "localhost:1", "--faults", "kill")]
    [InlineData("--hook needs --faults", "verify", "--endpoint", "localhost:1", "--hook", "true")]
    [InlineData("--hook only applies to a running cluster: add --endpoint", "verify", "--hook", "true")]
    [InlineData("--data / is not empty", "verify", "--data", "/")]
    [InlineData("can't read the configuration", "get", "k", "--config", "/nonexistent/file")]
    public async Task Bad_usage_is_exit_status_2_and_one_line_that_says_what(string what, params string[] arguments)
    {
        var cli = new CliRun();

        Assert.Equal(2, await cli.RunAsync(arguments));
        string line = Assert.Single(cli.Error.TrimEnd().Split('\n'));
        Assert.StartsWith("holdfast: ", line, StringComparison.Ordinal);
        Assert.Contains(what, line, StringComparison.Ordinal);
        Assert.Equal(string.Empty, cli.Output);
        Assert.Empty(cli.Client.Text());
    }

    [Fact]
    public async Task Help_is_printed_and_is_exit_status_0()
    {
        var cli = new CliRun();

        Assert.Equal(0, await cli.RunAsync("--help"));
        Assert.Equal(0, await cli.RunAsync("help", "get"));
        Assert.Equal(0, await cli.RunAsync("help", "node", "drain"));
        Assert.Equal(0, await cli.RunAsync("server", "--help"));
        Assert.Contains("import", cli.Output, StringComparison.Ordinal);
        Assert.Contains("--max-value-bytes", cli.Output, StringComparison.Ordinal);
    }
}
